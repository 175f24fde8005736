//! Continues an evaluation in a temporary arena. An arena frees nothing, while Go collects garbage: a loop that makes a
//! large value in each iteration would reach the limit of memory although it keeps none of them.
//!
//! Values of the two arenas have different lifetimes, so they cross by a [`Bridge`], which copies lists and maps.

use std::cell::RefCell;
use std::collections::HashMap;

use bumpalo::Bump;

use super::budget::Spent;
use super::copy::{Copier, Identity};
use super::{EvalContext, Halt, Host, Question};
use crate::record::RecordRef;
use crate::release::Release;
use crate::time::zone::{ZoneOffset, Zones};
use crate::value::{EvalError, LazyMap, Value};

/// Bytes of a temporary arena that count as one step. That bounds the time for results without cost.
const BYTES_PER_STEP: usize = 1024;

/// Bytes that remembering a copy takes, in both tables.
const ENTRY_BYTES: usize = 256;

/// What passes to the context that goes on with an evaluation.
#[derive(Clone, Copy)]
struct Progress {
    spent: Spent,
    halt: Option<Halt>,
    limited: bool,
    hit_own_limit: bool,
    needs_tracker: bool,
    release: Release,
    iterations: (u64, bool),
    missing: u32,
}

impl<'a> EvalContext<'a> {
    /// Runs `work` with a context in `arena`, which is emptied first. Costs, steps and halts count for this context.
    ///
    /// `None` if `work` returns that, or if the copies leave too little memory. The caller must then do the same work
    /// in this context, which from now on uses no temporary arena.
    #[cold]
    pub(crate) fn in_temporary<T>(
        &self,
        arena: &mut Bump,
        work: impl for<'b> FnOnce(&'b Bridge<'a, 'b>, &EvalContext<'b>) -> Option<T>,
    ) -> Option<T> {
        let (temporary_left, elsewhere, before) = (self.memory.temporary_left.get(), self.elsewhere(), self.progress());
        self.memory.temporary_left.set(temporary_left.checked_sub(1)?);
        arena.reset();
        let bridge = Bridge { outer: self, tables: RefCell::default() };
        let mut inner = EvalContext::new(arena, arena.alloc(&bridge), self.cost_limit())
            .with_memory_limit(self.memory_limit())
            .in_zones_of(self.zones.map(|_| &bridge as &dyn Zones<'_>))
            .keeping(self.patterns())
            .ended(self.interrupt.cause);
        inner.takes_no_shortcuts = self.takes_no_shortcuts;
        inner.memory.temporary_left.set(temporary_left - 1);
        self.hand_over(&inner);
        let result = work(&bridge, &inner).filter(|_| !inner.memory.is_exhausted.get());
        let after = inner.progress();
        if result.is_some() {
            self.resume(after);
        } else {
            // Lazy values that have been computed stay, with the limits that they have reached.
            let Progress { limited, hit_own_limit, .. } = self.progress();
            self.resume(Progress { spent: after.spent.at_cost_of(before.spent), limited, hit_own_limit, ..before });
        }
        self.memory.temporary_left.set(if result.is_some() { temporary_left } else { 0 });
        self.set_elsewhere(elsewhere);
        self.step(((inner.taken() + bridge.tables.borrow().exported.len() * ENTRY_BYTES) / BYTES_PER_STEP) as u64);
        result
    }

    fn progress(&self) -> Progress {
        Progress {
            spent: self.spent(),
            halt: self.halt.get(),
            limited: self.limited.get(),
            hit_own_limit: self.hit_own_limit.get(),
            needs_tracker: self.needs_tracker.get(),
            release: self.release.get(),
            iterations: self.interrupt.progress.get(),
            missing: self.missing.get(),
        }
    }

    fn resume(&self, progress: Progress) {
        self.set_spent(progress.spent);
        self.halt.set(progress.halt);
        self.limited.set(progress.limited);
        self.hit_own_limit.set(progress.hit_own_limit);
        self.needs_tracker.set(progress.needs_tracker);
        self.release.set(progress.release);
        self.interrupt.progress.set(progress.iterations);
        self.missing.set(progress.missing);
    }

    fn hand_over(&self, to: &EvalContext<'_>) {
        to.resume(self.progress());
        self.share_memory(to);
    }

    /// Makes the memory of this context count for the limit of the other.
    fn share_memory(&self, with: &EvalContext<'_>) {
        with.set_elsewhere((self.taken() + self.elsewhere()).saturating_sub(with.taken()));
    }
}

/// Carries values between an outer context and that of a temporary arena.
pub(crate) struct Bridge<'a, 'b> {
    outer: &'b EvalContext<'a>,
    tables: RefCell<Tables<'a, 'b>>,
}

/// The values that have crossed. They keep their identity as keys of maps, and lists go on sharing their parts.
#[derive(Default)]
struct Tables<'a, 'b> {
    imported: HashMap<Identity, Value<'b>>,
    exported: HashMap<Identity, Value<'a>>,
    /// A value of each record that has been imported.
    records: Vec<RecordRef<'a>>,
}

impl<'a, 'b> Bridge<'a, 'b> {
    /// A value of the outer context, for the inner one. `None` if it is too large.
    pub(crate) fn import(&'b self, inner: &EvalContext<'b>, value: Value<'a>) -> Option<Value<'b>> {
        let before = inner.taken();
        let imported = Import { bridge: self, inner }.copy(value, 0);
        inner.discount(inner.taken().saturating_sub(before));
        imported
    }

    /// A value of the inner context, for the outer one. `None` if it is too large.
    pub(crate) fn export(&self, inner: &EvalContext<'b>, value: Value<'b>) -> Option<Value<'a>> {
        inner.share_memory(self.outer);
        let exported = Export(self).copy(value, 0);
        self.outer.share_memory(inner);
        exported
    }

    /// Lets the outer context compute a value for the inner one.
    fn delegate(&'b self, inner: &EvalContext<'b>, work: impl FnOnce() -> Option<Value<'a>>) -> Option<Value<'b>> {
        inner.hand_over(self.outer);
        let value = work();
        self.outer.hand_over(inner);
        Some(self.import(inner, value?).unwrap_or_else(|| inner.out_of_memory()))
    }

    fn remember(&self, ctx: &EvalContext<'_>, outer: Value<'a>, inner: Value<'b>) {
        if let (Some(original), Some(copy)) = (Identity::of(outer), Identity::of(inner)) {
            let mut tables = self.tables.borrow_mut();
            tables.imported.insert(original, inner);
            tables.exported.insert(copy, outer);
            ctx.set_elsewhere(ctx.elsewhere() + ENTRY_BYTES);
        }
    }
}

struct Import<'e, 'a, 'b> {
    bridge: &'b Bridge<'a, 'b>,
    inner: &'e EvalContext<'b>,
}

impl<'a, 'b> Copier<'a, 'b> for Import<'_, 'a, 'b> {
    fn target(&self) -> &EvalContext<'b> {
        self.inner
    }

    fn known(&self, identity: Identity) -> Option<Value<'b>> {
        self.bridge.tables.borrow().imported.get(&identity).copied()
    }

    fn remember(&self, original: Value<'a>, copy: Value<'b>) {
        self.bridge.remember(self.inner, original, copy);
    }

    /// The outer arena lives longer, so these need no copy.
    fn borrowed(&self, value: Value<'a>) -> Option<Value<'b>> {
        Some(match value {
            Value::String(text) => Value::String(text),
            Value::Bytes(bytes) => Value::Bytes(bytes),
            Value::Type(name) => Value::Type(name),
            Value::Error(EvalError { message }) => Value::Error(EvalError { message }),
            Value::Constants(list) => Value::Constants(list),
            Value::Record(record) => {
                let records = &mut self.bridge.tables.borrow_mut().records;
                if !records.iter().any(|known| known.shares_record(&record)) {
                    records.push(record);
                }
                Value::Record(record)
            }
            Value::Lazy(map) => Value::Lazy(self.inner.arena.alloc(OuterMap { bridge: self.bridge, map })),
            _ => return None,
        })
    }
}

struct Export<'e, 'a, 'b>(&'e Bridge<'a, 'b>);

impl<'a, 'b> Copier<'b, 'a> for Export<'_, 'a, 'b> {
    fn target(&self) -> &EvalContext<'a> {
        self.0.outer
    }

    fn known(&self, identity: Identity) -> Option<Value<'a>> {
        self.0.tables.borrow().exported.get(&identity).copied()
    }

    fn remember(&self, original: Value<'b>, copy: Value<'a>) {
        self.0.remember(self.0.outer, copy, original);
    }

    fn borrowed(&self, value: Value<'b>) -> Option<Value<'a>> {
        let Value::Record(record) = value else { return None };
        let tables = self.0.tables.borrow();
        Some(tables.records.iter().find(|known| known.shares_record(&record))?.value_at(record.cell_index()))
    }
}

/// A lazy map of the outer context, which computes and keeps its values there.
struct OuterMap<'a, 'b> {
    bridge: &'b Bridge<'a, 'b>,
    map: &'a dyn LazyMap<'a>,
}

impl<'b> LazyMap<'b> for OuterMap<'_, 'b> {
    fn len(&self) -> usize {
        self.map.len()
    }

    fn type_name(&self) -> &'b str {
        self.map.type_name()
    }

    fn key(&self, index: usize) -> &'b str {
        self.map.key(index)
    }

    fn index_of(&self, key: &str) -> Option<usize> {
        self.map.index_of(key)
    }

    fn get(&self, ctx: &EvalContext<'b>, index: usize) -> Value<'b> {
        self.bridge.delegate(ctx, || Some(self.map.get(self.bridge.outer, index))).unwrap_or(Value::Halt)
    }
}

impl<'b> Host<'b> for &'b Bridge<'_, 'b> {
    fn ask(&self, ctx: &EvalContext<'b>, question: &Question<'b>) -> Option<Value<'b>> {
        let Some(Value::List(parts)) = self.export(ctx, Value::List(question.parts)) else {
            return Some(ctx.out_of_memory());
        };
        self.delegate(ctx, || self.outer.host.ask(self.outer, &Question { kind: question.kind, parts }))
    }
}

impl<'b> Zones<'b> for Bridge<'_, 'b> {
    fn at(&self, name: &str, seconds: i64) -> Option<Result<ZoneOffset<'b>, &'b str>> {
        self.outer.zones?.at(name, seconds)
    }
}
