//! The params of a paramKind.

use celgate_policy::ParamSet;
use serde_json::Value;

use crate::catalog::Catalog;
use crate::error::Error;
use crate::manifests::name_of;
use crate::record::Writer;
use crate::request::GroupVersionKind;
use crate::types;

/// The params of one paramKind, if all is known about it.
pub(crate) enum Params {
    Known {
        set: ParamSet,
        namespaced: bool,
    },
    /// The API server does not serve this kind.
    NotServed,
    /// The kind may be namespaced or not.
    Unknown,
}

impl Params {
    /// Collects the params of a kind among `objects`.
    pub(crate) fn new(kind: &GroupVersionKind, catalog: &Catalog, objects: &[Value]) -> Result<Params, Error> {
        let of_kind = |object: &&Value| object["kind"] == *kind.kind && group_of(object) == kind.group;
        let found: Vec<&Value> = objects.iter().filter(of_kind).collect();
        let has_namespace = |object: &&Value| object.pointer("/metadata/namespace").is_some();
        let namespaced = match catalog.of_kind(kind) {
            Some(served) => served.namespaced,
            None if catalog.knows_group(&kind.group) => return Ok(Params::NotServed),
            // Only namespaced objects have a namespace.
            None if found.iter().any(has_namespace) => true,
            None => return Ok(Params::Unknown),
        };
        let mut batch = (found.len() as u32).to_le_bytes().to_vec();
        let count = found.len();
        for object in found {
            if object["apiVersion"] != *kind.api_version() {
                return Err(Error::object(object, format!("a policy reads it as {}", kind.api_version())));
            }
            add(&mut batch, object, kind, namespaced)?;
        }
        let set = ParamSet::empty().apply(&batch).map_err(Error::Internal)?;
        if set.len() < count {
            return Err(Error::InvalidObject {
                object: kind.kind.clone(),
                reason: "there are several of one name".to_owned(),
            });
        }
        Ok(Params::Known { set, namespaced })
    }
}

fn group_of(object: &Value) -> &str {
    object["apiVersion"].as_str().and_then(|text| text.split_once('/')).map_or("", |(group, _)| group)
}

/// Appends a param to a batch (docs/reference/abi.md, "Param batches").
fn add(batch: &mut Vec<u8>, object: &Value, kind: &GroupVersionKind, namespaced: bool) -> Result<(), Error> {
    let name = name_of(object)?;
    let own_namespace = object.pointer("/metadata/namespace").and_then(Value::as_str).unwrap_or_default();
    let namespace = if namespaced { own_namespace } else { "" };
    if namespaced && namespace.is_empty() {
        return Err(Error::object(object, "metadata.namespace is missing"));
    }
    let mut plain = object.clone();
    let ty = types::of_kind(&kind.api_version(), &kind.kind);
    if *ty == types::Type::Plain {
        make_whole_doubles_ints(&mut plain);
    }
    let mut writer = Writer::new(1);
    writer.param(&plain, ty).map_err(|mismatch| Error::object(object, mismatch.describe(&plain)))?;
    batch.extend(0u32.to_le_bytes());
    for part in [namespace.as_bytes(), name.as_bytes(), &writer.finish()] {
        batch.extend((part.len() as u32).to_le_bytes());
        batch.extend(part);
    }
    Ok(())
}

/// Upstream writes custom params as JSON and reads them again, which makes `2.0` an int.
fn make_whole_doubles_ints(value: &mut Value) {
    match value {
        Value::Number(number) => {
            let double = number.as_f64().filter(|double| number.is_f64() && double.fract() == 0.0);
            if let Some(double) = double.filter(|double| double.abs() < i64::MAX as f64) {
                *value = (double as i64).into();
            }
        }
        Value::Array(elements) => elements.iter_mut().for_each(make_whole_doubles_ints),
        Value::Object(fields) => fields.values_mut().for_each(make_whole_doubles_ints),
        _ => {}
    }
}
