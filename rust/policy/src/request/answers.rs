//! Questions to the caller about facts that only it can know, and its answers (docs/reference/abi.md, "Questions and answers").

use std::fmt::Write as _;
use std::sync::Arc;

use celgate_cel::record::OwnedRecord;
use serde::Deserialize;

use super::time_zones::TimeZones;
use crate::encoding::reader::Reader;
use crate::error::InvalidRequest;
use crate::params::Param;

/// An answer is missing. The question is now pending.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Unanswered;

/// An answer to a question.
#[derive(Debug)]
pub(crate) enum Answer {
    Authorize(Authorization),
    /// The param, or the error of fetching it. `None` if there is no such param.
    Param(Result<Option<Arc<Param>>, String>),
    /// The param set has synced and is passed with the answer, or it has not synced in time.
    ParamSync,
    /// The Namespace object and its labels, or the error of fetching them.
    Namespace(Result<OwnedRecord, String>),
    /// The objects have been converted and are in the record from now on, or the error of their conversion.
    Convert(Result<(), String>),
}

/// The decision of an authorizer.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub(crate) struct Authorization {
    pub(crate) decision: Decision,
    #[serde(default)]
    pub(crate) reason: String,
    #[serde(default)]
    pub(crate) error: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Decision {
    Allow,
    Deny,
    NoOpinion,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum QuestionKind {
    Authorize,
    Param,
    ParamSync,
    Namespace,
    TimeZone,
    Convert,
}

impl QuestionKind {
    pub(crate) fn name(self) -> &'static str {
        match self {
            QuestionKind::Authorize => "authorize",
            QuestionKind::Param => "param",
            QuestionKind::ParamSync => "paramSync",
            QuestionKind::Namespace => "namespace",
            QuestionKind::TimeZone => "timeZone",
            QuestionKind::Convert => "convert",
        }
    }

    /// Whether a caller answers these questions. `kinds` are the kinds of questions that it answers besides those that
    /// every caller must answer (docs/reference/abi.md, "Plan").
    pub(crate) fn is_among(self, kinds: &[String]) -> bool {
        kinds.iter().any(|kind| kind == self.name())
    }
}

#[derive(Debug)]
struct Question {
    id: u32,
    kind: QuestionKind,
    /// The fields of the question as JSON, without braces. Questions of the same kind with the same fields are the same
    /// question.
    fields: String,
}

/// The answers to the questions of one request. Answers about time zones are kept for later requests.
#[derive(Debug, Default)]
pub(crate) struct Answers {
    answered: Vec<(Question, Answer)>,
    time_zones: TimeZones,
    /// The error of the request's context, once that has ended.
    ended: Option<String>,
}

/// The id of an answer without a question: the request's context has ended.
const ENDED: u32 = u32::MAX;

/// The questions at which evaluation has stopped.
#[derive(Debug, Default)]
pub(crate) struct Pending {
    questions: Vec<Question>,
    next: u32,
}

impl Answers {
    pub(crate) fn get(&self, kind: QuestionKind, fields: &str) -> Option<&Answer> {
        self.answered
            .iter()
            .find(|(question, _)| question.kind == kind && question.fields == fields)
            .map(|(_, answer)| answer)
    }

    pub(crate) fn has_failed_conversion(&self) -> bool {
        self.answered.iter().any(|(_, answer)| matches!(answer, Answer::Convert(Err(_))))
    }

    pub(crate) fn clear(&mut self) {
        self.answered.clear();
        self.time_zones.trim();
        self.ended = None;
    }

    pub(crate) fn time_zones(&self) -> &TimeZones {
        &self.time_zones
    }

    /// The error of the request's context, if that has ended.
    pub(crate) fn ended(&self) -> Option<&str> {
        self.ended.as_deref()
    }

    /// Takes the caller's answers to pending questions. Evaluation asks the other questions again if it still needs
    /// them.
    pub(crate) fn take(&mut self, pending: &mut Pending, bytes: &[u8]) -> Result<(), InvalidRequest> {
        if bytes.is_empty() {
            pending.questions.clear();
            return Ok(());
        }
        let malformed = || InvalidRequest::new("answers end early");
        let mut reader = Reader::new(bytes);
        for _ in 0..reader.number().ok_or_else(malformed)? {
            let (id, status) = (reader.number().ok_or_else(malformed)?, reader.number().ok_or_else(malformed)?);
            let content = reader.bytes().ok_or_else(malformed)?;
            if id == ENDED {
                self.ended = Some(String::from_utf8_lossy(content).into_owned());
                continue;
            }
            let question = pending.questions.iter().position(|question| question.id == id);
            let question = question.ok_or_else(|| InvalidRequest::new(format!("answer {id} has no question")))?;
            let question = pending.questions.swap_remove(question);
            let malformed = |error| InvalidRequest::new(format!("answer {id} ({}): {error}", question.kind.name()));
            if question.kind == QuestionKind::TimeZone {
                self.time_zones.add(&question.fields, status, content).map_err(malformed)?;
                continue;
            }
            let answer = decode(question.kind, status, content).map_err(malformed)?;
            self.answered.push((question, answer));
        }
        if !reader.is_empty() {
            return Err(InvalidRequest::new("answers have bytes after the last one"));
        }
        pending.questions.clear();
        Ok(())
    }
}

impl Pending {
    /// Adds a question, unless it is already pending.
    pub(crate) fn ask(&mut self, kind: QuestionKind, fields: &str) {
        if self.questions.iter().any(|question| question.kind == kind && question.fields == fields) {
            return;
        }
        self.questions.push(Question { id: self.next, kind, fields: fields.to_owned() });
        self.next += 1;
    }

    pub(crate) fn has(&self, kind: QuestionKind) -> bool {
        self.questions.iter().any(|question| question.kind == kind)
    }

    pub(crate) fn clear(&mut self) {
        *self = Pending::default();
    }

    /// Writes the questions as JSON.
    pub(crate) fn write(&self, out: &mut Vec<u8>) {
        let mut text = String::from("[");
        for (i, question) in self.questions.iter().enumerate() {
            let comma = if i == 0 { "" } else { "," };
            // Writing to a String cannot fail.
            let _ = write!(text, "{comma}{{\"id\":{},\"kind\":\"{}\"", question.id, question.kind.name());
            if !question.fields.is_empty() {
                let _ = write!(text, ",{}", question.fields);
            }
            text.push('}');
        }
        text.push(']');
        out.clear();
        out.extend_from_slice(text.as_bytes());
    }
}

fn decode(kind: QuestionKind, status: u32, content: &[u8]) -> Result<Answer, String> {
    let text = || String::from_utf8_lossy(content).into_owned();
    Ok(match (kind, status) {
        (QuestionKind::Authorize, 0) => {
            Answer::Authorize(serde_json::from_slice(content).map_err(|error| error.to_string())?)
        }
        (QuestionKind::Param, 0) => Answer::Param(Ok(Some(Arc::new(Param::parse(content)?)))),
        (QuestionKind::Param, 1) => Answer::Param(Ok(None)),
        (QuestionKind::Param, 2) => Answer::Param(Err(text())),
        (QuestionKind::ParamSync, 0 | 2) => Answer::ParamSync,
        (QuestionKind::Namespace, 0) => {
            let record = OwnedRecord::parse(content).map_err(|error| format!("{error:?}"))?;
            if record.as_record().roots() != 2 {
                return Err("not two roots".to_owned());
            }
            Answer::Namespace(Ok(record))
        }
        (QuestionKind::Namespace, 2) => Answer::Namespace(Err(text())),
        (QuestionKind::Convert, 0) => Answer::Convert(Ok(())),
        (QuestionKind::Convert, 2) => Answer::Convert(Err(text())),
        (_, status) => return Err(format!("unknown status {status}")),
    })
}

/// Appends `"name":"value"`, escaped for JSON.
pub(crate) fn json_field(out: &mut String, name: &str, value: &str) {
    if !out.is_empty() {
        out.push(',');
    }
    let value = serde_json::Value::from(value);
    let _ = write!(out, "\"{name}\":{value}");
}

#[cfg(test)]
mod tests {
    use celgate_testkit::wire::answers;

    use super::*;

    #[test]
    fn answers_refer_to_questions_by_id() {
        let (mut answered, mut pending) = (Answers::default(), Pending::default());
        let mut fields = String::from("\"params\":3");
        json_field(&mut fields, "name", "a\"b");
        pending.ask(QuestionKind::Param, &fields);
        pending.ask(QuestionKind::Param, &fields);
        pending.ask(QuestionKind::Namespace, "");
        let mut out = Vec::new();
        pending.write(&mut out);
        assert_eq!(
            String::from_utf8(out).unwrap(),
            r#"[{"id":0,"kind":"param","params":3,"name":"a\"b"},{"id":1,"kind":"namespace"}]"#
        );
        answered.take(&mut pending, &answers(&[(1, 2, b"gone".to_vec()), (0, 1, Vec::new())])).unwrap();
        assert!(matches!(answered.get(QuestionKind::Param, &fields), Some(Answer::Param(Ok(None)))));
        assert!(
            matches!(answered.get(QuestionKind::Namespace, ""), Some(Answer::Namespace(Err(text))) if text == "gone")
        );
        assert!(answered.get(QuestionKind::Param, "").is_none());
    }

    #[test]
    fn the_end_of_the_context_needs_no_question() {
        let (mut answered, mut pending) = (Answers::default(), Pending::default());
        assert_eq!(answered.ended(), None);
        answered.take(&mut pending, &answers(&[(u32::MAX, 2, b"context canceled".to_vec())])).unwrap();
        answered.take(&mut pending, &[]).unwrap();
        assert_eq!(answered.ended(), Some("context canceled"));
        answered.clear();
        assert_eq!(answered.ended(), None);
    }

    #[test]
    fn malformed_answers_are_refused() {
        for (kind, status, content) in [
            (QuestionKind::Authorize, 0, &b"{}"[..]),
            (QuestionKind::Param, 0, b"x"),
            (QuestionKind::Param, 7, b""),
            (QuestionKind::Namespace, 0, b""),
        ] {
            let (mut answered, mut pending) = (Answers::default(), Pending::default());
            pending.ask(kind, "");
            assert!(answered.take(&mut pending, &answers(&[(0, status, content.to_vec())])).is_err(), "{kind:?}");
        }
        let (mut answered, mut pending) = (Answers::default(), Pending::default());
        assert!(answered.take(&mut pending, &answers(&[(0, 0, Vec::new())])).is_err());
        assert!(answered.take(&mut pending, &[1]).is_err());
    }
}
