//! Describes the variables of programs to analyses: the [prefilter](crate::prefilter), its cost bound, and that of
//! [reads](crate::reads).

use super::Program;

/// What a variable, or a field of one, stands for.
#[derive(Clone)]
pub enum Input<'p> {
    /// Nothing that the analysis follows.
    Unknown,
    /// `null`
    Null,
    /// The root with this number.
    Root(u32),
    /// The field of the same name in the root with this number, which is a map.
    Field(u32),
    /// The root of the param record.
    ParamRecord,
    /// A map with fields that stand for different things. [`Inputs::field`] describes each.
    Fields,
    /// A map with these strings.
    StringMap(Vec<(&'static str, &'p str)>),
    /// The result of this program, which has the same inputs.
    Program(&'p Program),
}

/// Describes the variables of a program.
pub trait Inputs<'p> {
    /// The variable in this slot of the program.
    fn variable(&self, slot: u32) -> Input<'p>;
    /// A field of a variable that is [`Input::Fields`].
    fn field(&self, slot: u32, name: &str) -> Input<'p>;
    /// The value of such a field, if it is the same string in all records.
    fn constant_field(&self, _slot: u32, _name: &str) -> Option<&'p str> {
        None
    }
}
