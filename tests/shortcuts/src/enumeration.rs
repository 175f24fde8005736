//! Compares all policies of a grammar up to a size, for all of its inputs.

use std::num::NonZero;
use std::ops::AddAssign;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use celgate_policy::Version;

use crate::case::{Case, Input};
use crate::comparison::{Comparison, Counts, Difference};
use crate::grammar::Grammar;

/// The size up to which all inputs of a grammar are enumerated.
const INPUT_SIZE: u32 = 4;

/// Consecutive policies that one thread compares. Each is also compared together with the one before it.
const BATCH: u64 = 64;

/// What an enumeration has covered.
#[derive(Debug, Default, Clone, Copy)]
pub struct Coverage {
    /// Sentences of the grammar.
    pub policies: u64,
    /// Those whose expressions compile.
    pub compiled: u64,
    /// The comparisons of these.
    pub counts: Counts,
}

impl AddAssign for Coverage {
    fn add_assign(&mut self, other: Coverage) {
        self.policies += other.policies;
        self.compiled += other.compiled;
        self.counts.reports += other.counts.reports;
        self.counts.allowed += other.counts.allowed;
        self.counts.limited += other.counts.limited;
    }
}

/// The policies and inputs of a grammar, on a server of one version.
pub struct Enumeration {
    grammar: Grammar,
    version: Version,
    inputs: Vec<Input>,
}

impl Enumeration {
    /// Reads a grammar and enumerates its inputs.
    pub fn new(grammar: &'static str, version: Version) -> Enumeration {
        let grammar = Grammar::parse([grammar]);
        let mut inputs = Vec::new();
        for size in 0..=INPUT_SIZE {
            grammar.enumerate("input", size, &mut |text| {
                let input = Input::parse(text, version);
                inputs.push(match inputs.last() {
                    Some(previous) => input.after(previous),
                    None => input,
                });
            });
        }
        Enumeration { grammar, version, inputs }
    }

    /// The number of inputs.
    pub fn inputs(&self) -> usize {
        self.inputs.len()
    }

    /// The number of policies of a size.
    pub fn count(&self, size: u32) -> u64 {
        let mut count = 0;
        self.grammar.enumerate("policy", size, &mut |_| count += 1);
        count
    }

    /// Compares all policies of a size. It stops at the first difference.
    pub fn compare(&self, size: u32, threads: NonZero<u64>) -> Result<Coverage, Box<Difference>> {
        let (result, failed) = (Mutex::new(Ok(Coverage::default())), AtomicBool::new(false));
        std::thread::scope(|scope| {
            for thread in 0..threads.get() {
                let (result, failed) = (&result, &failed);
                scope.spawn(move || {
                    let is_own = |number| number / BATCH % threads == thread && !failed.load(Ordering::Relaxed);
                    let share = self.compare_share(size, is_own, || failed.store(true, Ordering::Relaxed));
                    match (&mut *result.lock().unwrap(), share) {
                        (Ok(total), Ok(share)) => *total += share,
                        (result, Err(difference)) => *result = Err(difference),
                        (Err(_), Ok(_)) => {}
                    }
                });
            }
        });
        result.into_inner().unwrap()
    }

    /// Compares the policies whose numbers `is_own` accepts. `fail` must make it accept no further ones.
    fn compare_share(
        &self,
        size: u32,
        is_own: impl Fn(u64) -> bool,
        fail: impl Fn(),
    ) -> Result<Coverage, Box<Difference>> {
        let mut comparison = Comparison::new(&self.inputs);
        let (mut coverage, mut numbers, mut result) = (Coverage::default(), 0.., Ok(()));
        let mut previous: Option<Case> = None;
        self.grammar.enumerate("policy", size, &mut |text| {
            if !numbers.next().is_some_and(&is_own) {
                return;
            }
            coverage.policies += 1;
            let Some(case) = Case::compile(text, self.version) else { return };
            coverage.compiled += 1;
            result = comparison.reports(&case).and_then(|()| comparison.costs(&case));
            // Neighbours mostly differ in their last part, so a prefilter shares the rest.
            if let (Some(previous), Ok(())) = (&previous, &result) {
                result = comparison.reports(&previous.with(&case));
            }
            if result.is_err() {
                fail();
            }
            previous = Some(case);
        });
        result.map(|()| Coverage { counts: comparison.counts, ..coverage })
    }
}
