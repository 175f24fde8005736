//! The cache of patterns that expressions compute.

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use quick_cache::Weighter;
use quick_cache::unsync::Cache;

use super::Regex;
use super::engine::Engine;

/// Maximum bytes of the patterns in the cache, besides the last one used.
const BYTES: u64 = 4 << 20;
/// Maximum bytes of the automaton of one pattern.
const AUTOMATON_BYTES: usize = 2 << 20;
/// About as many small patterns fit.
const ESTIMATED_PATTERNS: usize = 2_000;

/// A cache of compiled patterns that expressions compute. Later evaluations can use it, too. It changes no result.
///
/// A loop over more patterns than fit still finds a part of them.
#[derive(Default)]
pub struct Patterns {
    kept: RefCell<Option<Box<Kept>>>,
    compiled_bytes: Cell<u64>,
}

struct Kept {
    cache: Cache<Box<str>, Entry, ByBytes>,
    /// The last pattern used. It may be too large for the cache, and may have built its automaton since.
    last: Option<Entry>,
}

#[derive(Clone)]
struct Entry {
    regex: Arc<Regex>,
    bytes: u64,
}

#[derive(Clone)]
struct ByBytes;

impl Weighter<Box<str>, Entry> for ByBytes {
    fn weight(&self, _: &Box<str>, entry: &Entry) -> u64 {
        entry.bytes
    }
}

impl Patterns {
    /// Frees the last pattern used if it is too large for the cache.
    #[inline]
    pub fn trim(&mut self) {
        if let Some(kept) = self.kept.get_mut() {
            kept.last.take_if(|last| last.bytes > BYTES);
        }
    }

    /// The memory of all patterns that were compiled so far, which is a measure of the time spent on it.
    pub(crate) fn compiled_bytes(&self) -> u64 {
        self.compiled_bytes.get()
    }

    pub(super) fn get(&self, pattern: &str) -> Result<Arc<Regex>, String> {
        let mut kept = self.kept.borrow_mut();
        let kept = kept.get_or_insert_with(|| {
            Box::new(Kept { cache: Cache::with_weighter(ESTIMATED_PATTERNS, BYTES, ByBytes), last: None })
        });
        if let Some(last) = kept.last.as_ref().filter(|last| *last.regex.pattern == *pattern) {
            return Ok(Arc::clone(&last.regex));
        }
        if let Some(grown) = kept.last.take().filter(|last| last.bytes != bytes_of(&last.regex)) {
            kept.insert(grown.regex);
        }
        let entry = match kept.cache.get(pattern) {
            Some(known) => known.clone(),
            None => {
                let entry = kept.insert(Arc::new(Regex::with_engine(pattern, Engine::new(pattern, AUTOMATON_BYTES)?)));
                self.compiled_bytes.update(|bytes| bytes + entry.bytes);
                entry
            }
        };
        Ok(Arc::clone(&kept.last.insert(entry).regex))
    }
}

impl Kept {
    fn insert(&mut self, regex: Arc<Regex>) -> Entry {
        let entry = Entry { bytes: bytes_of(&regex), regex };
        self.cache.insert(entry.regex.pattern.clone(), entry.clone());
        entry
    }
}

/// The memory of a pattern as it is now, with its key.
fn bytes_of(regex: &Regex) -> u64 {
    (size_of::<Regex>() + 2 * regex.pattern.len() + regex.current_memory()) as u64
}

impl std::fmt::Debug for Patterns {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Patterns({})", self.kept.borrow().as_ref().map_or(0, |kept| kept.cache.len()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The share of `count` patterns that a loop over them finds in the cache, once it has run a few times.
    fn hit_rate(count: usize) -> f64 {
        let patterns = Patterns::default();
        let round = || (0..count).map(|i| patterns.get(&format!("^team-{i:05}-.*$")).unwrap()).collect::<Vec<_>>();
        let [.., before, after] = [(); 5].map(|()| round());
        before.iter().zip(&after).filter(|(before, after)| Arc::ptr_eq(before, after)).count() as f64 / count as f64
    }

    #[test]
    fn twice_as_many_patterns_as_fit_are_found_in_part() {
        let fitting = (BYTES / bytes_of(&Patterns::default().get("^team-00000-.*$").unwrap())) as usize;
        assert!(fitting > 1_000, "{fitting}");
        assert_eq!(hit_rate(fitting * 9 / 10), 1.0);
        let rate = hit_rate(2 * fitting);
        assert!((0.3..=0.5).contains(&rate), "{rate}");
    }

    #[test]
    fn a_pattern_that_is_too_large_stays_until_it_is_trimmed() {
        let mut patterns = Patterns::default();
        for (pattern, stays) in [(r"\pL".repeat(2_000), false), ("a+".to_owned(), true)] {
            let regex = Arc::downgrade(&patterns.get(&pattern).unwrap());
            assert!(regex.upgrade().is_some());
            patterns.trim();
            assert_eq!(regex.upgrade().is_some(), stays);
        }
    }

    #[test]
    fn automata_that_are_built_later_count() {
        let patterns = Patterns::default();
        let text = "ab".repeat(20_000);
        for i in 0..200 {
            let regex = patterns.get(&format!("(a|b)*c{i}|d")).unwrap();
            assert!(!regex.is_match(&text) && regex.engine.automaton().is_some());
        }
        let kept = patterns.kept.take().unwrap();
        let last = kept.last.unwrap().regex;
        let others = kept.cache.iter().filter(|(_, entry)| !Arc::ptr_eq(&entry.regex, &last));
        let bytes: u64 = others.map(|(_, entry)| bytes_of(&entry.regex)).sum();
        assert!((BYTES / 2..=BYTES).contains(&bytes), "{bytes}");
    }
}
