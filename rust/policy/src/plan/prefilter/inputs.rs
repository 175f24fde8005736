//! Maps the variables of expressions to the roots of the request record, for prefilters.

use celgate_cel::prefilter;

use crate::compile::Program;
use crate::compile::inputs::Input;
use crate::compile::reads::Reads;
use crate::matching::constraints::Match;
use crate::plan::request_kind::RequestKind;
use crate::request::{ATTRIBUTES, NAMESPACE, VERSIONS};

// The positions of the variables, as programs refer to them.
const OBJECT: u32 = Input::OBJECT as u32;
const OLD_OBJECT: u32 = Input::OLD_OBJECT as u32;
const PARAMS: u32 = Input::PARAMS as u32;
const REQUEST: u32 = Input::REQUEST as u32;
const NAMESPACE_OBJECT: u32 = Input::NAMESPACE_OBJECT as u32;
pub(super) const VARIABLES: u32 = Input::VARIABLES as u32;

/// The inputs of a policy's expressions. They must have the same values as the activations of the validator.
#[derive(Clone, Copy)]
pub(super) struct ExpressionInputs<'p> {
    pub(super) program: &'p Program,
    pub(super) kind: &'p RequestKind,
    pub(super) matched: &'p Match,
    /// Whether the policy is evaluated with a param. Otherwise `params` is null.
    pub(super) has_param: bool,
    /// Whether the expressions are match conditions.
    pub(super) conditions: bool,
}

impl<'p> prefilter::Inputs<'p> for ExpressionInputs<'p> {
    fn variable(&self, slot: u32) -> prefilter::Input<'p> {
        let first = VERSIONS + self.matched.version * 2;
        match slot {
            OBJECT => prefilter::Input::Root(first),
            OLD_OBJECT => prefilter::Input::Root(first + 1),
            PARAMS if self.has_param => prefilter::Input::ParamRecord,
            PARAMS => prefilter::Input::Null,
            REQUEST | VARIABLES => prefilter::Input::Fields,
            NAMESPACE_OBJECT if self.conditions || !self.kind.has_namespace_object => prefilter::Input::Null,
            // The record still has the fields of the namespace that validations must not see.
            NAMESPACE_OBJECT if self.program.reads.intersects(Reads::NAMESPACE_WHOLE) => prefilter::Input::Unknown,
            NAMESPACE_OBJECT => prefilter::Input::Root(NAMESPACE),
            _ => prefilter::Input::Unknown,
        }
    }

    fn field(&self, slot: u32, name: &str) -> prefilter::Input<'p> {
        let Match { kind, resource, .. } = self.matched;
        let resource = if self.conditions { &self.kind.key.resource } else { resource };
        match (slot, name) {
            (REQUEST, "kind") => prefilter::Input::StringMap(vec![
                ("group", &kind.group),
                ("version", &kind.version),
                ("kind", &kind.kind),
            ]),
            (REQUEST, "resource") => prefilter::Input::StringMap(vec![
                ("group", &resource.group),
                ("version", &resource.version),
                ("resource", &resource.resource),
            ]),
            (REQUEST, _) => prefilter::Input::Field(ATTRIBUTES),
            (VARIABLES, _) => self.program.variables.input(name),
            _ => prefilter::Input::Unknown,
        }
    }

    fn constant_field(&self, slot: u32, name: &str) -> Option<&'p str> {
        (slot == REQUEST && name == "operation").then_some(&self.kind.key.operation)
    }
}
