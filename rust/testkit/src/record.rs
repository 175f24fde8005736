//! Writes records (docs/reference/record-format.md) from JSON.

use std::collections::VecDeque;

use serde_json::{Map, Value};

/// One root of a record.
#[derive(Debug, Clone)]
pub enum Root {
    /// A root that the request does not have.
    Absent,
    /// A value from JSON: custom resources, params, labels.
    Plain(Value),
    /// A value of a Go type. Its objects are structs, except the fields that [`GO_MAPS`] names.
    Typed(Value),
    /// An object that could not be converted.
    Error(String),
}

/// Fields of built-in types that are maps in Go.
const GO_MAPS: [&str; 8] =
    ["labels", "annotations", "data", "matchLabels", "nodeSelector", "limits", "requests", "extra"];

const TYPED: u8 = 1;
const SHAPED: u8 = 32;

/// The projection of a whole value.
pub static WHOLE: Value = Value::Bool(true);

const NULL: Cell = Cell { tag: 1, flags: 0, number: 0, len: 0, payload: 0 };

/// The default is an absent value.
#[derive(Default)]
struct Cell {
    tag: u8,
    flags: u8,
    number: u16,
    len: u32,
    payload: u64,
}

/// A value whose cell is not written yet.
struct Pending<'v> {
    cell: usize,
    value: &'v Value,
    /// The parts to write (docs/reference/abi.md, "Projections").
    projection: &'v Value,
    typed: bool,
    go_map: bool,
}

#[derive(Default)]
struct Writer<'v> {
    cells: Vec<Cell>,
    heap: Vec<u8>,
    queue: VecDeque<Pending<'v>>,
}

impl<'v> Writer<'v> {
    fn text(&mut self, tag: u8, text: &str) -> Cell {
        let cell = Cell { tag, len: text.len() as u32, payload: self.heap.len() as u64, ..Cell::default() };
        self.heap.extend(text.as_bytes());
        cell
    }

    /// Adds a cell for a root, an element (without a name) or an entry.
    fn defer(&mut self, value: &'v Value, projection: &'v Value, typed: bool, name: &str) {
        let go_map = GO_MAPS.contains(&name);
        self.queue.push_back(Pending { cell: self.cells.len(), value, projection, typed, go_map });
        self.cells.push(Cell::default());
    }

    fn cell(&mut self, pending: &Pending<'v>) -> Cell {
        let scalar = |tag, payload| Cell { tag, payload, ..Cell::default() };
        let flags = if pending.typed { TYPED } else { 0 };
        let container = Cell { flags, payload: self.cells.len() as u64, ..Cell::default() };
        match pending.value {
            Value::Null => NULL,
            Value::Bool(b) => scalar(2, u64::from(*b)),
            Value::Number(n) => match (n.as_i64(), n.as_u64()) {
                (Some(i), _) => scalar(3, i as u64),
                (_, Some(u)) => scalar(4, u),
                _ => scalar(5, n.as_f64().unwrap_or_default().to_bits()),
            },
            Value::String(text) => self.text(6, text),
            Value::Array(elements) => {
                let projection = if *pending.projection == WHOLE { &WHOLE } else { &pending.projection["elements"] };
                for element in elements {
                    let element = if projection.is_null() { &Value::Null } else { element };
                    self.defer(element, projection, pending.typed, "");
                }
                Cell { tag: 7, len: elements.len() as u32, ..container }
            }
            Value::Object(entries) => match entries.get("$error").and_then(Value::as_str) {
                Some(text) => self.text(10, text),
                None => {
                    let tag = if pending.typed && !pending.go_map { 9 } else { 8 };
                    self.entries(entries, pending, Cell { tag, ..container })
                }
            },
        }
    }

    fn entries(&mut self, entries: &'v Map<String, Value>, pending: &Pending<'v>, container: Cell) -> Cell {
        let projection = pending.projection;
        if *projection == WHOLE || !projection["elements"].is_null() && projection["keyed"] != true {
            // Go writes the entries of a map in any order.
            for (name, value) in entries.iter().rev() {
                let key = self.text(6, name);
                self.cells.push(key);
                self.defer(value, &WHOLE, pending.typed, name);
            }
            return Cell { len: entries.len() as u32, ..container };
        }
        let Some(shape) = projection["shape"].as_u64() else { return container };
        let mut fields: Vec<(&String, &Value)> = projection["fields"].as_object().into_iter().flatten().collect();
        fields.sort_unstable_by_key(|(name, _)| *name);
        for (name, field) in fields {
            match entries.get(name) {
                Some(value) => self.defer(value, field, pending.typed, name),
                None => self.cells.push(Cell::default()),
            }
        }
        if projection["nonempty"] == true {
            self.cells.push(if entries.is_empty() { Cell::default() } else { NULL });
        }
        let len = (self.cells.len() as u64 - container.payload) as u32;
        Cell { flags: container.flags | SHAPED, number: shape as u16, len, ..container }
    }
}

/// Encodes a record with these roots. `{"$error": "text"}` stands for a value whose conversion has failed.
pub fn encode(roots: &[Root]) -> Vec<u8> {
    encode_projected(&roots.iter().map(|root| (root, &WHOLE)).collect::<Vec<_>>())
}

/// As [`encode`], but writes as little of each root as its projection allows (docs/reference/abi.md, "Projections").
pub fn encode_projected(roots: &[(&Root, &Value)]) -> Vec<u8> {
    let mut writer = Writer::default();
    for (root, projection) in roots {
        match root {
            Root::Absent => writer.cells.push(Cell::default()),
            Root::Error(text) => {
                let cell = writer.text(10, text);
                writer.cells.push(cell);
            }
            Root::Plain(value) => writer.defer(value, projection, false, ""),
            Root::Typed(value) => writer.defer(value, projection, true, ""),
        }
    }
    while let Some(pending) = writer.queue.pop_front() {
        writer.cells[pending.cell] = writer.cell(&pending);
    }
    let Writer { cells, heap, .. } = writer;
    let mut out = b"CGR1".to_vec();
    for size in [cells.len(), heap.len(), roots.len()] {
        out.extend((size as u32).to_le_bytes());
    }
    for cell in &cells {
        out.extend([cell.tag, cell.flags]);
        out.extend(cell.number.to_le_bytes());
        out.extend(cell.len.to_le_bytes());
        out.extend(cell.payload.to_le_bytes());
    }
    out.extend(heap);
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn children_follow_their_parents() {
        let record = encode(&[Root::Absent, Root::Plain(serde_json::json!({"a": [1, "xy"], "b": null}))]);
        assert_eq!(&record[..4], b"CGR1");
        // 8 cells: 2 roots, 4 for the map, 2 for the list. The heap holds "b", "a" and "xy".
        assert_eq!(record[4..16], [8, 0, 0, 0, 4, 0, 0, 0, 2, 0, 0, 0]);
        assert_eq!(record.len(), 16 + 8 * 16 + 4);
        // The cell of the map: tag 8, 2 entries, the first one at cell 2.
        assert_eq!(record[32..48], [8, 0, 0, 0, 2, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0]);
    }
}
