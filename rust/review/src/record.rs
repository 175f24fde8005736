//! Writes JSON as records (docs/reference/record-format.md).

use celgate_cel::record::{MAGIC, Tag, flags};
use serde_json::{Map, Value};

use crate::quantity;
use crate::types::{self, Field, Type};

/// What does not fit the type of an object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Mismatch<'v> {
    /// The value in the JSON.
    pub(crate) value: &'v Value,
    pub(crate) expected: &'static str,
}

impl Mismatch<'_> {
    /// The error text. `root` is the object that has the value.
    pub(crate) fn describe(&self, root: &Value) -> String {
        let mut path = String::new();
        let found = find(root, self.value, &mut path);
        let got = match self.value {
            Value::Null => "null".to_owned(),
            Value::Array(_) => "a list".to_owned(),
            Value::Object(_) => "an object".to_owned(),
            scalar => scalar.to_string(),
        };
        let place =
            if found && !path.is_empty() { format!("{}: ", path.trim_start_matches('.')) } else { String::new() };
        format!("{place}expected {}, got {got}", self.expected)
    }
}

/// Appends the path from `value` to `target`, which is a part of it.
fn find(value: &Value, target: &Value, path: &mut String) -> bool {
    if std::ptr::eq(value, target) {
        return true;
    }
    let length = path.len();
    let mut step = |name: String, part| {
        path.truncate(length);
        path.push_str(&name);
        find(part, target, path)
    };
    match value {
        Value::Array(elements) => elements.iter().enumerate().any(|(i, element)| step(format!("[{i}]"), element)),
        Value::Object(fields) => fields.iter().any(|(name, field)| step(format!(".{name}"), field)),
        _ => false,
    }
}

/// What stands for fields that the JSON does not have.
static NULL: Value = Value::Null;

/// A record that is being written.
pub(crate) struct Writer<'v> {
    cells: Vec<Cell>,
    heap: Vec<u8>,
    roots: usize,
    todo: Vec<Container<'v>>,
}

#[derive(Clone, Copy, Default)]
struct Cell {
    tag: u8,
    flags: u8,
    /// The number of a struct's type.
    number: u16,
    len: u32,
    payload: u64,
}

/// A list, map or struct whose children are still to be written.
struct Container<'v> {
    /// The index of its cell.
    at: usize,
    value: &'v Value,
    ty: &'static Type,
    /// Whether it is read from a Go type, not from unstructured content.
    typed: bool,
}

impl<'v> Writer<'v> {
    /// A record whose roots are all absent.
    pub(crate) fn new(roots: usize) -> Writer<'v> {
        Writer { cells: vec![Cell::default(); roots], heap: Vec::new(), roots, todo: Vec::new() }
    }

    pub(crate) fn null(&mut self, root: usize) {
        self.cells[root] = Cell::of(Tag::Null);
    }

    /// Sets a root to an object as expressions see it: as its Go type, or as unstructured content.
    pub(crate) fn object(&mut self, root: usize, value: &'v Value, ty: &'static Type) -> Result<(), Mismatch<'v>> {
        self.root(root, value, ty, *ty != Type::Plain)
    }

    /// Sets a root to a param. Built-in params are converted to unstructured content.
    pub(crate) fn param(&mut self, value: &'v Value, ty: &'static Type) -> Result<(), Mismatch<'v>> {
        self.root(0, value, ty, false)
    }

    fn root(&mut self, root: usize, value: &'v Value, ty: &'static Type, typed: bool) -> Result<(), Mismatch<'v>> {
        self.cells[root] = self.value(root, value, ty, typed)?;
        while let Some(container) = self.todo.pop() {
            self.children(&container)?;
        }
        Ok(())
    }

    /// The finished record.
    pub(crate) fn finish(self) -> Vec<u8> {
        let mut out = Vec::with_capacity(16 * (self.cells.len() + 1) + self.heap.len());
        out.extend(MAGIC.to_le_bytes());
        for size in [self.cells.len(), self.heap.len(), self.roots] {
            out.extend((size as u32).to_le_bytes());
        }
        for cell in &self.cells {
            out.extend([cell.tag, cell.flags]);
            out.extend(cell.number.to_le_bytes());
            out.extend(cell.len.to_le_bytes());
            out.extend(cell.payload.to_le_bytes());
        }
        out.extend(self.heap);
        out
    }

    /// The cell of a value, which will be stored at index `at`.
    fn value(&mut self, at: usize, value: &'v Value, ty: &'static Type, typed: bool) -> Result<Cell, Mismatch<'v>> {
        let mismatch = |expected| Err(Mismatch { value, expected });
        let flag = |flag: u8| if typed { flag } else { 0 };
        Ok(match (ty, value) {
            (Type::Pointer(target), _) if !value.is_null() => return self.value(at, value, target, typed),
            (Type::Bool, Value::Null) => Cell::of(Tag::Bool),
            (Type::Int(_), Value::Null) => Cell::of(Tag::Int),
            (Type::Float, Value::Null) => Cell::of(Tag::Double),
            (Type::String, Value::Null) => self.text("", 0),
            (Type::Quantity, Value::Null) => self.text("0", flag(flags::QUANTITY)),
            (Type::IntOrString, Value::Null) => Cell::of(Tag::Int),
            (Type::Bytes, Value::Null) => Cell { flags: flag(flags::BYTES), ..Cell::of(Tag::Null) },
            (Type::Struct(_), Value::Null) => self.container(at, value, ty, typed),
            (_, Value::Null) => Cell::of(Tag::Null),
            (Type::Bool | Type::Plain, Value::Bool(value)) => {
                Cell { payload: u64::from(*value), ..Cell::of(Tag::Bool) }
            }
            (Type::Bool, _) => return mismatch("true or false"),
            (Type::Int(bits), _) => match value.as_i64() {
                Some(number) if *bits == 64 || i32::try_from(number).is_ok() => Cell::int(number),
                _ => return mismatch("an integer"),
            },
            (Type::Float, _) => match value.as_f64() {
                Some(number) => Cell::double(number),
                None => return mismatch("a number"),
            },
            (Type::IntOrString | Type::Plain, Value::Number(number)) => match number.as_i64() {
                Some(number) => Cell::int(number),
                None => Cell::double(number.as_f64().unwrap_or_default()),
            },
            (Type::String | Type::IntOrString | Type::Plain, Value::String(text)) => self.text(text, 0),
            (Type::Bytes, Value::String(text)) => self.text(text, flag(flags::BYTES)),
            (Type::String | Type::Bytes | Type::IntOrString, _) => return mismatch("a string"),
            (Type::Quantity, Value::String(_) | Value::Number(_)) => {
                let text = value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned());
                let Some(text) = quantity::canonical(&text) else { return mismatch("a quantity") };
                self.text(&text, flag(flags::QUANTITY))
            }
            (Type::Quantity, _) => return mismatch("a quantity"),
            (Type::Time | Type::MicroTime, _) => match self.time(value, *ty == Type::MicroTime, typed) {
                Some(cell) => cell,
                None => return mismatch("a time as in RFC 3339"),
            },
            (Type::List(_) | Type::Plain, Value::Array(_)) => self.container(at, value, ty, typed),
            (Type::Map(_) | Type::Struct(_) | Type::Plain, Value::Object(_)) => self.container(at, value, ty, typed),
            (Type::List(_), _) => return mismatch("a list"),
            _ => return mismatch("an object"),
        })
    }

    fn text(&mut self, text: &str, flags: u8) -> Cell {
        let payload = self.heap.len() as u64;
        self.heap.extend(text.as_bytes());
        Cell { flags, len: text.len() as u32, payload, ..Cell::of(Tag::String) }
    }

    /// A point in time. The nanoseconds that its text lacks follow the text.
    fn time(&mut self, value: &Value, micro: bool, typed: bool) -> Option<Cell> {
        let time: jiff::Timestamp = value.as_str()?.parse().ok()?;
        let layout = if micro { "%Y-%m-%dT%H:%M:%S.%6fZ" } else { "%Y-%m-%dT%H:%M:%SZ" };
        let cell = self.text(&time.strftime(layout).to_string(), if typed { flags::TIME } else { 0 });
        if typed {
            self.heap.extend(format!("{:09}", time.subsec_nanosecond()).into_bytes());
        }
        Some(cell)
    }

    fn container(&mut self, at: usize, value: &'v Value, ty: &'static Type, typed: bool) -> Cell {
        // What marshals itself is unstructured content inside a Go type.
        self.todo.push(Container { at, value, ty, typed: typed && *ty != Type::Plain });
        Cell::default()
    }

    fn children(&mut self, container: &Container<'v>) -> Result<(), Mismatch<'v>> {
        let &Container { at, value, ty, typed } = container;
        let typed_flag = if typed { flags::TYPED } else { 0 };
        let first = self.cells.len();
        let mut cell = Cell { payload: first as u64, flags: typed_flag, ..Cell::default() };
        match (ty, value) {
            (Type::Struct(name), _) => {
                let structure = types::structure(name);
                let fields = value.as_object();
                let fields = structure.fields.iter().map(|field| (field, json_of(fields, field)));
                let present: Vec<_> = fields.filter(|(field, value)| !is_omitted(field, value)).collect();
                cell.flags |= flags::SORTED;
                cell.tag = if typed { Tag::Struct as u8 } else { Tag::Map as u8 };
                cell.number = if typed { structure.number } else { 0 };
                cell.len = present.len() as u32;
                self.entries(present.into_iter().map(|(field, value)| (field.name, value, &field.ty)), typed)?;
            }
            (_, Value::Object(fields)) => {
                let ty = if let Type::Map(ty) = ty { ty } else { &Type::Plain };
                cell.tag = Tag::Map as u8;
                // serde_json's maps are sorted, too.
                cell.flags |= flags::SORTED;
                cell.len = fields.len() as u32;
                self.entries(fields.iter().map(|(name, value)| (name.as_str(), value, ty)), typed)?;
            }
            (_, Value::Array(elements)) => {
                let ty = if let Type::List(ty) = ty { ty } else { &Type::Plain };
                cell.tag = Tag::List as u8;
                cell.len = elements.len() as u32;
                self.cells.resize(first + elements.len(), Cell::default());
                for (at, value) in (first..).zip(elements) {
                    self.cells[at] = self.value(at, value, ty, typed)?;
                }
            }
            _ => cell = Cell::of(Tag::Null),
        }
        self.cells[at] = cell;
        Ok(())
    }

    /// Writes the keys and values of a map or struct.
    fn entries(
        &mut self,
        entries: impl ExactSizeIterator<Item = (&'v str, &'v Value, &'static Type)>,
        typed: bool,
    ) -> Result<(), Mismatch<'v>> {
        let first = self.cells.len();
        self.cells.resize(first + 2 * entries.len(), Cell::default());
        for (at, (name, value, ty)) in (first..).step_by(2).zip(entries) {
            self.cells[at] = self.text(name, 0);
            self.cells[at + 1] = self.value(at + 1, value, ty, typed)?;
        }
        Ok(())
    }
}

impl Cell {
    fn of(tag: Tag) -> Cell {
        Cell { tag: tag as u8, ..Cell::default() }
    }

    fn int(number: i64) -> Cell {
        Cell { payload: number as u64, ..Cell::of(Tag::Int) }
    }

    fn double(number: f64) -> Cell {
        Cell { payload: number.to_bits(), ..Cell::of(Tag::Double) }
    }
}

fn json_of<'v>(fields: Option<&'v Map<String, Value>>, field: &Field) -> &'v Value {
    fields.and_then(|fields| fields.get(field.name)).unwrap_or(&NULL)
}

/// Whether Go leaves out a field with this value.
fn is_omitted(field: &Field, value: &Value) -> bool {
    field.omit_empty && is_empty(&field.ty, value) || field.omit_zero && is_zero(&field.ty, value)
}

/// Whether a value is empty as `omitempty` means it. Structs never are.
fn is_empty(ty: &Type, value: &Value) -> bool {
    match ty {
        Type::Pointer(_) => value.is_null(),
        Type::Bool | Type::Int(_) | Type::Float | Type::String => is_zero(ty, value),
        Type::Bytes => value.is_null() || value == "",
        Type::List(_) | Type::Map(_) => match value {
            Value::Array(elements) => elements.is_empty(),
            Value::Object(entries) => entries.is_empty(),
            other => other.is_null(),
        },
        _ => false,
    }
}

/// Whether a value is the zero value of its type.
fn is_zero(ty: &Type, value: &Value) -> bool {
    match (ty, value) {
        (_, Value::Null) => true,
        (Type::Bool, Value::Bool(value)) => !value,
        (Type::Int(_) | Type::Float, Value::Number(number)) => number.as_f64() == Some(0.0),
        (Type::String, Value::String(text)) => text.is_empty(),
        (Type::Struct(name), Value::Object(fields)) => {
            types::structure(name).fields.iter().all(|field| is_zero(&field.ty, json_of(Some(fields), field)))
        }
        _ => false,
    }
}
