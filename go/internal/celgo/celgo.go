// Package celgo gives tests of the plugins' packages what they need of cel-go. Its import path differs between versions of
// Kubernetes, and those packages must be the same for all versions.
package celgo

import (
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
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

// UnsupportedConversion is the text of cel-go's error for a Go value that it cannot convert.
func UnsupportedConversion(value any) string {
	return types.UnsupportedRefValConversionErr(value).(*Err).String()
}
