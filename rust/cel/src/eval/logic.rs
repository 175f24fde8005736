//! Evaluates operators that return a bool unless they fail: `&&`, `||`, `!`, `has()`, equality, ordering, membership.
//!
//! Policies consist mostly of these. So their result is a [`Truth`], which fits in a register. It is converted to a
//! [`Value`] only where one is needed.

use super::Machine;
use super::rules::Rules;
use crate::cost::{smaller, smaller_text, tenth_of_text};
use crate::ops;
use crate::plan::{Comparison, Node, Search};
use crate::value::{Traits, Value};

/// The result of an operator that usually returns a bool.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Truth {
    False,
    True,
    /// An error, a halt or a value of another type, which is in [`Machine::non_bool`].
    Other,
}

impl Truth {
    #[inline]
    pub(super) fn of(value: bool) -> Truth {
        if value { Truth::True } else { Truth::False }
    }
}

impl<'a, R: Rules> Machine<'a, '_, R> {
    /// Evaluates a node where a bool is expected, and pushes its value onto the tracker's stack.
    pub(super) fn truth(&mut self, index: u32) -> Truth {
        let program = self.program;
        let Some(&node) = program.nodes.get(index as usize) else {
            let error = self.ctx.error("invalid program");
            return self.other(error);
        };
        let truth = match node {
            Node::Bool(b) => Truth::of(b),
            Node::Test(attribute) => self.test(attribute),
            Node::Or(a, b) => self.logical(a, b, Truth::True),
            Node::And(a, b) => self.logical(a, b, Truth::False),
            Node::Not(a) => self.not(a),
            Node::Equal(a, b) => self.equality(a, b, true),
            Node::NotEqual(a, b) => self.equality(a, b, false),
            Node::Compare(comparison, sized, a, b) => self.compare(comparison, sized, a, b),
            Node::In(sized, call, element, container) => self.contained(sized, call, element, container),
            Node::InSet(element, set) => self.in_set(element, set),
            Node::Search(search, call, text, part) => self.search(search, call, text, part),
            _ => {
                let value = self.node(index);
                return self.truth_of(value);
            }
        };
        if R::TRACKED {
            let value = self.value_of(truth);
            self.observe(self.id(index), value);
        }
        truth
    }

    #[inline]
    pub(super) fn truth_of(&mut self, value: Value<'a>) -> Truth {
        match value {
            Value::Bool(b) => Truth::of(b),
            other => self.other(other),
        }
    }

    #[inline]
    pub(super) fn value_of(&self, truth: Truth) -> Value<'a> {
        match truth {
            Truth::False => Value::Bool(false),
            Truth::True => Value::Bool(true),
            Truth::Other => self.non_bool,
        }
    }

    /// Stores a value that is not a bool.
    pub(super) fn other(&mut self, value: Value<'a>) -> Truth {
        self.non_bool = value;
        Truth::Other
    }

    /// Charges a cost. Returns the result, or a halt if that exceeds the limit.
    #[inline]
    pub(super) fn charged_truth(&mut self, cost: u64, truth: Truth) -> Truth {
        if self.ctx.charge(cost) { truth } else { self.other(Value::Halt) }
    }

    /// `||`, which `true` decides, and `&&`, which `false` decides. If one side decides, an error of the other is
    /// absorbed.
    fn logical(&mut self, a: u32, b: u32, decisive: Truth) -> Truth {
        let truth = self.logical_truth(a, b, decisive);
        if R::TRACKED {
            self.drop_node(a);
            self.drop_node(b);
        }
        truth
    }

    #[inline]
    fn logical_truth(&mut self, a: u32, b: u32, decisive: Truth) -> Truth {
        let left = self.truth(a);
        if left != Truth::Other {
            if left == decisive {
                return left;
            }
            let right = self.truth(b);
            return match right {
                Truth::Other if !self.non_bool.is_error_or_halt() => self.no_such_overload(),
                right => right,
            };
        }
        let left = self.non_bool;
        if let Value::Halt = left {
            return Truth::Other;
        }
        let right = self.truth(b);
        match (left, right) {
            (_, right) if right == decisive => right,
            (_, Truth::Other) if matches!(self.non_bool, Value::Halt) => right,
            (Value::Error(_), _) => self.other(left),
            _ => self.no_such_overload(),
        }
    }

    fn no_such_overload(&mut self) -> Truth {
        let error = self.ctx.error("no such overload");
        self.other(error)
    }

    fn not(&mut self, a: u32) -> Truth {
        let truth = match self.truth(a) {
            Truth::False => Truth::True,
            Truth::True => Truth::False,
            Truth::Other if matches!(self.non_bool, Value::Halt) => return Truth::Other,
            Truth::Other if self.non_bool.is_error() => Truth::Other,
            Truth::Other => self.no_such_overload(),
        };
        if R::TRACKED && self.forget_node(a).is_none() {
            return truth;
        }
        self.charged_truth(1, truth)
    }

    /// `==` and `!=`. The cost depends on the size of the smaller operand.
    fn equality(&mut self, a: u32, b: u32, equal: bool) -> Truth {
        let left = self.operand(a);
        if let Value::Halt = left {
            return self.other(left);
        }
        if R::STOPS_AT_ERRORS && left.is_error() {
            let truth = self.other(left);
            return self.charged_truth(1, truth);
        }
        let right = self.operand(b);
        let truth = match (left, right) {
            (Value::String(a), Value::String(b)) => {
                let truth = Truth::of(ops::same_bytes(a.as_bytes(), b.as_bytes()) == equal);
                if !R::TRACKED {
                    return self.charged_truth(smaller_text(a, b), truth);
                }
                truth
            }
            (_, Value::Halt) => return self.other(right),
            (Value::Error(_), _) => self.other(left),
            (_, Value::Error(_)) => self.other(right),
            _ => match ops::equal(self.ctx, left, right) {
                Value::Halt => return self.other(Value::Halt),
                Value::Bool(same) => Truth::of(same == equal),
                error if equal => self.other(error),
                _ => Truth::True,
            },
        };
        if !R::TRACKED {
            return self.charged_truth(self.equality_cost(left, right, equal), truth);
        }
        let Some((left, right)) = self.observed(a, b) else {
            return truth;
        };
        self.charged_truth(self.equality_cost(left, right, equal), truth)
    }

    /// `<`, `<=`, `>` and `>=`.
    fn compare(&mut self, comparison: Comparison, sized: bool, a: u32, b: u32) -> Truth {
        let left = self.operand(a);
        if Self::ends(left) {
            return self.other(left);
        }
        let right = self.operand(b);
        let truth = match (left, right) {
            (Value::Int(a), Value::Int(b)) => Truth::of(comparison.holds(a.cmp(&b))),
            _ if Self::ends(right) => return self.other(right),
            (Value::Error(_), _) => self.other(left),
            (_, Value::Error(_)) => self.other(right),
            _ if left.traits() & Traits::COMPARER == 0 => {
                let error = self.ctx.errorf(format_args!("no such overload: {}", comparison.function()));
                self.other(error)
            }
            (Value::Double(d), _) | (_, Value::Double(d)) if R::ORDERS_NAN && d.is_nan() => Truth::False,
            _ => match ops::compare::compare(self.ctx, left, right) {
                Ok(order) => Truth::of(comparison.holds(order)),
                Err(error) => self.other(error),
            },
        };
        if !R::TRACKED {
            return self.charged_truth(if sized { smaller(self.program.release, left, right) } else { 1 }, truth);
        }
        match self.observed(a, b) {
            Some((left, right)) => {
                self.charged_truth(if sized { smaller(self.program.release, left, right) } else { 1 }, truth)
            }
            None => truth,
        }
    }

    /// The arguments of a binary operator on the tracker's stack. If one is missing, the operator is not charged.
    fn observed(&mut self, a: u32, b: u32) -> Option<(Value<'a>, Value<'a>)> {
        let right = self.forget_node(b)?;
        let left = self.forget_node(a)?;
        Some((left, right))
    }

    /// `contains`, `startsWith` and `endsWith`. The cost depends on the sizes that Kubernetes assumes to be traversed.
    fn search(&mut self, search: Search, call: u32, text: u32, part: u32) -> Truth {
        let (text, part) = match self.two(call, text, part) {
            Ok(evaluated) => evaluated,
            Err(truth) => return truth,
        };
        if let (Value::String(text), Value::String(part)) = (text, part) {
            let cost = match search {
                Search::Contains => tenth_of_text(text).saturating_mul(tenth_of_text(part)),
                _ => tenth_of_text(if R::CHARGES_WHOLE_TEXT { text } else { part }),
            };
            return self.charged_truth(cost, Truth::of(search.finds(text.as_bytes(), part.as_bytes())));
        }
        self.called(call, &[text, part])
    }

    /// `in`. A string is looked up in a record without creating values of its elements.
    fn contained(&mut self, sized: bool, call: u32, element: u32, container: u32) -> Truth {
        let (element, container) = match self.two(call, element, container) {
            Ok(evaluated) => evaluated,
            Err(truth) => return truth,
        };
        if let (Value::String(text), Value::Record(record)) = (element, container) {
            let found = if record.is_list() {
                let position = record.position_of(text);
                if !self.ctx.scan(position.map_or_else(|| record.len(), |position| position + 1)) {
                    return self.other(Value::Halt);
                }
                Some(position.is_some())
            } else {
                record.has_key(text)
            };
            if let Some(found) = found {
                let cost = if sized { record.len() as u64 } else { 1 };
                return self.charged_truth(cost, Truth::of(found));
            }
        }
        self.called(call, &[element, container])
    }

    /// Calls a function with evaluated arguments.
    #[inline(never)]
    fn called(&mut self, call: u32, args: &[Value<'a>]) -> Truth {
        let value = match self.program.calls.get(call as usize) {
            Some(call) => self.finish(call, args),
            None => Value::Null,
        };
        self.truth_of(value)
    }

    /// The two arguments of a call, or its result if they need no further evaluation.
    #[inline(always)]
    fn two(&mut self, call: u32, first: u32, second: u32) -> Result<(Value<'a>, Value<'a>), Truth> {
        if !R::SHORTCUTS {
            let value = self.call(call);
            return Err(self.truth_of(value));
        }
        self.pair(first, second)
    }

    /// Evaluates two operands. Fails with the first that ends the evaluation of the operator.
    #[inline(always)]
    fn pair(&mut self, first: u32, second: u32) -> Result<(Value<'a>, Value<'a>), Truth> {
        let first = self.operand(first);
        if Self::ends(first) {
            return Err(self.other(first));
        }
        let second = self.operand(second);
        if Self::ends(second) {
            return Err(self.other(second));
        }
        Ok((first, second))
    }

    /// `x in [constants]`. Costs nothing besides `x`.
    fn in_set(&mut self, element: u32, set: u32) -> Truth {
        let element = self.operand(element);
        let value = match self.program.cold().sets.get(set as usize) {
            Some(set) if !element.is_error_or_halt() => set.contains(self.ctx, element),
            _ => element,
        };
        self.truth_of(value)
    }

    /// The cost of `==` and `!=`. It depends on the smaller operand, but is 1 for `==` on a library's type.
    #[inline]
    fn equality_cost(&self, left: Value<'a>, right: Value<'a>, equal: bool) -> u64 {
        match left {
            Value::Opaque(opaque) if equal && !opaque.is_message() => 1,
            _ => smaller(self.program.release, left, right),
        }
    }

    /// Whether an operand ends the evaluation of its operator, as the operator's result.
    #[inline(always)]
    pub(super) fn ends(operand: Value<'a>) -> bool {
        matches!(operand, Value::Halt) || (R::STOPS_AT_ERRORS && operand.is_error())
    }
}
