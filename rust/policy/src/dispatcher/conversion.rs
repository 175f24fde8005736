//! Has the caller convert `object` and `oldObject` at the moment at which upstream does. A conversion can call a webhook,
//! which may be slow or fail.

use super::Dispatcher;
use crate::matching::constraints::Match;
use crate::report::Subject;
use crate::request::answers::{Answer, QuestionKind};
use crate::request::{Unanswered, lacks_version};

impl<'a> Dispatcher<'_, 'a> {
    /// Makes sure that the record has the objects in the version of a match. Returns the error of their conversion.
    #[inline]
    pub(super) fn convert(&self, matched: &Match, subject: Subject) -> Result<Result<(), &'a str>, Unanswered> {
        let is_missing = self.plan.asks_for_conversions && lacks_version(self.request.record, matched.version);
        if (is_missing || self.request.host.answers.has_failed_conversion())
            && let Err(error) = self.answered_conversion(matched, subject, is_missing)?
        {
            return Ok(Err(error));
        }
        Ok(self.request.objects(matched.version).map(|_| ()))
    }

    /// Upstream tries a failed conversion again for the next binding. So each binding has a question of its own, and keeps
    /// its error after a later conversion has succeeded.
    #[cold]
    fn answered_conversion(
        &self,
        matched: &Match,
        subject: Subject,
        is_missing: bool,
    ) -> Result<Result<(), &'a str>, Unanswered> {
        let host = self.request.host;
        let fields =
            format!("\"version\":{},\"hook\":{},\"binding\":{}", matched.version, subject.hook, subject.binding());
        let answer = match is_missing {
            true => Some(host.answer(QuestionKind::Convert, &fields)?),
            false => host.answers.get(QuestionKind::Convert, &fields),
        };
        Ok(match answer {
            Some(Answer::Convert(Err(error))) => Err(error),
            _ if is_missing => Err("internal error: the record lacks the converted objects"),
            _ => Ok(()),
        })
    }
}
