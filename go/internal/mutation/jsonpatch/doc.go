// Package jsonpatch applies the JSON patch of a MutatingAdmissionPolicy to an object's Go value.
//
// Upstream (k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch) encodes the whole object as JSON, applies the
// patch with json-patch.v4 and decodes the result strictly. Here only the paths that change are copied. The result is
// upstream's; a patch or an object whose outcome is not certain does not fit, and upstream's way has to apply it.
//
// How it works: Compile resolves each path against the object's Go type and decodes each value into the type of its
// place. Apply first reads whether the place exists and what it holds, and copies the way to it only if it changes.
// A place exists if the object's JSON has it, so an empty field with omitempty does not. Operations on what an earlier
// operation of the same patch wrote are applied to that operation's value by Compile, where JSON tells what exists.
// The content of an *unstructured.Unstructured is JSON already.
//
// What upstream's round trip through JSON does to the rest of the object is left to package roundtrip. None of that happens
// if a test operation fails: upstream then returns the given object.
package jsonpatch
