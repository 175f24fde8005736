// Package dispatch is what the admission plugins share to decide a request with the core: a plan for each kind of
// request (Key, Cache, Plan), the request's record (Request), and the evaluation, which answers the core's
// questions (Evaluator). Some requests are profiled, to tell the time of each policy (Sampler).
package dispatch
