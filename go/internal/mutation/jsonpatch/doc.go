// Package jsonpatch applies the JSON patch of a MutatingAdmissionPolicy to an object's Go value.
//
// Upstream (k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch) encodes the whole object as JSON, applies the patch
// with json-patch.v4 and decodes the result strictly. This package copies only the paths that change, with the same result. If
// the result for a patch or an object is not certain, the caller must apply the patch with json-patch.
//
// How it works: Compile resolves each path against the object's Go type and decodes each value into the type of its target.
// Apply first checks whether the target exists and what it holds, and copies the path to it only if it changes. A target exists
// if it appears in the object's JSON, so an empty field with omitempty does not. If an operation targets something that an
// earlier operation of the same patch wrote, Compile applies it to that operation's JSON value, where existence is explicit.
// The content of an *unstructured.Unstructured is already JSON.
//
// Package roundtrip reproduces the effects of upstream's JSON round trip on the rest of the object. There are none if a test
// operation fails: upstream then returns the given object.
package jsonpatch
