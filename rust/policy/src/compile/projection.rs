//! Projections: the parts of `object`, `oldObject` and `request` that expressions can read. The caller writes only
//! these parts to the request record.
//!
//! An expression has the same value, error and cost on a projected object as on the whole object.

use celgate_cel::reads::Part;
use celgate_cel::record::Shapes;
use serde::ser::{Serialize, SerializeMap, Serializer};

use crate::encoding::varint::{Packer, Unpacker};

const WHOLE: usize = 1;
const NONEMPTY: usize = 2;
const ELEMENTS: usize = 4;
const ENTRIES: usize = 8;
/// The number of fields is stored above these four bits.
const FIELDS: usize = 16;

/// Values deeper than this in an object are read as a whole, because all readers of projections are recursive.
pub(super) const MAX_DEPTH: u32 = 100;

/// Beyond this size, whole objects are read. A short expression can name thousands of fields, and each plan has a copy.
const MAX_BYTES: usize = 64 << 10;
/// What each policy adds to that limit in a plan.
const BYTES_PER_POLICY: usize = 128;
/// What a field or the elements of a list count for, besides the field's name.
const BYTES_PER_PART: usize = 16;

/// The parts of a value that are written. A projection may contain more than is read, but never less.
///
/// A scalar is always written. Of a map or struct, the entries in `fields` are written, or all entries if `entries` is
/// set. A list keeps its length. Its elements are written as `elements` says, or as null.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Projection {
    /// The whole value is written.
    whole: bool,
    /// A map or struct that is not empty must stay so, even if no entry is read: the cost of a comparison with null
    /// depends on it.
    nonempty: bool,
    /// Sorted by name.
    fields: Vec<(Box<str>, Projection)>,
    elements: Option<Box<Projection>>,
    entries: bool,
    /// The index of the shape in which a map or struct is written. It is set by [`Projections::shapes`].
    shape: Option<u16>,
}

impl Projection {
    fn whole() -> Projection {
        Projection { whole: true, ..Projection::default() }
    }

    /// Adds a whole entry.
    pub(crate) fn add_whole(&mut self, name: &str) {
        if !self.whole {
            self.field(name).into_iter().for_each(|field| *field = Projection::whole());
        }
    }

    /// The projection of an entry, which is added if it is missing.
    fn field(&mut self, name: &str) -> Option<&mut Projection> {
        let at = self.fields.binary_search_by(|(known, _)| (**known).cmp(name)).unwrap_or_else(|at| {
            self.fields.insert(at, (name.into(), Projection::default()));
            at
        });
        self.fields.get_mut(at).map(|(_, field)| field)
    }

    /// Adds the shapes of this value and everything in it. If there are too many shapes, the whole value is written.
    fn add_shapes(&mut self, shapes: &mut Shapes) {
        let all_entries = self.whole || (self.entries && self.elements.is_some());
        if !all_entries && (self.nonempty || !self.fields.is_empty()) {
            self.shape = shapes.add(self.fields.iter().map(|(name, _)| &**name));
            if self.shape.is_none() {
                *self = Projection::whole();
            }
        }
        self.fields.iter_mut().for_each(|(_, field)| field.add_shapes(shapes));
        self.elements.iter_mut().for_each(|elements| elements.add_shapes(shapes));
    }

    /// Adds the next packed projection. Returns the bytes of the parts that are new.
    fn merge(&mut self, other: &mut Unpacker<'_>) -> usize {
        let head = other.number();
        let mut bytes = 0;
        self.whole |= head & WHOLE != 0;
        self.nonempty |= head & NONEMPTY != 0;
        self.entries |= head & ENTRIES != 0;
        for _ in 0..head / FIELDS {
            let (name, before) = (other.text(), self.fields.len());
            bytes += self.field(name).map_or(0, |field| field.merge(other));
            bytes += (self.fields.len() - before) * (BYTES_PER_PART + name.len());
        }
        if head & ELEMENTS != 0 {
            bytes += if self.elements.is_none() { BYTES_PER_PART } else { 0 };
            bytes += self.elements.get_or_insert_default().merge(other);
        }
        if self.whole {
            *self = Projection::whole();
            return 0;
        }
        bytes
    }
}

/// As JSON: `true` for a whole value, otherwise `{"nonempty": true, "fields": {...}, "shape": 3, "elements": ...,
/// "keyed": true}` without the parts that do not apply.
impl Serialize for Projection {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        struct Fields<'a>(&'a [(Box<str>, Projection)]);
        impl Serialize for Fields<'_> {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.collect_map(self.0.iter().map(|(name, projection)| (name, projection)))
            }
        }
        if self.whole {
            return serializer.serialize_bool(true);
        }
        let mut map = serializer.serialize_map(None)?;
        if self.nonempty {
            map.serialize_entry("nonempty", &true)?;
        }
        if !self.fields.is_empty() {
            map.serialize_entry("fields", &Fields(&self.fields))?;
        }
        if let Some(shape) = self.shape {
            map.serialize_entry("shape", &shape)?;
        }
        if let Some(elements) = &self.elements {
            map.serialize_entry("elements", elements)?;
        }
        if self.elements.is_some() && !self.entries {
            map.serialize_entry("keyed", &true)?;
        }
        map.end()
    }
}

/// The projections of both objects and the request.
#[derive(Debug, Default, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Projections {
    pub(crate) object: Projection,
    pub(crate) old_object: Projection,
    pub(crate) request: Projection,
    /// The size of all parts, less the allowances of the policies.
    #[serde(skip)]
    bytes: usize,
}

impl Projections {
    /// Gives a shape to each map and struct that is written only in part.
    pub(crate) fn shapes(&mut self) -> Shapes {
        let mut shapes = Shapes::default();
        [&mut self.object, &mut self.old_object, &mut self.request]
            .into_iter()
            .for_each(|read| read.add_shapes(&mut shapes));
        shapes
    }

    /// Adds the projections of one policy or webhook.
    pub(crate) fn merge(&mut self, other: &Packed) {
        let mut other = Unpacker::new(&other.0);
        let roots = [&mut self.object, &mut self.old_object, &mut self.request];
        let added: usize = roots.into_iter().map(|root| root.merge(&mut other)).sum();
        self.bytes = (self.bytes + added).saturating_sub(BYTES_PER_POLICY);
        if self.bytes > MAX_BYTES {
            let whole = Projection::whole;
            *self = Projections { object: whole(), old_object: whole(), request: whole(), bytes: 0 };
        }
    }
}

/// Projections in the compact form in which policies keep them: first `object`, then `oldObject`, then `request`.
#[derive(Debug)]
pub(crate) struct Packed(Box<[u8]>);

impl Packed {
    pub(super) fn new(roots: [Part<'_>; 3]) -> Packed {
        let mut packer = Packer::default();
        roots.into_iter().for_each(|root| pack(root, 0, &mut packer));
        let packed = packer.finish();
        if packed.len() > MAX_BYTES { Packed::whole() } else { Packed(packed) }
    }

    /// Both objects and the request as a whole.
    pub(crate) fn whole() -> Packed {
        let mut packer = Packer::default();
        (0..3).for_each(|_| packer.number(WHOLE));
        Packed(packer.finish())
    }

    pub(crate) fn unpack(&self) -> Projections {
        let mut projections = Projections::default();
        projections.merge(self);
        projections
    }
}

fn pack(part: Part<'_>, depth: u32, packer: &mut Packer) {
    if part.is_whole() || depth >= MAX_DEPTH {
        return packer.number(WHOLE);
    }
    let nonempty = if part.reads_emptiness() { NONEMPTY } else { 0 };
    let elements = if part.elements().is_some() { ELEMENTS } else { 0 };
    let entries = if part.reads_entries() { ENTRIES } else { 0 };
    packer.number(nonempty + elements + entries + FIELDS * part.fields().len());
    for (name, field) in part.fields() {
        packer.text(name);
        pack(field, depth + 1, packer);
    }
    if let Some(elements) = part.elements() {
        pack(elements, depth + 1, packer);
    }
}
