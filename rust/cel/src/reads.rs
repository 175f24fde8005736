//! Finds out which parts of their inputs programs can read, by abstract interpretation. A program has the same value, error
//! and cost if all other parts are left out.
//!
//! The analysis runs on the evaluator's own programs, in which names are resolved. It knows of a function only what its
//! [definition](crate::function::Definition) says, so by default all arguments are read as a whole.

mod key;
mod parts;
mod value;

pub use key::{Key, Selection};
pub use parts::Part;

use crate::context::EvalContext;
use crate::cost::Cost;
use crate::function::{Inspects, Output};
use crate::plan::{Aggregate, Base, Call, Constant, Fold, Input, Inputs, Node, Program, Qualifier, QualifierKind};
use crate::value::Value;
use parts::Parts;
use value::AbstractValue;

/// Nodes interpreted and places followed before the analysis gives up. Nested loops are interpreted many times. A choice
/// between two fields doubles the places of a variable.
const MAX_STEPS: usize = 20_000;

/// The depth to which nested lists are distinguished.
const MAX_NESTING: u32 = 4;

/// What some programs with the same inputs can read.
#[derive(Debug)]
pub struct Reads {
    parts: Parts,
    slots: Vec<u32>,
}

/// Inputs whose values an analysis knows.
#[derive(Clone, Copy)]
pub struct Known<'k, 'p> {
    /// By their slots. `None` for the others.
    pub values: &'k [Option<Value<'p>>],
    /// Evaluates the conditions that read nothing else. They share its limits.
    pub ctx: &'k EvalContext<'p>,
}

impl Reads {
    /// Analyses `expressions`, whose results are read as a whole. `variables` are the programs that `inputs` can name.
    /// Their results count as read only as far as expressions read them. `roots` is the number of [`Input::Root`]s.
    ///
    /// `None` if anything may be read: the analysis takes too long, or a variable can read itself or a later one.
    pub fn of<'p>(
        variables: impl IntoIterator<Item = &'p Program>,
        expressions: impl IntoIterator<Item = &'p Program>,
        inputs: &dyn Inputs<'p>,
        roots: u32,
    ) -> Option<Reads> {
        let mut analysis = Analysis::new(inputs, roots, None);
        for program in variables {
            let value = analysis.program(program)?;
            analysis.variables.push((program, value));
        }
        analysis.expressions(expressions)
    }

    /// As [`Self::of`] without variables, if some inputs are known. Branches that these rule out read nothing.
    pub fn given<'p>(
        known: Known<'_, 'p>,
        expressions: impl IntoIterator<Item = &'p Program>,
        inputs: &dyn Inputs<'p>,
        roots: u32,
    ) -> Option<Reads> {
        Analysis::new(inputs, roots, Some(known)).expressions(expressions)
    }

    /// Whether the variable in this slot of the programs is read at all.
    pub fn slot(&self, slot: u32) -> bool {
        self.slots.contains(&slot)
    }

    /// What is read of a root.
    pub fn root(&self, root: u32) -> Part<'_> {
        self.parts.root(root)
    }
}

/// Each method returns `None` if the analysis gives up.
struct Analysis<'a, 'p> {
    inputs: &'a dyn Inputs<'p>,
    parts: Parts,
    slots: Vec<u32>,
    /// The variables so far, with their values.
    variables: Vec<(&'p Program, AbstractValue)>,
    has_all_variables: bool,
    /// The variables of the current program's comprehensions.
    locals: Vec<Local>,
    known: Option<Known<'a, 'p>>,
    /// Counts what known inputs do not determine: other inputs, variables of comprehensions, and nearly all calls.
    unknowns: usize,
}

#[derive(Clone, Default)]
struct Local {
    value: AbstractValue,
    /// Of an accumulator: whether `value` includes the initial value, which is evaluated when it is first read.
    is_initialized: bool,
}

impl<'a, 'p> Analysis<'a, 'p> {
    fn new(inputs: &'a dyn Inputs<'p>, roots: u32, known: Option<Known<'a, 'p>>) -> Self {
        Analysis {
            inputs,
            parts: Parts::new(roots),
            slots: Vec::new(),
            variables: Vec::new(),
            has_all_variables: false,
            locals: Vec::new(),
            known,
            unknowns: 0,
        }
    }

    fn expressions(mut self, expressions: impl IntoIterator<Item = &'p Program>) -> Option<Reads> {
        self.has_all_variables = true;
        for program in expressions {
            let value = self.program(program)?;
            self.parts.read_whole(&value);
        }
        self.within_limit()?;
        Some(Reads { parts: self.parts, slots: self.slots })
    }

    fn program(&mut self, program: &'p Program) -> Option<AbstractValue> {
        self.locals = vec![Local::default(); program.locals as usize];
        self.node(program, program.root)
    }

    fn step(&mut self) -> Option<()> {
        self.parts.count_steps(1);
        self.within_limit()
    }

    fn within_limit(&self) -> Option<()> {
        self.parts.is_within_limit().then_some(())
    }

    /// Reads the values of nodes as a whole. The result comes from no place.
    fn whole(&mut self, program: &'p Program, nodes: &[u32]) -> Option<AbstractValue> {
        for &node in nodes {
            let value = self.node(program, node)?;
            self.parts.read_whole(&value);
        }
        Some(AbstractValue::default())
    }

    /// Reads a condition. Returns its result if known inputs determine it.
    fn condition(&mut self, program: &'p Program, node: u32) -> Option<Option<bool>> {
        let before = self.unknowns;
        self.whole(program, &[node])?;
        // Even an evaluation without cost takes memory, in proportion to the size of the program.
        let can_evaluate = |ctx: &EvalContext<'_>| !ctx.halted() && ctx.no_room(0).is_none();
        let known = self.known.filter(|known| self.unknowns == before && can_evaluate(known.ctx));
        Some(match known.map(|Known { values, ctx }| program.eval_node(node, ctx, values)) {
            Some(Value::Bool(result)) => Some(result),
            _ => None,
        })
    }

    /// `a || b` or `a && b`. `b` is not evaluated if `a` has the result `decisive`.
    fn logical(&mut self, program: &'p Program, [a, b]: [u32; 2], decisive: bool) -> Option<AbstractValue> {
        if self.condition(program, a)? == Some(decisive) {
            Some(AbstractValue::default())
        } else {
            self.whole(program, &[b])
        }
    }

    fn local(&mut self, place: u32) -> Option<AbstractValue> {
        self.unknowns += 1;
        Some(self.locals.get(place as usize)?.value.clone())
    }

    /// The parser limits the depth of this recursion.
    fn node(&mut self, program: &'p Program, node: u32) -> Option<AbstractValue> {
        self.step()?;
        let value = self.interpret(program, node)?;
        self.parts.count_steps(value.steps());
        Some(value)
    }

    fn interpret(&mut self, program: &'p Program, node: u32) -> Option<AbstractValue> {
        let nowhere = AbstractValue::default();
        let aggregate = |index: u32| program.cold().aggregates.get(index as usize);
        Some(match *program.nodes.get(node as usize)? {
            Node::Bool(_) | Node::Int(_) | Node::Text(_) | Node::Constant(_) | Node::ConstantList(_) => nowhere,
            Node::Local(place) => self.local(place)?,
            Node::Invariant(node, _) => self.node(program, node)?,
            Node::Attribute(attribute) => self.attribute(program, attribute)?,
            Node::Test(attribute) => self.attribute(program, attribute).map(|_| nowhere)?,
            Node::Equal(a, b) | Node::NotEqual(a, b) if is_null(program, a) || is_null(program, b) => {
                // The cost is that of the smaller operand, and the size of null is 1.
                let value = self.node(program, if is_null(program, a) { b } else { a })?;
                self.parts.read_emptiness(&value);
                nowhere
            }
            Node::Equal(a, b) | Node::NotEqual(a, b) | Node::Compare(_, _, a, b) => self.whole(program, &[a, b])?,
            Node::Or(a, b) => self.logical(program, [a, b], true)?,
            Node::And(a, b) => self.logical(program, [a, b], false)?,
            Node::Not(a) => self.whole(program, &[a])?,
            Node::InSet(a, _) => {
                self.unknowns += 1; // hashing a large param has no cost
                self.whole(program, &[a])?
            }
            Node::In(_, call, element, container) => {
                let call = program.calls.get(call as usize)?;
                let Node::Text(key) = *program.nodes.get(element as usize)? else { return self.call(program, call) };
                let container = self.node(program, container)?;
                self.parts.read_membership(&container, program.text(key));
                self.charge(call, &container);
                nowhere
            }
            Node::Call(call) | Node::Search(_, call, ..) => self.call(program, program.calls.get(call as usize)?)?,
            Node::OptionalOr(a, b) | Node::OptionalOrValue(a, b) => self.node(program, a)?.or(self.node(program, b)?),
            Node::List(list) => self.literal(program, aggregate(list)?, 1)?,
            Node::Map(map) => self.literal(program, aggregate(map)?, 2)?,
            Node::Message(message, _) => self.whole(program, aggregate(message)?.parts.of(&program.operands))?,
            Node::Fold(fold) => self.comprehension(program, program.folds.get(fold as usize)?)?,
        })
    }

    /// A list, whose entries have one part, or a map, whose entries have a key and a value.
    fn literal(&mut self, program: &'p Program, aggregate: &Aggregate, per_entry: usize) -> Option<AbstractValue> {
        let mut items = AbstractValue::default();
        for (index, entry) in aggregate.parts.of(&program.operands).chunks(per_entry).enumerate() {
            // The error for an entry that is marked with `?`, but is no optional, prints its value.
            let (whole, passed_on) = entry.split_at(entry.len() - usize::from(!aggregate.is_optional(index)));
            self.whole(program, whole)?;
            for &value in passed_on {
                items = items.or(self.node(program, value)?);
                self.parts.count_steps(items.steps());
            }
        }
        Some(AbstractValue::containing(self.within_nesting(items, MAX_NESTING - 1)))
    }

    /// The value or, if it is nested more deeply, one that is no longer followed.
    fn within_nesting(&mut self, value: AbstractValue, nesting: u32) -> AbstractValue {
        if value.nesting() <= nesting {
            return value;
        }
        self.parts.read_whole(&value);
        AbstractValue::default()
    }

    fn call(&mut self, program: &'p Program, call: &Call) -> Option<AbstractValue> {
        let args = call.args.of(&program.operands);
        // Calls are charged after they have run. So a pure call is evaluated only if its arguments cannot make it slow.
        let inspects_everything = call.properties.inspects == Inspects::Everything;
        self.unknowns += usize::from(!call.properties.is_pure || inspects_everything);
        if inspects_everything {
            return self.whole(program, args);
        }
        let mut any = AbstractValue::default();
        for &arg in args {
            any = any.or(self.node(program, arg)?);
        }
        if call.properties.inspects == Inspects::Sizes {
            self.parts.element(&any);
        }
        self.charge(call, &any);
        Some(match call.properties.output {
            Output::Scalar => AbstractValue::default(),
            Output::Argument => any.perhaps_optional(),
            Output::Concatenation => any,
            _ => {
                self.parts.read_whole(&any);
                AbstractValue::default()
            }
        })
    }

    /// Reads what the cost of a call can depend on.
    fn charge(&mut self, call: &Call, argument: &AbstractValue) {
        match call.properties.cost {
            Cost::One => {}
            Cost::Custom(_) => self.parts.read_whole(argument),
            _ => drop(self.parts.element(argument)),
        }
    }

    /// Interprets the loop until another iteration adds nothing to the accumulator.
    fn comprehension(&mut self, program: &'p Program, fold: &Fold) -> Option<AbstractValue> {
        let range = self.node(program, fold.range)?;
        // The first of two variables is a key or an index, which comes from no place. Keys are written with their map.
        let element = self.parts.element(&range);
        self.locals.get_mut(fold.variable2.unwrap_or(fold.variable) as usize)?.value = element;
        let accumulator = fold.accumulator as usize;
        *self.locals.get_mut(accumulator)? = Local::default();
        loop {
            self.whole(program, &[fold.condition])?;
            let step = self.node(program, fold.step)?;
            let step = self.within_nesting(step, MAX_NESTING);
            let before = &mut self.locals.get_mut(accumulator)?.value;
            let after = before.clone().or(step);
            if std::mem::replace(before, after) == *before {
                return self.node(program, fold.result);
            }
        }
    }

    fn accumulator(&mut self, program: &'p Program, place: u32, first: u32) -> Option<AbstractValue> {
        if !self.locals.get(place as usize)?.is_initialized {
            let first = self.node(program, first)?;
            // cel-go replaces an empty list or map by one of its own.
            self.parts.read_emptiness(&first);
            let local = self.locals.get_mut(place as usize)?;
            *local = Local { value: std::mem::take(&mut local.value).or(first), is_initialized: true };
        }
        self.local(place)
    }

    fn attribute(&mut self, program: &'p Program, attribute: u32) -> Option<AbstractValue> {
        self.step()?;
        let attribute = program.attributes.get(attribute as usize)?;
        let mut path = attribute.path.of(&program.qualifiers);
        let mut value = match attribute.base {
            Base::Slot(slot, _) => self.input(program, slot, &mut path)?,
            Base::Missing(_) => AbstractValue::default(),
            Base::Local(place) => self.local(place)?,
            Base::Accumulator(place, first) => self.accumulator(program, place, first)?,
            Base::Node(node) => self.node(program, node)?,
            // The planner has moved the path into the branches.
            Base::Conditional(condition, a, b) => match self.condition(program, condition)? {
                Some(result) => self.attribute(program, if result { a } else { b })?,
                None => self.attribute(program, a)?.or(self.attribute(program, b)?),
            },
        };
        self.parts.count_steps(value.steps());
        for qualifier in path {
            self.within_limit()?;
            let selected = match qualifier.kind {
                QualifierKind::String(name) | QualifierKind::Test(name) => self.parts.field(&value, program.text(name)),
                QualifierKind::Constant(_) => self.parts.element(&value),
                QualifierKind::Attribute(key) | QualifierKind::Computed(key) => {
                    let key = self.attribute(program, key)?;
                    self.parts.read_whole(&key);
                    self.parts.element(&value)
                }
            };
            value = selected.selected_by(qualifier, &value);
        }
        Some(value)
    }

    /// The value of a variable. If its fields are programs, the first one is removed from the path.
    fn input(&mut self, program: &'p Program, slot: u32, path: &mut &[Qualifier]) -> Option<AbstractValue> {
        if !self.slots.contains(&slot) {
            self.slots.push(slot);
        }
        self.unknowns += usize::from(self.known.and_then(|known| *known.values.get(slot as usize)?).is_none());
        let nowhere = AbstractValue::default();
        match (self.inputs.variable(slot), path.split_first()) {
            (Input::Root(root), _) => self.parts.value_of_root(root),
            (Input::Fields, Some((qualifier, rest))) if qualifier.kind.name().is_some() => {
                *path = rest;
                let value = match self.inputs.field(slot, program.text(qualifier.kind.name()?)) {
                    Input::Program(read) => &self.variables.iter().find(|(known, _)| std::ptr::eq(*known, read))?.1,
                    Input::Unknown => &nowhere,
                    _ => return None,
                };
                Some(value.clone().selected_by(qualifier, &nowhere))
            }
            // The names can be computed, so this can read all variables.
            (Input::Fields, _) => {
                self.parts.count_steps(self.variables.len());
                self.variables.iter().for_each(|(_, value)| self.parts.read_whole(value));
                self.has_all_variables.then_some(nowhere)
            }
            _ => Some(nowhere),
        }
    }
}

fn is_null(program: &Program, node: u32) -> bool {
    let Some(&Node::Constant(constant)) = program.nodes.get(node as usize) else { return false };
    matches!(program.cold().constants.get(constant as usize), Some(Constant::Null))
}
