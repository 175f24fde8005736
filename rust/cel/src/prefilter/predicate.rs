//! Predicates about a record, hash-consed: equal predicates of different expressions have the same [`PredicateId`].

use foldhash::{HashMap, HashSet};

use super::slots::{Frame, LEVELS, PARAM_LEVEL, Slot};
use super::strings::StringRef;
use crate::plan::{Comparison, Search};

/// A predicate of a [`Builder`](super::Builder).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PredicateId(pub(super) u32);

/// A test of the value in one slot. The result is unknown where evaluating the tested expression would fail, or where
/// the value has a type that the test does not support.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Test {
    /// There is a value. Never false.
    HasValue,
    /// The value is a list. Never false.
    IsList,
    /// `has()`
    IsPresent,
    /// The value is `true`. Unknown unless it is a bool.
    IsTrue,
    IsNull,
    EqualsString(StringRef),
    /// `contains`, `startsWith` or `endsWith` a constant.
    Matches(Search, StringRef),
    /// The value is a map with this field, or a list with the field's name as an element.
    ContainsField(Slot),
    /// The value is one of a set of strings.
    IsInSet(u32),
    /// Compares a number with a constant. `None` tests for equality.
    CompareConstant(Number, Option<Comparison>, i32),
    /// Compares a number with one of another slot. `None` tests for equality.
    CompareSlot(Number, Option<Comparison>, Number, Slot),
    /// Both values are the same string, int or bool.
    EqualsSlot(Slot),
    /// `contains`, `startsWith` or `endsWith` the string in another slot.
    MatchesSlot(Search, Slot),
    /// `matches` the pattern in another slot, which is not volatile.
    MatchesPattern(Slot),
    /// The value is a list with the string in another slot as an element, or a map with that key.
    ContainsSlot(Slot),
}

impl Test {
    /// The second slot that the test reads.
    pub(super) fn operand(self) -> Option<Slot> {
        match self {
            Test::CompareSlot(.., slot)
            | Test::EqualsSlot(slot)
            | Test::MatchesSlot(_, slot)
            | Test::MatchesPattern(slot)
            | Test::ContainsSlot(slot)
            | Test::ContainsField(slot) => Some(slot),
            _ => None,
        }
    }

    pub(super) fn map_operand(self, map: impl Fn(Slot) -> Slot) -> Test {
        match self {
            Test::CompareSlot(a, comparison, b, slot) => Test::CompareSlot(a, comparison, b, map(slot)),
            Test::EqualsSlot(slot) => Test::EqualsSlot(map(slot)),
            Test::MatchesSlot(search, slot) => Test::MatchesSlot(search, map(slot)),
            Test::MatchesPattern(slot) => Test::MatchesPattern(map(slot)),
            Test::ContainsSlot(slot) => Test::ContainsSlot(map(slot)),
            Test::ContainsField(slot) => Test::ContainsField(map(slot)),
            other => other,
        }
    }
}

/// How a number is read from a slot.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Number {
    /// The int in the slot.
    Int,
    /// `size()` of the list, map or string in the slot.
    Size,
}

/// No predicate fails: its result is unknown if that of an operand that it needs is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Predicate {
    Constant(bool),
    /// A part of an expression that fails or is not supported. It does no harm as long as nothing reaches it.
    Unknown,
    Test(Slot, Test),
    Not(PredicateId),
    And(PredicateId, PredicateId),
    Or(PredicateId, PredicateId),
    /// `condition ? a : b`
    Conditional(PredicateId, PredicateId, PredicateId),
    /// `list.all(element, body)`
    All(Slot, Slot, PredicateId),
    /// `list.exists_one(element, body)`
    ExistsOne(Slot, Slot, PredicateId),
}

impl Predicate {
    pub(super) fn operands(self) -> impl Iterator<Item = PredicateId> {
        let operands = match self {
            Predicate::Constant(_) | Predicate::Unknown | Predicate::Test(..) => [None; 3],
            Predicate::Not(a) | Predicate::All(_, _, a) | Predicate::ExistsOne(_, _, a) => [Some(a), None, None],
            Predicate::And(a, b) | Predicate::Or(a, b) => [Some(a), Some(b), None],
            Predicate::Conditional(a, b, c) => [Some(a), Some(b), Some(c)],
        };
        operands.into_iter().flatten()
    }

    /// The slots that the predicate reads itself, without those of its operands.
    fn slots(self) -> impl Iterator<Item = Slot> {
        let slots = match self {
            Predicate::Test(slot, test) => [Some(slot), test.operand()],
            Predicate::All(list, ..) | Predicate::ExistsOne(list, ..) => [Some(list), None],
            _ => [None; 2],
        };
        slots.into_iter().flatten()
    }
}

/// Derived from a predicate and its operands.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Properties {
    pub(super) dependencies: Dependencies,
    /// An estimate of the instructions that run.
    pub(super) work: u32,
    has_loop: bool,
    /// Whether it contains [`Predicate::Unknown`]. That may make Go panic, which no other operand of `&&` or `||` absorbs. So
    /// such operands, and the elements of a loop with such a body, must be tested in the evaluator's order.
    pub(super) has_unknown: bool,
    /// Nested predicates, including this one. A chain of `&&` or `||` counts once.
    pub(super) depth: u32,
}

/// Assumed elements of a list, to estimate [`Properties::work`].
const ASSUMED_ELEMENTS: u32 = 3;

/// For each level, one of the slots that a result depends on.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Dependencies([Option<Slot>; LEVELS]);

impl Dependencies {
    fn add(&mut self, slots: impl Iterator<Item = Slot>) {
        for slot in slots {
            if let Some(dependency) = self.0.get_mut(usize::from(slot.level)) {
                *dependency = Some(slot);
            }
        }
    }

    fn slots(self) -> impl Iterator<Item = Slot> {
        self.0.into_iter().flatten()
    }

    /// The frame that lives as long as the result stays valid. `None` if the result depends on several loops, or on a
    /// loop and the param record.
    pub(super) fn frame(self) -> Option<Frame> {
        let mut inner = self.slots().filter(|slot| slot.level > 0);
        match (inner.next(), inner.next()) {
            (None, _) => Some(Frame::Record),
            (Some(innermost), None) => Some(Frame::Of(innermost)),
            _ => None,
        }
    }

    /// Where the result of a predicate can be cached. `None` if it depends on several loops.
    pub(super) fn cache(self) -> Option<(Frame, Validity)> {
        if let Some(frame) = self.frame() {
            return Some((frame, Validity::Frame));
        }
        let mut loops = self;
        *loops.0.get_mut(usize::from(PARAM_LEVEL))? = None;
        Some((loops.frame()?, Validity::Param))
    }
}

/// How long a cached result is valid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Validity {
    /// As long as its frame lives.
    Frame,
    /// Only until the param record is replaced, although it is in the frame of an element.
    Param,
}

/// All predicates of a prefilter. Equal ones are stored once.
#[derive(Default)]
pub(super) struct PredicatePool {
    predicates: Vec<(Predicate, Properties)>,
    ids: HashMap<Predicate, PredicateId>,
    /// Loop-invariant predicates that were lowered as if they stood outside of the loops around them. They must run as
    /// subroutines, since they use the levels of these loops for their own.
    hoisted: HashSet<PredicateId>,
    /// What the [volatile](super::computation::Computation::volatile) slots are computed from.
    volatile: HashMap<Slot, Dependencies>,
}

impl PredicatePool {
    pub(super) fn get(&self, id: PredicateId) -> Predicate {
        self.predicates.get(id.0 as usize).map_or(Predicate::Constant(false), |(predicate, _)| *predicate)
    }

    pub(super) fn properties(&self, id: PredicateId) -> Properties {
        self.predicates.get(id.0 as usize).map_or_else(Properties::default, |(_, properties)| *properties)
    }

    pub(super) fn len(&self) -> usize {
        self.predicates.len()
    }

    pub(super) fn constant(&mut self, value: bool) -> PredicateId {
        self.intern(Predicate::Constant(value))
    }

    pub(super) fn unknown(&mut self) -> PredicateId {
        self.intern(Predicate::Unknown)
    }

    pub(super) fn test(&mut self, slot: Slot, test: Test) -> PredicateId {
        self.intern(Predicate::Test(slot, test))
    }

    pub(super) fn not(&mut self, a: PredicateId) -> PredicateId {
        match self.get(a) {
            Predicate::Constant(value) => self.constant(!value),
            Predicate::Unknown => a,
            Predicate::Not(inner) => inner,
            _ => self.intern(Predicate::Not(a)),
        }
    }

    pub(super) fn and(&mut self, a: PredicateId, b: PredicateId) -> PredicateId {
        match (self.get(a), self.get(b)) {
            (Predicate::Constant(false) | Predicate::Unknown, _) | (_, Predicate::Constant(true)) => a,
            (Predicate::Constant(true), _) => b,
            _ => self.intern(Predicate::And(a, b)),
        }
    }

    pub(super) fn or(&mut self, a: PredicateId, b: PredicateId) -> PredicateId {
        match (self.get(a), self.get(b)) {
            (Predicate::Constant(true) | Predicate::Unknown, _) | (_, Predicate::Constant(false)) => a,
            (Predicate::Constant(false), _) => b,
            _ => self.intern(Predicate::Or(a, b)),
        }
    }

    /// `condition ? a : b`
    pub(super) fn conditional(&mut self, condition: PredicateId, a: PredicateId, b: PredicateId) -> PredicateId {
        match self.get(condition) {
            Predicate::Constant(true) => a,
            Predicate::Constant(false) => b,
            Predicate::Unknown => condition,
            _ if a == b && self.get(a) == Predicate::Unknown => a,
            _ => self.intern(Predicate::Conditional(condition, a, b)),
        }
    }

    /// `list.all(element, body)`
    pub(super) fn all(&mut self, list: Slot, element: Slot, body: PredicateId) -> PredicateId {
        self.intern(Predicate::All(list, element, body))
    }

    /// `list.exists_one(element, body)`
    pub(super) fn exists_one(&mut self, list: Slot, element: Slot, body: PredicateId) -> PredicateId {
        self.intern(Predicate::ExistsOne(list, element, body))
    }

    pub(super) fn add_volatile(&mut self, slot: Slot, dependencies: Dependencies) {
        self.volatile.insert(slot, dependencies);
    }

    pub(super) fn is_volatile(&self, slot: Slot) -> bool {
        self.volatile.contains_key(&slot)
    }

    /// The dependencies of a result that reads these slots.
    pub(super) fn dependencies_of(&self, slots: impl Iterator<Item = Slot>) -> Dependencies {
        let mut dependencies = Dependencies::default();
        for slot in slots {
            match self.volatile.get(&slot) {
                Some(of_volatile) => dependencies.add(of_volatile.slots()),
                None => dependencies.add(std::iter::once(slot)),
            }
        }
        dependencies
    }

    /// Evaluates a loop-invariant predicate apart from the loops around it. `None` if no frame can cache its result.
    pub(super) fn hoist(&mut self, id: PredicateId) -> Option<()> {
        // Negating `!a` gives `a` rather than `!!a`, so `a` is the one to hoist.
        let id = if let Predicate::Not(inner) = self.get(id) { inner } else { id };
        if self.properties(id).has_loop {
            self.properties(id).dependencies.cache()?;
            self.hoisted.insert(id);
        }
        Some(())
    }

    pub(super) fn is_hoisted(&self, id: PredicateId) -> bool {
        self.hoisted.contains(&id)
    }

    fn intern(&mut self, predicate: Predicate) -> PredicateId {
        if let Some(&id) = self.ids.get(&predicate) {
            return id;
        }
        let properties = self.derive_properties(predicate);
        let id = PredicateId(self.predicates.len() as u32);
        self.predicates.push((predicate, properties));
        self.ids.insert(predicate, id);
        id
    }

    fn derive_properties(&self, predicate: Predicate) -> Properties {
        let loop_level = match predicate {
            Predicate::All(_, element, _) | Predicate::ExistsOne(_, element, _) => Some(element.level),
            _ => None,
        };
        let times = if loop_level.is_some() { ASSUMED_ELEMENTS } else { 1 };
        let dependencies = self.dependencies_of(predicate.slots());
        let (has_loop, has_unknown) = (loop_level.is_some(), predicate == Predicate::Unknown);
        let mut properties = Properties { dependencies, work: 1, has_loop, has_unknown, depth: 1 };
        for operand in predicate.operands() {
            let inner = self.properties(operand);
            properties.work = properties.work.saturating_add(inner.work.saturating_mul(times));
            properties.has_loop |= inner.has_loop;
            properties.has_unknown |= inner.has_unknown;
            let continues_chain = matches!(predicate, Predicate::And(a, _) | Predicate::Or(a, _) if a == operand);
            properties.depth = properties.depth.max(inner.depth.saturating_add(u32::from(!continues_chain)));
            properties.dependencies.add(inner.dependencies.slots().filter(|slot| Some(slot.level) != loop_level));
        }
        properties
    }
}
