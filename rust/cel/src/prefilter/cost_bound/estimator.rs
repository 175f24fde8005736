//! Estimates the maximum cost of programs, by the rules of [`crate::cost`].

use super::amount::{Amount, Amounts, Path};
use super::size::Size;
use crate::cost::{Cost, LIST_CREATE, MAP_CREATE};
use crate::plan::{Base, Call, Node, Program, Qualifier, QualifierKind};
use crate::prefilter::macros::Macro;
use crate::prefilter::{Input, Inputs};

/// Maximum bytes of `string(x)` where `x` is a scalar but no string.
const MAX_SCALAR_BYTES: u64 = 512;

/// Maximum visits of a program's nodes and attributes. The branches of a conditional share its path, which can multiply them.
const MAX_VISITS: u32 = 20_000;

/// The maximum cost of evaluating a node, and the maximum size of its value.
#[derive(Clone, Default)]
struct Estimate {
    cost: Amount,
    size: Size,
}

impl Estimate {
    const UNBOUNDED: Estimate = Estimate { cost: Amount::UNBOUNDED, size: Size::UNBOUNDED };

    fn of_scalar(cost: Amount) -> Estimate {
        Estimate { cost, size: Size::default() }
    }
}

/// Adds up the costs of programs with the same inputs.
pub(super) struct Estimator<'e, 'p> {
    amounts: Amounts,
    total: Amount,
    visits: u32,
    inputs: &'e dyn Inputs<'p>,
    variables_slot: u32,
    /// The [computed variables](super::ComputedVariables) so far.
    variables: Vec<(&'p str, Size)>,
    /// The variables of the current program's comprehensions.
    locals: Vec<Size>,
}

impl<'e, 'p> Estimator<'e, 'p> {
    pub(super) fn new(inputs: &'e dyn Inputs<'p>, variables_slot: u32) -> Self {
        let (amounts, total) = Default::default();
        Estimator { amounts, total, visits: 0, inputs, variables_slot, variables: Vec::new(), locals: Vec::new() }
    }

    pub(super) fn add_variable(&mut self, name: &'p str, program: &Program, times: u64) {
        let Estimate { cost, size } = self.program(program);
        let cost = self.amounts.product(cost, Amount::of(times));
        self.total = self.amounts.sum(self.total, cost);
        self.variables.push((name, size));
    }

    pub(super) fn add_expression(&mut self, program: &Program) {
        let cost = self.program(program).cost;
        self.total = self.amounts.sum(self.total, cost);
    }

    /// Returns the total cost. `None` if it has no bound.
    pub(super) fn finish(self) -> Option<(Amounts, Amount)> {
        (!self.total.is_unbounded()).then_some((self.amounts, self.total))
    }

    /// The estimate holds for [tracked](Program::is_tracked) programs, too. The tracker can miss a call or charge it for the
    /// arguments of an earlier iteration, and sizes are bounded for all iterations at once.
    fn program(&mut self, program: &Program) -> Estimate {
        self.visits = 0;
        self.locals = vec![Size::UNBOUNDED; program.locals as usize];
        self.node(program, program.root)
    }

    fn visit(&mut self) -> Option<()> {
        self.visits = self.visits.saturating_add(1);
        (self.visits <= MAX_VISITS).then_some(())
    }

    fn node(&mut self, program: &Program, node: u32) -> Estimate {
        self.bounded_node(program, node).unwrap_or(Estimate::UNBOUNDED)
    }

    /// The cost of all nodes, and the size of each.
    fn nodes(&mut self, program: &Program, nodes: &[u32]) -> (Amount, Vec<Size>) {
        let mut total = Amount::default();
        let sizes = nodes.iter().map(|node| {
            let Estimate { cost, size } = self.node(program, *node);
            total = self.amounts.sum(total, cost);
            size
        });
        let sizes = sizes.collect();
        (total, sizes)
    }

    fn bounded_node(&mut self, program: &Program, node: u32) -> Option<Estimate> {
        self.visit()?;
        let free = |size| Estimate { cost: Amount::default(), size };
        let node = *program.nodes.get(node as usize)?;
        Some(match node {
            Node::Bool(_) | Node::Int(_) => Estimate::default(),
            Node::Text(name) => free(Size::of_string(Amount::of(program.text(name).len() as u64))),
            Node::Constant(constant) | Node::ConstantList(constant) => {
                free(self.amounts.of_constant(program.cold().constants.get(constant as usize)?))
            }
            Node::Local(local) => Estimate { cost: Amount::of(1), size: self.locals.get(local as usize)?.clone() },
            Node::Invariant(node, _) => self.node(program, node),
            Node::Attribute(attribute) | Node::Test(attribute) => self.attribute(program, attribute)?,
            Node::Or(a, b) | Node::And(a, b) => Estimate::of_scalar(self.nodes(program, &[a, b]).0),
            Node::Not(a) => Estimate::of_scalar(self.node(program, a).cost.plus(1)),
            Node::InSet(element, _) => Estimate::of_scalar(self.node(program, element).cost),
            Node::OptionalOr(a, b) | Node::OptionalOrValue(a, b) => {
                let (cost, sizes) = self.nodes(program, &[a, b]);
                Estimate { cost, size: self.any_of(&sizes) }
            }
            Node::Equal(a, b) | Node::NotEqual(a, b) | Node::Compare(_, _, a, b) => {
                let (operands, sizes) = self.nodes(program, &[a, b]);
                let comparison = self.cost_of_call(Cost::Smaller, "", &sizes, &Size::default());
                Estimate::of_scalar(self.amounts.sum(operands, comparison))
            }
            Node::In(_, call, ..) | Node::Search(_, call, ..) => {
                Estimate::of_scalar(self.call(program, program.calls.get(call as usize)?).cost)
            }
            Node::Call(call) => self.call(program, program.calls.get(call as usize)?),
            Node::List(aggregate) | Node::Map(aggregate) => {
                let parts = program.cold().aggregates.get(aggregate as usize)?.parts;
                let (cost, sizes) = self.nodes(program, parts.of(&program.operands));
                let size = Size::of_list(Amount::of(sizes.len() as u64), self.any_of(&sizes));
                Estimate { cost: cost.plus(if let Node::Map(_) = node { MAP_CREATE } else { LIST_CREATE }), size }
            }
            Node::Fold(fold) => self.comprehension(program, fold)?,
            Node::Message(..) => return None,
        })
    }

    fn any_of(&mut self, sizes: &[Size]) -> Size {
        sizes.iter().fold(Size::default(), |any, size| self.amounts.either(&any, size))
    }

    fn comprehension(&mut self, program: &Program, fold: u32) -> Option<Estimate> {
        let fold = program.folds.get(fold as usize)?;
        let range = self.node(program, fold.range);
        let element = self.amounts.part(&range.size, None);
        for variable in std::iter::once(fold.variable).chain(fold.variable2) {
            *self.locals.get_mut(variable as usize)? = element.clone();
        }
        let len = self.amounts.len(&range.size);
        let iteration = self.nodes(program, &[fold.condition, fold.step]).0;
        let iterations = self.amounts.product(len, iteration);
        let result = self.node(program, fold.result).cost;
        let size = match Macro::of(program, fold) {
            Some(Macro::Quantifier { .. } | Macro::ExistsOne { .. }) => Size::default(),
            Some(Macro::Collect { element, .. }) => Size::of_list(len, self.node(program, element).size),
            None => Size::UNBOUNDED,
        };
        let once = self.amounts.sum(range.cost, result);
        Some(Estimate { cost: self.amounts.sum(once, iterations), size })
    }

    fn call(&mut self, program: &Program, call: &Call) -> Estimate {
        let function = program.text(call.function);
        let (operands, args) = self.nodes(program, call.args.of(&program.operands));
        let size = self.size_of_result(function, &args);
        let cost = self.cost_of_call(call.cost, function, &args, &size);
        Estimate { cost: self.amounts.sum(operands, cost), size }
    }

    fn size_of_result(&mut self, function: &str, args: &[Size]) -> Size {
        let amounts = &mut self.amounts;
        match (function, args) {
            ("_+_", [a, b]) => amounts.concat(a, b),
            ("dyn" | "optional.of", [a]) => a.clone(),
            ("string", [a]) => Size::of_string(amounts.size(a).plus(MAX_SCALAR_BYTES)),
            ("lowerAscii" | "upperAscii" | "trim" | "substring" | "find", [text, ..]) => {
                Size::of_string(amounts.size(text))
            }
            ("split" | "findAll", [text, ..]) => {
                let size = amounts.size(text);
                Size::of_list(size.plus(1), Size::of_string(size))
            }
            // The empty string is found before each character, and at the end.
            ("replace", [text, _, new, ..]) => {
                let (text, new) = (amounts.size(text), amounts.size(new));
                let inserted = amounts.product(text.plus(1), new);
                Size::of_string(amounts.sum(text, inserted))
            }
            ("join", [list, separator @ ..]) => {
                let element = amounts.part(list, None);
                let each = separator.iter().fold(element, |element, separator| amounts.concat(&element, separator));
                let (len, each) = (amounts.len(list), amounts.size(&each));
                Size::of_string(amounts.product(len, each))
            }
            ("size" | "int" | "quantity" | "compareTo" | "asInteger" | "_-_" | "_*_" | "_/_" | "_%_", _) => {
                Size::default()
            }
            _ => Size::UNBOUNDED,
        }
    }

    /// The cost of a call without its arguments. Functions with a cost of their own have the one of Kubernetes.
    fn cost_of_call(&mut self, cost: Cost, function: &str, args: &[Size], result: &Size) -> Amount {
        let amounts = &mut self.amounts;
        // A value without a size has the size 1.
        let mut size = |value: Option<&Size>| value.map_or(Amount::UNBOUNDED, |value| amounts.size(value).plus(1));
        let (walked, times) = match (cost, function) {
            (Cost::One, _) => return Amount::of(1),
            (Cost::SizeOfSecond, _) => return size(args.get(1)),
            (Cost::Traversal(arg), _) => (size(args.get(usize::from(arg))), Amount::of(1)),
            (Cost::Custom(_), "lowerAscii" | "upperAscii" | "trim" | "substring" | "quantity" | "isQuantity") => {
                (size(args.first()), Amount::of(1))
            }
            (Cost::Custom(_), "split" | "replace") => (size(args.first()), Amount::of(2)),
            (Cost::Custom(_), "join") => (size(Some(result)), Amount::of(2)),
            _ => {
                let (first, second) = (size(args.first()), size(args.get(1)));
                match (cost, function) {
                    (Cost::Smaller, _) => (amounts.min(first, second), Amount::of(1)),
                    (Cost::Sum, _) => (amounts.sum(first, second), Amount::of(1)),
                    (Cost::Contains, _) => (first, amounts.tenth(second)),
                    (Cost::Matches, _) | (Cost::Custom(_), "find" | "findAll") => {
                        // A quarter of the pattern is less than three tenths.
                        let pattern = amounts.product(second, Amount::of(3));
                        (first.plus(1), amounts.tenth(pattern))
                    }
                    _ => return Amount::UNBOUNDED,
                }
            }
        };
        let walked = amounts.tenth(walked);
        amounts.product(walked, times)
    }

    fn attribute(&mut self, program: &Program, attribute: u32) -> Option<Estimate> {
        self.visit()?;
        let attribute = program.attributes.get(attribute as usize)?;
        let mut path = attribute.path.of(&program.qualifiers);
        let selections = path.len() as u64;
        let Estimate { mut cost, mut size } = match attribute.base {
            Base::Slot(slot, _) => Estimate { cost: Amount::default(), size: self.input(program, slot, &mut path) },
            Base::Missing(_) => Estimate::default(),
            Base::Local(local) => Estimate { cost: Amount::default(), size: self.locals.get(local as usize)?.clone() },
            // The first read evaluates the initial value.
            Base::Accumulator(_, first) => Estimate { cost: self.node(program, first).cost, size: Size::UNBOUNDED },
            Base::Node(node) => self.node(program, node),
            // The planner has moved the path into the branches.
            Base::Conditional(condition, a, b) => {
                let condition = self.node(program, condition).cost;
                let (a, b) = (self.attribute(program, a)?, self.attribute(program, b)?);
                let branch = self.amounts.max(a.cost, b.cost);
                Estimate { cost: self.amounts.sum(condition, branch), size: self.amounts.either(&a.size, &b.size) }
            }
        };
        for qualifier in path {
            size = match qualifier.kind {
                QualifierKind::String(name) => self.amounts.part(&size, Some(program.text(name))),
                QualifierKind::Test(_) => Size::default(),
                QualifierKind::Constant(_) => self.amounts.part(&size, None),
                QualifierKind::Attribute(key) | QualifierKind::Computed(key) => {
                    let key = self.attribute(program, key)?.cost;
                    cost = self.amounts.sum(cost, key);
                    self.amounts.part(&size, None)
                }
            };
        }
        Some(Estimate { cost: cost.plus(selections + 1), size })
    }

    /// The size of a variable. If its fields are different inputs, the first one is removed from the path.
    fn input(&mut self, program: &Program, slot: u32, path: &mut &[Qualifier]) -> Size {
        let field = match path.first().map(|qualifier| qualifier.kind) {
            Some(QualifierKind::String(name)) => Some(program.text(name)),
            _ => None,
        };
        let rest = path.get(1..).unwrap_or_default();
        if slot == self.variables_slot {
            let Some(name) = field else { return Size::UNBOUNDED };
            *path = rest;
            let variable = self.variables.iter().find(|(variable, _)| *variable == name);
            return variable.map_or(Size::UNBOUNDED, |(_, size)| size.clone());
        }
        let root = match self.inputs.variable(slot) {
            Input::Null => return Size::default(),
            Input::Root(root) => Path::Root(root),
            Input::ParamRecord => Path::ParamRoot,
            Input::Fields => match field.map(|name| self.inputs.field(slot, name)) {
                Some(Input::Field(root)) => Path::Root(root),
                _ => Path::Any,
            },
            _ => Path::Any,
        };
        self.amounts.at(root)
    }
}
