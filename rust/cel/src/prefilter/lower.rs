//! Lowers the planner's programs to predicates. A part that is not supported has an unknown result, which matters only
//! for records that reach it. Inside this module, `None` stands for such a part.

mod calls;
mod conditionals;
mod lists;
mod operators;
mod value;

use std::rc::Rc;

use foldhash::{HashMap, HashSet};

use super::budget::Budget;
use super::computation::Function;
use super::predicate::{Predicate, PredicateId, PredicatePool, Test};
use super::slots::{Slot, SlotTable};
use super::strings::{StringPool, StringRef};
use crate::plan::{Base, Input, Inputs, Node, Program, QualifierKind};
use crate::release::Release;
use value::AbstractValue;

/// Bytes of constants that count as a step. Unrolled loops can copy or hash one many times.
const BYTES_PER_STEP: usize = 32;

/// Maximum depth of an expression, including the variables that it reads.
const MAX_DEPTH: u32 = 300;

/// Lowers one expression.
pub(super) struct Lowering<'l, 'p> {
    predicates: &'l mut PredicatePool,
    slots: &'l mut SlotTable,
    strings: &'l mut StringPool,
    inputs: &'l dyn Inputs<'p>,
    /// Loops around the current node.
    loop_level: u8,
    steps: u32,
    /// Set by [`Self::lower`].
    max_steps: u32,
    depth: u32,
    /// The fields that have been selected, and `None` for each test of a field's presence.
    selections: Vec<Option<Slot>>,
    /// The filters of comprehensions, by program, node, element and loop level. Each use of a list needs its filter.
    filters: HashMap<(*const Program, u32, Slot, u8), PredicateId>,
    /// The results of [`Self::evaluated`] for comprehensions that read no loop's variable, by program, fold and loop level.
    evaluated: HashMap<(*const Program, u32, u8), PredicateId>,
}

/// A program with the current values of its comprehension variables.
#[derive(Clone)]
struct Scope<'p> {
    program: &'p Program,
    /// By their places in the program.
    locals: Vec<(u32, AbstractValue<'p>)>,
}

impl<'p> Scope<'p> {
    fn new(program: &'p Program) -> Scope<'p> {
        Scope { program, locals: Vec::new() }
    }

    /// The scope of a comprehension's step.
    fn with(&self, variable: u32, value: AbstractValue<'p>) -> Scope<'p> {
        let mut scope = self.clone();
        scope.locals.push((variable, value));
        scope
    }
}

impl<'l, 'p> Lowering<'l, 'p> {
    pub(super) fn new(
        predicates: &'l mut PredicatePool,
        slots: &'l mut SlotTable,
        strings: &'l mut StringPool,
        inputs: &'l dyn Inputs<'p>,
    ) -> Self {
        let (selections, filters, evaluated) = Default::default();
        Lowering {
            predicates,
            slots,
            strings,
            inputs,
            loop_level: 0,
            steps: 0,
            max_steps: 0,
            depth: 0,
            selections,
            filters,
            evaluated,
        }
    }

    /// Lowers a program whose result is a bool, and returns the steps that it took. `None` if the result would never be known.
    pub(super) fn lower(mut self, program: &'p Program, budget: &mut Budget) -> Option<(PredicateId, u32)> {
        self.max_steps = budget.available();
        let predicate = self.predicate(&mut Scope::new(program), program.root);
        budget.spend(self.steps.min(self.max_steps));
        let predicate = predicate?;
        (self.predicates.get(predicate) != Predicate::Unknown).then_some((predicate, self.steps))
    }

    /// Stands in for a predicate that is not supported. `None` after too many steps, which ends the lowering.
    fn unknown_predicate(&mut self) -> Option<PredicateId> {
        self.step().map(|()| self.predicates.unknown())
    }

    /// As [`Self::unknown_predicate`], for a value.
    fn unknown_value(&mut self) -> Option<AbstractValue<'p>> {
        self.step().map(|()| AbstractValue::Unknown)
    }

    /// Counts a step. `None` when there are too many.
    fn step(&mut self) -> Option<()> {
        self.spend(BYTES_PER_STEP)
    }

    /// Counts the steps for reading constants of this size.
    fn spend(&mut self, bytes: usize) -> Option<()> {
        self.steps = self.steps.saturating_add(u32::try_from(bytes / BYTES_PER_STEP).ok()?);
        (self.steps <= self.max_steps).then_some(())
    }

    /// Counts a step of an operation, and those for reading its operands without their parts.
    fn step_with(&mut self, operands: &[&AbstractValue<'_>]) -> Option<()> {
        self.spend(operands.iter().map(|operand| operand.bytes()).sum())?;
        self.step()
    }

    fn add_string(&mut self, string: &str) -> Option<StringRef> {
        self.spend(string.len())?;
        self.strings.add(string)
    }

    /// Lowers a nested node, unless it is too deep.
    fn nested<T>(&mut self, lower: impl FnOnce(&mut Self) -> Option<T>) -> Option<T> {
        self.step()?;
        self.depth += 1;
        let result = if self.depth <= MAX_DEPTH { lower(self) } else { None };
        self.depth -= 1;
        result
    }

    /// Lowers a node whose value is a bool.
    fn predicate(&mut self, scope: &mut Scope<'p>, node: u32) -> Option<PredicateId> {
        self.nested(|lowering| lowering.predicate_node(scope, node)).or_else(|| self.unknown_predicate())
    }

    fn predicate_node(&mut self, scope: &mut Scope<'p>, node: u32) -> Option<PredicateId> {
        Some(match *scope.program.nodes.get(node as usize)? {
            Node::Bool(value) => self.predicates.constant(value),
            Node::And(a, b) => {
                let (a, b) = self.guard_first(scope, a, b, false)?;
                self.predicates.and(a, b)
            }
            Node::Or(a, b) => {
                let (a, b) = self.guard_first(scope, a, b, true)?;
                self.predicates.or(a, b)
            }
            Node::Not(a) => {
                let a = self.predicate(scope, a)?;
                self.predicates.not(a)
            }
            Node::Test(attribute) => self.has(scope, attribute)?,
            Node::Equal(a, b) => {
                let (a, b) = (self.value(scope, a)?, self.value(scope, b)?);
                self.equals(&a, &b)?
            }
            Node::NotEqual(a, b) => {
                let (a, b) = (self.value(scope, a)?, self.value(scope, b)?);
                let equal = self.equals(&a, &b)?;
                self.predicates.not(equal)
            }
            Node::Compare(comparison, _, a, b) => {
                let (a, b) = (self.operand(scope, a)?, self.operand(scope, b)?);
                self.compare_numbers(Some(comparison), &a, &b)?
            }
            Node::Search(search, _, string, part) => {
                let (string, part) = (self.operand(scope, string)?, self.operand(scope, part)?);
                self.matches(search, &string, &part)?
            }
            Node::In(_, _, element, container) => {
                let (element, container) = (self.operand(scope, element)?, self.value(scope, container)?);
                let (evaluated, contains) =
                    (self.elements_evaluated(&container)?, self.contains(&container, &element)?);
                self.predicates.and(evaluated, contains)
            }
            Node::InSet(element, set) => {
                let (element, set) = (self.operand(scope, element)?, scope.program.cold().sets.get(set as usize)?);
                self.is_one_of(&element, &set.only_strings()?)?
            }
            _ => {
                let value = self.value(scope, node)?;
                self.is_true(&value)?
            }
        })
    }

    /// Lowers the operands of `&&` or `||`. Swaps them if the second one tests the presence of a field that the first one
    /// reads, as in `x.a == 1 || !has(x.a)`: CEL absorbs the error of the first one, but a prefilter would give up.
    ///
    /// If the first operand is the constant `decisive`, the second one is not lowered.
    fn guard_first(
        &mut self,
        scope: &mut Scope<'p>,
        a: u32,
        b: u32,
        decisive: bool,
    ) -> Option<(PredicateId, PredicateId)> {
        let start = self.selections.len();
        let a = self.predicate(scope, a)?;
        if self.predicates.get(a) == Predicate::Constant(decisive) {
            return Some((a, a));
        }
        let of_first = start..self.selections.len();
        let b = self.predicate(scope, b)?;
        let guard = if let Predicate::Not(negated) = self.predicates.get(b) { negated } else { b };
        let Predicate::Test(field, Test::IsPresent) = self.predicates.get(guard) else { return Some((a, b)) };
        // Scanning eight selections takes less than a step.
        self.spend(of_first.len() * BYTES_PER_STEP / 8)?;
        // A test of presence in the first operand may guard the second one.
        let of_first = self.selections.get(of_first)?;
        let needs_guard = of_first.contains(&Some(field)) && !of_first.contains(&None);
        Some(if needs_guard && !self.predicates.properties(a).has_unknown { (b, a) } else { (a, b) })
    }

    fn is_true(&mut self, value: &AbstractValue<'p>) -> Option<PredicateId> {
        Some(match value {
            AbstractValue::Bool(predicate) => *predicate,
            AbstractValue::Slot(slot) => self.predicates.test(*slot, Test::IsTrue),
            AbstractValue::Conditional(condition, branches) => {
                self.test_branches(*condition, branches, Self::is_true)?
            }
            _ => return None,
        })
    }

    /// Lowers a node with a value of any type.
    fn value(&mut self, scope: &mut Scope<'p>, node: u32) -> Option<AbstractValue<'p>> {
        self.nested(|lowering| lowering.value_node(scope, node)).or_else(|| self.unknown_value())
    }

    /// Lowers a node whose value is needed as a whole.
    fn operand(&mut self, scope: &mut Scope<'p>, node: u32) -> Option<AbstractValue<'p>> {
        let value = self.value(scope, node)?;
        self.whole(value)
    }

    fn value_node(&mut self, scope: &mut Scope<'p>, node: u32) -> Option<AbstractValue<'p>> {
        let program = scope.program;
        Some(match *program.nodes.get(node as usize)? {
            Node::Int(value) => AbstractValue::Int(value.into()),
            Node::Text(name) => AbstractValue::String(program.text(name)),
            Node::Constant(constant) | Node::ConstantList(constant) => {
                AbstractValue::constant(program.cold().constants.get(constant as usize)?)?
            }
            Node::Local(local) => self.local(scope, local)?,
            Node::Attribute(attribute) => self.attribute(scope, attribute)?,
            Node::OptionalOrValue(optional, default) => match self.value(scope, optional)? {
                AbstractValue::Optional(is_present, value) => {
                    let default = self.value(scope, default)?;
                    AbstractValue::Conditional(is_present, Rc::new([(*value).clone(), default]))
                }
                value @ AbstractValue::Slot(_) if program.release == Release::V26 => value,
                _ => return None,
            },
            Node::List(aggregate) => {
                let aggregate = program.cold().aggregates.get(aggregate as usize)?;
                if !aggregate.optional.is_empty() {
                    return None;
                }
                let elements = aggregate.parts.of(&program.operands).iter().map(|&element| self.value(scope, element));
                AbstractValue::List(elements.collect::<Option<_>>()?)
            }
            Node::Map(aggregate) => self.map(scope, aggregate)?,
            Node::Call(call) => self.call(scope, call)?,
            Node::Fold(fold) => self.comprehension(scope, fold)?,
            Node::Invariant(node, _) => self.value_node(scope, node)?,
            Node::OptionalOr(..) | Node::Message(..) => return None,
            _ => AbstractValue::Bool(self.predicate(scope, node)?),
        })
    }

    /// A literal whose keys are distinct constant strings.
    fn map(&mut self, scope: &mut Scope<'p>, aggregate: u32) -> Option<AbstractValue<'p>> {
        let program = scope.program;
        let aggregate = program.cold().aggregates.get(aggregate as usize).filter(|it| it.optional.is_empty())?;
        let (mut entries, mut keys) = (Vec::new(), HashSet::default());
        let mut evaluated = self.predicates.constant(true);
        for &[key, value] in aggregate.parts.of(&program.operands).as_chunks().0 {
            let AbstractValue::String(key) = self.value(scope, key)? else { return None };
            self.spend(key.len())?;
            if !keys.insert(key) {
                return None;
            }
            let value = self.value(scope, value)?;
            let has_value = self.evaluated(&value)?;
            evaluated = self.predicates.and(evaluated, has_value);
            entries.push((key, value));
        }
        self.map_branches(evaluated, &[Some(AbstractValue::Map(entries.into())), None], |_, map| map)
    }

    /// The value of a comprehension's variable. It can have been lowered outside of the innermost loop.
    fn local(&mut self, scope: &Scope<'p>, variable: u32) -> Option<AbstractValue<'p>> {
        let (_, value) = scope.locals.iter().find(|(place, _)| *place == variable)?;
        self.hoist(value)?;
        self.survives_as_base(scope, value).then(|| value.clone())
    }

    /// Whether a value is the same as the base of an attribute. cel-go 0.26 changes what some optionals contain.
    fn survives_as_base(&self, scope: &Scope<'p>, value: &AbstractValue<'p>) -> bool {
        match value {
            _ if scope.program.release > Release::V26 => true,
            AbstractValue::Conditional(_, branches) => {
                branches.iter().all(|branch| self.survives_as_base(scope, branch))
            }
            AbstractValue::Optional(_, inner) => match **inner {
                AbstractValue::Slot(slot) => !self.slots.is_computed(slot),
                AbstractValue::String(_) | AbstractValue::Int(_) | AbstractValue::Bool(_) => true,
                _ => false,
            },
            _ => true,
        }
    }

    /// Hoists all predicates that a value consists of: see [`PredicatePool::hoist`]. Each part counts as a step, as
    /// a value can share its parts, and so double its size again and again.
    fn hoist(&mut self, value: &AbstractValue<'p>) -> Option<()> {
        let (predicate, parts) = match value {
            AbstractValue::Bool(predicate) => (Some(predicate), &[][..]),
            AbstractValue::Conditional(condition, branches) => (Some(condition), &branches[..]),
            AbstractValue::Optional(is_present, value) => (Some(is_present), std::slice::from_ref(&**value)),
            AbstractValue::Concat(parts) => (None, &parts[..]),
            AbstractValue::List(elements) => (None, &elements[..]),
            AbstractValue::Map(entries) => {
                return entries.iter().try_for_each(|(_, value)| self.nested(|lowering| lowering.hoist(value)));
            }
            AbstractValue::Collected(list) | AbstractValue::SizeOfCollected(list) => {
                (None, std::slice::from_ref(&list.range))
            }
            _ => return Some(()),
        };
        predicate.map_or(Some(()), |predicate| self.predicates.hoist(*predicate))?;
        parts.iter().try_for_each(|part| self.nested(|lowering| lowering.hoist(part)))
    }

    /// The value of an input. `slot` and `name` are the variable and the field that it stands for.
    fn input(&mut self, input: Input<'p>, slot: u32, name: &str) -> Option<AbstractValue<'p>> {
        Some(match input {
            Input::Unknown => return None,
            Input::Null => AbstractValue::Null,
            Input::Root(root) => AbstractValue::Slot(self.slots.root(root)),
            Input::Field(root) => {
                let (root, name) = (self.slots.root(root), self.add_string(name)?);
                AbstractValue::Slot(self.slots.field(root, name))
            }
            Input::ParamRecord => AbstractValue::Slot(self.slots.param_root()),
            Input::Fields => AbstractValue::Fields(slot),
            Input::StringMap(strings) => AbstractValue::StringMap(strings),
            Input::Program(program) => {
                // The program cannot read the variables of the loops around it. Lowering it as if there were no loops
                // gives the same predicates wherever it is read, so that their results can be shared.
                let loop_level = std::mem::take(&mut self.loop_level);
                let mut scope = Scope::new(program);
                let value = self.value(&mut scope, program.root);
                self.loop_level = loop_level;
                let value = value?;
                if loop_level > 0 {
                    self.hoist(&value)?;
                }
                value
            }
        })
    }

    /// The value of an attribute: a variable or computed value, with the fields selected from it.
    fn attribute(&mut self, scope: &mut Scope<'p>, attribute: u32) -> Option<AbstractValue<'p>> {
        self.select(scope, attribute, false)
    }

    /// `has()`
    fn has(&mut self, scope: &mut Scope<'p>, attribute: u32) -> Option<PredicateId> {
        let parent = self.select(scope, attribute, true)?;
        let program = scope.program;
        let attribute = program.attributes.get(attribute as usize)?;
        let QualifierKind::Test(name) = attribute.path.of(&program.qualifiers).last()?.kind else { return None };
        self.has_field(&parent, program.text(name))
    }

    /// Follows the path of an attribute. If that is the operand of `has()`, the last field is left out.
    fn select(&mut self, scope: &mut Scope<'p>, attribute: u32, is_test: bool) -> Option<AbstractValue<'p>> {
        self.step()?;
        let program = scope.program;
        let attribute = program.attributes.get(attribute as usize)?;
        let mut value = match attribute.base {
            Base::Slot(slot, _) => {
                let input = self.inputs.variable(slot);
                self.input(input, slot, "")?
            }
            Base::Local(local) => self.local(scope, local)?,
            Base::Node(node) => self.value(scope, node).filter(|value| self.survives_as_base(scope, value))?,
            // The planner has moved the path into the branches. The cost of `has()` is not bounded here.
            Base::Conditional(condition, a, b) if !is_test => {
                let condition = self.predicate(scope, condition)?;
                self.map_branches(condition, &[a, b], |lowering, branch| {
                    lowering.attribute(&mut scope.clone(), branch)
                })?
            }
            Base::Conditional(..) | Base::Missing(_) | Base::Accumulator(..) => return None,
        };
        let path = attribute.path.of(&program.qualifiers);
        let path = if is_test { path.split_last()?.1 } else { path };
        // Set once a selection is optional. All later ones are optional, too.
        let mut is_present = None;
        for qualifier in path {
            let name = match qualifier.kind {
                QualifierKind::String(name) => program.text(name),
                kind => match self.key(scope, kind)? {
                    AbstractValue::String(name) => name,
                    _ if qualifier.optional || is_present.is_some() => return None,
                    key => {
                        value = self.index(value, key)?;
                        continue;
                    }
                },
            };
            if qualifier.optional || is_present.is_some() {
                let has_field = self.has_field(&value, name)?;
                is_present = Some(is_present.map_or(has_field, |parent| self.predicates.and(parent, has_field)));
            }
            value = self.field(value, name)?;
        }
        Some(match is_present {
            Some(_) if is_test => return None,
            Some(is_present) => AbstractValue::Optional(is_present, Rc::new(value)),
            None => value,
        })
    }

    fn key(&mut self, scope: &mut Scope<'p>, kind: QualifierKind) -> Option<AbstractValue<'p>> {
        match kind {
            QualifierKind::Constant(key) => AbstractValue::constant(scope.program.cold().constants.get(key as usize)?),
            QualifierKind::Attribute(key) | QualifierKind::Computed(key) => self.attribute(scope, key),
            QualifierKind::String(_) | QualifierKind::Test(_) => None,
        }
    }

    /// `container[key]`
    fn index(&mut self, container: AbstractValue<'p>, key: AbstractValue<'p>) -> Option<AbstractValue<'p>> {
        match (&container, &key) {
            (AbstractValue::List(elements), AbstractValue::Int(index)) => {
                let element = elements.get(usize::try_from(*index).ok()?)?.clone();
                let evaluated = self.evaluated(&container)?;
                return self.map_branches(evaluated, &[Some(element), None], |_, element| element);
            }
            (AbstractValue::Conditional(condition, branches), _) => {
                return self.map_branches(*condition, branches, |it, branch| it.index(branch, key.clone()));
            }
            _ => {}
        }
        self.compute(&Function::Index, vec![container, key])
    }

    /// `None` for a volatile parent, as the field would stay in its frame.
    fn field_slot(&mut self, parent: Slot, name: &str) -> Option<Slot> {
        let name = self.add_string(name).filter(|_| !self.predicates.is_volatile(parent))?;
        let field = self.slots.field(parent, name);
        self.selections.push(Some(field));
        Some(field)
    }

    fn field(&mut self, parent: AbstractValue<'p>, name: &str) -> Option<AbstractValue<'p>> {
        self.step_with(&[&parent, &AbstractValue::String(name)])?;
        Some(match parent {
            AbstractValue::EmptyMap | AbstractValue::Null => AbstractValue::Unknown,
            AbstractValue::Slot(slot) => AbstractValue::Slot(self.field_slot(slot, name)?),
            AbstractValue::Fields(slot) => match self.inputs.constant_field(slot, name) {
                Some(string) => AbstractValue::String(string),
                None => self.input(self.inputs.field(slot, name), slot, name)?,
            },
            AbstractValue::Map(entries) => entries.iter().find(|(key, _)| *key == name)?.1.clone(),
            AbstractValue::StringMap(strings) => {
                AbstractValue::String(strings.iter().find(|(field, _)| *field == name)?.1)
            }
            AbstractValue::Conditional(condition, branches) => {
                self.map_branches(condition, &branches, |lowering, branch| lowering.field(branch, name))?
            }
            _ => return None,
        })
    }

    fn has_field(&mut self, parent: &AbstractValue<'p>, name: &str) -> Option<PredicateId> {
        self.step_with(&[parent, &AbstractValue::String(name)])?;
        self.selections.push(None);
        match parent {
            AbstractValue::Slot(_) => {}
            AbstractValue::Map(entries) => {
                return Some(self.predicates.constant(entries.iter().any(|(key, _)| *key == name)));
            }
            AbstractValue::EmptyMap | AbstractValue::Null => return Some(self.predicates.constant(false)),
            AbstractValue::Fields(slot) if self.inputs.constant_field(*slot, name).is_some() => {
                return Some(self.predicates.constant(true));
            }
            AbstractValue::Fields(slot) => match self.inputs.field(*slot, name) {
                Input::Field(_) => {}
                // A computed variable is always present, but its evaluation can fail.
                input @ Input::Program(_) => {
                    let value = self.input(input, *slot, name)?;
                    return self.evaluated(&value);
                }
                _ => return None,
            },
            AbstractValue::Conditional(condition, branches) => {
                return self.test_branches(*condition, branches, |lowering, branch| lowering.has_field(branch, name));
            }
            _ => return None,
        }
        let AbstractValue::Slot(field) = self.field(parent.clone(), name)? else { return None };
        Some(self.predicates.test(field, Test::IsPresent))
    }
}
