//! The time that a request spends on each policy. This is the only clock that the library reads, and only when asked to.

use crate::CELGATE_NONE;
use crate::guard::guard_request;
use crate::raw;
use crate::scratch::celgate_scratch;
use crate::status::celgate_status;

/// CPU time that a profiled request has spent on a policy or webhook.
#[repr(C)]
#[derive(Clone, Copy, Default)]
pub struct celgate_lap {
    /// It includes one reading of the clock.
    pub nanoseconds: u64,
    /// Index of the hook. `CELGATE_NONE` stands for no work at all, and so shows what reading the clock takes.
    pub hook: u32,
}

/// The CPU time of this thread in nanoseconds, or 0 if the system does not tell it.
fn thread_time() -> u64 {
    let mut now = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `now` is writable.
    unsafe { libc::clock_gettime(libc::CLOCK_THREAD_CPUTIME_ID, &raw mut now) };
    (now.tv_sec as u64).wrapping_mul(1_000_000_000).wrapping_add(now.tv_nsec as u64)
}

/// Ends the scratch's request as `celgate_scratch_reset` does, and has the next request measure its CPU time for each policy
/// or webhook. Its report is the same.
///
/// # Safety
/// `scratch` is NULL or live and used by no other call.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_scratch_profile(scratch: *mut celgate_scratch) {
    guard_request(move || {
        // SAFETY: by this function's contract.
        if let Some(scratch) = unsafe { raw::exclusive(scratch) } {
            scratch.scratch.profile(thread_time);
            scratch.parked = None;
        }
        celgate_status::Ok
    });
}

/// Moves what a profiled request has measured so far to `out`, and returns the number of laps. If that is `out_cap`, more may
/// be waiting. A hook can have several laps.
///
/// # Safety
/// `scratch` is NULL or live and used by no other call; `out` points to `out_cap` writable laps.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_scratch_take_laps(
    scratch: *mut celgate_scratch,
    out: *mut celgate_lap,
    out_cap: usize,
) -> usize {
    let mut count = 0;
    guard_request(|| {
        // SAFETY: by this function's contract.
        let scratch = unsafe { raw::exclusive(scratch) }.filter(|_| !out.is_null());
        for lap in scratch.into_iter().flat_map(|scratch| scratch.scratch.take_laps(out_cap)) {
            let lap = celgate_lap { nanoseconds: lap.nanoseconds, hook: lap.hook.unwrap_or(CELGATE_NONE) };
            // SAFETY: by this function's contract, as there are at most `out_cap` laps.
            unsafe { raw::put(out.add(count), lap) };
            count += 1;
        }
        celgate_status::Ok
    });
    count
}
