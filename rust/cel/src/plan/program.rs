//! Programs: planned expressions as flat arrays that refer to each other by index.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use super::constant::Constant;
use super::names::Name;
use super::path_id::PathId;
use super::tracking::Tracking;
use crate::function::{Binding, EvalFn, Properties, Shape};
use crate::message::Message;
use crate::ops::{contains_bytes, same_bytes};
use crate::regex::Regex;
use crate::release::Release;

/// A range in one of the program's arrays.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Span {
    pub(crate) first: u32,
    pub(crate) len: u32,
}

impl Span {
    pub(crate) fn of<T>(self, array: &[T]) -> &[T] {
        let first = self.first as usize;
        array.get(first..first + self.len as usize).unwrap_or_default()
    }
}

/// A planned expression. Immutable and shared between threads.
///
/// A request evaluates hundreds of programs, which do not fit in the first-level cache. So the fields that most
/// evaluations use come first, in two cache lines.
#[repr(C)]
pub struct Program {
    pub(crate) nodes: Box<[Node]>,
    pub(crate) root: u32,
    /// Number of comprehension variables.
    pub(crate) locals: u32,
    /// Slots for lists and maps that comprehensions build: `locals`, or 0 if there are none.
    pub(crate) builders: u32,
    /// Slots for constants that evaluation copies into the arena: the number of constants, or 0 if there are none.
    pub(crate) laid_out: u32,
    pub(crate) attributes: Box<[Attribute]>,
    pub(crate) qualifiers: Box<[Qualifier]>,
    /// The buffer of all names and constant strings.
    pub(super) texts: Box<str>,
    /// When counting the cost must simulate cel-go's cost tracker.
    pub(crate) tracking: Tracking,
    /// The release of cel-go that evaluation follows.
    pub(crate) release: Release,
    pub(crate) folds: Box<[Fold]>,
    pub(crate) calls: Box<[Call]>,
    /// The nodes that calls and literals refer to.
    pub(crate) operands: Box<[u32]>,
    /// `None` if all of its fields are empty.
    pub(super) cold: Option<Box<ColdData>>,
    /// For each node, the expression id by which cel-go's cost tracker knows it.
    pub(crate) node_ids: Box<[u32]>,
    /// The largest expression id plus one.
    pub(crate) ids: u32,
}

/// Data that few programs have. It is allocated apart, which keeps the others small.
pub(crate) struct ColdData {
    pub(crate) sets: Vec<super::set::Set>,
    pub(crate) constants: Vec<Constant>,
    pub(crate) regexes: Vec<Arc<Regex>>,
    pub(crate) aggregates: Vec<Aggregate>,
    pub(crate) messages: Vec<MessageLiteral>,
}

static NO_COLD_DATA: ColdData = ColdData {
    sets: Vec::new(),
    constants: Vec::new(),
    regexes: Vec::new(),
    aggregates: Vec::new(),
    messages: Vec::new(),
};

impl ColdData {
    /// `None` if all fields are empty.
    pub(super) fn kept(mut self) -> Option<Box<ColdData>> {
        let ColdData { sets, constants, regexes, aggregates, messages } = &mut self;
        let kept = sets.len() + constants.len() + regexes.len() + aggregates.len() + messages.len();
        sets.shrink_to_fit();
        constants.shrink_to_fit();
        regexes.shrink_to_fit();
        aggregates.shrink_to_fit();
        messages.shrink_to_fit();
        (kept > 0).then(|| Box::new(self))
    }
}

const _: () = {
    const fn shared_between_threads<T: Send + Sync>() {}
    shared_between_threads::<Program>();
    assert!(size_of::<Node>() == 16, "four nodes fit in a cache line");
};

impl Program {
    /// Simulates cel-go's cost tracker even where that makes no difference. For tests.
    #[must_use]
    pub fn with_tracking(mut self) -> Program {
        self.tracking = Tracking::Always;
        self
    }

    /// Subtracts the bytes of the compiled constant patterns from `room`. If there are too many, the program drops them
    /// and compiles each pattern when it is used.
    pub fn keep_patterns(&mut self, room: &mut usize) {
        let Some(cold) = &mut self.cold else { return };
        match room.checked_sub(cold.regexes.iter().map(|regex| regex.memory()).sum()) {
            Some(left) => *room = left,
            None => cold.regexes = Vec::new(),
        }
    }

    /// Data that few programs have.
    #[inline]
    pub(crate) fn cold(&self) -> &ColdData {
        self.cold.as_deref().unwrap_or(&NO_COLD_DATA)
    }

    /// The string that a name stands for.
    #[inline]
    pub(crate) fn text(&self, name: Name) -> &str {
        name.of(&self.texts)
    }

    /// Whether counting the cost always simulates cel-go's cost tracker.
    pub fn is_tracked(&self) -> bool {
        self.tracking == Tracking::Always
    }
}

/// One step of evaluation. Operands are indexes of nodes. Some variants repeat the arguments of their call, so that
/// evaluation need not load the call to find them.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Node {
    Bool(bool),
    /// An int of 32 bits. Larger ones are constants.
    Int(i32),
    /// A string.
    Text(Name),
    /// An index in `constants`.
    Constant(u32),
    /// An index in `constants` of a list that is not copied into the arena.
    ConstantList(u32),
    /// A comprehension variable without selections. This is a short form of `Attribute`.
    Local(u32),
    /// A variable or computed value with the fields selected from it.
    Attribute(u32),
    /// `has()` of an attribute.
    Test(u32),
    Or(u32, u32),
    And(u32, u32),
    Not(u32),
    Equal(u32, u32),
    NotEqual(u32, u32),
    /// `a < b` and the like. The cost depends on the size of the smaller operand if the flag is set. Otherwise it is 1.
    Compare(Comparison, bool, u32, u32),
    Call(u32),
    /// A call of `contains`, `startsWith` or `endsWith`: the index of the call, and its arguments.
    Search(Search, u32, u32, u32),
    /// `a in b`: the index of the call, and its arguments. The cost is the size of `b` if the flag is set. Otherwise it
    /// is 1.
    In(bool, u32, u32, u32),
    /// `x in [constants]`: the operand, and an index in `sets`.
    InSet(u32, u32),
    /// `a.or(b)`
    OptionalOr(u32, u32),
    /// `a.orValue(b)`
    OptionalOrValue(u32, u32),
    /// An index in `aggregates`.
    List(u32),
    /// An index in `aggregates`. Keys and values alternate.
    Map(u32),
    /// An index in `aggregates`, and one in `messages`.
    Message(u32, u32),
    Fold(u32),
    /// A node that is the same in every iteration of the innermost comprehension, and the first of two places for its
    /// value and its cost.
    Invariant(u32, u32),
}

/// An ordering operator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Comparison {
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
}

impl Comparison {
    /// The operator with this name in cel-go.
    pub(crate) fn of(function: &str) -> Option<Comparison> {
        let all = [Comparison::Less, Comparison::LessOrEqual, Comparison::Greater, Comparison::GreaterOrEqual];
        all.into_iter().find(|comparison| comparison.function() == function)
    }

    pub(crate) fn function(self) -> &'static str {
        match self {
            Comparison::Less => "_<_",
            Comparison::LessOrEqual => "_<=_",
            Comparison::Greater => "_>_",
            Comparison::GreaterOrEqual => "_>=_",
        }
    }

    /// The operator for swapped operands: `a < b` is `b > a`.
    pub(crate) fn flipped(self) -> Comparison {
        match self {
            Comparison::Less => Comparison::Greater,
            Comparison::LessOrEqual => Comparison::GreaterOrEqual,
            Comparison::Greater => Comparison::Less,
            Comparison::GreaterOrEqual => Comparison::LessOrEqual,
        }
    }

    /// Whether the operator is true for operands with this ordering.
    #[inline]
    pub(crate) fn holds(self, order: std::cmp::Ordering) -> bool {
        match self {
            Comparison::Less => order.is_lt(),
            Comparison::LessOrEqual => order.is_le(),
            Comparison::Greater => order.is_gt(),
            Comparison::GreaterOrEqual => order.is_ge(),
        }
    }
}

/// A function that searches a string for another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Search {
    Contains,
    StartsWith,
    EndsWith,
}

impl Search {
    /// The search that this overload does.
    pub(crate) fn of(overload: &str) -> Option<Search> {
        match overload {
            "contains_string" => Some(Search::Contains),
            "starts_with_string" => Some(Search::StartsWith),
            "ends_with_string" => Some(Search::EndsWith),
            _ => None,
        }
    }

    /// Whether the function is true for these arguments.
    #[inline]
    pub(crate) fn finds(self, text: &[u8], part: &[u8]) -> bool {
        match self {
            Search::Contains => contains_bytes(text, part),
            Search::StartsWith => text.get(..part.len()).is_some_and(|start| same_bytes(start, part)),
            Search::EndsWith => {
                let start = text.len().checked_sub(part.len());
                start.and_then(|start| text.get(start..)).is_some_and(|end| same_bytes(end, part))
            }
        }
    }
}

/// A literal list, map or message.
#[derive(Debug)]
pub(crate) struct Aggregate {
    /// The elements, or the alternating keys and values, in `operands`.
    pub(crate) parts: Span,
    /// Whether each element or entry is written with `?`. Empty if none is.
    pub(crate) optional: Box<[bool]>,
}

impl Aggregate {
    /// Whether an element or entry is written with `?`.
    pub(crate) fn is_optional(&self, entry: usize) -> bool {
        self.optional.get(entry).copied().unwrap_or(false)
    }
}

/// The type and fields of a message literal.
pub(crate) struct MessageLiteral {
    /// The name of the type.
    pub(crate) name: Box<str>,
    /// `None` for types that only the checker knows.
    pub(crate) message: Option<&'static Message>,
    /// `Some` if the type is a struct with any fields (see [`crate::message::open`]).
    pub(crate) open: Option<crate::message::open::FieldCheck>,
    /// The names of the fields as written, with their indexes in the message.
    pub(crate) fields: Box<[(Box<str>, usize)]>,
}

/// A variable or computed value, with the fields and elements selected from it.
#[derive(Debug)]
pub(crate) struct Attribute {
    pub(crate) base: Base,
    /// In `qualifiers`.
    pub(crate) path: Span,
    pub(crate) id: u32,
    /// Identifies the path in a [`PathCache`](crate::path_cache::PathCache).
    pub(crate) path_id: PathId,
    /// Whether the base is a variable and the path consists of fields, none of them optional. Evaluation then follows
    /// the path without evaluating anything in between.
    pub(crate) is_field_path: bool,
    /// Whether this is the operand of `has()`.
    pub(crate) is_test: bool,
}

impl Attribute {
    /// Whether `has()` of this attribute lowers the cost, until cel-go 0.33. cel-go refunds the cost of an attribute node,
    /// also for a conditional, which never had that cost. Below 0 the cost wraps around.
    #[inline]
    pub(crate) fn test_refunds_cost(&self) -> bool {
        matches!(self.base, Base::Conditional(..))
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum Base {
    /// A variable of the caller: its slot, and its name.
    Slot(u32, Name),
    /// A variable that the caller does not have.
    Missing(Name),
    /// A variable of a comprehension.
    Local(u32),
    /// An accumulator: its index among the comprehension variables, and the node with its initial value.
    Accumulator(u32, u32),
    /// A computed value.
    Node(u32),
    /// `condition ? a : b`: a node and two attributes. The planner has moved the path into the attributes.
    Conditional(u32, u32, u32),
}

/// The selection of a field or element.
#[derive(Debug)]
pub(crate) struct Qualifier {
    pub(crate) id: u32,
    pub(crate) optional: bool,
    pub(crate) kind: QualifierKind,
    /// Where the field was found last.
    pub(crate) hint: Hint,
}

#[derive(Debug, Clone, Copy)]
pub(crate) enum QualifierKind {
    /// A field.
    String(Name),
    /// A number or bool: an index in `constants`.
    Constant(u32),
    /// The value of an attribute.
    Attribute(u32),
    /// The value of an attribute that is based on a computed value.
    Computed(u32),
    /// The last field of `has()`.
    Test(Name),
}

impl QualifierKind {
    /// The field, if the program names it.
    pub(crate) fn name(self) -> Option<Name> {
        if let QualifierKind::String(name) | QualifierKind::Test(name) = self { Some(name) } else { None }
    }
}

/// An inline cache for the position of a field. Threads share it. It is only a hint, so that any value is correct.
#[derive(Debug, Default)]
pub(crate) struct Hint(AtomicU32);

impl Hint {
    pub(crate) fn get(&self) -> u32 {
        self.0.load(Ordering::Relaxed)
    }

    pub(crate) fn set(&self, position: u32) {
        self.0.store(position, Ordering::Relaxed);
    }
}

/// A function call.
pub(crate) struct Call {
    /// Its expression id.
    pub(crate) id: u32,
    pub(crate) function: Name,
    pub(crate) operation: Operation,
    /// In `operands`. The receiver comes first.
    pub(crate) args: Span,
    pub(crate) shape: Shape,
    pub(crate) properties: Properties,
    /// Whether the function accepts errors as arguments.
    pub(crate) non_strict: bool,
    /// The constant pattern, in `regexes`.
    pub(crate) regex: Option<u32>,
}

/// What a call does.
pub(crate) enum Operation {
    /// `@not_strictly_false(x)`
    NotStrictlyFalse,
    /// `x + y`
    Add,
    /// `accumulator + list` in the step of a comprehension: the index of the accumulator, and the element if the list
    /// is the literal `[element]`.
    Append(u32, Option<u32>),
    /// `cel.@mapInsert(accumulator, ...)` in the step of a comprehension.
    Insert(u32),
    /// A function without type guards.
    Direct(EvalFn),
    /// Everything else.
    Bound(Binding),
}

/// A comprehension.
#[derive(Debug)]
pub(crate) struct Fold {
    pub(crate) range: u32,
    pub(crate) accumulator: u32,
    pub(crate) variable: u32,
    /// The second variable of a two-variable comprehension.
    pub(crate) variable2: Option<u32>,
    pub(crate) condition: u32,
    pub(crate) step: u32,
    pub(crate) result: u32,
    /// Whether the step builds a list or map in place.
    pub(crate) builds: bool,
    /// The predicate if this is the expansion of `all` (true) or `exists` (false).
    pub(crate) quantifier: Option<(u32, bool)>,
    /// The places of the step's [`Node::Invariant`]s.
    pub(crate) invariants: std::ops::Range<u32>,
}
