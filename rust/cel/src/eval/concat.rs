//! Evaluates `a + b + ...`. A chain of strings is concatenated once, at its end.

use super::Machine;
use super::rules::Rules;
use crate::cost::{Cost, traversal};
use crate::function::Shape;
use crate::ops::arithmetic::join_texts;
use crate::ops::size::code_points;
use crate::plan::{Call, Node, Operation};
use crate::value::Value;

/// Maximum parts to collect before they are concatenated.
const MOST: usize = 8;

/// The parts of a string.
struct Parts<'a> {
    parts: [&'a str; MOST],
    len: usize,
    code_points: u64,
}

impl<'a, R: Rules> Machine<'a, '_, R> {
    /// Evaluates a call of [`Operation::Add`]. This is a shortcut.
    pub(super) fn add(&mut self, call: &'a Call, a: u32, b: u32) -> Value<'a> {
        let mut text = Parts { parts: [""; MOST], len: 0, code_points: 0 };
        match self.add_to(&mut text, call, a, b) {
            Some(value) => value,
            None => self.joined(&text),
        }
    }

    /// Evaluates `a + b`. Returns `None` if it is a string, and adds that to the parts.
    fn add_to(&mut self, text: &mut Parts<'a>, call: &'a Call, a: u32, b: u32) -> Option<Value<'a>> {
        let left = self.first(text, a);
        if left.is_some_and(Self::ends) {
            return left;
        }
        let right = self.operand(b);
        if Self::ends(right) {
            return Some(right);
        }
        let left = match (left, right) {
            (None, Value::String(part)) => return self.push_text(text, call, part),
            (None, _) => self.joined(text),
            (Some(left), _) => left,
        };
        Some(self.finish(call, &[left, right]))
    }

    /// Evaluates the left operand of `+`. Returns `None` if it is a string, and adds that to the parts.
    fn first(&mut self, text: &mut Parts<'a>, index: u32) -> Option<Value<'a>> {
        let program = self.program;
        if let Some(Node::Call(call)) = program.nodes.get(index as usize).copied()
            && let Some(call @ Call { operation: Operation::Add, shape: Shape::Fixed, .. }) =
                program.calls.get(call as usize)
            && let &[a, b] = call.args.of(&program.operands)
        {
            return self.add_to(text, call, a, b);
        }
        match self.operand(index) {
            Value::String(part) => {
                text.push(part);
                None
            }
            value => Some(value),
        }
    }

    fn push_text(&mut self, text: &mut Parts<'a>, call: &Call, part: &'a str) -> Option<Value<'a>> {
        if text.len == MOST {
            match self.joined(text) {
                Value::String(whole) => {
                    text.len = 1;
                    text.parts[0] = whole;
                }
                halt => return Some(halt),
            }
        }
        text.push(part);
        let cost = if let Cost::One = call.properties.cost { 1 } else { traversal(text.code_points) };
        if self.ctx.charge(cost) { None } else { Some(Value::Halt) }
    }

    fn joined(&self, text: &Parts<'a>) -> Value<'a> {
        join_texts(self.ctx, text.parts.get(..text.len).unwrap_or_default())
    }
}

impl<'a> Parts<'a> {
    /// There must be room for another part.
    fn push(&mut self, part: &'a str) {
        if let Some(place) = self.parts.get_mut(self.len) {
            *place = part;
            self.len += 1;
            self.code_points = self.code_points.saturating_add(code_points(part));
        }
    }
}
