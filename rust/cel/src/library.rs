//! The function libraries of cel-go.

pub mod comprehensions;
pub mod lists;
pub mod optional;
pub mod sets;
pub mod standard;
pub mod strings;
#[cfg(test)]
mod testing;

use crate::function::{Definition, Library};

/// The definitions that a library of this crate has its implementations from. None for other libraries.
pub(crate) fn definitions(library: &Library) -> &'static [Definition] {
    let defined: [(&Library, &[Definition]); 4] = [
        (&standard::LIBRARY, &standard::DEFINITIONS),
        (&optional::LIBRARY, &optional::DEFINITIONS),
        (&strings::LIBRARY, &strings::DEFINITIONS),
        (&strings::LIBRARY_0, &strings::DEFINITIONS),
    ];
    defined.into_iter().find(|(known, _)| std::ptr::eq(*known, library)).map_or(&[], |(_, definitions)| definitions)
}
