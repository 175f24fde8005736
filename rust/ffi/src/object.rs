//! Shows how the library reads a policy or a binding, for tools and tests.

use ::celgate_policy::api::read::show;

use crate::guard::guard;
use crate::raw::{self, Buffer};
use crate::status::celgate_status;

/// Reads a ValidatingAdmissionPolicy or a ValidatingAdmissionPolicyBinding of any API version, and writes what was read
/// to `out` as JSON (docs/reference/abi.md, "Objects").
///
/// Returns `CELGATE_STATUS_OK` with the JSON; `CELGATE_STATUS_BUFFER_TOO_SMALL` when `out` is too small, to be called
/// again with `*out_len_out` bytes; `CELGATE_STATUS_INVALID` with a message in `out` when the input is not such an
/// object. A message that does not fit is cut; `*out_len_out` is its whole length.
///
/// # Safety
/// `json` points to `json_len` readable bytes; `out` to `out_cap` writable bytes or is NULL; `out_len_out` is writable.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_object_read(
    json: *const u8,
    json_len: usize,
    out: *mut u8,
    out_cap: usize,
    out_len_out: *mut usize,
) -> celgate_status {
    guard(|| {
        // SAFETY: by this function's contract.
        let (json, mut out) = unsafe { (raw::bytes(json, json_len), Buffer::new(out, out_cap, out_len_out)) };
        out.finish(json.ok_or_else(|| "json is NULL".to_owned()).and_then(show))
    })
}
