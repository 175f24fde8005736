//! Decides whether counting a program's cost must simulate the stack of cel-go's cost tracker, or can charge each node
//! when it is evaluated.
//!
//! The tracker pushes the value of each node, and a call pops its arguments. A value that nobody pops stays until the
//! comprehension around it ends. That matters only for attributes: evaluating one again drops its old entry with
//! everything above it. If these are earlier arguments of a call, the tracker does not find them and does not charge
//! the call.
//!
//! So the simulation is needed if, in the condition or step of a comprehension, an attribute that can stay on the stack
//! is evaluated while an earlier argument of a call is on it. The parts of a literal and the operands of a variadic call
//! stay only if a later one fails, which is rare.

use super::{Attribute, Base, Node, Program, QualifierKind, Span};
use crate::function::Shape;
use crate::release::Release;

/// When the tracker can miss the cost of a call because of entries from an earlier iteration.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tracking {
    Never,
    /// Only once a part of a literal or an operand of a variadic call has failed. The evaluation is then rerun, with the
    /// simulation.
    AfterFailure,
    Always,
}

impl Tracking {
    pub(super) fn of(program: &Program) -> Tracking {
        let is_needed = |operands_fail| {
            let walk = Walk { program, operands_fail };
            program.folds.iter().any(|fold| walk.node(fold.condition, false) || walk.node(fold.step, false))
        };
        if program.release >= Release::V33 || !is_needed(true) {
            Tracking::Never
        } else if is_needed(false) {
            Tracking::Always
        } else {
            Tracking::AfterFailure
        }
    }
}

struct Walk<'p> {
    program: &'p Program,
    /// Whether parts of literals and operands of variadic calls can fail.
    operands_fail: bool,
}

impl Walk<'_> {
    /// Whether that can happen below a node. `waiting` means that an earlier argument of an enclosing call is on the
    /// stack.
    fn node(&self, index: u32, waiting: bool) -> bool {
        let Some(&node) = self.program.nodes.get(index as usize) else {
            return false;
        };
        match node {
            Node::Bool(_)
            | Node::Int(_)
            | Node::Text(_)
            | Node::Constant(_)
            | Node::ConstantList(_)
            | Node::Local(_) => false,
            Node::Attribute(attribute) | Node::Test(attribute) => self.attribute(attribute, waiting, false),
            Node::And(a, b) | Node::Or(a, b) => self.node(a, waiting) || self.node(b, waiting),
            Node::Not(a) | Node::Invariant(a, _) => self.node(a, waiting),
            Node::Equal(a, b) | Node::NotEqual(a, b) | Node::Compare(_, _, a, b) => {
                self.node(a, waiting) || self.node(b, true)
            }
            Node::InSet(element, _) => (waiting && self.is_attribute(element)) || self.node(element, waiting),
            Node::OptionalOr(a, b) | Node::OptionalOrValue(a, b) => {
                let stays = waiting && (self.is_attribute(a) || self.is_attribute(b));
                stays || self.node(a, waiting) || self.node(b, waiting)
            }
            Node::List(aggregate) | Node::Map(aggregate) | Node::Message(aggregate, _) => {
                let parts =
                    self.program.cold().aggregates.get(aggregate as usize).map_or(Span::default(), |found| found.parts);
                let parts = parts.of(&self.program.operands);
                self.abandons(parts, waiting) || parts.iter().any(|&part| self.node(part, waiting))
            }
            Node::Call(call) | Node::In(_, call, ..) | Node::Search(_, call, ..) => {
                let Some(call) = self.program.calls.get(call as usize) else {
                    return false;
                };
                let args = call.args.of(&self.program.operands);
                let stays = call.shape == Shape::Variadic && self.abandons(args, waiting);
                stays || args.iter().enumerate().any(|(i, &arg)| self.node(arg, waiting || i > 0))
            }
            // The entries of a comprehension are removed when it ends. Its own iterations are examined separately.
            Node::Fold(fold) => {
                self.program.folds.get(fold as usize).is_some_and(|fold| self.node(fold.range, waiting))
            }
        }
    }

    /// Whether operands stay on the stack when a later one fails.
    fn abandons(&self, parts: &[u32], waiting: bool) -> bool {
        let [earlier @ .., _] = parts else {
            return false;
        };
        self.operands_fail && waiting && earlier.iter().any(|&part| self.is_attribute(part))
    }

    fn is_attribute(&self, node: u32) -> bool {
        let node = self.program.nodes.get(node as usize);
        matches!(node, Some(Node::Attribute(_) | Node::Local(_) | Node::Test(_)))
    }

    /// `raw` means that the attribute is an index, whose own value the tracker does not push.
    fn attribute(&self, index: u32, waiting: bool, raw: bool) -> bool {
        let Some(attribute) = self.program.attributes.get(index as usize) else {
            return false;
        };
        self.base(attribute, waiting, raw) || self.path(attribute, waiting, raw)
    }

    fn base(&self, attribute: &Attribute, waiting: bool, raw: bool) -> bool {
        match attribute.base {
            Base::Slot(..) | Base::Missing(_) | Base::Local(_) | Base::Accumulator(..) => false,
            Base::Node(node) => self.node(node, waiting),
            Base::Conditional(condition, truthy, falsy) => {
                (raw && waiting && self.is_attribute(condition))
                    || self.node(condition, waiting)
                    || self.attribute(truthy, waiting, raw)
                    || self.attribute(falsy, waiting, raw)
            }
        }
    }

    fn path(&self, attribute: &Attribute, waiting: bool, raw: bool) -> bool {
        let path = attribute.path.of(&self.program.qualifiers);
        path.iter().enumerate().any(|(i, qualifier)| match qualifier.kind {
            QualifierKind::Attribute(index) => self.attribute(index, waiting, true),
            QualifierKind::Computed(index) => {
                let last = i + 1 == path.len() && !raw;
                (waiting && !last) || self.attribute(index, waiting, true)
            }
            _ => false,
        })
    }
}
