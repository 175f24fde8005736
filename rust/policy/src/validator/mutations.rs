//! Mutations: the evaluation of their expressions (upstream's `ForInput` of `mutatingEvaluator`). The caller applies the
//! patches.

mod json;

use std::sync::OnceLock;

use celgate_cel::message::open::UNSUPPORTED;

use super::activation::ExpressionKind;
use super::budget::{Evaluated, OUT_OF_BUDGET, Stop};
use super::results::Unfinished;
use super::{Evaluator, Extent, Invocation};
use crate::compile::{self, Mutation};
use crate::report::{Fallback, Patch};
use crate::request::Unanswered;

/// Stands for a mutation that the caller will skip. The entry tells the caller that match conditions have held, which an
/// earlier patch can make stale.
const OMITTED: &str = "internal error: the mutation was omitted";

impl<'a> Evaluator<'_, 'a> {
    /// Evaluates the mutations of the invocation. Each has a budget of its own. Returns their cost.
    pub(super) fn mutations(&self, results: &mut Unfinished<'_>) -> Result<u64, Unanswered> {
        let reads_plain = self.invocation.reads_plain;
        let kind = if reads_plain { ExpressionKind::PlainMutations } else { ExpressionKind::Mutations };
        let Invocation { program, first_mutation, extent, omits_mutations, .. } = *self.invocation;
        let limit = self.invocation.limits().expression;
        let mut cost = 0u64;
        for (number, mutation) in self.invocation.mutation_numbers().zip(program.mutations.iter().skip(first_mutation))
        {
            if extent == Extent::UntilChange && results.may_change() {
                break;
            }
            if omits_mutations {
                results.mutation(number as u32, reads_plain, &Patch::Failed(OMITTED));
                continue;
            }
            let constant = mutation.constant.as_ref().filter(|_| self.invocation.matched.plan.shortcuts);
            if let Some(patch) = constant.and_then(OnceLock::get).filter(|patch| patch.cost <= limit) {
                cost = cost.saturating_add(patch.cost);
                // A trace has the cost of the most expensive expression.
                self.ctx.charge(patch.cost);
                self.ctx.leave(0);
                results.mutation(number as u32, reads_plain, &Patch::Json(&patch.json));
                continue;
            }
            let (patch, spent) = self.mutation(mutation, kind)?;
            cost = cost.saturating_add(spent);
            results.mutation(number as u32, reads_plain, &patch.map(String::as_str));
            if let (Some(constant), Patch::Json(json)) = (constant, patch) {
                constant.get_or_init(|| compile::Patch { json: json.into(), cost: spent });
            }
        }
        Ok(cost)
    }

    /// Evaluates a mutation to its patch. Returns its cost, too.
    fn mutation(&self, mutation: &'a Mutation, kind: ExpressionKind) -> Result<(Patch<String>, u64), Unanswered> {
        // Earlier expressions may have reached a limit, too.
        self.ctx.take_limit();
        let mut evaluation = self.begin(kind, self.invocation.limits().budget);
        let patch = match evaluation.evaluate(&mutation.expression) {
            Err(Stop::Unanswered) => return Err(Unanswered),
            Err(Stop::Budget) => Patch::Failed(OUT_OF_BUDGET.to_owned()),
            // Upstream lacks most limits, and might never finish.
            Ok(Evaluated::Error(error)) if self.ctx.take_limit() => Patch::Failed(error.to_owned()),
            Ok(Evaluated::Error(error)) if error.ends_with(UNSUPPORTED) => Patch::Fallback(Fallback::Struct),
            Ok(Evaluated::Error(_)) if mutation.expression.program.is_err() => Patch::Fallback(Fallback::Compilation),
            Ok(Evaluated::Error(error)) => Patch::Failed(error.to_owned()),
            Ok(Evaluated::Value(value)) => json::write(self.ctx, value, mutation),
        };
        Ok((patch, evaluation.spent()))
    }
}

#[cfg(test)]
mod tests;
