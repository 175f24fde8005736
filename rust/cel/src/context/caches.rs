//! What an evaluation need not compute again. Caches change no result.

use std::cell::{Cell, OnceCell};

use super::EvalContext;
use crate::function::EvalFn;
use crate::path_cache::{PathCache, RecordPaths};
use crate::record::{Record, RecordRef};
use crate::regex::{Patterns, Regex};
use crate::value::Value;

/// The caches of a context.
#[derive(Default)]
pub(crate) struct Caches<'a> {
    /// The constant pattern of the current call.
    pub(crate) prepared: Cell<Option<&'a Regex>>,
    /// Compiled patterns of this evaluation. Used only without `kept_patterns`.
    patterns: OnceCell<Patterns>,
    /// Compiled patterns that outlive the evaluation.
    kept_patterns: Option<&'a Patterns>,
    /// Where paths of fields lead in the record of the request.
    pub(crate) paths: Option<RecordPaths<'a>>,
    /// Mutations often call `list.indexOf(element)` for each element, and each call is charged for a traversal.
    pub(crate) last_traversal: Cell<Option<Traversal<'a>>>,
    /// Loops often iterate over the same map in each round.
    last_order: Cell<Option<(RecordRef<'a>, &'a [u32])>>,
}

/// A finished traversal of a list or map.
#[derive(Clone, Copy)]
pub(crate) struct Traversal<'a> {
    pub(crate) of: RecordRef<'a>,
    pub(crate) cost: u64,
    pub(crate) steps: u64,
}

impl<'a> EvalContext<'a> {
    /// Keeps computed patterns in `patterns`, so that later evaluations need not compile them again.
    #[must_use]
    pub fn keeping(mut self, patterns: &'a Patterns) -> Self {
        self.caches.kept_patterns = Some(patterns);
        self
    }

    /// Caches where paths of fields lead in this record. [`PathCache::clear`] must have been called for it.
    #[must_use]
    pub fn caching_paths(mut self, cache: &'a PathCache, record: &'a Record<'a>) -> Self {
        self.caches.paths = Some(RecordPaths { cache, record });
        self
    }

    /// Calls a function whose constant pattern, if it has one, is compiled as `pattern`.
    #[inline]
    pub(crate) fn call_with_pattern(&self, eval: EvalFn, pattern: Option<&'a Regex>, args: &[Value<'a>]) -> Value<'a> {
        self.caches.prepared.set(pattern);
        let result = eval(self, args);
        // A computed pattern with the same text must not find it, as only computed patterns are charged for their size.
        self.caches.prepared.set(None);
        result
    }

    /// [`RecordRef::order`], which sorts the keys of a map if its writer has not.
    pub(crate) fn order_of(&self, map: RecordRef<'a>) -> Option<&'a [u32]> {
        if let Some((_, order)) = self.caches.last_order.get().filter(|(last, _)| last.same(&map)) {
            return Some(order);
        }
        let order = map.order(self.arena)?;
        self.caches.last_order.set(Some((map, order)));
        Some(order)
    }

    pub(crate) fn patterns(&self) -> &Patterns {
        self.caches.kept_patterns.unwrap_or_else(|| self.caches.patterns.get_or_init(Patterns::default))
    }
}
