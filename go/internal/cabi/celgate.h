// celgate: validating and mutating admission policies, evaluated in Rust. SPDX-License-Identifier: Apache-2.0
//
// Threads: all handles except the scratch are immutable, and any number of threads may use them at once. A scratch
// serves one call at a time. Free a handle when no call on it is in progress. Handles made from it stay valid.
// Memory: inputs are borrowed during the call and never kept. Results are written to the caller's buffer.
// docs/reference/abi.md and docs/reference/record-format.md define the numbers and formats.
//
// "any thread" in a comment means that threads may share the handle without a lock.

#ifndef CELGATE_H
#define CELGATE_H

// Generated from rust/ffi. To change it, edit the Rust source and run: UPDATE_HEADER=1 cargo build

#include <stddef.h>
#include <stdint.h>

// Version of this ABI. Every change to a declaration in the header changes it. Callers must refuse a library with
// another version.
#define CELGATE_ABI_VERSION 5

// No index: a hook without params, or a report entry without a binding.
#define CELGATE_NONE UINT32_MAX

// Flag of `celgate_hook.flags`: the hook's params are namespaced.
#define CELGATE_HOOK_NAMESPACED_PARAMS 1

// The outcome of a call. Values are fixed and never reused.
enum celgate_status
#if defined(__cplusplus) || __STDC_VERSION__ >= 202311L
  : int32_t
#endif // defined(__cplusplus) || __STDC_VERSION__ >= 202311L
 {
  // Done.
  CELGATE_STATUS_OK = 0,
  // The request cannot be decided before its questions are answered.
  CELGATE_STATUS_NEEDS_INPUT = 1,
  // The step budget is used up. Call again to continue.
  CELGATE_STATUS_YIELD = 2,
  // The output is longer than the buffer. It waits in the scratch.
  CELGATE_STATUS_BUFFER_TOO_SMALL = 3,
  // An argument is malformed. The message says how.
  CELGATE_STATUS_INVALID = 4,
  // A bug in the library. Handles stay usable.
  CELGATE_STATUS_PANIC = 5,
};
#ifndef __cplusplus
#if __STDC_VERSION__ >= 202311L
typedef enum celgate_status celgate_status;
#else
typedef int32_t celgate_status;
#endif // __STDC_VERSION__ >= 202311L
#endif // __cplusplus

// A binding of a validating or mutating policy, with its selectors parsed. Immutable; any thread.
typedef struct celgate_binding celgate_binding;

// An immutable snapshot of policies and bindings, or of webhooks; any thread.
typedef struct celgate_engine celgate_engine;

// The variables that expressions may use. Immutable; any thread.
typedef struct celgate_environment celgate_environment;

// A compiled expression. Immutable; any thread.
typedef struct celgate_expression celgate_expression;

// All params of one paramKind at one moment. Immutable; any thread.
typedef struct celgate_params celgate_params;

// The policies or webhooks of an engine that can match one kind of request. Immutable; any thread.
typedef struct celgate_plan celgate_plan;

// A compiled ValidatingAdmissionPolicy or MutatingAdmissionPolicy. Immutable; any thread.
typedef struct celgate_policy celgate_policy;

// The arena, answers and results of one request, reused for later requests. Used by one call at a time.
typedef struct celgate_scratch celgate_scratch;

// A compiled ValidatingWebhook. Immutable; any thread.
typedef struct celgate_webhook celgate_webhook;

// One policy with its bindings, as an argument of `celgate_engine_new`.
typedef struct celgate_hook {
  // The policy; not NULL.
  const struct celgate_policy *policy;
  // Index of its first binding in the array of bindings.
  uint32_t first_binding;
  // Number of its bindings.
  uint32_t bindings;
  // Number of its param set; `CELGATE_NONE` when the policy has no paramKind.
  uint32_t params;
  // Offset of its configuration error in `texts`.
  uint32_t error_offset;
  // Length in bytes of its configuration error; 0 when there is none.
  uint32_t error_len;
  // `CELGATE_HOOK_NAMESPACED_PARAMS` or 0.
  uint32_t flags;
} celgate_hook;

// Totals of this process, over the requests that at least one policy could match.
typedef struct celgate_totals {
  // Number of requests.
  uint64_t requests;
  // Number of policies evaluated. A policy counts once for each request and distinct param.
  uint64_t evaluations;
  // Number of times that an evaluation stopped to ask questions.
  uint64_t questions;
  // Number of times that a long evaluation paused.
  uint64_t yields;
  // Total size of the request records, in bytes.
  uint64_t bytes;
} celgate_totals;

// What an evaluation returns besides its status.
typedef struct celgate_result {
  // Length in bytes of the report, the questions or the error message.
  uint64_t len;
  // Number of policies evaluated in this call. A policy counts once for each distinct param.
  uint64_t evaluations;
} celgate_result;

// CPU time that a profiled request has spent on a policy or webhook.
typedef struct celgate_lap {
  // It includes one reading of the clock.
  uint64_t nanoseconds;
  // Index of the hook. `CELGATE_NONE` stands for no work at all, and so shows what reading the clock takes.
  uint32_t hook;
} celgate_lap;

#ifdef __cplusplus
extern "C" {
#endif // __cplusplus

// Returns the version of the ABI that the library implements. Compare it with `CELGATE_ABI_VERSION` before any other
// call.
uint32_t celgate_abi_version(void);

// Creates an engine of policies. The order of `hooks` is the order in which policies are decided. The bindings of one
// hook follow each other in `bindings`, also in that order.
//
// Returns `CELGATE_STATUS_OK` and a handle to free with `celgate_engine_free`, or `CELGATE_STATUS_INVALID` with a
// message when a handle is NULL or a range lies outside its array.
//
// # Safety
// `hooks` points to `hooks_len` hooks with live policies, `bindings` to `bindings_len` live bindings, `texts` to
// `texts_len` bytes; `engine_out` to one writable pointer; `text` to `text_cap` writable bytes or is NULL.
celgate_status celgate_engine_new(const struct celgate_hook *hooks,
                                  size_t hooks_len,
                                  const struct celgate_binding *const *bindings,
                                  size_t bindings_len,
                                  const uint8_t *texts,
                                  size_t texts_len,
                                  struct celgate_engine **engine_out,
                                  uint8_t *text,
                                  size_t text_cap,
                                  size_t *text_len_out);

// Creates an engine of webhooks, in upstream's order.
//
// Returns `CELGATE_STATUS_OK` and a handle to free with `celgate_engine_free`, or `CELGATE_STATUS_INVALID` with a
// message when a handle is NULL.
//
// # Safety
// `webhooks` points to `webhooks_len` live webhooks; `engine_out` to one writable pointer; `text` to `text_cap`
// writable bytes or is NULL.
celgate_status celgate_engine_of_webhooks(const struct celgate_webhook *const *webhooks,
                                          size_t webhooks_len,
                                          struct celgate_engine **engine_out,
                                          uint8_t *text,
                                          size_t text_cap,
                                          size_t *text_len_out);

// Frees an engine; NULL is a no-op. Plans made from it keep what they need.
//
// # Safety
// `engine` came from `celgate_engine_new`, no call on it is in progress, and it is not used again.
void celgate_engine_free(struct celgate_engine *engine);

// Creates an environment from JSON (docs/reference/abi.md, "Expressions").
//
// Returns `CELGATE_STATUS_OK` and a handle to free with `celgate_environment_free`, or `CELGATE_STATUS_INVALID` with a
// message.
//
// # Safety
// `json` points to `json_len` readable bytes; `environment_out` to one writable pointer; `text` to `text_cap` writable
// bytes or is NULL.
celgate_status celgate_environment_new(const uint8_t *json,
                                       size_t json_len,
                                       struct celgate_environment **environment_out,
                                       uint8_t *text,
                                       size_t text_cap,
                                       size_t *text_len_out);

// Frees an environment; NULL is a no-op. Expressions made from it keep what they need.
//
// # Safety
// `environment` came from `celgate_environment_new`, no call on it is in progress, and it is not used again.
void celgate_environment_free(struct celgate_environment *environment);

// Compiles an expression of any type.
//
// Returns `CELGATE_STATUS_OK` and a handle to free with `celgate_expression_free`, with the expression's static type
// in `text`; or `CELGATE_STATUS_INVALID` with upstream's error message.
//
// # Safety
// `environment` is live; `source` points to `source_len` readable bytes; `expression_out` to one writable pointer;
// `text` to `text_cap` writable bytes or is NULL.
celgate_status celgate_expression_new(const struct celgate_environment *environment,
                                      const uint8_t *source,
                                      size_t source_len,
                                      struct celgate_expression **expression_out,
                                      uint8_t *text,
                                      size_t text_cap,
                                      size_t *text_len_out);

// Frees an expression; NULL is a no-op.
//
// # Safety
// `expression` came from `celgate_expression_new`, no call on it is in progress, and it is not used again.
void celgate_expression_free(struct celgate_expression *expression);

// Writes which parts of `object` and `oldObject` an expression reads, as JSON (docs/reference/abi.md, "Projections").
//
// Returns `CELGATE_STATUS_OK`, or `CELGATE_STATUS_BUFFER_TOO_SMALL` when `*text_len_out` bytes do not fit.
//
// # Safety
// `expression` is live; `text` points to `text_cap` writable bytes; `text_len_out` is writable.
celgate_status celgate_expression_projections(const struct celgate_expression *expression,
                                              uint8_t *text,
                                              size_t text_cap,
                                              size_t *text_len_out);

// Evaluates an expression, or continues with the answers to its questions. `record` has one root for each declared
// variable.
//
// Returns `CELGATE_STATUS_OK` with the result as a line of text (docs/reference/abi.md, "Expressions"),
// `CELGATE_STATUS_NEEDS_INPUT` with questions, `CELGATE_STATUS_INVALID` with a message,
// `CELGATE_STATUS_BUFFER_TOO_SMALL` when the output did not fit in `out` and waits in the scratch, or
// `CELGATE_STATUS_PANIC`.
//
// # Safety
// `expression` is live; `scratch` is live and used by no other call; `record` points to `record_len` readable bytes,
// `answers` to `answers_len`; `out` to `out_cap` writable bytes; `out_len_out` is writable.
celgate_status celgate_expression_evaluate(const struct celgate_expression *expression,
                                           struct celgate_scratch *scratch,
                                           const uint8_t *record,
                                           size_t record_len,
                                           const uint8_t *answers,
                                           size_t answers_len,
                                           uint64_t cost_limit,
                                           uint8_t *out,
                                           size_t out_cap,
                                           size_t *out_len_out);

// Reads a ValidatingAdmissionPolicy or a ValidatingAdmissionPolicyBinding of any API version, and writes what was read
// to `out` as JSON (docs/reference/abi.md, "Objects").
//
// Returns `CELGATE_STATUS_OK` with the JSON; `CELGATE_STATUS_BUFFER_TOO_SMALL` when `out` is too small, to be called
// again with `*out_len_out` bytes; `CELGATE_STATUS_INVALID` with a message in `out` when the input is not such an
// object. A message that does not fit is cut; `*out_len_out` is its whole length.
//
// # Safety
// `json` points to `json_len` readable bytes; `out` to `out_cap` writable bytes or is NULL; `out_len_out` is writable.
celgate_status celgate_object_read(const uint8_t *json,
                                   size_t json_len,
                                   uint8_t *out,
                                   size_t out_cap,
                                   size_t *out_len_out);

// Creates a param set from a previous one (NULL for none) and a batch of changes (docs/reference/abi.md, "Param batches"). Both
// sets share the params that did not change.
//
// Returns `CELGATE_STATUS_OK` and a handle to free with `celgate_params_free`, or `CELGATE_STATUS_INVALID` with a
// message when the batch is malformed.
//
// # Safety
// `previous` is NULL or live; `batch` points to `batch_len` readable bytes; `params_out` to one writable pointer;
// `text` to `text_cap` writable bytes or is NULL.
celgate_status celgate_params_new(const struct celgate_params *previous,
                                  const uint8_t *batch,
                                  size_t batch_len,
                                  struct celgate_params **params_out,
                                  uint8_t *text,
                                  size_t text_cap,
                                  size_t *text_len_out);

// Frees a param set; NULL is a no-op.
//
// # Safety
// `params` came from `celgate_params_new`, no call on it is in progress, and it is not used again.
void celgate_params_free(struct celgate_params *params);

// Returns the totals.
struct celgate_totals celgate_read_totals(void);

// Creates the plan for one kind of request. `key` and the result in `info` are JSON (docs/reference/abi.md, "Plan").
//
// Returns `CELGATE_STATUS_OK` with a handle to free with `celgate_plan_free`; `CELGATE_STATUS_BUFFER_TOO_SMALL`
// without a handle when `info` is too small for `*info_len_out` bytes; `CELGATE_STATUS_INVALID` with a message in
// `info` when the key is malformed.
//
// # Safety
// `engine` is live; `key` points to `key_len` readable bytes; `plan_out` to one writable pointer; `info` to `info_cap`
// writable bytes.
celgate_status celgate_plan_new(const struct celgate_engine *engine,
                                const uint8_t *key,
                                size_t key_len,
                                struct celgate_plan **plan_out,
                                uint8_t *info,
                                size_t info_cap,
                                size_t *info_len_out);

// Frees a plan; NULL is a no-op.
//
// # Safety
// `plan` came from `celgate_plan_new`, no call on it is in progress, and it is not used again.
void celgate_plan_free(struct celgate_plan *plan);

// Decides one request, or continues with the answers to its questions (docs/reference/abi.md, "Evaluate"). May return every
// status.
//
// `params[i]` is the current param set with number i, or NULL when that set has not synced. `result_out->len` is the
// length of the output, also when it did not fit in `out`.
//
// # Safety
// `plan` is live; `scratch` is live and used by no other call; `request` points to `request_len` readable bytes,
// `answers` to `answers_len`; `params` to `params_len` pointers, each NULL or live; `out` to `out_cap` writable bytes;
// `result_out` to one writable result.
celgate_status celgate_plan_evaluate(const struct celgate_plan *plan,
                                     struct celgate_scratch *scratch,
                                     const uint8_t *request,
                                     size_t request_len,
                                     const struct celgate_params *const *params,
                                     size_t params_len,
                                     const uint8_t *answers,
                                     size_t answers_len,
                                     uint8_t *out,
                                     size_t out_cap,
                                     struct celgate_result *result_out);

// Compiles a policy from the JSON of a ValidatingAdmissionPolicy or MutatingAdmissionPolicy
// (admissionregistration.k8s.io, any version; v1 if the JSON names none). JSON without a kind is a validating policy.
//
// An expression that does not compile is no error here. It becomes an evaluation error under the policy's
// failurePolicy. Returns `CELGATE_STATUS_OK` and a handle to free with `celgate_policy_free`, or
// `CELGATE_STATUS_INVALID` with a message when the JSON is not a policy. A message that does not fit is cut;
// `*text_len_out` is its whole length.
//
// # Safety
// `json` points to `json_len` readable bytes; `policy_out` to one writable pointer; `text` to `text_cap` writable
// bytes or is NULL.
celgate_status celgate_policy_new(const uint8_t *json,
                                  size_t json_len,
                                  struct celgate_policy **policy_out,
                                  uint8_t *text,
                                  size_t text_cap,
                                  size_t *text_len_out);

// As `celgate_policy_new`, for a server that is Kubernetes 1.`minor`. Returns `CELGATE_STATUS_INVALID` with a message
// when the core does not know that version. `celgate_policy_new` takes the server to be 1.37.
//
// # Safety
// As `celgate_policy_new`.
celgate_status celgate_policy_new_for(uint32_t minor,
                                      const uint8_t *json,
                                      size_t json_len,
                                      struct celgate_policy **policy_out,
                                      uint8_t *text,
                                      size_t text_cap,
                                      size_t *text_len_out);

// Returns how often policies with this policy's name were evaluated in this process. An evaluation counts once for
// each request and distinct param. Returns 0 for NULL.
//
// # Safety
// `policy` is NULL or live.
uint64_t celgate_policy_evaluations(const struct celgate_policy *policy);

// Writes the expressions of a policy that do not compile to `out`, as JSON (docs/reference/abi.md, "Handles").
//
// Returns `CELGATE_STATUS_OK`; `CELGATE_STATUS_BUFFER_TOO_SMALL` when `out` is too small, to be called again with
// `*out_len_out` bytes; `CELGATE_STATUS_INVALID` with a message in `out` when `policy` is NULL.
//
// # Safety
// `policy` is NULL or live; `out` points to `out_cap` writable bytes or is NULL; `out_len_out` is writable.
celgate_status celgate_policy_compile_errors(const struct celgate_policy *policy,
                                             uint8_t *out,
                                             size_t out_cap,
                                             size_t *out_len_out);

// Frees a policy; NULL is a no-op. Engines made from it keep what they need.
//
// # Safety
// `policy` came from `celgate_policy_new`, no call on it is in progress, and it is not used again.
void celgate_policy_free(struct celgate_policy *policy);

// Reads a binding from the JSON of a ValidatingAdmissionPolicyBinding or MutatingAdmissionPolicyBinding
// (admissionregistration.k8s.io, any version; v1 if the JSON names none).
//
// A selector that does not parse is no error here. It becomes a configuration error where upstream reports one.
// Returns the same statuses as `celgate_policy_new`.
//
// # Safety
// As `celgate_policy_new`.
celgate_status celgate_binding_new(const uint8_t *json,
                                   size_t json_len,
                                   struct celgate_binding **binding_out,
                                   uint8_t *text,
                                   size_t text_cap,
                                   size_t *text_len_out);

// Frees a binding; NULL is a no-op. Engines made from it keep what they need.
//
// # Safety
// `binding` came from `celgate_binding_new`, no call on it is in progress, and it is not used again.
void celgate_binding_free(struct celgate_binding *binding);

// Ends the scratch's request as `celgate_scratch_reset` does, and has the next request measure its CPU time for each policy
// or webhook. Its report is the same.
//
// # Safety
// `scratch` is NULL or live and used by no other call.
void celgate_scratch_profile(struct celgate_scratch *scratch);

// Moves what a profiled request has measured so far to `out`, and returns the number of laps. If that is `out_cap`, more may
// be waiting. A hook can have several laps.
//
// # Safety
// `scratch` is NULL or live and used by no other call; `out` points to `out_cap` writable laps.
size_t celgate_scratch_take_laps(struct celgate_scratch *scratch,
                                 struct celgate_lap *out,
                                 size_t out_cap);

// Creates a scratch, to be freed with `celgate_scratch_free`. Returns `CELGATE_STATUS_OK`.
//
// # Safety
// `scratch_out` points to one writable pointer.
celgate_status celgate_scratch_new(struct celgate_scratch **scratch_out);

// Ends the scratch's request, whether decided or abandoned. The scratch is then ready for another one.
//
// # Safety
// `scratch` is NULL or live and used by no other call.
void celgate_scratch_reset(struct celgate_scratch *scratch);

// Has the next `celgate_plan_evaluate` continue the request after a mutation, with the same plan and params and a record
// of the changed object. `mutation` is its index among the mutations of the last report. The next report ends with the
// next mutation that applies.
//
// Returns `CELGATE_STATUS_OK`, or `CELGATE_STATUS_INVALID` when the last call has reported no such mutation.
//
// # Safety
// `scratch` is NULL or live and used by no other call.
celgate_status celgate_scratch_rewind(struct celgate_scratch *scratch,
                                      size_t mutation);

// Copies the output that did not fit in the last `celgate_plan_evaluate`, and returns the status that this call would
// have had.
//
// Returns `CELGATE_STATUS_BUFFER_TOO_SMALL` again when the output still does not fit, `CELGATE_STATUS_INVALID` when
// none is waiting.
//
// # Safety
// `scratch` is live and used by no other call; `out` points to `out_cap` writable bytes; `out_len_out` is writable.
celgate_status celgate_scratch_result(struct celgate_scratch *scratch,
                                      uint8_t *out,
                                      size_t out_cap,
                                      size_t *out_len_out);

// Frees a scratch; NULL is a no-op.
//
// # Safety
// `scratch` came from `celgate_scratch_new`, no call on it is in progress, and it is not used again.
void celgate_scratch_free(struct celgate_scratch *scratch);

// Checks a policy's expressions against the types that its resource rules name. `json` and the result in `out` are
// JSON (docs/reference/abi.md, "Type checking").
//
// Returns `CELGATE_STATUS_OK` with the warnings; `CELGATE_STATUS_BUFFER_TOO_SMALL` when `out` is too small, to be
// called again with `*out_len_out` bytes; `CELGATE_STATUS_INVALID` with a message in `out` when the JSON is malformed.
//
// # Safety
// `json` points to `json_len` readable bytes; `out` to `out_cap` writable bytes or is NULL; `out_len_out` is writable.
celgate_status celgate_type_check(const uint8_t *json,
                                  size_t json_len,
                                  uint8_t *out,
                                  size_t out_cap,
                                  size_t *out_len_out);

// Compiles a webhook from the JSON of a v1 ValidatingWebhook (an entry of a ValidatingWebhookConfiguration) with the
// API's defaults applied.
//
// A match condition or selector that does not compile is no error here. It becomes an error where upstream reports
// one. Returns the same statuses as `celgate_policy_new`.
//
// # Safety
// As `celgate_policy_new`.
celgate_status celgate_webhook_new(const uint8_t *json,
                                   size_t json_len,
                                   struct celgate_webhook **webhook_out,
                                   uint8_t *text,
                                   size_t text_cap,
                                   size_t *text_len_out);

// As `celgate_webhook_new`, for a server that is Kubernetes 1.`minor` (see `celgate_policy_new_for`).
//
// # Safety
// As `celgate_policy_new`.
celgate_status celgate_webhook_new_for(uint32_t minor,
                                       const uint8_t *json,
                                       size_t json_len,
                                       struct celgate_webhook **webhook_out,
                                       uint8_t *text,
                                       size_t text_cap,
                                       size_t *text_len_out);

// Frees a webhook; NULL is a no-op. Engines made from it keep what they need.
//
// # Safety
// `webhook` came from `celgate_webhook_new`, no call on it is in progress, and it is not used again.
void celgate_webhook_free(struct celgate_webhook *webhook);

#ifdef __cplusplus
}  // extern "C"
#endif  // __cplusplus

#endif  /* CELGATE_H */
