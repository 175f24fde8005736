//! The inputs that expressions can read. The others need not be prepared.

use std::ops::{BitOr, BitOrAssign};

/// A set of inputs. It may contain more than is read, but never less.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Reads(u16);

impl Reads {
    pub(crate) const OBJECT: Reads = Reads(1);
    pub(crate) const OLD_OBJECT: Reads = Reads(1 << 1);
    pub(crate) const REQUEST: Reads = Reads(1 << 2);
    /// `request.kind` or `request.resource`, which depend on the match, or the whole request.
    pub(crate) const REQUEST_MATCH: Reads = Reads(1 << 3);
    pub(crate) const NAMESPACE_OBJECT: Reads = Reads(1 << 4);
    /// Fields of the namespace that upstream hides from validations, or the whole namespace.
    pub(crate) const NAMESPACE_WHOLE: Reads = Reads(1 << 5);
    pub(crate) const AUTHORIZER: Reads = Reads(1 << 6);
    pub(crate) const VARIABLES: Reads = Reads(1 << 7);
    pub(crate) const ALL: Reads = Reads((1 << 8) - 1);

    /// The input that a variable of expressions stands for. Params need no preparation.
    pub(super) fn of_variable(name: &str) -> Reads {
        match name {
            "object" => Reads::OBJECT,
            "oldObject" => Reads::OLD_OBJECT,
            "request" => Reads::REQUEST,
            "namespaceObject" => Reads::NAMESPACE_OBJECT,
            "authorizer" | "authorizer.requestResource" => Reads::AUTHORIZER,
            "variables" => Reads::VARIABLES,
            _ => Reads::default(),
        }
    }

    /// Whether any of these inputs is read.
    pub(crate) fn intersects(self, any: Reads) -> bool {
        self.0 & any.0 != 0
    }
}

impl BitOr for Reads {
    type Output = Reads;

    fn bitor(self, other: Reads) -> Reads {
        Reads(self.0 | other.0)
    }
}

impl BitOrAssign for Reads {
    fn bitor_assign(&mut self, other: Reads) {
        self.0 |= other.0;
    }
}
