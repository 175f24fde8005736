//! Estimates the maximum cost of programs, by the rules of [`crate::cost`].

use super::amount::{Amount, Amounts, Path};
use super::size::{AnyCall, Size};
use crate::cost::{Cost, LIST_CREATE, MAP_CREATE};
use crate::plan::{Base, Call, Constant, Input, Inputs, Node, Program, Qualifier, QualifierKind};
use crate::prefilter::macros::Macro;

/// Maximum steps for all programs: visits of nodes, fields and parts of constants, and the terms and paths of the formula. The
/// branches of a conditional share its path, which can multiply them.
const MAX_STEPS: usize = 20_000;

/// The name of a variable is looked up at each visit.
const NAME_BYTES_PER_STEP: usize = 32;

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
    visits: usize,
    inputs: &'e dyn Inputs<'p>,
    variables_slot: u32,
    /// The [computed variables](super::ComputedVariables) so far.
    variables: Vec<(&'p Program, Size)>,
    /// The variables of the current program's comprehensions.
    locals: Vec<Size>,
}

impl<'e, 'p> Estimator<'e, 'p> {
    pub(super) fn new(inputs: &'e dyn Inputs<'p>, variables_slot: u32) -> Self {
        let (amounts, total) = Default::default();
        Estimator { amounts, total, visits: 0, inputs, variables_slot, variables: Vec::new(), locals: Vec::new() }
    }

    pub(super) fn add_variable(&mut self, program: &'p Program, times: u64) {
        let Estimate { cost, size } = self.program(program);
        let cost = self.amounts.product(cost, Amount::of(times));
        self.total = self.amounts.sum(self.total, cost);
        self.variables.push((program, size));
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
        self.locals = vec![Size::UNBOUNDED; program.locals as usize];
        self.node(program, program.root)
    }

    /// `None` after too many steps.
    fn visit(&mut self, visits: usize) -> Option<()> {
        self.visits += visits;
        (self.visits + self.amounts.terms.items.len() + self.amounts.paths.items.len() <= MAX_STEPS).then_some(())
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
        self.visit(1)?;
        let free = |size| Estimate { cost: Amount::default(), size };
        let node = *program.nodes.get(node as usize)?;
        Some(match node {
            Node::Bool(_) | Node::Int(_) => Estimate::default(),
            Node::Text(name) => free(Size::of_string(Amount::of(program.text(name).len() as u64))),
            Node::Constant(constant) | Node::ConstantList(constant) => {
                let constant = program.cold().constants.get(constant as usize)?;
                self.visit(parts_of(constant))?;
                free(self.amounts.of_constant(constant))
            }
            Node::Local(local) => Estimate { cost: Amount::of(1), size: self.locals.get(local as usize)?.clone() },
            Node::Invariant(node, _) => self.node(program, node),
            Node::Attribute(attribute) => self.attribute(program, attribute)?,
            Node::Test(attribute) if program.attributes.get(attribute as usize)?.test_refunds_cost() => return None,
            Node::Test(attribute) => Estimate::of_scalar(self.attribute(program, attribute)?.cost),
            Node::Or(a, b) | Node::And(a, b) => Estimate::of_scalar(self.nodes(program, &[a, b]).0),
            Node::Not(a) => Estimate::of_scalar(self.node(program, a).cost.plus(1)),
            Node::InSet(element, _) => Estimate::of_scalar(self.node(program, element).cost),
            Node::OptionalOr(a, b) | Node::OptionalOrValue(a, b) => {
                let (cost, sizes) = self.nodes(program, &[a, b]);
                Estimate { cost, size: self.any_of(&sizes) }
            }
            Node::Equal(a, b) | Node::NotEqual(a, b) | Node::Compare(_, _, a, b) => {
                let (operands, sizes) = self.nodes(program, &[a, b]);
                let comparison = Cost::Smaller.formula(&mut AnyCall {
                    amounts: &mut self.amounts,
                    args: &sizes,
                    result: &Size::default(),
                });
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
        let (operands, args) = self.nodes(program, call.args.of(&program.operands));
        let size = self.amounts.of_output(call.properties.output, &args);
        let cost =
            call.properties.cost.formula(&mut AnyCall { amounts: &mut self.amounts, args: &args, result: &size });
        Estimate { cost: self.amounts.sum(operands, cost), size }
    }

    fn attribute(&mut self, program: &Program, attribute: u32) -> Option<Estimate> {
        self.visit(1)?;
        let attribute = program.attributes.get(attribute as usize)?;
        let mut path = attribute.path.of(&program.qualifiers);
        let name_bytes: usize = path.iter().filter_map(|it| it.kind.name()).map(|name| program.text(name).len()).sum();
        self.visit(name_bytes / NAME_BYTES_PER_STEP)?;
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
            self.visit(1)?;
            size = match qualifier.kind {
                // After an optional, the last selection of `has()` gives the field itself.
                QualifierKind::String(name) | QualifierKind::Test(name) => {
                    self.amounts.part(&size, Some(program.text(name)))
                }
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
        let field = path.first().and_then(|qualifier| qualifier.kind.name()).map(|name| program.text(name));
        if slot == self.variables_slot {
            let Some(Input::Program(read)) = field.map(|name| self.inputs.field(slot, name)) else {
                return Size::UNBOUNDED;
            };
            *path = path.get(1..).unwrap_or_default();
            let variable = self.variables.iter().find(|(variable, _)| std::ptr::eq(*variable, read));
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

/// The number of elements, keys and values in a constant, at any depth.
fn parts_of(constant: &Constant) -> usize {
    match constant {
        Constant::List(elements) => elements.iter().map(|element| 1 + parts_of(element)).sum(),
        Constant::Map(entries) => entries.iter().map(|(_, value)| 2 + parts_of(value)).sum(),
        _ => 0,
    }
}
