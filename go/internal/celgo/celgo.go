// Package celgo gives tests what they need of cel-go and of upstream's activation. Both differ between versions of Kubernetes.
package celgo

import (
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apiserver/pkg/cel/common"
)

// These are cel-go's types of the same names.
type (
	Val    = ref.Val
	Null   = types.Null
	Bool   = types.Bool
	Int    = types.Int
	Uint   = types.Uint
	Double = types.Double
	String = types.String
	Err    = types.Err
	Mapper = traits.Mapper
	Lister = traits.Lister
)

// ValueOf converts a Go value as cel-go's default adapter does.
func ValueOf(value any) Val { return types.DefaultTypeAdapter.NativeToValue(value) }

// Object returns object or oldObject as upstream's activation has it.
func Object(object any) any {
	if custom, ok := object.(*unstructured.Unstructured); ok {
		return ValueOf(custom.Object)
	}
	return Input(object)
}

// Input returns a param, a request or a namespace as upstream's activation has it.
func Input(value any) any { return common.SchemalessTypedToVal(value) }

// UnsupportedConversion is the text of cel-go's error for a Go value that it cannot convert.
func UnsupportedConversion(value any) string {
	return types.UnsupportedRefValConversionErr(value).(*Err).String()
}
