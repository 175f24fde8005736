//! Chooses between two engines, which find the same matches.
//!
//! An automaton over UTF-8 is fast, but building it takes long: milliseconds if the pattern repeats Unicode classes.
//! Until that pays off, a virtual machine runs a program over code points, as Go does.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, OnceLock};

use regex_automata::nfa::thompson::WhichCaptures;
use regex_automata::util::iter::Searcher;
use regex_automata::{Input, Match, PatternID, meta};

use super::machine::{Exhausted, Machine};
use super::parse;
use super::program::Program;

/// Maximum bytes of an automaton.
pub(super) const MAX_BYTES: usize = 16 << 20;
/// Bytes of the cache in which matching builds the states of the automaton.
const CACHE_BYTES: usize = 256 << 10;
/// Maximum non-ASCII states of an automaton. With more, the cache is too small, and the automaton is slower than the
/// machine.
const MAX_WIDE_STATES: u64 = 5_000;
/// Maximum non-ASCII states for which the automaton of a frequent pattern is built at once.
const FEW_WIDE_STATES: u64 = 100;

/// An upper bound for the bytes of an automaton: a constant, and the bytes for each instruction and each non-ASCII
/// state.
const BYTES: [usize; 3] = [16 << 10, 80, 100];
/// The work of the machine that takes as long as building an automaton, in the same parts.
const WORK: [u64; 3] = [10_000, 20, 40];

/// Maximum instructions of a program whose machine is kept for reuse.
const SMALL: usize = 4_096;
/// Bytes of a machine for each instruction.
const MACHINE_BYTES: usize = 48;

pub(super) struct Engine {
    /// `Some(None)` if the pattern must not have one.
    automaton: OnceLock<Option<meta::Regex>>,
    /// `None` if the automaton was built at once.
    interpreter: Option<Box<Interpreter>>,
}

struct Interpreter {
    program: Program,
    /// Bytes of the program, and those of the automaton if it may be built.
    bytes: usize,
    /// Work of the machine that is left until the automaton pays off.
    work: AtomicU64,
    /// A machine that is not in use.
    idle: Mutex<Option<Machine>>,
}

impl Engine {
    /// An engine that builds the automaton when it pays off, unless that would take more than `max_bytes`.
    pub(super) fn new(pattern: &str, max_bytes: usize) -> Result<Engine, String> {
        let program = Program::new(parse::parse(pattern)?);
        let (instructions, wide_states) = (program.instructions.len(), program.wide_states);
        let mut bytes = BYTES[0] + BYTES[1] * instructions + BYTES[2] * wide_states as usize;
        let mut automaton = OnceLock::new();
        if bytes > max_bytes || wide_states > MAX_WIDE_STATES {
            (bytes, automaton) = (0, OnceLock::from(None));
        }
        bytes += program.memory();
        let work = AtomicU64::new(WORK[0] + WORK[1] * instructions as u64 + WORK[2] * wide_states);
        Ok(Engine {
            automaton,
            interpreter: Some(Box::new(Interpreter { program, bytes, work, idle: Mutex::default() })),
        })
    }

    /// Builds the automaton now if that takes little time.
    pub(super) fn prepare(&mut self, pattern: &str) {
        let cheap = |interpreter: &Interpreter| interpreter.program.wide_states <= FEW_WIDE_STATES;
        if self.interpreter.as_deref().is_some_and(cheap) && self.automaton.get_or_init(|| automaton(pattern)).is_some()
        {
            self.interpreter = None;
        }
    }

    /// The automaton, if it has been built.
    pub(super) fn automaton(&self) -> Option<&meta::Regex> {
        self.automaton.get()?.as_ref()
    }

    /// Whether a later search may build the automaton.
    pub(super) fn may_build_automaton(&self) -> bool {
        self.automaton.get().is_none()
    }

    /// Instructions of the program. 0 if the automaton was built at once.
    pub(super) fn instructions(&self) -> usize {
        self.interpreter.as_ref().map_or(0, |interpreter| interpreter.program.instructions.len())
    }

    /// Bytes that the engine takes now or may take later.
    pub(super) fn memory(&self) -> usize {
        match &self.interpreter {
            Some(interpreter) => interpreter.bytes,
            None => self.automaton().map_or(0, meta::Regex::memory_usage),
        }
    }

    /// About the bytes that the engine takes now. The cache of an automaton is seldom more than a quarter full.
    pub(super) fn current_memory(&self) -> usize {
        match (&self.interpreter, self.automaton()) {
            (Some(interpreter), None) => {
                let program = &interpreter.program;
                size_of::<Interpreter>() + program.memory() + MACHINE_BYTES * program.instructions.len().min(SMALL)
            }
            _ => self.memory() + CACHE_BYTES / 4,
        }
    }

    /// Whether the pattern matches anywhere.
    #[inline]
    pub(super) fn is_match(&self, pattern: &str, text: &str) -> bool {
        match self.automaton() {
            Some(automaton) => automaton.is_match(text),
            None => self.interpret(pattern, text, 0, true).is_some(),
        }
    }

    /// Returns the leftmost match.
    pub(super) fn find(&self, pattern: &str, text: &str) -> Option<Range<usize>> {
        match self.automaton() {
            Some(automaton) => automaton.find(text).map(|found| found.range()),
            None => self.interpret(pattern, text, 0, false),
        }
    }

    /// Returns all matches that do not overlap.
    pub(super) fn find_all(&self, pattern: &str, text: &str) -> impl Iterator<Item = Range<usize>> {
        let mut matches = self.automaton().map(|automaton| automaton.find_iter(text));
        let mut searcher = Searcher::new(Input::new(text));
        std::iter::from_fn(move || {
            let found = match &mut matches {
                Some(matches) => matches.next(),
                None => searcher.advance(|input| {
                    let found = self.interpret(pattern, text, input.start(), false);
                    Ok(found.map(|range| Match::new(PatternID::ZERO, range)))
                }),
            };
            found.map(|found| found.range())
        })
    }

    /// Finds the leftmost match that begins at or after `from`. If `whether` is set, any match is enough. Builds the
    /// automaton when it pays off.
    fn interpret(&self, pattern: &str, text: &str, from: usize, whether: bool) -> Option<Range<usize>> {
        let interpreter = self.interpreter.as_ref().filter(|_| from <= text.len())?;
        if self.automaton.get().is_none() {
            let mut work = interpreter.work.load(Relaxed);
            let found = interpreter.find(text, from, whether, &mut work);
            interpreter.work.store(work, Relaxed);
            if let Ok(found) = found {
                return found;
            }
        }
        match self.automaton.get_or_init(|| automaton(pattern)) {
            Some(automaton) => automaton.search(&Input::new(text).range(from..)).map(|found| found.range()),
            None => {
                let mut unlimited = u64::MAX;
                interpreter.find(text, from, whether, &mut unlimited).unwrap_or_default()
            }
        }
    }
}

impl Interpreter {
    fn find(&self, text: &str, from: usize, whether: bool, work: &mut u64) -> Result<Option<Range<usize>>, Exhausted> {
        let idle = self.idle.try_lock().ok().and_then(|mut idle| idle.take());
        let mut machine = idle.unwrap_or_default();
        let found = machine.find(&self.program, text, from, whether, work);
        if self.program.instructions.len() <= SMALL
            && let Ok(mut idle) = self.idle.try_lock()
        {
            *idle = Some(machine);
        }
        found
    }
}

/// Builds the automaton of a pattern, unless it would be too large.
pub(super) fn automaton(pattern: &str) -> Option<meta::Regex> {
    let config = meta::Config::new()
        .which_captures(WhichCaptures::Implicit)
        .nfa_size_limit(Some(MAX_BYTES))
        .hybrid_cache_capacity(CACHE_BYTES)
        .onepass_size_limit(Some(CACHE_BYTES));
    meta::Builder::new().configure(config).build_from_hir(&parse::parse(pattern).ok()?).ok()
}
