//! Writes the value of a mutation as JSON: an apply configuration as an object, a JSON patch as a list of its operations.

use std::cell::Cell;
use std::io;

use celgate_cel::message::open::OpenStruct;
use celgate_cel::value::{ListView, MapValue, Value};
use celgate_k8s::mutation::OBJECT;
use serde::ser::{Error, Serialize, SerializeMap, Serializer};

use crate::api::PatchType;
use crate::report::Patch;

/// The greatest int that is a number in a JSON patch (cel-go's `maxIntJSON`).
const MAX_JSON_INT: u64 = (1 << 53) - 1;

/// The greatest size of a patch. Values can share their parts, so a cheap one can have an enormous text. A whole request
/// has at most 3 MiB (apiserver `pkg/server/config.go`, `MaxRequestBodyBytes`).
const MAX_MIB: usize = 8;

/// The most levels of a value in a patch. Variables can nest values far deeper than one expression can.
const MAX_DEPTH: u32 = 256;

/// Writes a patch, unless upstream would convert the value in a way that is not followed here.
pub(super) fn write(value: Value<'_>, patch_type: PatchType) -> Patch<String> {
    let depth = Cell::new(0);
    let mut text = Bounded(Vec::with_capacity(128));
    let mut serializer = serde_json::Serializer::new(&mut text);
    let written = match patch_type {
        PatchType::ApplyConfiguration => {
            Part { value, place: Place::Field("", OBJECT), depth: &depth }.serialize(&mut serializer)
        }
        PatchType::JsonPatch => {
            let Some(operations) = ListView::of(value) else { return Patch::Unknown };
            serializer.collect_seq(operations.iter().map(|value| Operation { value, depth: &depth }))
        }
    };
    match written {
        Ok(()) => String::from_utf8(text.0).map_or(Patch::Unknown, Patch::Json),
        Err(error) if error.is_io() => Patch::Failed(format!("the patch is larger than {MAX_MIB} MiB")),
        Err(_) if depth.get() > MAX_DEPTH => {
            Patch::Failed(format!("the patch is nested deeper than {MAX_DEPTH} levels"))
        }
        Err(_) => Patch::Unknown,
    }
}

/// A text of at most [`MAX_MIB`].
struct Bounded(Vec<u8>);

impl io::Write for Bounded {
    #[inline]
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() > MAX_MIB << 20 {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Where a value stands in a patch. That decides what upstream converts it to.
#[derive(Clone, Copy)]
enum Place<'a> {
    /// The field of a struct: the type of the struct, and the name of the field. The root is the field `Object` of
    /// nothing.
    Field(&'a str, &'a str),
    /// An element or entry of such a field. Upstream does not convert lists and maps there.
    Element(&'a str, &'a str),
    /// The value of an operation of a JSON patch, or a part of it outside any struct.
    Value,
}

impl<'a> Place<'a> {
    /// Whether a struct of this type can stand here (upstream's `CheckTypeNamesMatchFieldPathNames`).
    fn accepts(self, type_name: &str) -> bool {
        match self {
            Place::Value => true,
            Place::Field("", field) => type_name == field,
            Place::Field(outer, field) | Place::Element(outer, field) => {
                let rest = type_name.strip_prefix(outer).and_then(|rest| rest.strip_prefix('.'));
                rest == Some(field)
            }
        }
    }

    /// The place of the elements and entries of a value here; `None` if upstream does not convert them.
    fn inside(self) -> Option<Place<'a>> {
        match self {
            Place::Field(outer, field) => Some(Place::Element(outer, field)),
            Place::Element(..) => None,
            Place::Value => Some(Place::Value),
        }
    }
}

/// A value of a patch.
struct Part<'d, 'a> {
    value: Value<'a>,
    place: Place<'a>,
    /// The number of values that are being written. An error leaves it as it is.
    depth: &'d Cell<u32>,
}

impl Serialize for Part<'_, '_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let outer = self.depth.replace(self.depth.get() + 1);
        if outer == MAX_DEPTH {
            return Err(S::Error::custom("too deep"));
        }
        self.content(serializer).inspect(|_| self.depth.set(outer))
    }
}

impl<'a> Part<'_, 'a> {
    fn content<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let &Part { value, place, depth } = self;
        let not_converted = || S::Error::custom("upstream converts the value differently");
        if let Some(made) = OpenStruct::of(value) {
            if !place.accepts(made.type_name) {
                return Err(S::Error::custom("the type of a struct does not match its place"));
            }
            return self.entries(serializer, made.fields, |name| Place::Field(made.type_name, name));
        }
        match value {
            Value::Bool(b) => serializer.serialize_bool(b),
            Value::Int(i) if i.unsigned_abs() <= MAX_JSON_INT => serializer.serialize_i64(i),
            // A whole number would be an int in a JSON patch, but a double in an apply configuration.
            Value::Double(d) if d.is_finite() && d.fract() != 0.0 => serializer.serialize_f64(d),
            Value::String(text) => serializer.serialize_str(text),
            Value::Null if matches!(place, Place::Value) => serializer.serialize_none(),
            Value::Map(map) => {
                let inside = place.inside().ok_or_else(not_converted)?;
                self.entries(serializer, map, |_| inside)
            }
            // Fields of the request's objects have conversions of their own.
            Value::List(_) | Value::Constants(_) | Value::Concat(_) => {
                let inside = place.inside().ok_or_else(not_converted)?;
                let elements = ListView::of(value).ok_or_else(not_converted)?;
                serializer.collect_seq(elements.iter().map(|value| Part { value, place: inside, depth }))
            }
            _ => Err(not_converted()),
        }
    }

    fn entries<S: Serializer>(
        &self,
        serializer: S,
        map: &MapValue<'a>,
        place: impl Fn(&'a str) -> Place<'a>,
    ) -> Result<S::Ok, S::Error> {
        let mut object = serializer.serialize_map(Some(map.entries.len()))?;
        for &(key, value) in map.entries {
            let Value::String(key) = key else { return Err(S::Error::custom("a key is not a string")) };
            object.serialize_entry(key, &Part { value, place: place(key), depth: self.depth })?;
        }
        object.end()
    }
}

/// An operation of a JSON patch. Upstream quotes its texts as Go does, which for other characters is not JSON.
struct Operation<'d, 'a> {
    value: Value<'a>,
    depth: &'d Cell<u32>,
}

impl Serialize for Operation<'_, '_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Some(operation) = OpenStruct::of(self.value) else { return Err(S::Error::custom("not an operation")) };
        let mut object = serializer.serialize_map(None)?;
        for &(name, value) in operation.fields.entries {
            match (name, value) {
                (Value::String("value"), value) => {
                    object.serialize_entry("value", &Part { value, place: Place::Value, depth: self.depth })?;
                }
                (Value::String(name), Value::String(text)) if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) => {
                    object.serialize_entry(name, text)?;
                }
                _ => return Err(S::Error::custom("a text with special characters")),
            }
        }
        object.end()
    }
}
