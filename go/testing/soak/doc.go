// Package soak runs celgate's plugins for policies under load while everything that they read changes: policies, bindings,
// params, namespaces and the kinds that are served. It compares every answer with upstream's.
//
// # How answers are compared
//
// A recorder and a replayer have a cluster each (harness.State). Both clusters begin equal and get the same changes.
//
// The recorder works ahead. It applies a change in parts, and after each part it records how upstream's dispatcher
// answers a fixed set of requests. An episode is a number of changes together with these requests and answers.
//
// The replayer applies the changes of an episode to its own cluster. celgate's plugin runs there as in a server, with
// its own policy source, informer handlers and timers. Meanwhile workers send the recorded requests. No lock keeps
// requests and changes apart. A worker notes the state in which a request began, and the one in which it ended.
//
//   - Between changes, when the plugin has refreshed, only upstream's answer in that state is right.
//   - While a part of a change is applied, upstream's answer before the part or after it is right.
//   - When a worker has seen the answer after a part, the one before it is wrong from then on.
//
// No request may meet two parts, or the second rule would allow too much. So the next part waits until all requests
// have ended that began before the last part was done.
//
// Changes have parts because a cluster shows them in parts. Listers see a namespace before it is seen as a param. A
// custom object appears in one version of its kind after the other. A new object can be read by its name before
// informers list it.
//
// There are two exceptions:
//
//   - No request runs while discovery changes, because a request uses discovery for each param that it fetches.
//     Requests run again while the plugin takes the change over.
//   - Changes that informers have not heard of are made only to objects that informers do not know. While the informer
//     of a paramKind starts, celgate reads a named param from the API server and so sees a change before upstream does
//     (docs/reference/differences.md, kubernetes#141367).
//
// Half of the requests go to the plugin for MutatingAdmissionPolicies, and their answer includes the changed object. They make
// one pass only, because the cluster may change before a second one. Upstream makes some of their errors in the random order
// of Go maps, so these are compared without it.
//
// # What else is checked
//
//   - Memory does not grow. After each round, both clusters return to their first content. Then the run measures what
//     is allocated in Go's heap after a collection and in the C heap (the core), the process's resident memory, and the
//     handles of the C ABI. It resets metrics first, as they keep the name of every policy that ever existed. The
//     verdict is the slope over the last two thirds of the run. It is computed from the minimum of each of four
//     windows. Runs that judge less than 15 minutes find only large leaks. Long runs first send objects of every
//     built-in kind, as the schemas of kinds are cached.
//   - After the plugin has ended, there are as many handles and goroutines as before it began.
//   - In plain builds, p99.9 with changes is at most twice that without. For this some episodes are measured: upstream
//     pauses, one processor is left to the changes, and the same workers are timed with and without changes. They send
//     requests only to the plugin for ValidatingAdmissionPolicies.
//   - Planted bugs are found (`make soak-mutants`). condition-errors-uncounted is the exception, as it changes only a
//     metric.
//   - The run tests something. It fails if few changes change an answer, or if no request ran while its answer changed.
//
// `make soak-race` adds the race detector. `make soak-asan` adds AddressSanitizer, and garbage collections between
// reading a handle and using it (build tag gcstress).
package soak
