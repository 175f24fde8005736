//! What a caller must know of a program to reuse its value.

use super::{Base, Constant, Node, Program};

impl Program {
    /// Whether `is_fixed` accepts all inputs that it reads. It gets the slot of each variable, with the field that is selected
    /// from it by name.
    pub fn reads_only(&self, is_fixed: impl Fn(u32, Option<&str>) -> bool) -> bool {
        self.attributes.iter().all(|attribute| {
            let Base::Slot(slot, _) = attribute.base else { return true };
            let field = attribute.path.of(&self.qualifiers).first().and_then(|qualifier| qualifier.kind.name());
            is_fixed(slot, field.map(|name| self.text(name)))
        })
    }

    /// Whether it loops or calls a function, and so takes longer than looking its value up.
    pub fn computes(&self) -> bool {
        !self.folds.is_empty() || !self.calls.is_empty()
    }

    /// Whether it may make a map with a list or map as a key. Go tells such keys apart by their address.
    pub fn has_identity_keys(&self) -> bool {
        let is_scalar = |node: &u32| matches!(self.nodes.get(*node as usize), Some(Node::Text(_) | Node::Int(_)));
        let has_computed_keys = self.nodes.iter().any(|node| {
            let Node::Map(aggregate) = node else { return false };
            let parts = self.cold().aggregates.get(*aggregate as usize).map(|it| it.parts.of(&self.operands));
            !parts.unwrap_or_default().iter().step_by(2).all(is_scalar)
        });
        has_computed_keys || self.cold().constants.iter().any(has_identity_keys)
    }
}

/// The parser limits the depth of this recursion.
fn has_identity_keys(constant: &Constant) -> bool {
    match constant {
        Constant::List(elements) => elements.iter().any(has_identity_keys),
        Constant::Map(entries) => entries
            .iter()
            .any(|(key, value)| matches!(key, Constant::List(_) | Constant::Map(_)) || has_identity_keys(value)),
        _ => false,
    }
}
