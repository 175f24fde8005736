//! Lists and maps that upstream converts to a patch by their Go type, in another way than those of literals. Values do not
//! tell where they come from, so a mutation falls back if its text can make such a value, and a value looks like one.

use celgate_cel::release::Release;
use celgate_cel::value::Value;

/// The lists and maps of a mutation that may have another Go type than a literal.
#[derive(Clone, Copy, Debug)]
pub(crate) enum GoCollections {
    None,
    /// Lists of strings, and maps of such lists. Kubernetes 1.36 does not convert them.
    OfStrings,
    /// Any, as protobuf's `ListValue` and `Struct` can hold anything. Kubernetes 1.36 does not convert them either.
    OfMessages,
    /// Parts of an input's list. Since cel-go 0.33 they keep its type, and so are converted as the input is.
    OfInputs,
}

impl GoCollections {
    /// `texts` are the expressions of a mutation and of its policy's variables.
    pub(super) fn of<'t>(release: Release, texts: impl Iterator<Item = &'t str> + Clone) -> GoCollections {
        let uses = |names: &[&str]| texts.clone().any(|text| names.iter().any(|name| may_use(text, name)));
        match release {
            Release::V26 if uses(&["protobuf"]) => GoCollections::OfMessages,
            Release::V26 if uses(&["split", "findAll", "getQuery", "validate"]) => GoCollections::OfStrings,
            _ if release >= Release::V33 && uses(&["slice", "reverse"]) => GoCollections::OfInputs,
            _ => GoCollections::None,
        }
    }

    /// Whether a value may be one of them, and its conversion may then differ from a literal's.
    pub(crate) fn may_include(self, value: Value<'_>) -> bool {
        match (self, value) {
            (GoCollections::OfMessages, Value::List(_) | Value::Constants(_) | Value::Map(_)) => true,
            (GoCollections::OfStrings, Value::List(list)) => list.iter().all(|item| matches!(item, Value::String(_))),
            // Any map with a list in it falls back.
            (GoCollections::OfStrings, Value::Map(map)) => map.entries.is_empty(),
            (GoCollections::OfInputs, Value::List(list)) => list.iter().any(|item| matches!(item, Value::Record(_))),
            _ => false,
        }
    }
}

/// Whether a name is followed by arguments, a dot or a comment.
fn may_use(text: &str, name: &str) -> bool {
    text.split(name).skip(1).any(|rest| rest.trim_start().starts_with(['(', '.', '/']))
}
