package wire

import (
	"reflect"
	"testing"
)

func TestZeroProbeAgreesWithReflection(t *testing.T) {
	type fields struct {
		Flag    bool
		Text    string
		List    []int
		Map     map[int]int
		Pointer *int
	}
	probe := NewZeroProbe(reflect.TypeFor[fields]())
	for i := range 5 {
		probe.Add(i, i)
		probe.Add(64+i, i)
	}
	const zeros = 0b11110 // a bool is not probed
	for _, value := range []fields{
		{}, {Flag: true}, {Text: "a"}, {Text: "ab"[1:1]}, {List: []int{}}, {List: []int{0}}, {Map: map[int]int{}}, {Pointer: new(0)},
	} {
		v, want := reflect.ValueOf(&value).Elem(), uint64(zeros)
		for i := range v.NumField() {
			if !v.Field(i).IsZero() {
				want &^= 1 << i
			}
		}
		if got := probe.Zeros(v); got != want {
			t.Errorf("%#v: %b, want %b", value, got, want)
		}
	}
	if probe.Zeros(reflect.ValueOf(fields{})) != 0 || probe.Zeros(reflect.ValueOf(&struct{}{}).Elem()) != 0 {
		t.Error("the probe reads a value that has no address, or another type")
	}
}
