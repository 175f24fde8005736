//! Encodes requests as records.

use serde_json::{Value, json};

use crate::record::{Root, WHOLE, encode, encode_projected};

/// The parts of a request. [`Request::create`] makes the creation of a Pod in namespace `default`.
#[derive(Debug, Clone)]
pub struct Request {
    /// Root 0: the attributes, without kind and resource.
    pub attributes: Value,
    /// Root 1: the Namespace object.
    pub namespace: Root,
    /// Root 2: the labels of the object.
    pub labels: Root,
    /// Root 3: the labels of the old object.
    pub old_labels: Root,
    /// Root 4: the labels of the namespace.
    pub namespace_labels: Root,
    /// `object` and `oldObject`, for each version that the plan asks for.
    pub versions: Vec<(Root, Root)>,
}

impl Request {
    /// The creation of `object` in namespace `default`. The object is encoded as a built-in type. Its labels are those
    /// of its metadata.
    pub fn create(object: Value) -> Request {
        let labels = object.pointer("/metadata/labels").cloned().unwrap_or_else(|| json!({}));
        let name = object.pointer("/metadata/name").cloned().unwrap_or_else(|| json!(""));
        let mut attributes = json!({
            "uid": "",
            "requestKind": {"group": "", "version": "v1", "kind": "Pod"},
            "requestResource": {"group": "", "version": "v1", "resource": "pods"},
            "namespace": "default",
            "operation": "CREATE",
            "userInfo": {"username": "alice", "groups": ["devs"]},
            "object": null,
            "oldObject": null,
            "dryRun": false,
            "options": null,
        });
        if name != json!("") {
            attributes["name"] = name;
        }
        Request {
            attributes,
            namespace: Root::Typed(
                json!({"metadata": {"name": "default", "labels": {"env": "test"}}, "spec": {}, "status": {}}),
            ),
            labels: Root::Plain(labels),
            old_labels: Root::Plain(Value::Null),
            namespace_labels: Root::Plain(json!({"env": "test"})),
            versions: vec![(Root::Typed(object), Root::Plain(Value::Null))],
        }
    }

    /// Encodes the record.
    pub fn encode(&self) -> Vec<u8> {
        let mut roots = vec![
            Root::Typed(self.attributes.clone()),
            self.namespace.clone(),
            self.labels.clone(),
            self.old_labels.clone(),
            self.namespace_labels.clone(),
        ];
        for (object, old) in &self.versions {
            roots.push(object.clone());
            roots.push(old.clone());
        }
        encode(&roots)
    }

    /// Encodes only what a plan needs. `info` is the plan's description of itself (docs/reference/abi.md, "Plan").
    pub fn encode_for(&self, info: &Value) -> Vec<u8> {
        let (attributes, null) = (Root::Typed(self.attributes.clone()), Root::Plain(Value::Null));
        let needed = |name: &str, root, otherwise| {
            let projection = info["projections"].get(name).unwrap_or(&WHOLE);
            (if info["needs"][name] == true { root } else { otherwise }, projection)
        };
        let mut roots = vec![
            needed("request", &attributes, &Root::Absent),
            needed("namespaceObject", &self.namespace, &null),
            needed("objectLabels", &self.labels, &Root::Absent),
            needed("objectLabels", &self.old_labels, &Root::Absent),
            needed("namespaceLabels", &self.namespace_labels, &Root::Absent),
        ];
        for (object, old) in &self.versions {
            roots.extend([needed("object", object, &Root::Absent), needed("oldObject", old, &Root::Absent)]);
        }
        encode_projected(&roots)
    }
}
