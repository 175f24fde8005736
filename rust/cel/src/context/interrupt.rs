//! Interrupts comprehensions when the context of a request has ended, as cel-go's `ContextEval` does.

use std::cell::Cell;

use super::EvalContext;
use crate::release::Release;
use crate::value::{EvalError, Value};

/// Iterations after which a program checks whether its context has ended (apiserver `pkg/apis/cel/config.go`).
const INTERRUPT_CHECK_FREQUENCY: u64 = 100;

/// The error of an interrupted comprehension (cel-go `interpreter.InterruptError`).
const INTERRUPTED: &str = "operation interrupted";

/// Whether programs are interrupted.
#[derive(Default)]
pub(super) struct Interrupt<'a> {
    /// Why the caller no longer waits for the result, if it does not.
    pub(super) cause: Option<&'a str>,
    /// Iterations that the current program has completed, and whether it is interrupted. Counted only with a cause.
    pub(super) progress: Cell<(u64, bool)>,
}

impl<'a> EvalContext<'a> {
    /// Says why the caller no longer waits for results. Comprehensions are then interrupted in programs that run
    /// [`Self::interruptible`].
    #[must_use]
    pub fn ended(mut self, cause: Option<&'a str>) -> Self {
        self.interrupt.cause = cause;
        self
    }

    /// Runs a program as cel-go's `ContextEval` does. Its iterations are counted separately, and the error of an
    /// interrupted program contains the cause, except in cel-go 0.26.
    pub fn interruptible(&self, program: impl FnOnce() -> Value<'a>) -> Value<'a> {
        let Some(cause) = self.interrupt.cause else { return program() };
        let outer = self.interrupt.progress.replace((0, false));
        let value = program();
        self.interrupt.progress.set(outer);
        match value {
            Value::Error(EvalError { message: INTERRUPTED }) if self.release() > Release::V26 => {
                self.errorf(format_args!("{INTERRUPTED}: {cause}"))
            }
            value => value,
        }
    }

    /// The value of an interrupted comprehension: an error, which operators can absorb.
    pub(crate) fn interruption(&self) -> Value<'a> {
        self.error(INTERRUPTED)
    }

    /// Completes an iteration of a comprehension. Returns whether it is interrupted.
    #[inline]
    pub(crate) fn interrupted(&self) -> bool {
        self.interrupt.cause.is_some() && self.check_interrupt()
    }

    /// cel-go's `CheckInterrupt`. It checks the context every [`INTERRUPT_CHECK_FREQUENCY`] iterations. An interrupt is
    /// final, but in cel-go 0.26 it ends only the current comprehension.
    #[cold]
    fn check_interrupt(&self) -> bool {
        let (completed, interrupted) = self.interrupt.progress.get();
        let completed = completed.wrapping_add(1);
        let interrupted = interrupted && self.release() > Release::V26 || completed % INTERRUPT_CHECK_FREQUENCY == 0;
        self.interrupt.progress.set((completed, interrupted));
        interrupted
    }
}
