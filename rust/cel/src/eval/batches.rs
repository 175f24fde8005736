//! Evaluates programs and iterations in temporary arenas once the context's own is crowded.

use bumpalo::Bump;

use super::Machine;
use super::fold::{Builder, Next, Outcome};
use super::rules::Rules;
use crate::context::{Bridge, EvalContext};
use crate::plan::{Fold, Program};
use crate::value::{ListView, MapBuilder, MapOrder, MapValue, Value};

impl Program {
    /// Evaluates the program so that only its result stays in the arena.
    #[cold]
    pub(super) fn run_in_temporary<'a>(&'a self, ctx: &EvalContext<'a>, variables: &[Option<Value<'a>>]) -> Value<'a> {
        let result = ctx.in_temporary(&mut Bump::new(), |bridge, inner| {
            bridge.export(inner, self.run(self.root, inner, &import_variables(bridge, inner, variables)?))
        });
        result.unwrap_or_else(|| self.run(self.root, ctx, variables))
    }
}

fn import_variables<'a, 'b>(
    bridge: &'b Bridge<'a, 'b>,
    inner: &EvalContext<'b>,
    variables: &[Option<Value<'a>>],
) -> Option<Vec<Option<Value<'b>>>> {
    variables
        .iter()
        .map(|variable| variable.map_or(Some(None), |value| bridge.import(inner, value).map(Some)))
        .collect()
}

/// What a comprehension iterates over.
#[derive(Clone, Copy)]
pub(super) enum Range<'a> {
    List(ListView<'a>),
    Map(MapOrder<'a>),
}

impl<'a, R: Rules> Machine<'a, '_, R> {
    /// Runs the iterations from `index` on. As many as fit share a temporary arena.
    #[cold]
    #[inline(never)]
    pub(super) fn fold_in_batches(&mut self, fold: &'a Fold, range: Range<'a>, mut index: usize) -> Outcome {
        let mut arena = Bump::new();
        loop {
            let next = match self.batch(&mut arena, fold, range, index) {
                _ if self.ctx.halted() => Next::Halt,
                Some((next, end)) => {
                    index = end;
                    next
                }
                None => {
                    arena = Bump::new();
                    index += 1;
                    self.variables_at(fold, range, index - 1).map_or(Next::Stop, |values| self.round_with(fold, values))
                }
            };
            match next {
                Next::Continue => {}
                Next::Stop => return Outcome::Done,
                Next::Halt => return Outcome::Halted,
                Next::Interrupt => return Outcome::Interrupted,
            }
        }
    }

    /// The values of the iteration variables. `None` at the end.
    fn variables_at(&self, fold: &Fold, range: Range<'a>, index: usize) -> Option<[Value<'a>; 2]> {
        Some(match range {
            Range::List(list) if index >= list.len() => return None,
            Range::List(list) if fold.variable2.is_some() => [Value::Int(index as i64), list.get(index)?],
            Range::List(list) => [list.get(index)?, Value::Null],
            Range::Map(order) if fold.variable2.is_some() => order.entry(self.ctx, index)?.into(),
            Range::Map(order) => [order.key(index)?, Value::Null],
        })
    }

    fn round_with(&mut self, fold: &'a Fold, [first, second]: [Value<'a>; 2]) -> Next {
        self.set_local(fold.variable, first);
        if let Some(place) = fold.variable2 {
            self.set_local(place, second);
        }
        self.round(fold)
    }

    /// Runs iterations until the temporary arena is crowded, too. Returns what follows, and the next index. If the result
    /// is `None`, nothing has changed.
    fn batch(&mut self, arena: &mut Bump, fold: &'a Fold, range: Range<'a>, from: usize) -> Option<(Next, usize)> {
        let (next, end, changes) = self.ctx.in_temporary(arena, |bridge, inner| {
            let variables = import_variables(bridge, inner, self.variables)?;
            let mut machine = Machine::<R>::new(self.program, inner, &variables);
            self.import_state(bridge, &mut machine, fold)?;
            // Otherwise a large map under construction would be copied for each iteration.
            inner.discount_all();
            let (mut next, mut index) = (Next::Continue, from);
            while matches!(next, Next::Continue) && (index == from || !inner.is_crowded()) {
                next = match self.variables_at(fold, range, index) {
                    Some([a, b]) => machine.round_with(fold, [bridge.import(inner, a)?, bridge.import(inner, b)?]),
                    None => Next::Stop,
                };
                index += 1;
            }
            Some((next, index, self.export_state(bridge, &mut machine, fold)?))
        })?;
        self.apply_changes(fold, changes);
        Some((next, end))
    }

    /// Copies what the comprehension can read: its accumulator, and the variables of those around it, which have earlier
    /// places.
    fn import_state<'b>(&self, bridge: &'b Bridge<'a, 'b>, to: &mut Machine<'b, '_, R>, fold: &Fold) -> Option<()> {
        let place = fold.accumulator as usize;
        for (local, copy) in self.locals.iter().zip(to.locals.iter_mut()).take(place + 1) {
            *copy = bridge.import(to.ctx, *local)?;
        }
        for (id, value) in self.tracker.iter().flat_map(|tracker| tracker.entries()) {
            to.observe(id, bridge.import(to.ctx, value)?);
        }
        if let (Some(builder), Some(copy)) = (self.builders.get(place), to.builders.get_mut(place)) {
            *copy = match builder {
                Builder::None => Builder::None,
                Builder::Wanted => Builder::Wanted,
                // Iterations only append to a list, but look for their keys in a map.
                Builder::List(_) => Builder::List(bumpalo::collections::Vec::new_in(to.ctx.arena)),
                Builder::Map(map) => {
                    let mut keys = MapBuilder::new(to.ctx.arena);
                    for (key, _) in map.entries() {
                        keys.put(bridge.import(to.ctx, *key)?, Value::Null);
                    }
                    Builder::Map(keys)
                }
            };
        }
        Some(())
    }

    fn export_state<'b>(
        &self,
        bridge: &Bridge<'a, 'b>,
        from: &mut Machine<'b, '_, R>,
        fold: &Fold,
    ) -> Option<Changes<'a>> {
        let place = fold.accumulator as usize;
        let mut locals = Vec::new();
        for (i, (old, new)) in self.locals.iter().zip(from.locals.iter()).enumerate().take(place + 1) {
            // An earlier accumulator gets its initial value when it is first read.
            if i == place || matches!(old, Value::Halt) {
                locals.push((i as u32, bridge.export(from.ctx, *new)?));
            }
        }
        let known = if let Some(Builder::Map(map)) = self.builders.get(place) { map.entries().len() } else { 0 };
        let added = match from.builders.get_mut(place).map(|builder| std::mem::replace(builder, Builder::None)) {
            Some(Builder::List(elements)) => Value::List(elements.into_bump_slice()),
            Some(Builder::Map(map)) => Value::Map(MapValue::new(from.ctx.arena, map.finish().entries.get(known..)?)),
            _ => Value::Null,
        };
        let entries = from.tracker.iter().flat_map(|tracker| tracker.entries());
        let stack = entries.map(|(id, value)| Some((id, bridge.export(from.ctx, value)?))).collect::<Option<_>>()?;
        Some(Changes { locals, stack, added: bridge.export(from.ctx, added)? })
    }

    fn apply_changes(&mut self, fold: &Fold, changes: Changes<'a>) {
        changes.locals.into_iter().for_each(|(place, value)| self.set_local(place, value));
        self.tracker.iter_mut().for_each(|tracker| tracker.clear());
        changes.stack.into_iter().for_each(|(id, value)| self.observe(id, value));
        let Some(builder) = self.builders.get_mut(fold.accumulator as usize) else { return };
        match (&builder, changes.added) {
            (Builder::Wanted, Value::List(_)) => {
                *builder = Builder::List(bumpalo::collections::Vec::new_in(self.ctx.arena));
            }
            (Builder::Wanted, Value::Map(_)) => *builder = Builder::Map(MapBuilder::new(self.ctx.arena)),
            _ => {}
        }
        match (builder, changes.added) {
            (Builder::List(elements), Value::List(added)) => elements.extend_from_slice(added),
            (Builder::Map(map), Value::Map(added)) => {
                added.entries.iter().for_each(|&(key, value)| map.put(key, value))
            }
            _ => {}
        }
    }
}

/// What the iterations of a batch leave behind.
struct Changes<'a> {
    locals: Vec<(u32, Value<'a>)>,
    /// The whole stack of the tracker.
    stack: Vec<(u32, Value<'a>)>,
    /// The list or map with what they have added to the one that the comprehension builds.
    added: Value<'a>,
}
