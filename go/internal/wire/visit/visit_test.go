package visit

import (
	"reflect"
	"slices"
	"testing"
)

type name string

type item struct {
	Flag bool
	Name name
}

type sample struct {
	Count  int8
	Items  []*item
	Inner  item
	Values map[int]item
}

func TestVisitsSelectedPartsInOrder(t *testing.T) {
	root := reflect.TypeFor[sample]()
	items, values := root.Field(1).Type, root.Field(3).Type
	invalid := InvalidString(reflect.TypeFor[name](), func(seen *[]any, v reflect.Value) { *seen = append(*seen, v.String()[1:]) })
	names := Field(reflect.TypeFor[item](), 1, invalid)
	empty := func(seen *[]any, v reflect.Value) { *seen = append(*seen, v.Kind()) }
	addresses := MapAddress(values, func(seen *[]any, address uintptr) { *seen = append(*seen, address) })
	visitor := Sequence(
		Field(root, 0, Func(func(seen *[]any, count *int8) { *seen = append(*seen, *count) })),
		Field(root, 1, IfEmpty(items, empty, Slice(items, Pointer(items.Elem(), names)))),
		Field(root, 2, names),
		Field(root, 3, Sequence(IfEmpty(values, empty, nil), nil, addresses)),
	)
	none, one := map[int]item{}, map[int]item{1: {}}
	for _, test := range []struct {
		value sample
		want  []any
	}{
		{sample{}, []any{int8(0)}},
		{sample{Items: make([]*item, 0, 1), Values: none}, []any{int8(0), reflect.Slice, reflect.Map, reflect.ValueOf(none).Pointer()}},
		{
			sample{2, []*item{{Name: "\xffa"}, nil, {Name: "valid"}, {Name: "\xffb"}}, item{Name: "\xffc"}, one},
			[]any{int8(2), "a", "b", "c", reflect.ValueOf(one).Pointer()},
		},
	} {
		var seen []any
		visitor.Visit(&seen, reflect.ValueOf(&test.value).Elem())
		if !slices.Equal(seen, test.want) {
			t.Errorf("%+v: visited %v, want %v", test.value, seen, test.want)
		}
	}
}

func TestOtherTypesAreRefused(t *testing.T) {
	ints := Func(func(*bool, *int) {})
	for name, misuse := range map[string]func(){
		"value":    func() { ints.Visit(nil, reflect.ValueOf(new(int8)).Elem()) },
		"field":    func() { Field(reflect.TypeFor[item](), 0, ints) },
		"element":  func() { Slice(reflect.TypeFor[[]int8](), ints) },
		"array":    func() { Slice(reflect.TypeFor[[2]int](), ints) },
		"pointer":  func() { Pointer(reflect.TypeFor[[]int](), ints) },
		"sequence": func() { Sequence(ints, Func(func(*bool, *int8) {})) },
	} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("no panic")
				}
			}()
			misuse()
		})
	}
}
