//! Copies values from one arena to another.

use bumpalo::collections::Vec as ArenaVec;

use super::EvalContext;
use crate::value::{ConcatList, EvalError, ListView, MapValue, Opaque, Value};

/// The depth to which values are copied, by recursion.
const MAX_DEPTH: u32 = 200;

/// The kind of a value, and the memory that it refers to.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Identity(u8, usize, usize);

impl Identity {
    /// `None` for a value that is equal to its copies in every respect, and is small or in a record.
    pub(super) fn of(value: Value<'_>) -> Option<Identity> {
        fn address<T: ?Sized>(kind: u8, place: &T) -> Option<Identity> {
            Some(Identity(kind, std::ptr::from_ref(place).addr(), size_of_val(place)))
        }
        match value {
            Value::String(text) if text.len() >= LONG_TEXT => address(0, text),
            Value::Bytes(bytes) if bytes.len() >= LONG_TEXT => address(1, bytes),
            Value::Error(error) if error.message.len() >= LONG_TEXT => address(2, error.message),
            Value::List(elements) => address(3, elements),
            Value::Constants(list) => address(4, list.elements()),
            Value::Concat(list) => address(5, list),
            Value::Map(map) => address(6, map),
            Value::Lazy(map) => address(7, map),
            Value::Optional(Some(inner)) => address(8, inner),
            Value::Opaque(opaque) => address(9, opaque),
            _ => None,
        }
    }
}

/// Texts of this length are copied only once.
const LONG_TEXT: usize = 256;

/// One direction of copying.
pub(super) trait Copier<'from, 'to> {
    /// The context whose arena gets the copies.
    fn target(&self) -> &EvalContext<'to>;
    /// The earlier copy of a value.
    fn known(&self, identity: Identity) -> Option<Value<'to>>;
    fn remember(&self, original: Value<'from>, copy: Value<'to>);
    /// The value itself, if it is valid in the target.
    fn borrowed(&self, value: Value<'from>) -> Option<Value<'to>>;

    /// `None` if the value is too large or too deep.
    fn copy(&self, value: Value<'from>, depth: u32) -> Option<Value<'to>> {
        if let Some(known) = Identity::of(value).and_then(|identity| self.known(identity)) {
            return Some(known);
        }
        if depth > MAX_DEPTH || !self.target().has_room(0) {
            return None;
        }
        let copy = self.borrowed(value).or_else(|| self.duplicate(value, depth + 1))?;
        self.remember(value, copy);
        Some(copy)
    }

    fn duplicate(&self, value: Value<'from>, depth: u32) -> Option<Value<'to>> {
        let (ctx, arena) = (self.target(), self.target().arena);
        let text = |text: &str| ctx.has_room(text.len()).then(|| &*arena.alloc_str(text));
        Some(match value {
            Value::Null => Value::Null,
            Value::Bool(b) => Value::Bool(b),
            Value::Int(i) => Value::Int(i),
            Value::Uint(u) => Value::Uint(u),
            Value::Double(d) => Value::Double(d),
            Value::Duration(duration) => Value::Duration(duration),
            Value::Timestamp(time) => Value::Timestamp(time),
            Value::Accumulator => Value::Accumulator,
            Value::Halt => Value::Halt,
            Value::String(string) => Value::String(text(string)?),
            Value::Type(name) => Value::Type(text(name)?),
            Value::Error(error) => Value::Error(EvalError { message: text(error.message)? }),
            Value::Bytes(bytes) => Value::Bytes(ctx.has_room(bytes.len()).then(|| &*arena.alloc_slice_copy(bytes))?),
            Value::List(_) | Value::Constants(_) => Value::List(self.elements(ListView::of(value)?, depth)?),
            Value::Concat(list) => {
                let [left, right] = list.halves().map(|half| self.copy(half.value(), depth).and_then(ListView::of));
                Value::Concat(arena.alloc(ConcatList::join(left?, right?)?))
            }
            Value::Map(map) => Value::Map(MapValue::new(arena, self.entries(map.entries, depth)?)),
            Value::Optional(None) => Value::Optional(None),
            Value::Optional(Some(inner)) => Value::Optional(Some(arena.alloc(self.copy(*inner, depth)?))),
            Value::Opaque(&Opaque { ty, fields }) => {
                Value::Opaque(arena.alloc(Opaque { ty, fields: self.elements(ListView::Slice(fields), depth)? }))
            }
            Value::Record(_) | Value::Lazy(_) => return None,
        })
    }

    fn elements(&self, list: ListView<'from>, depth: u32) -> Option<&'to [Value<'to>]> {
        let mut copies = self.room_for(list.len())?;
        for element in list.iter() {
            copies.push(self.copy(element, depth)?);
        }
        Some(copies.into_bump_slice())
    }

    fn entries(&self, entries: &[(Value<'from>, Value<'from>)], depth: u32) -> Option<&'to [(Value<'to>, Value<'to>)]> {
        let mut copies = self.room_for(entries.len())?;
        for &(key, value) in entries {
            // Go tells other keys apart by their address, and a constant that was copied has two.
            if matches!(key, Value::List(_) | Value::Constants(_) | Value::Map(_)) {
                return None;
            }
            copies.push((self.copy(key, depth)?, self.copy(value, depth)?));
        }
        Some(copies.into_bump_slice())
    }

    fn room_for<T>(&self, len: usize) -> Option<ArenaVec<'to, T>> {
        let ctx = self.target();
        ctx.has_room(len * size_of::<T>()).then(|| ArenaVec::with_capacity_in(len, ctx.arena))
    }
}
