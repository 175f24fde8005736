//! Compares the prefilter with the evaluator for every expression that tools and tests evaluate. The prefilter may
//! leave the result open, but a known result must be that of the evaluator.

use celgate_cel::plan::Program;
use celgate_cel::prefilter::{CompiledPredicate, Prefilter, SlotCache};
use celgate_cel::record::Record;
use celgate_cel::value::Value;

use crate::limits::CostLimits;

const COST_LIMIT: u64 = CostLimits::UPSTREAM.expression;

/// The prefilter of one expression.
pub(super) struct PrefilterCheck(Prefilter, CompiledPredicate);

impl PrefilterCheck {
    /// `None` if the prefilter does not support the expression.
    pub(super) fn new(program: &Program) -> Option<PrefilterCheck> {
        Prefilter::for_expression(program, COST_LIMIT)
            .map(|(prefilter, predicate)| PrefilterCheck(prefilter, predicate))
    }

    /// How the prefilter's result contradicts the evaluation, if it does.
    pub(super) fn contradiction(&self, record: &Record<'_>, value: Value<'_>, cost: u64) -> Option<&'static str> {
        let mut cache = SlotCache::default();
        let mut session = self.0.session(record, &mut cache);
        let known = session.eval(&self.1)?;
        match value {
            Value::Bool(value) if value != known => Some("the prefilter has the opposite result"),
            Value::Bool(_) if cost > COST_LIMIT => {
                Some("the prefilter has a result although the cost exceeds the limit")
            }
            Value::Bool(_) if session.max_cost(&self.1).is_some_and(|most| cost > most) => {
                Some("the cost exceeds the prefilter's bound")
            }
            Value::Bool(_) => None,
            _ => Some("the prefilter has a bool as the result"),
        }
    }
}
