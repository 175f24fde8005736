//! Type checking of policies, for `status.typeChecking`.

use ::celgate_policy::typecheck::type_check;

use crate::guard::guard;
use crate::raw::{self, Buffer};
use crate::status::celgate_status;

/// Checks a policy's expressions against the types that its resource rules name. `json` and the result in `out` are
/// JSON (docs/reference/abi.md, "Type checking").
///
/// Returns `CELGATE_STATUS_OK` with the warnings; `CELGATE_STATUS_BUFFER_TOO_SMALL` when `out` is too small, to be
/// called again with `*out_len_out` bytes; `CELGATE_STATUS_INVALID` with a message in `out` when the JSON is malformed.
///
/// # Safety
/// `json` points to `json_len` readable bytes; `out` to `out_cap` writable bytes or is NULL; `out_len_out` is writable.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_type_check(
    json: *const u8,
    json_len: usize,
    out: *mut u8,
    out_cap: usize,
    out_len_out: *mut usize,
) -> celgate_status {
    guard(|| {
        // SAFETY: by this function's contract.
        let (json, mut out) = unsafe { (raw::bytes(json, json_len), Buffer::new(out, out_cap, out_len_out)) };
        out.finish(json.ok_or_else(|| "json is NULL".to_owned()).and_then(type_check))
    })
}
