//! Remembers the outcome of a binding's match conditions, by its param and the values that they can read.
//!
//! Generated policies match every request, and select in conditions that loop over lists of their param. With a given param,
//! these read only a few values that recur, such as the namespace. An outcome is remembered only if no condition before the first
//! false one has failed and no limit was reached, so a hit has nothing to report but the exclusion.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use bumpalo::Bump;
use celgate_cel::context::{EvalContext, NoHost, STEP_LIMIT};
use celgate_cel::reads::{Key, Selection};
use celgate_cel::record::Record;
use celgate_cel::value::Value;

use super::outcomes::{Outcomes, Row};
use crate::compile::{Program, analysis};
use crate::params::{Param, ParamSet};
use crate::request::{ATTRIBUTES, VERSIONS};
use crate::serial::Serial;

/// The cost, and the steps, that the analysis may spend on conditions about the param alone. No request may reach these.
const ANALYSIS_WORK: u64 = 10_000;
/// The memory for the same. Joining strings of the param can fill gigabytes at almost no cost.
const ANALYSIS_BYTES: usize = 16 << 20;
/// The most memory of one binding's [`Inputs`]: some 40 fields. The plan keeps them for its whole life.
const SELECTION_BYTES: usize = 2 << 10;

/// The bits of an entry of [`ConditionCache::bindings`] that number its inputs.
const INPUT_BITS: u32 = 12;
/// The number of inputs that cannot make a key.
const NO_INPUTS: usize = (1 << INPUT_BITS) - 1;

/// The remembered outcomes of one plan.
#[derive(Debug)]
pub(crate) struct ConditionCache {
    outcomes: Outcomes,
    /// For each binding, the serial number of its latest param, and the number of the inputs that are read with that param.
    bindings: Box<[AtomicU64]>,
    /// The distinct inputs so far. Most bindings have the same.
    inputs: Box<[OnceLock<Box<Inputs>>]>,
}

/// What conditions read of a record.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    /// The version of the objects in the plan.
    version: u32,
    /// Of `object`, `oldObject` and `request`.
    selections: [Selection; 3],
}

/// A binding whose outcomes are remembered.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CachedBinding {
    /// Its index in the cache.
    pub(super) index: u32,
    pub(super) version: u32,
}

/// The rows that have been looked up for a record.
#[derive(Debug, Default)]
pub(crate) struct FoundRows {
    key: Key,
    /// By a hash of their [`RowId`]. A row is `None` if the record has no key for it.
    rows: [Option<(RowId, Option<Arc<Row>>)>; 8],
    is_used: bool,
}

/// The number of the inputs, and that of a run of [`Row::CELLS`] bindings.
type RowId = (u32, u32);

impl FoundRows {
    /// Prepares for another record.
    #[inline]
    pub(crate) fn clear(&mut self) {
        if std::mem::take(&mut self.is_used) {
            self.rows = Default::default();
        }
    }
}

impl ConditionCache {
    pub(super) fn new(bindings: usize) -> ConditionCache {
        // A binding has other inputs after some changes of its param.
        let inputs = if bindings == 0 { 0 } else { (bindings + 32).min(NO_INPUTS) };
        ConditionCache {
            outcomes: Outcomes::default(),
            bindings: std::iter::repeat_with(AtomicU64::default).take(bindings).collect(),
            inputs: std::iter::repeat_with(OnceLock::new).take(inputs).collect(),
        }
    }

    /// Whether all conditions hold, if that is remembered.
    pub(crate) fn get(
        &self,
        binding: CachedBinding,
        param: Option<&Param>,
        record: &Record<'_>,
        found: &mut FoundRows,
    ) -> Option<bool> {
        let param = serial_of(param);
        let row = self.row(binding, self.inputs_with(binding, param)?, record, found)?;
        row.get(binding.index as usize % Row::CELLS, param)
    }

    /// Whether a condition is remembered to be false with the param that the binding names in this set.
    pub(super) fn is_excluded_with(
        &self,
        binding: CachedBinding,
        set: &ParamSet,
        record: &Record<'_>,
        found: &mut FoundRows,
    ) -> bool {
        // These may be the inputs of another param. A row for them has no cell with this set.
        let entry = self.bindings.get(binding.index as usize).map_or(0, |entry| entry.load(Ordering::Acquire));
        let row = if entry == 0 { None } else { self.row(binding, entry as usize & NO_INPUTS, record, found) };
        row.is_some_and(|row| row.is_excluded_with(binding.index as usize % Row::CELLS, set.serial()))
    }

    /// Remembers that a condition is false with a param of a set, if outcomes with this param are remembered.
    pub(super) fn exclude_with(
        &self,
        binding: CachedBinding,
        (set, param): (&ParamSet, &Param),
        record: &Record<'_>,
        found: &mut FoundRows,
    ) {
        let inputs = self.inputs_with(binding, param.serial());
        if let Some(row) = inputs.and_then(|inputs| self.row(binding, inputs, record, found)) {
            row.exclude_with(binding.index as usize % Row::CELLS, set.serial());
        }
    }

    /// Remembers whether all conditions of a program hold.
    pub(crate) fn set(
        &self,
        binding: CachedBinding,
        (program, param): (&Program, Option<&Param>),
        record: &Record<'_>,
        found: &mut FoundRows,
        hold: bool,
    ) {
        let serial = serial_of(param);
        let inputs = self.inputs_with(binding, serial).unwrap_or_else(|| self.analyze(binding, program, param));
        if let Some(row) = self.row(binding, inputs, record, found) {
            row.set(binding.index as usize % Row::CELLS, serial, hold);
        }
    }

    /// The number of the inputs that are read with a param. `None` if this param has not been analysed.
    fn inputs_with(&self, binding: CachedBinding, param: Serial) -> Option<usize> {
        let entry = self.bindings.get(binding.index as usize)?.load(Ordering::Acquire);
        (entry >> INPUT_BITS == param.get()).then_some(entry as usize & NO_INPUTS)
    }

    /// Finds the inputs that are read with a param, and returns their number.
    #[cold]
    fn analyze(&self, binding: CachedBinding, program: &Program, param: Option<&Param>) -> usize {
        let (arena, record) = (Bump::new(), param.map(Param::record));
        let value = record.as_ref().and_then(|record| record.root(0)).unwrap_or(Value::Null);
        let ctx =
            EvalContext::new(&arena, &NoHost, ANALYSIS_WORK).with_memory_limit(ANALYSIS_BYTES).without_shortcuts();
        ctx.step(STEP_LIMIT - ANALYSIS_WORK);
        let selections = analysis::selections(program, value, &ctx)
            .filter(|selections| selections.iter().map(Selection::bytes).sum::<usize>() <= SELECTION_BYTES);
        let number = selections.and_then(|selections| self.intern(Inputs { version: binding.version, selections }));
        let number = number.unwrap_or(NO_INPUTS);
        if let Some(entry) = self.bindings.get(binding.index as usize) {
            entry.store(serial_of(param).get() << INPUT_BITS | number as u64, Ordering::Release);
        }
        number
    }

    fn intern(&self, inputs: Inputs) -> Option<usize> {
        let mut inputs = Box::new(inputs);
        for (number, place) in self.inputs.iter().enumerate() {
            inputs = match place.set(inputs) {
                Err(ours) if place.get() != Some(&ours) => ours,
                _ => return Some(number),
            };
        }
        None
    }

    fn row<'f>(
        &self,
        binding: CachedBinding,
        inputs: usize,
        record: &Record<'_>,
        found: &'f mut FoundRows,
    ) -> Option<&'f Row> {
        let id = (inputs as u32, binding.index / Row::CELLS as u32);
        let FoundRows { key, rows, is_used } = found;
        let place = rows.get_mut((id.0 + id.1) as usize % 8)?;
        if place.as_ref().is_none_or(|(known, _)| *known != id) {
            *is_used = true;
            *place = Some((id, self.look_up(id, record, key)));
        }
        place.as_ref()?.1.as_deref()
    }

    fn look_up(&self, (inputs, run): RowId, record: &Record<'_>, key: &mut Key) -> Option<Arc<Row>> {
        let Inputs { version, selections } = &**self.inputs.get(inputs as usize)?.get()?;
        key.begin(&(u64::from(inputs) << 32 | u64::from(run)).to_le_bytes());
        let object = VERSIONS + version * 2;
        for (root, selection) in [object, object + 1, ATTRIBUTES].into_iter().zip(selections) {
            key.add_root(record, root, selection)?;
        }
        self.outcomes.row(key.bytes())
    }
}

fn serial_of(param: Option<&Param>) -> Serial {
    param.map_or(Serial::NONE, Param::serial)
}
