//! Gives every call enough stack, and stops a panic before it unwinds into C.
//!
//! The core recurses as deeply as the limits of docs/reference/limits.md allow, and nothing else looks at the stack. Callers have
//! 8 MiB of stack with glibc and 128 KiB with musl. So each thread gets a second stack for the calls that may need
//! more. It keeps that stack, because mapping one takes longer than deciding a request.

use std::cell::Cell;
use std::mem::MaybeUninit;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::ptr::null_mut;

use corosensei::on_stack;
use corosensei::stack::{DefaultStack, Stack};

use crate::status::celgate_status;

/// Size of the second stack in bytes. Only the part that is used takes memory. The deepest compilation known takes 8.4
/// MiB: the checker unifies the types of 20,000 empty lists and of one that is nested 4,000 levels deep.
const SIZE: usize = 32 << 20;

/// Bytes with which a request stays on its caller's stack, as it does with glibc. The deepest evaluation known takes
/// 4.5 MiB: two expressions of the greatest depth, between them variables that read each other, and in the inner one a
/// deep pattern.
const ENOUGH_FOR_REQUESTS: usize = 7 << 20;

thread_local! {
    static LOWEST_ADDRESS: usize = lowest_address();
    static SECOND_STACK: Cell<Option<DefaultStack>> = const { Cell::new(None) };
}

/// Runs a function's body on the second stack, and turns a panic into [`celgate_status::Panic`]. The status is the same
/// if there is no memory for the stack.
pub(crate) fn guard(body: impl FnOnce() -> celgate_status) -> celgate_status {
    let mut status = celgate_status::Panic;
    let mut body = Some(body);
    on_second_stack(&mut || {
        if let Some(body) = body.take() {
            status = catch(body);
        }
    });
    status
}

/// As [`guard`], for the calls that every request makes. They change stacks only if they must.
#[inline(always)]
pub(crate) fn guard_request(mut body: impl FnMut() -> celgate_status) -> celgate_status {
    let here = 0_u8;
    let left = LOWEST_ADDRESS.with(|lowest| (&raw const here).addr().saturating_sub(*lowest));
    if left >= ENOUGH_FOR_REQUESTS { catch(&mut body) } else { guard(&mut body) }
}

/// `AssertUnwindSafe` is sound here: shared handles are immutable, and a scratch is reset before its next request.
#[inline(always)]
fn catch(body: impl FnOnce() -> celgate_status) -> celgate_status {
    match catch_unwind(AssertUnwindSafe(body)) {
        Ok(status) => status,
        Err(payload) => {
            // The payload's own `Drop` may panic. That second payload is leaked, since dropping it could panic again.
            if let Err(second) = catch_unwind(AssertUnwindSafe(|| drop(payload))) {
                std::mem::forget(second);
            }
            celgate_status::Panic
        }
    }
}

fn on_second_stack(body: &mut dyn FnMut()) {
    // A thread that is ending has no `SECOND_STACK` any more.
    let kept = SECOND_STACK.try_with(Cell::take).ok().flatten();
    if let Some(mut stack) = kept.or_else(new_stack) {
        on_stack(&mut stack, body);
        let _ = SECOND_STACK.try_with(|kept| kept.set(Some(stack)));
    }
}

fn new_stack() -> Option<DefaultStack> {
    let stack = DefaultStack::new(SIZE).ok()?;
    let lowest = stack.limit().get();
    // One huge page would take 2 MiB for each thread. A kernel without huge pages refuses, which is as good.
    // SAFETY: the range is the stack's own mapping, and the advice does not change its content.
    unsafe { libc::madvise(lowest as *mut libc::c_void, stack.base().get() - lowest, libc::MADV_NOHUGEPAGE) };
    Some(stack)
}

/// The lowest address of the caller's stack. If it is unknown, the greatest address, so that the stack is not enough.
fn lowest_address() -> usize {
    let mut attributes = MaybeUninit::uninit();
    let (mut lowest, mut size) = (null_mut(), 0);
    // SAFETY: `pthread_getattr_np` initialises the attributes if it returns 0, and they are destroyed once.
    unsafe {
        if libc::pthread_getattr_np(libc::pthread_self(), attributes.as_mut_ptr()) != 0 {
            return usize::MAX;
        }
        libc::pthread_attr_getstack(attributes.as_ptr(), &raw mut lowest, &raw mut size);
        libc::pthread_attr_destroy(attributes.as_mut_ptr());
    }
    lowest.addr()
}

#[cfg(test)]
mod tests {
    use std::thread;

    use super::*;

    #[test]
    fn panics_become_a_status_on_every_stack() {
        for size in [64 << 10, 2 * ENOUGH_FOR_REQUESTS] {
            let calls = || {
                for _ in 0..3 {
                    assert_eq!(guard(|| panic!("a panic that the test wants")), celgate_status::Panic);
                    assert_eq!(guard_request(|| panic!("a panic that the test wants")), celgate_status::Panic);
                    assert_eq!(guard(|| celgate_status::Yield), celgate_status::Yield);
                    assert_eq!(guard_request(|| celgate_status::Yield), celgate_status::Yield);
                }
            };
            thread::Builder::new().stack_size(size).spawn(calls).unwrap().join().unwrap();
        }
    }
}
