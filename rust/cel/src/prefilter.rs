//! A prefilter that proves expressions true or false without running the evaluator.
//!
//! Most expressions of admission policies are true for most requests, and then nobody asks for their cost or messages.
//! A [`Prefilter`] is compiled from all expressions that read one kind of record. It computes only their results, and
//! shares the work: a field that several expressions read is resolved once, and so is a predicate that they have in
//! common.
//!
//! The result is unknown (`None`) where evaluation fails, where it may exceed the cost limit, and where it reaches
//! a part of an expression that the prefilter does not support. Then [`Program::eval`] decides. A known result is that of `eval`.
//!
//! An expression passes through these stages:
//!
//! | module | stage |
//! | --- | --- |
//! | `cost_bound` | bounds the cost by the sizes of the values in a record |
//! | `lower` | lowers the program to a [predicate](predicate::Predicate) over [slots](slots::Slot), some of which are [computed](computation), within a [budget] |
//! | `cse` | caches the results of predicates that several expressions have |
//! | `codegen` | generates branching code |
//! | `exec` | runs the code for a record |

mod budget;
mod codegen;
mod computation;
mod cost_bound;
mod cse;
mod exec;
mod lower;
mod macros;
mod predicate;
mod slots;
mod strings;
#[cfg(test)]
mod tests;

pub use cost_bound::{ComputedVariables, CostBound, CostFormula};
pub use exec::{Session, SlotCache};
pub use predicate::PredicateId;

pub use crate::plan::{Input, Inputs};

use std::ops::Range;

use crate::plan::Program;
use budget::Budget;
use codegen::{Code, Codegen, EntryPoint};
use cost_bound::{FormulaPool, Formulas};
use lower::Lowering;
use predicate::{PredicatePool, Test};
use slots::{Slot, SlotLayout, SlotSource, SlotTable};
use strings::StringPool;

/// Compiled predicates about one kind of record. Immutable and shared between threads.
#[derive(Debug)]
pub struct Prefilter {
    code: Code,
    slots: SlotLayout,
    /// For records that the bound of a predicate does not admit.
    formulas: Formulas,
}

const _: () = {
    const fn assert_send_sync<T: Send + Sync>() {}
    assert_send_sync::<Prefilter>();
};

impl Prefilter {
    /// An estimate of its memory.
    pub fn bytes(&self) -> usize {
        let Code { instructions, strings, string_sets, .. } = &self.code;
        let sets: usize = string_sets.iter().map(|set| size_of_val(&**set)).sum();
        let slots: usize = self.slots.sources.iter().map(SlotSource::bytes).sum();
        size_of_val(&**instructions) + strings.len() + sets + slots + self.formulas.bytes()
    }

    /// A prefilter for a single expression whose variables are the roots of the record, in this order. `None` if the
    /// expression is not supported.
    ///
    /// Tests use it to compare the results with those of [`Program::eval`].
    pub fn for_expression(program: &Program, cost_limit: u64) -> Option<(Prefilter, CompiledPredicate)> {
        let mut builder = Builder::default();
        let no_variables = ComputedVariables { slot: u32::MAX, programs: &[], times: 0 };
        let cost = CostFormula::new(no_variables, [program], &RootInputs)?;
        let bound = CostBound::of(&cost, cost_limit)?;
        let output = builder.add_expressions([(program, &RootInputs as &dyn Inputs<'_>)], bound)?;
        builder.keep_formula(output, cost, cost_limit);
        let (prefilter, predicates) = builder.build(true)?;
        Some((prefilter, predicates.first().copied().flatten()?))
    }
}

/// Each variable is the root with the number of its slot.
struct RootInputs;

impl<'p> Inputs<'p> for RootInputs {
    fn variable(&self, slot: u32) -> Input<'p> {
        Input::Root(slot)
    }

    fn field(&self, _: u32, _: &str) -> Input<'p> {
        Input::Unknown
    }
}

/// A predicate of a [`Prefilter`]. [`Session::eval`] runs it.
#[derive(Debug, Clone, Copy)]
pub struct CompiledPredicate {
    entry: EntryPoint,
    cost_bound: CostBound,
    /// In [`Prefilter::formulas`], or [`NO_FORMULA`].
    formula: u32,
}

impl CompiledPredicate {
    /// A predicate of any prefilter whose result is always unknown.
    pub const UNKNOWN: CompiledPredicate = CompiledPredicate {
        entry: EntryPoint { base: u32::MAX, start: 0 },
        cost_bound: CostBound::UNLIMITED,
        formula: NO_FORMULA,
    };

    /// Whether it is [`Self::UNKNOWN`].
    pub fn is_unknown(&self) -> bool {
        self.entry.base == u32::MAX
    }
}

const NO_FORMULA: u32 = u32::MAX;

/// Maximum depth of nested predicates, as the code generator recurses.
const MAX_DEPTH: u32 = 256;

/// Collects predicates and compiles them into a [`Prefilter`].
#[derive(Default)]
pub struct Builder {
    predicates: PredicatePool,
    slots: SlotTable,
    strings: StringPool,
    /// The predicates to compile.
    outputs: Vec<Output>,
    formulas: FormulaPool,
    budget: Budget,
}

/// A [`CompiledPredicate`] without its code.
struct Output {
    predicate: PredicateId,
    cost_bound: CostBound,
    formula: u32,
    /// With the subroutines that it is the first to call.
    max_instructions: u32,
}

impl Builder {
    /// A predicate that is always true, or always false.
    pub fn constant(&mut self, value: bool) -> PredicateId {
        self.predicates.constant(value)
    }

    /// True if the record has this root. Unknown otherwise.
    pub fn has_root(&mut self, root: u32) -> PredicateId {
        let slot = self.slots.root(root);
        self.predicates.test(slot, Test::HasValue)
    }

    /// Whether a root is null. Unknown if the record does not have it.
    pub fn is_null(&mut self, root: u32) -> PredicateId {
        let slot = self.slots.root(root);
        self.predicates.test(slot, Test::IsNull)
    }

    /// Whether a root, which is a map, has a key.
    pub fn has_key(&mut self, root: u32, key: &str) -> Option<PredicateId> {
        let slot = self.field(root, key)?;
        Some(self.predicates.test(slot, Test::IsPresent))
    }

    /// Whether the string under a key of a root is one of `strings`. Unknown if there is none.
    pub fn is_one_of<'t>(
        &mut self,
        root: u32,
        key: &str,
        strings: impl IntoIterator<Item = &'t str>,
    ) -> Option<PredicateId> {
        let slot = self.field(root, key)?;
        let set = self.strings.add_set(strings)?;
        Some(self.predicates.test(slot, Test::IsInSet(set)))
    }

    fn field(&mut self, root: u32, key: &str) -> Option<Slot> {
        let (root, key) = (self.slots.root(root), self.strings.add(key)?);
        Some(self.slots.field(root, key))
    }

    /// `!a`
    pub fn not(&mut self, a: PredicateId) -> PredicateId {
        self.predicates.not(a)
    }

    /// `a && b`. Runs `b` only if `a` is true.
    pub fn and(&mut self, a: PredicateId, b: PredicateId) -> PredicateId {
        self.predicates.and(a, b)
    }

    /// `a || b`. Runs `b` only if `a` is false.
    pub fn or(&mut self, a: PredicateId, b: PredicateId) -> PredicateId {
        self.predicates.or(a, b)
    }

    /// Compiles a predicate. Returns its index in the result of [`Self::build`], or `None` if it is too deep.
    pub fn add_predicate(&mut self, predicate: PredicateId) -> Option<usize> {
        self.add_output(predicate, CostBound::UNLIMITED, u32::MAX)
    }

    fn add_output(&mut self, predicate: PredicateId, cost_bound: CostBound, max_instructions: u32) -> Option<usize> {
        if self.predicates.properties(predicate).depth > MAX_DEPTH {
            return None;
        }
        self.outputs.push(Output { predicate, cost_bound, formula: NO_FORMULA, max_instructions });
        Some(self.outputs.len() - 1)
    }

    /// Compiles the conjunction of expressions, in the order in which they are evaluated. Returns its index in the
    /// result of [`Self::build`], or `None` if an expression is not supported.
    ///
    /// `cost_bound` must cover everything that is evaluated along with the expressions.
    pub fn add_expressions<'i, 'p: 'i>(
        &mut self,
        expressions: impl IntoIterator<Item = (&'p Program, &'i dyn Inputs<'p>)>,
        cost_bound: CostBound,
    ) -> Option<usize> {
        self.budget.begin_group();
        self.add_conjunction(expressions, cost_bound)
    }

    fn add_conjunction<'i, 'p: 'i>(
        &mut self,
        expressions: impl IntoIterator<Item = (&'p Program, &'i dyn Inputs<'p>)>,
        cost_bound: CostBound,
    ) -> Option<usize> {
        let mut conjunction = self.predicates.constant(true);
        let mut all_steps = 0;
        for (program, inputs) in expressions {
            let lowering = Lowering::new(&mut self.predicates, &mut self.slots, &mut self.strings, inputs);
            let (predicate, steps) = lowering.lower(program, &mut self.budget)?;
            conjunction = self.predicates.and(conjunction, predicate);
            all_steps += steps;
        }
        // The code of a shared predicate may be generated at each use. Public policies take over three steps for an instruction.
        self.add_output(conjunction, cost_bound, 16 + all_steps / 2)
    }

    /// As [`Self::add_expressions`], for all records for which `cost` gives at most `limit`.
    pub fn add_expressions_within<'i, 'p: 'i>(
        &mut self,
        expressions: impl IntoIterator<Item = (&'p Program, &'i dyn Inputs<'p>)>,
        cost: CostFormula,
        limit: u64,
    ) -> Option<usize> {
        let bound = CostBound::of(&cost, limit)?;
        let output = self.add_expressions(expressions, bound)?;
        if !bound.is_wide() {
            self.keep_formula(output, cost, limit);
        }
        Some(output)
    }

    /// As [`Self::add_expressions_within`], but each expression becomes a predicate of its own.
    pub fn add_each_within<'p>(
        &mut self,
        expressions: &[&'p Program],
        inputs: &dyn Inputs<'p>,
        cost: CostFormula,
        limit: u64,
    ) -> Option<Range<usize>> {
        let bound = CostBound::of(&cost, limit)?;
        let first = self.outputs.len();
        self.budget.begin_group();
        if !expressions.iter().all(|program| self.add_conjunction([(*program, inputs)], bound).is_some()) {
            self.outputs.truncate(first);
            return None;
        }
        if !bound.is_wide() {
            self.keep_formula(first, cost, limit);
        }
        Some(first..self.outputs.len())
    }

    /// Gives a formula to the outputs from `first` on.
    fn keep_formula(&mut self, first: usize, cost: CostFormula, limit: u64) {
        let formula = self.formulas.add(cost, limit).unwrap_or(NO_FORMULA);
        self.outputs.iter_mut().skip(first).for_each(|output| output.formula = formula);
    }

    /// Returns the prefilter and its predicates. A predicate is `None` if its code is too long. `share` runs the
    /// predicates that several expressions have in common only once, which changes no result.
    pub fn build(mut self, share: bool) -> Option<(Prefilter, Vec<Option<CompiledPredicate>>)> {
        let roots = self.outputs.iter().map(|output| output.predicate);
        let caches = cse::cache_slots(&self.predicates, roots, share, &mut self.slots);
        let (slots, final_indexes) = self.slots.finish()?;
        let mut codegen = Codegen::new(&self.predicates, &final_indexes, &caches);
        let compile = |&Output { predicate, cost_bound, formula, max_instructions }| {
            Some(CompiledPredicate { entry: codegen.compile(predicate, max_instructions)?, cost_bound, formula })
        };
        let compiled = self.outputs.iter().map(compile).collect();
        let (instructions, subroutines) = codegen.finish();
        let (strings, string_sets) = self.strings.finish();
        let code = Code { instructions, subroutines, strings, string_sets };
        Some((Prefilter { code, slots, formulas: self.formulas.finish() }, compiled))
    }
}
