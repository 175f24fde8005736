package explain

import (
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apiserver/pkg/cel/mutation"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/taint"
)

// operation is a JSON patch operation that an expression returns.
type operation struct {
	Op    string          `json:"op"`
	Path  string          `json:"path"`
	From  string          `json:"from,omitempty"`
	Value json.RawMessage `json:"value,omitempty"`
}

// operationsOf returns the operations of a JSON patch, or nil for other values.
func operationsOf(r *taint.Redactor, value ref.Val, tainted bool) (operations []operation) {
	list, ok := value.(traits.Lister)
	if !ok {
		return nil
	}
	for elements := list.Iterator(); elements.HasNext() == types.True; {
		patch, ok := elements.Next().(*mutation.JSONPatchVal)
		if !ok {
			return nil
		}
		op := operation{Op: r.Text(patch.Op, tainted), Path: r.Text(patch.Path, tainted), From: r.Text(patch.From, tainted)}
		if patch.Val != nil {
			converted, err := patch.Val.ConvertToNative(reflect.TypeFor[*structpb.Value]())
			if err != nil {
				return nil
			}
			if op.Value, err = json.Marshal(r.Tree(converted.(*structpb.Value).AsInterface(), tainted)); err != nil {
				return nil
			}
		}
		operations = append(operations, op)
	}
	return operations
}

// maxText is the length at which values are truncated.
const maxText = 120

// textOf returns a redacted value as JSON, or "" if it has no JSON form, such as an authorizer.
func textOf(r *taint.Redactor, value ref.Val, tainted bool) string {
	var content any
	if operations := operationsOf(r, value, tainted); operations != nil {
		content = operations
	} else if converted, err := value.ConvertToNative(reflect.TypeFor[*structpb.Value]()); err == nil {
		content = r.Tree(converted.(*structpb.Value).AsInterface(), tainted)
	} else if list, ok := value.(traits.Lister); ok {
		return fmt.Sprintf("a list of %v", list.Size().Value())
	} else if _, none := value.Value().(*types.Err); none {
		return "" // an authorizer
	} else if printable, ok := value.Value().(fmt.Stringer); ok {
		content = r.Text(printable.String(), tainted)
	} else {
		return ""
	}
	text, err := json.Marshal(content)
	if err != nil {
		return ""
	}
	if runes := []rune(string(text)); len(runes) > maxText {
		return string(runes[:maxText]) + "…"
	}
	return string(text)
}
