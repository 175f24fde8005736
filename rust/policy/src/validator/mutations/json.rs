//! Writes the value of a mutation as JSON: an apply configuration as an object, a JSON patch as a list of its operations.
//!
//! Upstream converts a value to Go in one of several ways, depending on where it stands ([`Conversion`]). Values whose
//! result is not reproduced here need the fallback.

use std::cell::Cell;
use std::io;

use celgate_cel::context::EvalContext;
use celgate_cel::message::open::OpenStruct;
use celgate_cel::record::Tag;
use celgate_cel::release::Release;
use celgate_cel::value::{ListView, MapView, Value};
use celgate_k8s::mutation::OBJECT;
use serde::ser::{Error, Serialize, SerializeMap, Serializer};

use crate::api::PatchType;
use crate::compile::{GoCollections, Mutation};
use crate::report::{Fallback, Patch};

/// The greatest int that is a number in a JSON patch (cel-go's `maxIntJSON`).
const MAX_JSON_INT: u64 = (1 << 53) - 1;

/// The greatest size of a patch. Values can share their parts, so a cheap one can have an enormous text. A whole request
/// has at most 3 MiB (apiserver `pkg/server/config.go`, `MaxRequestBodyBytes`).
const MAX_MIB: usize = 8;

/// The most levels of a value in a patch. Variables can nest values far deeper than one expression can.
const MAX_DEPTH: u32 = 256;

/// The evaluator copies lists that are joined more than 1,000 deep. A longer list may thus be a joined one upstream.
const MAX_UNJOINED_LEN: usize = 1000;

/// The only key of an object that stands for a Go value that is not JSON (docs/reference/abi.md, "Mutations").
const PLACEHOLDER: &str = "$go";

/// Writes a patch.
pub(super) fn write<'a>(ctx: &EvalContext<'a>, value: Value<'a>, mutation: &Mutation) -> Patch<String> {
    let &Mutation { patch_type, go_collections, .. } = mutation;
    let writer = Writer { ctx, patch_type, go_collections, depth: Cell::new(0), has_placeholders: Cell::new(false) };
    let mut text = Bounded(Vec::with_capacity(128));
    let mut serializer = serde_json::Serializer::new(&mut text);
    let written = match (patch_type, ListView::of(value)) {
        (PatchType::ApplyConfiguration, _) if OpenStruct::of(value).is_some() => {
            writer.part(value, Conversion::Field, TypeName::Of("", OBJECT)).serialize(&mut serializer)
        }
        (PatchType::JsonPatch, Some(operations)) => {
            serializer.collect_seq(operations.iter().map(|value| Operation { value, writer: &writer }))
        }
        _ => unsupported(),
    };
    let at_limit = |error| {
        ctx.note_limit();
        Patch::Failed(error)
    };
    match written.map(|()| String::from_utf8(text.0)) {
        Ok(Ok(json)) if writer.has_placeholders.get() => Patch::Invalid(json),
        Ok(Ok(json)) => Patch::Json(json),
        Err(error) if error.is_io() => at_limit(format!("the patch is larger than {MAX_MIB} MiB")),
        _ if writer.depth.get() > MAX_DEPTH => at_limit(format!("the patch is nested deeper than {MAX_DEPTH} levels")),
        _ => Patch::Fallback(Fallback::Value),
    }
}

fn unsupported<T, E: Error>() -> Result<T, E> {
    Err(E::custom("the value needs the fallback"))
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

/// How upstream converts a value to Go (`pkg/cel/mutation/dynamic/objects.go`).
#[derive(Clone, Copy, PartialEq, Eq)]
enum Conversion {
    /// `ConvertToNative` to a JSON value: the value of an operation, and its parts outside any struct.
    Json,
    /// `convertField`: a field of a struct, or a part of an input's list or map there. An empty list becomes a nil one.
    Field,
    /// `Value()`: an element of a list or map that the expression created in a field.
    Element,
    /// None: a part of an unstructured input that `Value()` returned.
    Verbatim,
}

/// The type that a struct must have (upstream's `CheckTypeNamesMatchFieldPathNames`).
#[derive(Clone, Copy)]
enum TypeName<'a> {
    /// Upstream checks neither the struct nor its fields.
    Unchecked,
    /// The struct is the value of an operation. Only its fields are checked.
    Root,
    /// The type of the enclosing struct, and the name of the field. An apply configuration is the field `Object` of
    /// nothing.
    Of(&'a str, &'a str),
}

impl TypeName<'_> {
    fn accepts(self, type_name: &str) -> bool {
        match self {
            TypeName::Unchecked | TypeName::Root => true,
            TypeName::Of("", field) => type_name == field,
            TypeName::Of(outer, field) => {
                type_name.strip_prefix(outer).and_then(|rest| rest.strip_prefix('.')) == Some(field)
            }
        }
    }
}

/// The state that all parts of a patch share.
struct Writer<'w, 'a> {
    ctx: &'w EvalContext<'a>,
    patch_type: PatchType,
    go_collections: GoCollections,
    /// The number of values that are being written. An error leaves it as it is.
    depth: Cell<u32>,
    has_placeholders: Cell<bool>,
}

impl<'a> Writer<'_, 'a> {
    fn part(&self, value: Value<'a>, conversion: Conversion, type_name: TypeName<'a>) -> Part<'_, 'a> {
        Part { value, conversion, type_name, writer: self }
    }

    fn is_configuration(&self) -> bool {
        self.patch_type == PatchType::ApplyConfiguration
    }

    /// Writes a Go value that is not JSON. Upstream rejects it, with an error that depends on the schema.
    fn placeholder<S: Serializer>(&self, serializer: S, kind: &str) -> Result<S::Ok, S::Error> {
        if !self.is_configuration() {
            return unsupported();
        }
        self.has_placeholders.set(true);
        serializer.collect_map([(PLACEHOLDER, kind)])
    }
}

/// A value of a patch.
struct Part<'w, 'a> {
    value: Value<'a>,
    conversion: Conversion,
    type_name: TypeName<'a>,
    writer: &'w Writer<'w, 'a>,
}

impl Serialize for Part<'_, '_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let depth = &self.writer.depth;
        let outer = depth.replace(depth.get() + 1);
        if outer == MAX_DEPTH {
            return Err(S::Error::custom("too deep"));
        }
        self.content(serializer).inspect(|_| depth.set(outer))
    }
}

impl<'a> Part<'_, 'a> {
    fn content<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use Conversion::{Element, Field, Json, Verbatim};
        let &Part { value, conversion, writer, .. } = self;
        if let Some(open) = OpenStruct::of(value) {
            return self.fields(serializer, &open);
        }
        match (value, conversion) {
            (Value::Bool(b), _) => serializer.serialize_bool(b),
            (Value::String(text), _) => serializer.serialize_str(text),
            (Value::Int(i), _) if writer.is_configuration() || i.unsigned_abs() <= MAX_JSON_INT => {
                serializer.serialize_i64(i)
            }
            (Value::Double(d), _) if d.is_finite() => self.double(serializer, d),
            (Value::Null, Json | Verbatim) | (Value::Optional(None), Field | Element) => serializer.serialize_none(),
            // `Value()` returns protobuf's enum, not nil.
            (Value::Null, _) => writer.placeholder(serializer, "null"),
            (Value::Optional(Some(inner)), Field | Element) if is_scalar(*inner) => {
                writer.part(*inner, conversion, self.type_name).serialize(serializer)
            }
            (Value::Record(record), Element) if record.is_typed() && record.tag() == Tag::Struct => {
                writer.placeholder(serializer, "struct")
            }
            (Value::Record(record), Json | Element | Verbatim) if record.is_typed() => unsupported(),
            (Value::Record(_), Element | Verbatim) => self.members(serializer, Verbatim, TypeName::Unchecked),
            // Until Kubernetes 1.36, `convertField` converts only the lists and maps of literals and comprehensions.
            (Value::Record(_), Field) if writer.ctx.release() == Release::V26 => {
                self.members(serializer, Verbatim, TypeName::Unchecked)
            }
            (Value::Concat(_), Field) if writer.ctx.release() == Release::V26 => {
                self.members(serializer, Element, TypeName::Unchecked)
            }
            (_, Field) if writer.go_collections.may_include(value) => unsupported(),
            // Since cel-go 0.33, `Value()` of joined lists is that of any other list.
            (Value::Concat(_), Field) if writer.ctx.release() >= Release::V33 => {
                self.members(serializer, Element, self.type_name)
            }
            (Value::Record(_) | Value::Concat(_), Field | Json)
            | (Value::List(_) | Value::Constants(_) | Value::Map(_), Json) => {
                self.members(serializer, conversion, TypeName::Unchecked)
            }
            (Value::List(elements), Field) if elements.len() > MAX_UNJOINED_LEN && elements.iter().any(is_input) => {
                unsupported()
            }
            (Value::List(_) | Value::Constants(_) | Value::Map(_), Field) => {
                self.members(serializer, Element, self.type_name)
            }
            _ => unsupported(),
        }
    }

    /// A JSON patch passes through JSON, where a whole number is an int. An apply configuration keeps the double.
    fn double<S: Serializer>(&self, serializer: S, d: f64) -> Result<S::Ok, S::Error> {
        if self.writer.is_configuration() || d.fract() != 0.0 {
            serializer.serialize_f64(d)
        } else if d.abs() <= MAX_JSON_INT as f64 && (d != 0.0 || d.is_sign_positive()) {
            serializer.serialize_i64(d as i64)
        } else {
            unsupported()
        }
    }

    fn fields<S: Serializer>(&self, serializer: S, open: &OpenStruct<'a>) -> Result<S::Ok, S::Error> {
        if !open.type_name.starts_with(OBJECT) || !self.type_name.accepts(open.type_name) {
            return unsupported();
        }
        self.entries(serializer, MapView::Entries(open.fields), Conversion::Field, |name| match self.type_name {
            TypeName::Unchecked => TypeName::Unchecked,
            _ => TypeName::Of(open.type_name, name),
        })
    }

    /// Writes a list or map. `conversion` and `type_name` apply to its members.
    fn members<S: Serializer>(
        &self,
        serializer: S,
        conversion: Conversion,
        type_name: TypeName<'a>,
    ) -> Result<S::Ok, S::Error> {
        match (ListView::of(self.value), MapView::of(self.value)) {
            // `[]` stands for the nil list in an apply configuration.
            (Some(list), _)
                if list.is_empty() && conversion == Conversion::Verbatim && self.writer.is_configuration() =>
            {
                unsupported()
            }
            (Some(list), _) => {
                serializer.collect_seq(list.iter().map(|value| self.writer.part(value, conversion, type_name)))
            }
            (_, Some(map)) => self.entries(serializer, map, conversion, |_| type_name),
            _ => unsupported(),
        }
    }

    fn entries<S: Serializer>(
        &self,
        serializer: S,
        map: MapView<'a>,
        conversion: Conversion,
        type_name: impl Fn(&'a str) -> TypeName<'a>,
    ) -> Result<S::Ok, S::Error> {
        let order = map.order(self.writer.ctx);
        let mut object = serializer.serialize_map(Some(order.len()))?;
        for index in 0..order.len() {
            match order.entry(self.writer.ctx, index) {
                Some((Value::String(key), value)) if key != PLACEHOLDER => {
                    object.serialize_entry(key, &self.writer.part(value, conversion, type_name(key)))?;
                }
                _ => return unsupported(),
            }
        }
        object.end()
    }
}

fn is_scalar(value: Value<'_>) -> bool {
    matches!(value, Value::Bool(_) | Value::Int(_) | Value::Double(_) | Value::String(_))
}

fn is_input(value: &Value<'_>) -> bool {
    matches!(value, Value::Record(_))
}

/// An operation of a JSON patch. Upstream quotes its texts as Go does, which for other characters is not JSON.
struct Operation<'w, 'a> {
    value: Value<'a>,
    writer: &'w Writer<'w, 'a>,
}

impl Serialize for Operation<'_, '_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Some(operation) = OpenStruct::of(self.value).filter(|open| !open.type_name.starts_with(OBJECT)) else {
            return unsupported();
        };
        let mut object = serializer.serialize_map(None)?;
        for &(name, value) in operation.fields.entries {
            match (name, value) {
                (Value::String("value"), value) => {
                    object.serialize_entry("value", &self.writer.part(value, Conversion::Json, TypeName::Root))?;
                }
                (Value::String(name), Value::String(text)) if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) => {
                    object.serialize_entry(name, text)?;
                }
                _ => return unsupported(),
            }
        }
        object.end()
    }
}
