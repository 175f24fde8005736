//! Has the core evaluate a request, and answers its questions.

use std::sync::{Mutex, PoisonError};

use celgate_policy::{Outcome, ParamSet, Scratch};
use serde::Deserialize;
use serde_json::Value;

use crate::authorizer::{AuthorizationCheck, Authorizer};
use crate::error::Error;
use crate::params::Params;
use crate::plan::RequestPlan;
use crate::request::Request;
use crate::snapshot::Snapshot;

/// The memory of requests, for reuse.
#[derive(Default)]
pub(crate) struct Scratches(Mutex<Vec<Scratch>>);

impl Scratches {
    /// Lends a scratch.
    pub(crate) fn with<T>(&self, work: impl FnOnce(&mut Scratch) -> T) -> T {
        let lock = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let mut scratch = lock().pop().unwrap_or_default();
        let done = work(&mut scratch);
        scratch.reset();
        lock().push(scratch);
        done
    }
}

/// Evaluates a request. The report is in the scratch.
pub(crate) fn evaluate(
    scratch: &mut Scratch,
    snapshot: &Snapshot,
    plan: &RequestPlan,
    request: &Request,
    record: &[u8],
    authorizer: Option<&dyn Authorizer>,
) -> Result<(), Error> {
    let params: Vec<Option<&ParamSet>> = snapshot
        .params
        .iter()
        .map(|params| if let Params::Known { set, .. } = &params.params { Some(set) } else { None })
        .collect();
    let mut answers = Vec::new();
    loop {
        let outcome = plan.plan.evaluate(scratch, record, &params, &answers);
        answers = match outcome.map_err(|error| Error::Internal(error.to_string()))? {
            Outcome::Done => return Ok(()),
            Outcome::Yield => Vec::new(),
            Outcome::NeedsInput => answer(scratch.output(), request, authorizer)?,
        };
    }
}

#[derive(Deserialize)]
struct Question {
    id: u32,
    kind: String,
    #[serde(flatten)]
    fields: Value,
}

/// Answers questions (docs/reference/abi.md, "Questions and answers").
fn answer(questions: &[u8], request: &Request, authorizer: Option<&dyn Authorizer>) -> Result<Vec<u8>, Error> {
    let internal = |error: serde_json::Error| Error::Internal(error.to_string());
    let questions: Vec<Question> = serde_json::from_slice(questions).map_err(internal)?;
    let mut answers = (questions.len() as u32).to_le_bytes().to_vec();
    for Question { id, kind, fields } in questions {
        let (status, content): (u32, Vec<u8>) = match kind.as_str() {
            "authorize" => {
                let check: AuthorizationCheck = serde_json::from_value(fields).map_err(internal)?;
                let answer = authorize(check, request, authorizer)?;
                (0, serde_json::to_vec(&answer).map_err(internal)?)
            }
            // All params are known.
            "param" => (1, Vec::new()),
            "namespace" => return Err(Error::MissingNamespace(request.namespace.clone())),
            _ => return Err(Error::Internal(format!("unknown question {kind}"))),
        };
        for number in [id, status, content.len() as u32] {
            answers.extend(number.to_le_bytes());
        }
        answers.extend(content);
    }
    Ok(answers)
}

fn authorize(
    mut check: AuthorizationCheck,
    request: &Request,
    authorizer: Option<&dyn Authorizer>,
) -> Result<crate::authorizer::Authorization, Error> {
    check.user = check.service_account.as_ref().map_or_else(|| request.user_info.clone(), |account| account.user());
    let Some(authorizer) = authorizer else {
        return Err(Error::MissingAuthorizer(check.to_string()));
    };
    if check.user.username.is_empty() {
        return Err(Error::InvalidRequest("a policy reads the user, but userInfo.username is missing".to_owned()));
    }
    Ok(authorizer.authorize(&check))
}
