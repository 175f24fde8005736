//! Finds the operands in a comprehension's step that are the same in every iteration, such as `name.lowerAscii()` in
//! `words.exists(w, name.lowerAscii().contains(w))`. The evaluator computes them once, and charges their cost each time.

use super::{Attribute, Base, Node, Program, QualifierKind};

/// Wraps the invariant attributes and calls of all comprehensions in [`Node::Invariant`].
pub(super) fn mark(program: &mut Program) {
    let (mut nodes, mut ids) = (program.nodes.to_vec(), program.node_ids.to_vec());
    // The branches of a conditional share its path, so a search can visit a node many times.
    let mut visits_left = 4 * (nodes.len() + program.attributes.len());
    for index in 0..program.folds.len() {
        let Some(fold) = program.folds.get(index) else { continue };
        let mut search = Search { program, first_variable: fold.accumulator, visits_left, found: Vec::new() };
        search.node(fold.step);
        let mut found = search.found;
        visits_left = search.visits_left;
        found.sort_unstable();
        found.dedup();
        let first_place = program.locals;
        for node in found {
            let wrapper = Node::Invariant(nodes.len() as u32, program.locals);
            if let Some(original) = nodes.get_mut(node as usize).map(|node| std::mem::replace(node, wrapper)) {
                nodes.push(original);
                ids.push(program.node_ids.get(node as usize).copied().unwrap_or(0));
                program.locals += 2;
            }
        }
        if let Some(fold) = program.folds.get_mut(index) {
            fold.invariants = first_place..program.locals;
        }
    }
    (program.nodes, program.node_ids) = (nodes.into(), ids.into());
}

/// The search in the step of one comprehension.
struct Search<'p> {
    program: &'p Program,
    /// The variables of this comprehension and of those inside it have this place or a later one.
    first_variable: u32,
    visits_left: usize,
    /// The largest invariant attributes and calls.
    found: Vec<u32>,
}

impl Search<'_> {
    /// Reports whether a node is invariant. The parser limits the depth of this recursion.
    fn node(&mut self, index: u32) -> bool {
        let program = self.program;
        let Some(&node) = program.nodes.get(index as usize).filter(|_| self.visit()) else { return false };
        let outside = self.found.len();
        let is_invariant = match node {
            Node::Bool(_) | Node::Int(_) | Node::Text(_) | Node::Constant(_) | Node::ConstantList(_) => true,
            Node::Local(place) => place < self.first_variable,
            Node::Attribute(attribute) => self.attribute(attribute),
            // With a refund, the cost can pass the limit although its sum does not.
            Node::Test(attribute) => {
                let refunds = program.attributes.get(attribute as usize).is_some_and(Attribute::test_refunds_cost);
                self.attribute(attribute) && !refunds
            }
            Node::Not(a) | Node::InSet(a, _) | Node::Invariant(a, _) => self.node(a),
            Node::Or(a, b)
            | Node::And(a, b)
            | Node::Equal(a, b)
            | Node::NotEqual(a, b)
            | Node::Compare(_, _, a, b)
            | Node::Search(_, _, a, b)
            | Node::In(_, _, a, b)
            | Node::OptionalOr(a, b)
            | Node::OptionalOrValue(a, b) => self.all(&[a, b]),
            Node::Call(call) => {
                program.calls.get(call as usize).is_some_and(|call| self.all(call.args.of(&program.operands)))
            }
            Node::List(aggregate) | Node::Map(aggregate) | Node::Message(aggregate, _) => {
                let aggregate = program.cold().aggregates.get(aggregate as usize);
                aggregate.is_some_and(|aggregate| self.all(aggregate.parts.of(&program.operands)))
            }
            // Its iterations count towards an interrupt, so it must run each time.
            Node::Fold(fold) => {
                if let Some(fold) = program.folds.get(fold as usize) {
                    self.node(fold.range);
                }
                false
            }
        };
        if is_invariant && matches!(node, Node::Attribute(_) | Node::Call(_)) {
            self.found.truncate(outside);
            self.found.push(index);
        }
        is_invariant
    }

    /// Visits all nodes, also after one that is not invariant.
    fn all(&mut self, nodes: &[u32]) -> bool {
        nodes.iter().filter(|&&node| !self.node(node)).count() == 0
    }

    fn attribute(&mut self, index: u32) -> bool {
        let program = self.program;
        let Some(attribute) = program.attributes.get(index as usize).filter(|_| self.visit()) else { return false };
        let mut is_invariant = match attribute.base {
            Base::Slot(..) => true,
            Base::Missing(_) | Base::Accumulator(..) => false,
            Base::Local(place) => place < self.first_variable,
            Base::Node(node) => self.node(node),
            Base::Conditional(condition, a, b) => self.node(condition) & self.attribute(a) & self.attribute(b),
        };
        for qualifier in attribute.path.of(&program.qualifiers) {
            is_invariant &= match qualifier.kind {
                QualifierKind::String(_) | QualifierKind::Constant(_) | QualifierKind::Test(_) => true,
                QualifierKind::Attribute(key) | QualifierKind::Computed(key) => self.attribute(key),
            };
        }
        is_invariant
    }

    fn visit(&mut self) -> bool {
        self.visits_left = self.visits_left.saturating_sub(1);
        self.visits_left > 0
    }
}
