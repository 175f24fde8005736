//! An upper bound of what expressions can cost, so that a prefilter need not count it.

use crate::cost::{Cost, LIST_CREATE};
use crate::plan::{Base, Call, Constant, Node, Program, Qualifier, QualifierKind, Search};
use crate::record::Record;

/// The size of a record up to which the cost of some expressions certainly stays within their limit.
#[derive(Debug, Clone, Copy)]
pub struct CostBound {
    /// Maximum elements or entries of each list and map. Structs do not count, as a prefilter cannot loop over them.
    max_len: u32,
    /// Maximum bytes of the whole record.
    max_bytes: u32,
}

/// The bounds to choose from, the widest first.
const CANDIDATES: [CostBound; 9] = [
    CostBound { max_len: 4096, max_bytes: 1 << 20 },
    CostBound { max_len: 1024, max_bytes: 64 << 10 },
    CostBound { max_len: 256, max_bytes: 32 << 10 },
    CostBound { max_len: 64, max_bytes: 32 << 10 },
    CostBound { max_len: 64, max_bytes: 8 << 10 },
    CostBound { max_len: 32, max_bytes: 8 << 10 },
    CostBound { max_len: 16, max_bytes: 8 << 10 },
    CostBound { max_len: 16, max_bytes: 4 << 10 },
    CostBound { max_len: 8, max_bytes: 4 << 10 },
];

/// Maximum bytes of `string(x)` where `x` is a scalar but no string.
const MAX_SCALAR_BYTES: u64 = 512;

/// The maximum size of a value.
#[derive(Debug, Clone, Copy, Default)]
struct Size {
    /// Elements of the list, or keys of the map.
    len: u64,
    /// Elements of each list and keys of each map inside the value.
    inner_len: u64,
    /// Bytes of the string, or of each string inside the value. This also bounds the entries of a struct, as each takes
    /// more than one byte.
    bytes: u64,
}

impl Size {
    const UNBOUNDED: Size = Size { len: u64::MAX, inner_len: u64::MAX, bytes: u64::MAX };

    fn of_string(string: &str) -> Size {
        Size { bytes: string.len() as u64, ..Size::default() }
    }

    /// A list or map with these elements.
    fn of_list(elements: impl ExactSizeIterator<Item = Size>) -> Size {
        let list = Size { len: elements.len() as u64, ..Size::default() };
        elements.fold(list, |list, element| Size {
            inner_len: list.inner_len.max(element.len).max(element.inner_len),
            bytes: list.bytes.max(element.bytes),
            ..list
        })
    }

    fn of_constant(constant: &Constant) -> Size {
        match constant {
            Constant::String(text) | Constant::Error(text) | Constant::Type(text) => Size::of_string(text),
            Constant::Bytes(bytes) => Size { bytes: bytes.len() as u64, ..Size::default() },
            Constant::List(elements) => Size::of_list(elements.iter().map(Size::of_constant)),
            Constant::Map(entries) => {
                let entry = |(key, value): &(Constant, Constant)| Size::of_constant(key).max(Size::of_constant(value));
                Size::of_list(entries.iter().map(entry))
            }
            _ => Size::default(),
        }
    }

    /// The size of an element or field of the value.
    fn element(self) -> Size {
        Size { len: self.inner_len, ..self }
    }

    fn max(self, other: Size) -> Size {
        Size {
            len: self.len.max(other.len),
            inner_len: self.inner_len.max(other.inner_len),
            bytes: self.bytes.max(other.bytes),
        }
    }

    /// The size of `a + b`.
    fn concat(self, other: Size) -> Size {
        Size {
            len: self.len.saturating_add(other.len),
            inner_len: self.inner_len.max(other.inner_len),
            bytes: self.bytes.saturating_add(other.bytes),
        }
    }

    /// The size that cost depends on. It is at least 1, as for scalars.
    fn charged(self) -> u64 {
        self.len.max(self.bytes).max(1)
    }
}

/// Programs whose values expressions read as the fields of one variable, as in Kubernetes' `variables.name`.
#[derive(Clone, Copy)]
pub struct ComputedVariables<'c, 'p> {
    /// The slot of the variable with these fields.
    pub slot: u32,
    /// Names and programs. A program can read only those before it.
    pub programs: &'c [(&'p str, &'p Program)],
    /// Maximum evaluations of each program.
    pub times: u64,
}

impl CostBound {
    /// Admits every record. For predicates that are no expressions.
    pub(super) const UNLIMITED: CostBound = CostBound { max_len: u32::MAX, max_bytes: u32::MAX };

    /// The widest bound within which all `expressions` together, with the variables that they read, cost at most
    /// `limit`. `None` if there is none.
    pub fn new<'p>(
        variables: ComputedVariables<'_, 'p>,
        expressions: impl Iterator<Item = &'p Program> + Clone,
        limit: u64,
    ) -> Option<CostBound> {
        // The cost of a tracked program depends on the order of evaluation, which the estimate does not model.
        let programs = variables.programs.iter().map(|(_, program)| *program);
        if programs.chain(expressions.clone()).any(Program::is_tracked) {
            return None;
        }
        CANDIDATES.into_iter().find(|bound| {
            let len = bound.max_len.into();
            let record = Size { len, inner_len: len, bytes: bound.max_bytes.into() };
            let mut inputs = InputSizes { record, variables_slot: variables.slot, variables: Vec::new() };
            let mut cost = 0u64;
            for (name, program) in variables.programs {
                let estimator = CostEstimator::new(program, &inputs);
                cost = cost.saturating_add(estimator.cost(program.root).saturating_mul(variables.times));
                let size = estimator.size(program.root);
                inputs.variables.push((name, size));
            }
            let expressions =
                expressions.clone().map(|program| CostEstimator::new(program, &inputs).cost(program.root));
            expressions.fold(cost, u64::saturating_add) <= limit
        })
    }

    #[inline]
    pub(super) fn admits(self, record: &Record<'_>) -> bool {
        record.longest() <= self.max_len && record.bytes() <= self.max_bytes as usize
    }
}

/// Maximum sizes of what a program reads.
struct InputSizes<'p> {
    /// Any value in the record.
    record: Size,
    variables_slot: u32,
    /// The [`ComputedVariables`] that the program can read.
    variables: Vec<(&'p str, Size)>,
}

/// Estimates the maximum cost of a program's nodes, by the rules of [`crate::cost`].
struct CostEstimator<'p> {
    program: &'p Program,
    inputs: &'p InputSizes<'p>,
    /// The variables of comprehensions.
    locals: Vec<Size>,
}

impl<'p> CostEstimator<'p> {
    fn new(program: &'p Program, inputs: &'p InputSizes<'p>) -> CostEstimator<'p> {
        let locals = vec![Size::UNBOUNDED; program.locals as usize];
        let mut estimator = CostEstimator { program, inputs, locals };
        // A comprehension comes after those in its range and in its step. So the outer ones are visited first.
        for fold in program.folds.iter().rev() {
            let element = estimator.size(fold.range).element();
            for variable in std::iter::once(fold.variable).chain(fold.variable2) {
                if let Some(local) = estimator.locals.get_mut(variable as usize) {
                    *local = element;
                }
            }
        }
        estimator
    }

    /// The maximum size of a node's value.
    fn size(&self, node: u32) -> Size {
        let unbounded = Size::UNBOUNDED;
        let Some(&node) = self.program.nodes.get(node as usize) else { return unbounded };
        match node {
            Node::Text(name) => Size::of_string(self.program.text(name)),
            Node::Constant(constant) | Node::ConstantList(constant) => {
                self.program.cold().constants.get(constant as usize).map_or(unbounded, Size::of_constant)
            }
            Node::Local(local) => self.local(local),
            Node::Invariant(node, _) => self.size(node),
            Node::Attribute(attribute) => self.size_of_attribute(attribute),
            Node::OptionalOr(a, b) | Node::OptionalOrValue(a, b) => self.size(a).max(self.size(b)),
            Node::List(aggregate) => {
                let Some(aggregate) = self.program.cold().aggregates.get(aggregate as usize) else { return unbounded };
                Size::of_list(aggregate.parts.of(&self.program.operands).iter().map(|part| self.size(*part)))
            }
            Node::Call(call) => {
                let Some(call) = self.program.calls.get(call as usize) else { return unbounded };
                match (self.program.text(call.function), call.args.of(&self.program.operands)) {
                    ("_+_", &[a, b]) => self.size(a).concat(self.size(b)),
                    ("string", &[a]) => self.size(a).max(Size { bytes: MAX_SCALAR_BYTES, ..Size::default() }),
                    ("lowerAscii" | "upperAscii" | "trim", &[a]) => self.size(a),
                    ("size" | "int", _) => Size::default(),
                    _ => unbounded,
                }
            }
            Node::Map(_) | Node::Message(..) => unbounded,
            Node::Fold(fold) if self.program.folds.get(fold as usize).is_none_or(|fold| fold.quantifier.is_none()) => {
                unbounded
            }
            _ => Size::default(),
        }
    }

    fn local(&self, local: u32) -> Size {
        self.locals.get(local as usize).copied().unwrap_or(Size::UNBOUNDED)
    }

    fn size_of_attribute(&self, attribute: u32) -> Size {
        let Some(attribute) = self.program.attributes.get(attribute as usize) else { return Size::UNBOUNDED };
        let path = attribute.path.of(&self.program.qualifiers);
        let (base, path) = match (attribute.base, path) {
            (Base::Slot(slot, _), [first, path @ ..]) if slot == self.inputs.variables_slot => {
                let QualifierKind::String(name) = first.kind else { return Size::UNBOUNDED };
                let name = self.program.text(name);
                let variable = self.inputs.variables.iter().find(|(variable, _)| *variable == name);
                (variable.map_or(Size::UNBOUNDED, |(_, size)| *size), path)
            }
            (Base::Slot(slot, _), []) if slot == self.inputs.variables_slot => return Size::UNBOUNDED,
            (Base::Slot(..) | Base::Missing(_), _) => (self.inputs.record, path),
            (Base::Local(local), _) => (self.local(local), path),
            (Base::Node(node), _) => (self.size(node), path),
            // The planner has moved the path into the branches.
            (Base::Conditional(_, a, b), _) => (self.size_of_attribute(a).max(self.size_of_attribute(b)), path),
            (Base::Accumulator(..), _) => return Size::UNBOUNDED,
        };
        if path.is_empty() { base } else { base.element() }
    }

    /// The maximum cost of evaluating a node.
    fn cost(&self, node: u32) -> u64 {
        let Some(&node) = self.program.nodes.get(node as usize) else { return u64::MAX };
        let sum = |nodes: &[u32]| nodes.iter().fold(0u64, |sum, node| sum.saturating_add(self.cost(*node)));
        // Comparing stops at the end of the smaller operand.
        let comparison = |a: u32, b: u32| tenth(self.size(a).charged().min(self.size(b).charged()));
        match node {
            Node::Bool(_) | Node::Int(_) | Node::Text(_) | Node::Constant(_) | Node::ConstantList(_) => 0,
            Node::Local(_) => 1,
            Node::Invariant(node, _) => self.cost(node),
            Node::Attribute(attribute) | Node::Test(attribute) => self.cost_of_attribute(attribute),
            Node::Or(a, b) | Node::And(a, b) | Node::OptionalOr(a, b) | Node::OptionalOrValue(a, b) => sum(&[a, b]),
            Node::Not(a) => sum(&[a]).saturating_add(1),
            Node::Equal(a, b) | Node::NotEqual(a, b) | Node::Compare(_, _, a, b) => {
                sum(&[a, b]).saturating_add(comparison(a, b))
            }
            Node::InSet(element, _) => sum(&[element]),
            Node::In(_, _, element, container) => {
                sum(&[element, container]).saturating_add(self.size(container).charged())
            }
            Node::Search(search, _, text, part) => {
                let positions = if search == Search::Contains { tenth(self.size(text).bytes) } else { 1 };
                sum(&[text, part]).saturating_add(positions.saturating_mul(tenth(self.size(part).bytes)))
            }
            Node::List(aggregate) => {
                let parts = self.program.cold().aggregates.get(aggregate as usize).map(|aggregate| aggregate.parts);
                parts.map_or(u64::MAX, |parts| sum(parts.of(&self.program.operands)).saturating_add(LIST_CREATE))
            }
            Node::Call(call) => {
                let Some(call) = self.program.calls.get(call as usize) else { return u64::MAX };
                let args = call.args.of(&self.program.operands);
                sum(args).saturating_add(self.cost_of_call(call, args))
            }
            Node::Fold(fold) => {
                let Some(fold) = self.program.folds.get(fold as usize) else { return u64::MAX };
                let iterations = self.size(fold.range).len.saturating_add(1);
                let iteration = sum(&[fold.condition, fold.step]);
                sum(&[fold.range, fold.result]).saturating_add(iterations.saturating_mul(iteration))
            }
            Node::Map(_) | Node::Message(..) => u64::MAX,
        }
    }

    fn cost_of_call(&self, call: &Call, args: &[u32]) -> u64 {
        let size = |arg: usize| args.get(arg).map_or(u64::MAX, |arg| self.size(*arg).charged());
        match (call.cost, self.program.text(call.function)) {
            (Cost::One, _) => 1,
            (Cost::Traversal(arg), _) => tenth(size(arg.into())),
            (Cost::Sum, _) => tenth(size(0).saturating_add(size(1))),
            (Cost::SizeOfSecond, _) => size(1),
            (Cost::Custom(_), "lowerAscii" | "upperAscii") => tenth(size(0)),
            _ => u64::MAX,
        }
    }

    fn cost_of_attribute(&self, attribute: u32) -> u64 {
        let Some(attribute) = self.program.attributes.get(attribute as usize) else { return u64::MAX };
        let path = attribute.path.of(&self.program.qualifiers);
        let selection = |qualifier: &Qualifier| match qualifier.kind {
            QualifierKind::String(_) | QualifierKind::Test(_) => 1,
            QualifierKind::Attribute(key) => self.cost_of_attribute(key).saturating_add(1),
            QualifierKind::Constant(_) | QualifierKind::Computed(_) => u64::MAX,
        };
        let selections = path.iter().map(selection).fold(0u64, u64::saturating_add);
        let base = match attribute.base {
            // In the comprehensions that a prefilter supports, the initial accumulator is a constant.
            Base::Slot(..) | Base::Missing(_) | Base::Local(_) | Base::Accumulator(..) => 0,
            Base::Node(node) => self.cost(node),
            Base::Conditional(condition, a, b) => {
                let branches = self.cost_of_attribute(a).saturating_add(self.cost_of_attribute(b));
                self.cost(condition).saturating_add(branches)
            }
        };
        base.saturating_add(selections).saturating_add(1)
    }
}

/// `⌈0.1 · size⌉`
fn tenth(size: u64) -> u64 {
    size.div_ceil(10)
}
