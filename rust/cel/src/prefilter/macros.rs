//! Recognizes the macro that a comprehension was expanded from.

use crate::plan::{Base, Constant, Fold, Node, Operation, Program};

/// A macro, with the nodes of its arguments.
#[derive(Clone, Copy)]
pub(super) enum Macro {
    /// `all` or `exists`
    Quantifier { predicate: u32, is_all: bool },
    /// `exists_one`
    ExistsOne { predicate: u32 },
    /// `filter`, `map` and `transformList`
    Collect { filter: Option<u32>, element: u32 },
}

impl Macro {
    pub(super) fn of(program: &Program, fold: &Fold) -> Option<Macro> {
        if let Some((predicate, is_all)) = fold.quantifier {
            return Some(Macro::Quantifier { predicate, is_all });
        }
        let node = |node: u32| program.nodes.get(node as usize).copied();
        let base = |attribute: u32| {
            program.attributes.get(attribute as usize).filter(|attribute| attribute.path.len == 0).map(|it| it.base)
        };
        // The initial value, if the attribute is the accumulator.
        let initial = |attribute: u32| match base(attribute)? {
            Base::Accumulator(place, first) if place == fold.accumulator => node(first),
            _ => None,
        };
        let initial_of_node = |index: u32| if let Node::Attribute(it) = node(index)? { initial(it) } else { None };
        let Node::Bool(true) = node(fold.condition)? else { return None };
        // The step is `accumulator + more`, or `filter ? accumulator + more : accumulator`.
        let (filter, sum) = match node(fold.step)? {
            Node::Attribute(step) => {
                let Base::Conditional(filter, sum, otherwise) = base(step)? else { return None };
                let (Base::Node(sum), _) = (base(sum)?, initial(otherwise)?) else { return None };
                (Some(filter), node(sum)?)
            }
            sum => (None, sum),
        };
        let Node::Call(sum) = sum else { return None };
        let sum = program.calls.get(sum as usize)?;
        let (Operation::Append(_, element), &[accumulator, more]) = (&sum.operation, sum.args.of(&program.operands))
        else {
            return None;
        };
        match (initial_of_node(accumulator)?, node(fold.result)?) {
            (Node::Int(0), Node::Equal(count, one)) => {
                initial_of_node(count)?;
                let counts = matches!((node(more)?, node(one)?), (Node::Int(1), Node::Int(1)));
                counts.then_some(Macro::ExistsOne { predicate: filter? })
            }
            (Node::Constant(list) | Node::ConstantList(list), Node::Attribute(result)) => {
                initial(result)?;
                let is_empty =
                    matches!(program.cold().constants.get(list as usize)?, Constant::List(it) if it.is_empty());
                is_empty.then_some(Macro::Collect { filter, element: (*element)? })
            }
            _ => None,
        }
    }
}
