//! Params: the objects of one paramKind in an immutable set, and their selection by label.

use std::sync::Arc;

use celgate_cel::record::{OwnedRecord, Record};
use celgate_cel::value::Value;
use immutable_chunkmap::map::Map;

use crate::encoding::reader::Reader;
use crate::selector::{Labels, Selector};
use crate::serial::Serial;

/// One param. Its record was checked when it was read.
#[derive(Debug)]
pub struct Param {
    record: OwnedRecord,
    serial: Serial,
}

impl Param {
    /// Checks a param record (docs/reference/record-format.md). The error says what is malformed.
    pub fn parse(bytes: &[u8]) -> Result<Param, String> {
        let record = OwnedRecord::parse(bytes).map_err(|error| format!("param record: {error:?}"))?;
        match record.as_record().roots() {
            1 => Ok(Param { record, serial: Serial::next() }),
            roots => Err(format!("param record has {roots} roots")),
        }
    }

    /// The checked record.
    pub fn record(&self) -> Record<'_> {
        self.record.as_record()
    }

    /// Tells this version of the param from all others.
    pub(crate) fn serial(&self) -> Serial {
        self.serial
    }

    /// Its namespace, empty if it has none, and its name.
    pub(crate) fn identity(&self) -> (String, String) {
        let record = self.record();
        let metadata = record.root(0).and_then(|param| field(param, "metadata"));
        let text = |name| match metadata.and_then(|metadata| field(metadata, name)) {
            Some(Value::String(text)) => text.to_owned(),
            _ => String::new(),
        };
        (text("namespace"), text("name"))
    }

    /// Whether a selector matches the labels of the param.
    fn is_selected(&self, selector: &Selector) -> bool {
        if selector.is_empty() {
            return true;
        }
        let record = self.record();
        let metadata = record.root(0).and_then(|param| field(param, "metadata"));
        selector.matches(&ValueLabels(metadata.and_then(|metadata| field(metadata, "labels"))))
    }
}

fn field<'a>(value: Value<'a>, name: &str) -> Option<Value<'a>> {
    match value {
        Value::Record(record) if !record.is_list() => record.field(name),
        _ => None,
    }
}

/// Labels in a record: a map of strings. Any other value has no labels.
#[derive(Clone, Copy)]
pub(crate) struct ValueLabels<'a>(pub(crate) Option<Value<'a>>);

impl Labels for ValueLabels<'_> {
    fn label(&self, key: &str) -> Option<&str> {
        match self.0.and_then(|labels| field(labels, key)) {
            Some(Value::String(value)) => Some(value),
            _ => None,
        }
    }
}

/// Entries in one chunk of a map. A change copies a chunk, and a namespace with a single param allocates a whole one.
const CHUNK: usize = 16;

/// The params of one namespace, by name.
type Namespace = Map<Arc<str>, Arc<Param>, CHUNK>;

/// An immutable set of params. A clone copies nothing. A changed set shares all chunks with the old one except those on
/// the path to the change, so the cost of a change hardly depends on the number of params.
#[derive(Debug, Clone, Default)]
pub struct ParamSet {
    namespaces: Map<Arc<str>, Namespace, CHUNK>,
    serial: Serial,
}

impl ParamSet {
    /// A set without params.
    pub fn empty() -> ParamSet {
        ParamSet::default()
    }

    /// The set after a batch of changes (docs/reference/abi.md, "Param batches"). A malformed batch changes nothing; the error
    /// says where it is malformed.
    pub fn apply(&self, batch: &[u8]) -> Result<ParamSet, String> {
        let mut set = ParamSet { namespaces: self.namespaces.clone(), serial: Serial::next() };
        let mut reader = Reader::new(batch);
        let count = reader.number().ok_or("batch ends early")?;
        for index in 0..count {
            let change = (|| Some((reader.number()?, reader.text()?, reader.text()?)))();
            let (operation, namespace, name) =
                change.ok_or_else(|| format!("batch ends early or is not UTF-8 in change {index}"))?;
            match operation {
                0 => {
                    let record = reader.bytes().ok_or_else(|| format!("batch ends early in change {index}"))?;
                    set.put(namespace, name, Param::parse(record).map_err(|error| format!("change {index}: {error}"))?);
                }
                1 => set.delete(namespace, name),
                other => return Err(format!("unknown operation {other} in change {index}")),
            }
        }
        if reader.is_empty() { Ok(set) } else { Err("batch has bytes after its last change".to_owned()) }
    }

    fn put(&mut self, namespace: &str, name: &str, param: Param) {
        let param = Arc::new(param);
        if let Some(params) = self.namespaces.get_mut_cow(namespace) {
            params.insert_cow(name.into(), param);
        } else {
            let mut params = Namespace::new();
            params.insert_cow(name.into(), param);
            self.namespaces.insert_cow(namespace.into(), params);
        }
    }

    fn delete(&mut self, namespace: &str, name: &str) {
        let Some((namespace, params)) = self.namespaces.get_full(namespace) else { return };
        let Some(name) = params.get_key(name) else { return };
        let (left, _) = params.remove(name);
        let namespaces = match left.len() {
            0 => self.namespaces.remove(namespace).0,
            _ => self.namespaces.insert(Arc::clone(namespace), left).0,
        };
        self.namespaces = namespaces;
    }

    /// Sets with the same number have the same params.
    pub(crate) fn serial(&self) -> Serial {
        self.serial
    }

    /// The param with this name. The namespace is empty for cluster-scoped kinds.
    pub fn get(&self, namespace: &str, name: &str) -> Option<&Arc<Param>> {
        self.namespaces.get(namespace)?.get(name)
    }

    /// The params of a namespace that a selector matches, sorted by name.
    pub fn select<'a>(
        &'a self,
        namespace: &str,
        selector: &'a Selector,
    ) -> impl Iterator<Item = &'a Arc<Param>> + use<'a> {
        self.namespaces
            .get(namespace)
            .into_iter()
            .flat_map(|params| params.into_iter().map(|(_, param)| param))
            .filter(|param| param.is_selected(selector))
    }

    /// The number of params.
    pub fn len(&self) -> usize {
        self.namespaces.into_iter().map(|(_, params)| params.len()).sum()
    }

    /// Whether there are no params.
    pub fn is_empty(&self) -> bool {
        self.namespaces.len() == 0
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use celgate_testkit::wire::{batch, param};
    use serde_json::json;

    use super::*;

    fn labelled(app: &str) -> serde_json::Value {
        json!({"metadata": {"labels": {"app": app}}, "data": {"k": "v"}})
    }

    #[test]
    fn batches_make_new_sets() {
        let first = ParamSet::empty()
            .apply(&batch(&[
                ("b", "x", Some(labelled("1"))),
                ("a", "z", Some(labelled("1"))),
                ("a", "y", Some(labelled("2"))),
            ]))
            .unwrap();
        let second =
            first.apply(&batch(&[("a", "z", None), ("", "c", Some(labelled("3"))), ("q", "none", None)])).unwrap();
        assert_eq!((first.len(), second.len()), (3, 3));
        assert!(first.get("a", "z").is_some() && second.get("a", "z").is_none());
        assert!(second.get("", "c").is_some());
        assert!(Arc::ptr_eq(first.get("a", "y").unwrap(), second.get("a", "y").unwrap()));
    }

    #[test]
    fn selects_in_order_of_names_within_a_namespace() {
        let changes = [
            ("n", "b", Some(labelled("1"))),
            ("n", "a", Some(labelled("1"))),
            ("n", "c", Some(labelled("2"))),
            ("m", "d", Some(labelled("1"))),
        ];
        let set = ParamSet::empty().apply(&batch(&changes)).unwrap();
        let selector =
            |json: serde_json::Value| Selector::parse(&crate::api::read::part(&json.to_string()).unwrap()).unwrap();
        let one = selector(json!({"matchLabels": {"app": "1"}}));
        let found: Vec<_> = set.select("n", &one).map(Arc::as_ptr).collect();
        assert_eq!(found, [Arc::as_ptr(set.get("n", "a").unwrap()), Arc::as_ptr(set.get("n", "b").unwrap())]);
        assert_eq!(set.select("n", &selector(json!({}))).count(), 3);
        assert_eq!(set.select("none", &one).count(), 0);
    }

    /// Compares sets with ordinary maps after many changes. Older sets must stay as they were.
    #[test]
    fn changes_have_the_same_effect_as_on_a_map() {
        let mut random = 1_u32;
        let mut below = |end: u32| {
            random = random.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            (random >> 8) % end
        };
        let (mut set, mut expected) = (ParamSet::empty(), BTreeMap::new());
        let mut kept = Vec::new();
        for round in 0..6_000 {
            // The set first grows, then shrinks.
            let deletes = below(10) < if round < 3_000 { 2 } else { 8 };
            // Most params are in one namespace.
            let namespace = format!("n{}", below(40).saturating_sub(30));
            let name = format!("p{}", below(400));
            set = set.apply(&batch(&[(&namespace, &name, (!deletes).then(|| json!({"round": round})))])).unwrap();
            let param = set.get(&namespace, &name).cloned();
            assert_eq!(param.is_none(), deletes);
            match param {
                Some(param) => expected.insert((namespace, name), param),
                None => expected.remove(&(namespace, name)),
            };
            if round % 500 == 0 {
                kept.push((set.clone(), expected.clone()));
            }
        }
        kept.push((set, expected));
        let all = Selector::parse(&crate::api::read::part("{}").unwrap()).unwrap();
        for (set, expected) in kept {
            let namespaces = (0..10).map(|number| format!("n{number}"));
            let found: Vec<_> =
                namespaces.flat_map(|n| set.select(&n, &all).map(Arc::as_ptr).collect::<Vec<_>>()).collect();
            assert_eq!(found, expected.values().map(Arc::as_ptr).collect::<Vec<_>>());
            assert_eq!((set.len(), set.is_empty()), (expected.len(), expected.is_empty()));
        }
    }

    #[test]
    fn malformed_batches_are_refused() {
        let good = batch(&[("n", "a", Some(json!({})))]);
        for len in 0..good.len() {
            assert!(ParamSet::empty().apply(&good[..len]).is_err(), "{len}");
        }
        let mut long = good.clone();
        long.push(0);
        assert!(ParamSet::empty().apply(&long).is_err());
        let mut operation = good;
        operation[4] = 9;
        assert_eq!(ParamSet::empty().apply(&operation).unwrap_err(), "unknown operation 9 in change 0");
        assert!(Param::parse(&param(&json!({}))[..8]).is_err());
    }
}
