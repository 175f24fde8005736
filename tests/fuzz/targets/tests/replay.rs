//! Runs every target with its seeds.
#![allow(clippy::panic, reason = "a test that cannot go on has failed")]

use celgate_fuzz_targets::{TARGETS, seeds};

/// The stack size that Go guarantees at least to the core. Evaluation recurses as deeply as the expression is nested.
const STACK: usize = 8 << 20;

#[test]
fn targets_accept_their_seeds() {
    let thread = std::thread::Builder::new().stack_size(STACK).spawn(|| {
        for target in TARGETS {
            let seeds = seeds::of(target.name);
            assert!(!seeds.is_empty(), "{} has no seeds", target.name);
            for seed in seeds {
                replay(target.name, target.run, &seed);
            }
        }
    });
    assert!(thread.is_ok_and(|thread| thread.join().is_ok()));
}

/// Runs every target with every input of at most one byte.
#[test]
fn targets_accept_short_inputs() {
    for target in TARGETS {
        (target.run)(&[]);
        for byte in 0..=255 {
            replay(target.name, target.run, &[byte]);
        }
    }
}

fn replay(name: &str, run: fn(&[u8]), input: &[u8]) {
    if std::panic::catch_unwind(|| run(input)).is_err() {
        panic!("{name} fails on {:?}", String::from_utf8_lossy(input));
    }
}
