//! Writes what programs read of a record as bytes. If these are equal for two records with the same shapes, the programs have the
//! same values, errors and costs for both.

use super::Part;
use crate::record::{Record, Tag};
use crate::value::Value;

/// What programs read of one value, as far as it makes a [`Key`].
#[derive(Debug, PartialEq, Eq)]
pub struct Selection {
    extent: Extent,
    fields: Box<[(Box<str>, Selection)]>,
}

/// What is read besides the type of a value, a scalar, the length of a list, and named fields.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Extent {
    Nothing,
    Emptiness,
    Everything,
}

/// Deeper values are read as a whole.
const MAX_DEPTH: u32 = 16;

impl Selection {
    /// A selection that contains a part.
    pub fn of(part: Part<'_>) -> Selection {
        Selection::within(part, MAX_DEPTH)
    }

    /// The memory that it takes.
    pub fn bytes(&self) -> usize {
        self.fields.iter().map(|field| size_of_val(field) + field.0.len() + field.1.bytes()).sum()
    }

    fn within(part: Part<'_>, depth: u32) -> Selection {
        if part.is_whole() || part.reads_entries() || part.elements().is_some() || depth == 0 {
            return Selection { extent: Extent::Everything, fields: Box::default() };
        }
        Selection {
            extent: if part.reads_emptiness() { Extent::Emptiness } else { Extent::Nothing },
            fields: part.fields().map(|(name, field)| (name.into(), Selection::within(field, depth - 1))).collect(),
        }
    }
}

/// The selected parts of some values.
#[derive(Debug, Default)]
pub struct Key(Vec<u8>);

impl Key {
    /// The most bytes of a key. Larger values seldom recur.
    pub const MAX_BYTES: usize = 512;

    /// Begins another key, with these bytes.
    pub fn begin(&mut self, prefix: &[u8]) {
        self.0.clear();
        self.0.extend_from_slice(prefix);
    }

    /// The key so far.
    pub fn bytes(&self) -> &[u8] {
        &self.0
    }

    /// Adds a root of a record. `None` if the key gets too long, or would need raw JSON, which a record has only in part.
    pub fn add_root(&mut self, record: &Record<'_>, root: u32, selection: &Selection) -> Option<()> {
        self.add(record.root(root), selection)
    }

    fn add(&mut self, value: Option<Value<'_>>, selection: &Selection) -> Option<()> {
        let Some(Value::Record(parent)) = value else { return self.scalar(value) };
        if selection.extent == Extent::Everything {
            return self.whole(value);
        }
        self.put(parent.type_bytes())?;
        if parent.is_list() {
            return self.put((parent.len() as u32).to_le_bytes());
        }
        if selection.extent == Extent::Emptiness {
            self.put([parent.is_empty().into()])?;
        }
        selection.fields.iter().try_for_each(|(name, field)| self.add(parent.field(name), field))
    }

    /// The limit of bytes bounds the depth of this recursion.
    fn whole(&mut self, value: Option<Value<'_>>) -> Option<()> {
        let Some(Value::Record(parent)) = value else { return self.scalar(value) };
        self.put(parent.type_bytes())?;
        self.put((parent.stored_len() as u32).to_le_bytes())?;
        for position in 0..parent.stored_len() {
            let Some(child) = parent.child(position) else {
                self.put([0])?;
                continue;
            };
            if child.is_raw_json() {
                return None;
            }
            self.put([1, child.flags()])?;
            if !parent.is_list() {
                self.text(parent.entry(position)?.0)?;
            }
            self.whole(Some(child.value()))?;
            self.put(child.nanoseconds())?;
        }
        Some(())
    }

    /// The first byte is the record's tag, as in the type of a list or map.
    fn scalar(&mut self, value: Option<Value<'_>>) -> Option<()> {
        match value {
            None => self.put([Tag::Absent as u8]),
            Some(Value::Null) => self.put([Tag::Null as u8]),
            Some(Value::Bool(bool)) => self.put([Tag::Bool as u8, bool.into()]),
            Some(Value::Int(int)) => self.number(Tag::Int, int.cast_unsigned()),
            Some(Value::Uint(uint)) => self.number(Tag::Uint, uint),
            Some(Value::Double(double)) => self.number(Tag::Double, double.to_bits()),
            Some(Value::String(text)) => self.put([Tag::String as u8]).and_then(|()| self.text(text)),
            Some(_) => None,
        }
    }

    fn number(&mut self, tag: Tag, bits: u64) -> Option<()> {
        self.put([tag as u8])?;
        self.put(bits.to_le_bytes())
    }

    fn text(&mut self, text: &str) -> Option<()> {
        self.put(u16::try_from(text.len()).ok()?.to_le_bytes())?;
        self.put(text)
    }

    #[inline]
    fn put(&mut self, bytes: impl AsRef<[u8]>) -> Option<()> {
        let bytes = bytes.as_ref();
        (self.0.len() + bytes.len() <= Key::MAX_BYTES).then(|| self.0.extend_from_slice(bytes))
    }
}
