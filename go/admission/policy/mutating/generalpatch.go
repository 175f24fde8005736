package mutating

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	rfc6902 "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	jsonserializer "k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"

	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
	"github.com/celgate/celgate/go/internal/mutation/partial"
	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// generalPatch applies a patch with upstream's libraries. Unlike a change, it handles every patch and has upstream's errors, but
// it serializes the object that it is given.
type generalPatch interface {
	// trip returns the round trip that upstream performs to apply the patch.
	trip() roundtrip.Trip
	// selection returns the fields that the patch can read or change, or nil if it needs the whole object.
	selection() partial.Selection
	// patch returns a patched copy of target, which is o's content or a part of it. It returns target if a test operation fails.
	patch(o *object, target runtime.Object) (runtime.Object, error)
}

// configuration is an apply configuration.
type configuration map[string]any

func (configuration) trip() roundtrip.Trip { return roundtrip.Structured }

func (c configuration) selection() partial.Selection { return partial.OfConfiguration(c) }

// patch mirrors the end of upstream's applyConfigPatcher.Patch.
func (c configuration) patch(o *object, target runtime.Object) (runtime.Object, error) {
	// The result shares memory with the configuration, which is cached.
	applied := &unstructured.Unstructured{Object: mapLeaves(map[string]any(c), func(leaf any) any { return leaf }).(map[string]any)}
	applied.SetGroupVersionKind(target.GetObjectKind().GroupVersionKind())
	result, err := patch.ApplyStructuredMergeDiff(o.converter, target, applied)
	if err != nil {
		return nil, fmt.Errorf("error applying patch: %w", err)
	}
	return result, nil
}

// operations are a JSON patch.
type operations []jsonpatch.Operation

func (operations) trip() roundtrip.Trip { return roundtrip.JSON }

func (ops operations) selection() partial.Selection {
	s := partial.Selection{}
	for _, op := range ops {
		if !s.AddPointer(op.Path) || op.From != "" && !s.AddPointer(op.From) {
			return nil
		}
	}
	return s
}

// patch mirrors the end of upstream's jsonPatcher.Patch, and also recovers from panics.
func (ops operations) patch(o *object, target runtime.Object) (_ runtime.Object, err error) {
	defer jsonpatch.RecoverAsError(&err)
	encoded, err := ops.encode()
	if err != nil {
		return nil, err
	}
	creater := o.interfaces.GetObjectCreater()
	serializer := jsonserializer.NewSerializerWithOptions(
		jsonserializer.DefaultMetaFactory, creater, o.interfaces.GetObjectTyper(), jsonserializer.SerializerOptions{Strict: true},
	)
	document, err := runtime.Encode(serializer, target)
	if err != nil {
		return nil, fmt.Errorf("failed to create JSON patch: %w", err)
	}
	if document, err = encoded.Apply(document); errors.Is(err, rfc6902.ErrTestFailed) {
		return target, nil
	} else if err != nil {
		return nil, fmt.Errorf("JSON Patch: %w", err)
	}
	var result runtime.Object = &unstructured.Unstructured{}
	if _, custom := target.(*unstructured.Unstructured); !custom {
		if result, err = creater.New(o.VersionedKind); err != nil {
			return nil, apierrors.NewInternalError(err)
		}
	}
	if result, _, err = serializer.Decode(document, nil, result); err != nil {
		return nil, apierrors.NewInternalError(err)
	}
	return result, nil
}

func (ops operations) encode() (rfc6902.Patch, error) {
	quote := func(text string) *json.RawMessage { return new(json.RawMessage(strconv.Quote(text))) }
	encoded := make(rfc6902.Patch, len(ops))
	for i, op := range ops {
		encoded[i] = rfc6902.Operation{"op": quote(op.Op), "path": quote(op.Path)}
		if op.From != "" {
			encoded[i]["from"] = quote(op.From)
		}
		if op.HasValue {
			value, err := json.Marshal(op.Value)
			if err != nil {
				return nil, err
			}
			encoded[i]["value"] = new(json.RawMessage(value))
		}
	}
	return encoded, nil
}
