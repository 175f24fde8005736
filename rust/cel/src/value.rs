//! Values at run time. They are `Copy` and have at most 24 bytes. They borrow from the request record, the program or
//! the arena of the evaluation.

mod kind;
mod list;
mod map;

pub use kind::Traits;
pub use list::{ConcatList, ConstantList, ListIter, ListView};
pub(crate) use map::MapBuilder;
pub use map::{MapOrder, MapValue, MapView};

use std::cmp::Ordering;

use crate::context::EvalContext;
use crate::message::Message;
use crate::record::RecordRef;
use crate::time::location::Location;

/// A CEL value during evaluation.
///
/// `Value` has no `PartialEq`. Equality, order and operators are functions in [`crate::ops`], since they need the
/// arena.
#[derive(Clone, Copy)]
pub enum Value<'a> {
    /// `null`
    Null,
    /// `bool`
    Bool(bool),
    /// `int`
    Int(i64),
    /// `uint`
    Uint(u64),
    /// `double`
    Double(f64),
    /// `string`
    String(&'a str),
    /// `bytes`
    Bytes(&'a [u8]),
    /// `google.protobuf.Duration`
    Duration(Duration),
    /// `google.protobuf.Timestamp`
    Timestamp(Timestamp),
    /// A list that the expression created.
    List(&'a [Value<'a>]),
    /// A constant list in the program. Read it with [`ListView`].
    Constants(ConstantList<'a>),
    /// Two lists joined by `+`, neither of them empty (cel-go's `concatList`, whose equality preserves errors). Read it
    /// with [`ListView`].
    Concat(&'a ConcatList<'a>),
    /// A map that the expression created.
    Map(&'a MapValue<'a>),
    /// A list, map or struct in the request record. It is read in place.
    Record(RecordRef<'a>),
    /// A map that computes its values when they are read, such as the policy's `variables`.
    Lazy(&'a dyn LazyMap<'a>),
    /// `optional_type`
    Optional(Option<&'a Value<'a>>),
    /// A type as a value, by its name at run time (`int`, `list`, `net.IP`, ...).
    Type(&'a str),
    /// A value of a type that a library defines.
    Opaque(&'a Opaque<'a>),
    /// An error. `||`, `&&`, `?:` and comprehensions can absorb it, as in cel-go.
    Error(EvalError<'a>),
    /// The list or map that a comprehension is building. Only the evaluator sees it.
    Accumulator,
    /// The evaluation has stopped, and no operator absorbs this. [`EvalContext::halt`] has the reason.
    Halt,
}

const _: () = assert!(size_of::<Value<'_>>() <= 24);

/// A duration in nanoseconds (Go's `time.Duration`). It can be negative.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Duration {
    /// Nanoseconds.
    pub nanos: i64,
}

/// A point in time (Go's `time.Time`). Comparisons ignore its location.
#[derive(Clone, Copy, Debug)]
pub struct Timestamp {
    /// Seconds since 1970-01-01T00:00:00Z.
    pub seconds: i64,
    /// Nanoseconds within the second, 0 to 999,999,999.
    pub nanos: u32,
    /// The encoded [`Location`]. In most cases, it is the offset from UTC in seconds that the parsed text had.
    pub offset: i32,
}

impl Timestamp {
    /// A time in UTC.
    pub fn utc(seconds: i64, nanos: u32) -> Timestamp {
        Timestamp { seconds, nanos, offset: 0 }
    }

    /// The location, which decides how the time is printed.
    pub fn location(&self) -> Location {
        Location::decode(self.offset)
    }

    /// The seconds that Go's `time.Time` stores and compares. They overflow about 292 billion years from now; messages
    /// can contain such times.
    fn since_year_one(&self) -> i64 {
        self.seconds.wrapping_add(62_135_596_800)
    }
}

impl PartialEq for Timestamp {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl Eq for Timestamp {}

impl PartialOrd for Timestamp {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Timestamp {
    fn cmp(&self, other: &Self) -> Ordering {
        (self.since_year_one(), self.nanos).cmp(&(other.since_year_one(), other.nanos))
    }
}

/// An error value. Its message is cel-go's.
#[derive(Clone, Copy, Debug)]
pub struct EvalError<'a> {
    /// The message.
    pub message: &'a str,
}

/// A value of a type that a library defines. Its state consists of values, so that it needs no destructor.
pub struct Opaque<'a> {
    /// The type.
    pub ty: &'static OpaqueType,
    /// The state. Its layout is up to the library.
    pub fields: &'a [Value<'a>],
}

impl Opaque<'_> {
    /// Whether the value is a protobuf message, not a value of a library's type.
    pub fn is_message(&self) -> bool {
        matches!(self.ty.native, Native::Message(_))
    }
}

/// The behavior of a type that a library defines.
pub struct OpaqueType {
    /// The name of the type at run time, such as `kubernetes.Quantity`.
    pub name: &'static str,
    /// The name of upstream's Go type, as `%T` prints it (`cel.Quantity`).
    pub go_name: &'static str,
    /// How Go treats upstream's values as keys of a map.
    pub go_key: GoKey,
    /// cel-go's `Equal` method. `other` is the right side. The result can be an error (`no such overload`).
    pub equal: for<'a> fn(&EvalContext<'a>, this: &'a Opaque<'a>, other: Value<'a>) -> Value<'a>,
    /// cel-go's `traits.Sizer`, on which costs depend. `None` means that the size counts as 1.
    pub size: Option<for<'a> fn(this: &Opaque<'a>) -> u64>,
    /// How the value is converted for a field of a protobuf message.
    pub native: Native,
}

/// How upstream's `ConvertToNative` treats values of a library's type.
#[derive(Clone, Copy)]
pub enum Native {
    /// The value cannot be converted. The error message contains this name.
    Named(&'static str),
    /// As [`Native::Named`], but the function can convert the value to a string.
    Text(&'static str, for<'a> fn(&EvalContext<'a>, this: &'a Opaque<'a>) -> Value<'a>),
    /// The value is a message itself.
    Message(&'static Message),
}

/// How Go treats a value as a key of a map.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GoKey {
    /// By pointer: every value is a different key.
    Identity,
    /// By state: values with the same state are the same key.
    State,
    /// Go panics with this text.
    Unhashable(&'static str),
}

/// A map with string keys that computes each value when it is first read (Kubernetes' `lazy.MapValue`).
pub trait LazyMap<'a> {
    /// The number of declared keys. The planner can refer to a key by its index.
    fn len(&self) -> usize;
    /// Whether there are no keys.
    fn is_empty(&self) -> bool {
        self.len() == 0
    }
    /// The name of the type, as in `type(variables)`.
    fn type_name(&self) -> &'a str {
        "map"
    }
    /// The key at `index`, in the order of declaration.
    fn key(&self, index: usize) -> &'a str;
    /// The index of a key.
    fn index_of(&self, key: &str) -> Option<usize>;
    /// The value of the key at `index`. This can evaluate an expression, charge costs, and return an error or
    /// [`Value::Halt`].
    fn get(&self, ctx: &EvalContext<'a>, index: usize) -> Value<'a>;
}
