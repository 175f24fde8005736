//! Sizes of values, for `size()` and for costs.

use crate::context::{EvalContext, SCANNED_PER_STEP, Traversal};
use crate::record::RecordEntries;
use crate::value::{ListIter, ListView, MapOrder, MapView, Value};

/// cel-go's `traits.Sizer.Size`: the number of code points, bytes, elements or entries. `None` if the value has no
/// size.
pub fn size(value: Value<'_>) -> Option<u64> {
    match value {
        Value::String(text) => Some(code_points(text)),
        Value::Bytes(bytes) => Some(bytes.len() as u64),
        Value::List(elements) => Some(elements.len() as u64),
        Value::Opaque(opaque) => opaque.ty.size.map(|size| size(opaque)),
        Value::Map(map) => Some(map.entries.len() as u64),
        Value::Record(record) => Some(record.len() as u64),
        Value::Constants(_) | Value::Concat(_) => ListView::of(value).map(|list| list.len() as u64),
        Value::Lazy(map) => Some(map.len() as u64),
        Value::Null
        | Value::Bool(_)
        | Value::Int(_)
        | Value::Uint(_)
        | Value::Double(_)
        | Value::Duration(_)
        | Value::Timestamp(_)
        | Value::Optional(_)
        | Value::Type(_)
        | Value::Error(_)
        | Value::Accumulator
        | Value::Halt => None,
    }
}

/// cel-go's `actualSize`, on which costs depend. It is 1 for values without a size. An optional has the size of its
/// value.
pub fn cost_size(value: Value<'_>) -> u64 {
    let mut value = value;
    loop {
        match (size(value), value) {
            (Some(size), _) => return size,
            (None, Value::Optional(Some(inner))) => value = *inner,
            (None, _) => return 1,
        }
    }
}

/// The number of code points.
pub fn code_points(text: &str) -> u64 {
    if text.is_ascii() { text.len() as u64 } else { text.chars().count() as u64 }
}

/// The cost of traversing a value in Kubernetes (`traversalCost` of the apiserver): a tenth of the bytes of each
/// string, rounded down, and 1 for every other leaf. It is the cost of functions on lists, and of searches in strings.
pub fn walk<'a>(ctx: &EvalContext<'a>, value: Value<'a>) -> u64 {
    let record = match value {
        Value::Record(record) if !ctx.takes_no_shortcuts => Some(record),
        _ => None,
    };
    if let Some(last) = ctx.caches.last_traversal.get()
        && record.is_some_and(|record| record.same(&last.of))
    {
        return if ctx.step(last.steps) { last.cost } else { u64::MAX };
    }
    let Some(Walk { total, steps, .. }) = Walk::through(ctx, value) else { return u64::MAX };
    if let Some(of) = record {
        ctx.caches.last_traversal.set(Some(Traversal { of, cost: total, steps }));
    }
    total
}

/// The sum of a traversal so far.
struct Walk<'c, 'a> {
    ctx: &'c EvalContext<'a>,
    total: u64,
    steps: u64,
}

impl<'c, 'a> Walk<'c, 'a> {
    /// Traverses a value. `None` if that exceeds the limit of steps.
    fn through(ctx: &'c EvalContext<'a>, value: Value<'a>) -> Option<Self> {
        let mut walk = Walk { ctx, total: 0, steps: 0 };
        let mut open: Vec<Open<'a>> = Vec::new();
        let mut next = walk.add(value);
        loop {
            match next {
                Ok(()) => drop(open.pop()),
                Err(collection) => {
                    walk.count_steps(collection)?;
                    open.extend(Open::of(ctx, collection));
                }
            }
            let Some(innermost) = open.last_mut() else { return Some(walk) };
            next = walk.add_parts(innermost);
        }
    }

    /// Counts the steps for the parts of a list or map. `None` if that exceeds the limit.
    fn count_steps(&mut self, collection: Value<'a>) -> Option<()> {
        let effort = ListView::of(collection).map_or(2, |list| list.reading_effort());
        let steps = 1 + size(collection)?.saturating_mul(effort as u64) / SCANNED_PER_STEP;
        self.steps = self.steps.saturating_add(steps);
        self.ctx.step(steps).then_some(())
    }

    /// Adds a value. Returns a list or map instead, whose parts come next.
    #[inline(always)]
    fn add(&mut self, value: Value<'a>) -> Result<(), Value<'a>> {
        let tenth = |bytes: usize| (bytes as f64 * 0.1) as u64;
        let cost = match value {
            Value::String(text) => tenth(text.len()),
            Value::Bytes(bytes) => tenth(bytes.len()),
            _ if ListView::of(value).is_some() || MapView::of(value).is_some() => return Err(value),
            _ => 1,
        };
        self.total = self.total.saturating_add(cost);
        Ok(())
    }

    /// Adds the remaining parts of a list or map.
    fn add_parts(&mut self, open: &mut Open<'a>) -> Result<(), Value<'a>> {
        match open {
            Open::List(elements) => elements.try_for_each(|element| self.add(element)),
            Open::Record(entries) => entries.try_for_each(|(key, value)| {
                self.add(Value::String(key))?;
                self.add(value)
            }),
            Open::Map(order, met) => {
                while let Some((key, value)) = order.entry(self.ctx, *met / 2) {
                    *met += 1;
                    self.add(if *met % 2 == 1 { key } else { value })?;
                }
                Ok(())
            }
        }
    }
}

/// A list or map that is being traversed.
enum Open<'a> {
    List(ListIter<'a>),
    /// A sum does not need these entries in order, which would sort them.
    Record(RecordEntries<'a>),
    /// The entries, and the number of keys and values visited so far.
    Map(MapOrder<'a>, usize),
}

impl<'a> Open<'a> {
    fn of(ctx: &EvalContext<'a>, value: Value<'a>) -> Option<Open<'a>> {
        Some(match MapView::of(value) {
            Some(MapView::Record(record)) => Open::Record(record.entries()),
            Some(map) => Open::Map(map.order(ctx), 0),
            None => Open::List(ListView::of(value)?.iter()),
        })
    }
}
