package apiserver

import (
	"bytes"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"sync"
	"unicode"

	"k8s.io/apimachinery/pkg/runtime"
	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
)

// enableCBOR makes the handlers that are created afterwards accept CBOR. It reports whether the emulated version has it.
var enableCBOR = sync.OnceValue(func() bool {
	return utilfeature.DefaultMutableFeatureGate.SetFromMap(map[string]bool{string(features.CBORServingAndStorage): true}) == nil
})

// withCBOR adds CBOR to the media types of a built-in group.
type withCBOR struct {
	runtime.NegotiatedSerializer
	cbor runtime.SerializerInfo
}

// SupportedMediaTypes implements runtime.NegotiatedSerializer.
func (w withCBOR) SupportedMediaTypes() []runtime.SerializerInfo {
	return append(slices.Clip(w.NegotiatedSerializer.SupportedMediaTypes()), w.cbor)
}

// asCBOR returns an apply patch in CBOR, or nil unless the server is certain to decode the same object from it. Clients send
// JSON, which the server parses twice as YAML. For a CRD, that takes longer than its validation.
func asCBOR(patch []byte) []byte {
	var object map[string]any
	if len(patch) > maxBody || utiljson.Unmarshal(patch, &object) != nil || object == nil || !survivesYAML(object, 0) {
		return nil
	}
	// This rules out duplicate keys, and the escapes and white space that YAML lacks.
	if canonical, err := json.Marshal(object); err != nil || !bytes.Equal(canonical, bytes.TrimSuffix(patch, []byte("\n"))) {
		return nil
	}
	encoded, err := cbor.Marshal(object)
	if err != nil || len(encoded) > maxBody {
		return nil
	}
	return encoded
}

const (
	// maxPlainKey is the length of a key that stays within YAML's limit of 1024 characters, even if all are escaped.
	maxPlainKey = 160
	// maxPlainDepth is far below the limits of all decoders.
	maxPlainDepth = 1000
)

// survivesYAML reports whether a YAML parser is certain to read a value from its JSON.
func survivesYAML(value any, depth int) bool {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			if len(key) > maxPlainKey || !isPlainText(key) || !survivesYAML(inner, depth+1) {
				return false
			}
		}
	case []any:
		for _, element := range value {
			if !survivesYAML(element, depth+1) {
				return false
			}
		}
	case string:
		return isPlainText(value)
	case float64:
		return value != math.Trunc(value) // it may become an integer
	}
	return depth < maxPlainDepth
}

// isPlainText is false for the control characters that JSON does not escape. YAML rejects them, or takes them for line breaks.
func isPlainText(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r > '~' && !unicode.IsGraphic(r) })
}
