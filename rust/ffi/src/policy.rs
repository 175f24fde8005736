//! Handles of compiled policies and bindings.

use std::sync::Arc;

use ::celgate_policy::{Binding, Policy, Version};

use crate::guard::{guard, guard_request};
use crate::raw::{self, Buffer};
use crate::status::celgate_status;

/// A compiled ValidatingAdmissionPolicy or MutatingAdmissionPolicy. Immutable; any thread.
pub struct celgate_policy(pub(crate) Arc<Policy>);

/// A binding of a validating or mutating policy, with its selectors parsed. Immutable; any thread.
pub struct celgate_binding(pub(crate) Arc<Binding>);

/// Compiles a policy from the JSON of a ValidatingAdmissionPolicy or MutatingAdmissionPolicy
/// (admissionregistration.k8s.io, any version; v1 if the JSON names none). JSON without a kind is a validating policy.
///
/// An expression that does not compile is no error here. It becomes an evaluation error under the policy's
/// failurePolicy. Returns `CELGATE_STATUS_OK` and a handle to free with `celgate_policy_free`, or
/// `CELGATE_STATUS_INVALID` with a message when the JSON is not a policy. A message that does not fit is cut;
/// `*text_len_out` is its whole length.
///
/// # Safety
/// `json` points to `json_len` readable bytes; `policy_out` to one writable pointer; `text` to `text_cap` writable
/// bytes or is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_policy_new(
    json: *const u8,
    json_len: usize,
    policy_out: *mut *mut celgate_policy,
    text: *mut u8,
    text_cap: usize,
    text_len_out: *mut usize,
) -> celgate_status {
    let read = |json: &[u8]| Ok(celgate_policy(Arc::new(Policy::from_json(json)?)));
    // SAFETY: by this function's contract.
    guard(|| unsafe { raw::from_json(json, json_len, policy_out, text, text_cap, text_len_out, read) })
}

/// As `celgate_policy_new`, for a server that is Kubernetes 1.`minor`. Returns `CELGATE_STATUS_INVALID` with a message
/// when the core does not know that version. `celgate_policy_new` takes the server to be 1.37.
///
/// # Safety
/// As `celgate_policy_new`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_policy_new_for(
    minor: u32,
    json: *const u8,
    json_len: usize,
    policy_out: *mut *mut celgate_policy,
    text: *mut u8,
    text_cap: usize,
    text_len_out: *mut usize,
) -> celgate_status {
    let read = |json: &[u8]| Ok(celgate_policy(Arc::new(Policy::for_version(json, Version::of_server(Some(minor))?)?)));
    // SAFETY: by this function's contract.
    guard(|| unsafe { raw::from_json(json, json_len, policy_out, text, text_cap, text_len_out, read) })
}

/// Returns how often policies with this policy's name were evaluated in this process. An evaluation counts once for
/// each request and distinct param. Returns 0 for NULL.
///
/// # Safety
/// `policy` is NULL or live.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_policy_evaluations(policy: *const celgate_policy) -> u64 {
    let mut evaluations = 0;
    guard_request(|| {
        // SAFETY: by this function's contract.
        if let Some(policy) = unsafe { raw::handle(policy) } {
            evaluations = policy.0.evaluations();
        }
        celgate_status::Ok
    });
    evaluations
}

/// Writes the expressions of a policy that do not compile to `out`, as JSON (docs/reference/abi.md, "Handles").
///
/// Returns `CELGATE_STATUS_OK`; `CELGATE_STATUS_BUFFER_TOO_SMALL` when `out` is too small, to be called again with
/// `*out_len_out` bytes; `CELGATE_STATUS_INVALID` with a message in `out` when `policy` is NULL.
///
/// # Safety
/// `policy` is NULL or live; `out` points to `out_cap` writable bytes or is NULL; `out_len_out` is writable.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_policy_compile_errors(
    policy: *const celgate_policy,
    out: *mut u8,
    out_cap: usize,
    out_len_out: *mut usize,
) -> celgate_status {
    guard(|| {
        // SAFETY: by this function's contract.
        let (policy, mut out) = unsafe { (raw::handle(policy), Buffer::new(out, out_cap, out_len_out)) };
        let policy = policy.ok_or_else(|| "policy is NULL".to_owned());
        out.finish(policy.map(|policy| policy.0.compile_errors_json().into_bytes()))
    })
}

/// Frees a policy; NULL is a no-op. Engines made from it keep what they need.
///
/// # Safety
/// `policy` came from `celgate_policy_new`, no call on it is in progress, and it is not used again.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_policy_free(policy: *mut celgate_policy) {
    guard(|| {
        // SAFETY: by this function's contract.
        unsafe { raw::take(policy) };
        celgate_status::Ok
    });
}

/// Reads a binding from the JSON of a ValidatingAdmissionPolicyBinding or MutatingAdmissionPolicyBinding
/// (admissionregistration.k8s.io, any version; v1 if the JSON names none).
///
/// A selector that does not parse is no error here. It becomes a configuration error where upstream reports one.
/// Returns the same statuses as `celgate_policy_new`.
///
/// # Safety
/// As `celgate_policy_new`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_binding_new(
    json: *const u8,
    json_len: usize,
    binding_out: *mut *mut celgate_binding,
    text: *mut u8,
    text_cap: usize,
    text_len_out: *mut usize,
) -> celgate_status {
    let read = |json: &[u8]| Ok(celgate_binding(Arc::new(Binding::from_json(json)?)));
    // SAFETY: by this function's contract.
    guard(|| unsafe { raw::from_json(json, json_len, binding_out, text, text_cap, text_len_out, read) })
}

/// Frees a binding; NULL is a no-op. Engines made from it keep what they need.
///
/// # Safety
/// `binding` came from `celgate_binding_new`, no call on it is in progress, and it is not used again.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn celgate_binding_free(binding: *mut celgate_binding) {
    guard(|| {
        // SAFETY: by this function's contract.
        unsafe { raw::take(binding) };
        celgate_status::Ok
    });
}
