//! Operations on values, which are methods of the types in cel-go's `common/types`. They charge no cost.

pub mod arithmetic;
mod bytes;
pub mod compare;
pub mod convert;
pub mod equality;
pub mod format;
pub mod number;
mod semantic;
pub mod size;

pub(crate) use bytes::{contains_bytes, same_bytes};
pub use equality::{contains, equal, equal_values};
pub use size::{cost_size, size};
