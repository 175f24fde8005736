//! Regular expressions with the syntax and semantics of Go's package `regexp`, which are RE2's.

mod cache;
mod class;
mod engine;
mod error;
mod machine;
mod parse;
mod program;
#[cfg(test)]
mod tests;
mod unicode;

use std::ops::Deref;
use std::sync::Arc;

use crate::context::EvalContext;
use crate::ops::contains_bytes;
pub use cache::Patterns;
use engine::{Engine, MAX_BYTES};

/// A compiled pattern.
pub struct Regex {
    pattern: Box<str>,
    /// Whether the pattern matches only itself. A search for a string is faster than either engine.
    is_literal: bool,
    engine: Engine,
}

/// A compiled pattern in use.
pub enum RegexRef<'a> {
    /// A constant pattern, which was compiled with the program.
    Prepared(&'a Regex),
    /// A computed pattern, which was compiled when it was first used.
    Computed(Arc<Regex>),
}

impl Deref for RegexRef<'_> {
    type Target = Regex;

    fn deref(&self) -> &Regex {
        match self {
            RegexRef::Prepared(regex) => regex,
            RegexRef::Computed(regex) => regex,
        }
    }
}

/// Instructions of a computed pattern that take one step of [`EvalContext::step`]. Kubernetes' cost depends on the
/// length of the pattern, but a few characters can compile to a thousand instructions. The steps are the same whether
/// or not the pattern is in the cache.
const INSTRUCTIONS_PER_STEP: usize = 8;

/// Compiles `pattern` or finds it in the cache. Fails with the text of Go's error.
pub fn get<'a>(ctx: &EvalContext<'a>, pattern: &str) -> Result<RegexRef<'a>, String> {
    match ctx.caches.prepared.get() {
        Some(prepared) if *prepared.pattern == *pattern => Ok(RegexRef::Prepared(prepared)),
        _ => {
            let computed = ctx.patterns().get(pattern)?;
            // If this exceeds the limit, the evaluation halts, and the result of the call does not matter.
            ctx.step(1 + (computed.instructions() / INSTRUCTIONS_PER_STEP) as u64);
            Ok(RegexRef::Computed(computed))
        }
    }
}

impl Regex {
    /// Compiles a pattern that will be used often.
    ///
    /// # Errors
    ///
    /// The text of Go's error, `error parsing regexp: ...`.
    pub fn new(pattern: &str) -> Result<Regex, String> {
        let mut engine = Engine::new(pattern, MAX_BYTES)?;
        engine.prepare(pattern);
        Ok(Regex::with_engine(pattern, engine))
    }

    fn with_engine(pattern: &str, engine: Engine) -> Regex {
        // The characters that Go's `QuoteMeta` escapes.
        let is_literal = !pattern.bytes().any(|byte| br"\.+*?()|[]{}^$".contains(&byte));
        Regex { pattern: Box::from(pattern), is_literal, engine }
    }

    /// The size of its program. It is 0 for a constant pattern that has only an automaton.
    pub(crate) fn instructions(&self) -> usize {
        self.engine.instructions()
    }

    /// Bytes that the compiled pattern takes now or may take later.
    pub(crate) fn memory(&self) -> usize {
        self.engine.memory()
    }

    /// Whether the pattern matches anywhere in `text` (Go `MatchString`).
    pub fn is_match(&self, text: &str) -> bool {
        if self.is_literal {
            contains_bytes(text.as_bytes(), self.pattern.as_bytes())
        } else {
            self.engine.is_match(&self.pattern, text)
        }
    }

    /// The bytes of its program, and of the automaton if that is built by now.
    pub(crate) fn current_memory(&self) -> usize {
        self.engine.current_memory()
    }

    /// Whether [`Self::is_match`] may still build an automaton.
    pub(crate) fn may_grow(&self) -> bool {
        !self.is_literal && self.engine.may_build_automaton()
    }

    /// Returns the leftmost match (Go `FindString`).
    pub fn find<'t>(&self, text: &'t str) -> Option<&'t str> {
        self.engine.find(&self.pattern, text).and_then(|found| text.get(found))
    }

    /// Returns all matches that do not overlap (Go `FindAllString`).
    pub fn find_all<'t>(&self, text: &'t str) -> impl Iterator<Item = &'t str> {
        self.engine.find_all(&self.pattern, text).filter_map(move |found| text.get(found))
    }
}
