//! The C ABI of celgate (docs/reference/abi.md).
//!
//! This is the only crate with `unsafe`. Only [`raw`] turns C memory into Rust references. The body of every exported
//! function runs inside [`guard`]. Nothing here keeps a pointer that C passed in. All handles except the scratch are
//! immutable and may be used from any thread.
#![deny(unsafe_op_in_unsafe_fn)]
#![expect(unsafe_code, reason = "this crate is the boundary to C")]
#![expect(non_camel_case_types, reason = "C's naming of types")]
#![warn(clippy::undocumented_unsafe_blocks, clippy::missing_safety_doc)]
#![cfg_attr(test, allow(clippy::unwrap_used, clippy::panic, reason = "a test that cannot go on has failed"))]

mod engine;
mod expression;
mod guard;
mod object;
mod params;
mod plan;
mod policy;
mod profile;
mod raw;
mod scratch;
mod status;
mod typecheck;
mod webhook;

pub use engine::{celgate_engine, celgate_engine_free, celgate_engine_new, celgate_engine_of_webhooks, celgate_hook};
pub use expression::{
    celgate_environment, celgate_environment_free, celgate_environment_new, celgate_expression,
    celgate_expression_evaluate, celgate_expression_free, celgate_expression_new, celgate_expression_projections,
};
pub use object::celgate_object_read;
pub use params::{celgate_params, celgate_params_free, celgate_params_new};
pub use plan::{
    celgate_plan, celgate_plan_evaluate, celgate_plan_free, celgate_plan_new, celgate_read_totals, celgate_result,
    celgate_totals,
};
pub use policy::{
    celgate_binding, celgate_binding_free, celgate_binding_new, celgate_policy, celgate_policy_compile_errors,
    celgate_policy_evaluations, celgate_policy_free, celgate_policy_new, celgate_policy_new_for,
};
pub use profile::{celgate_lap, celgate_scratch_profile, celgate_scratch_take_laps};
pub use scratch::{
    celgate_scratch, celgate_scratch_free, celgate_scratch_new, celgate_scratch_reset, celgate_scratch_result,
    celgate_scratch_rewind,
};
pub use status::celgate_status;
pub use typecheck::celgate_type_check;
pub use webhook::{celgate_webhook, celgate_webhook_free, celgate_webhook_new, celgate_webhook_new_for};

/// Version of this ABI. Every change to a declaration in the header changes it. Callers must refuse a library with
/// another version.
pub const CELGATE_ABI_VERSION: u32 = 5;

/// No index: a hook without params, or a report entry without a binding.
pub const CELGATE_NONE: u32 = u32::MAX;

/// Flag of `celgate_hook.flags`: the hook's params are namespaced.
pub const CELGATE_HOOK_NAMESPACED_PARAMS: u32 = 1;

/// Returns the version of the ABI that the library implements. Compare it with `CELGATE_ABI_VERSION` before any other
/// call.
#[unsafe(no_mangle)]
pub extern "C" fn celgate_abi_version() -> u32 {
    CELGATE_ABI_VERSION
}

#[cfg(not(panic = "unwind"))]
compile_error!("CELGATE_STATUS_PANIC is meaningless with panic=abort");
