package answer

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// Difference is a field in which a value differs from a base. Fields are named by their place in the base, so that the differences
// of several values from one base can be compared.
type Difference struct {
	// Part is the part of an answer that has the field. Unlike the field's path, it quotes nothing of an object.
	Part string
	path string
	// renamedIn is the path of a map if the field is a new key of it, and the map has also lost a key.
	renamedIn string
}

// Unordered is a list whose order has no meaning.
type Unordered []any

// Diff returns the fields in which other differs from base, by the rules of reflect.DeepEqual. The position of a list's element, the
// size of a map and the characters of a text in any order count as fields, too. They tell a reordered value from another value.
func Diff(part string, base, other any) []Difference {
	d := differ{part: part}
	d.values(part, base, other)
	return d.found
}

// Without removes the differences in fields that are among varying. Both must be differences from the same base.
func Without(differences, varying []Difference) []Difference {
	paths, renamed := map[string]bool{}, map[string]bool{}
	for _, field := range varying {
		paths[field.path] = true
		if field.renamedIn != "" {
			renamed[field.renamedIn] = true
		}
	}
	return slices.DeleteFunc(differences, func(field Difference) bool { return paths[field.path] || renamed[field.renamedIn] })
}

// Parts returns the parts that differ.
func Parts(differences []Difference) (parts []string) {
	for _, field := range differences {
		if !slices.Contains(parts, field.Part) {
			parts = append(parts, field.Part)
		}
	}
	return parts
}

type differ struct {
	part  string
	found []Difference
}

func (d *differ) add(path string) { d.found = append(d.found, Difference{Part: d.part, path: path}) }

func (d *differ) values(path string, base, other any) {
	if reflect.DeepEqual(base, other) {
		return
	}
	a, b := reflect.ValueOf(base), reflect.ValueOf(other)
	switch kind := a.Kind(); {
	case reflect.TypeOf(base) != reflect.TypeOf(other):
		d.add(path)
	case kind == reflect.Pointer && !a.IsNil() && !b.IsNil():
		d.values(path, a.Elem().Interface(), b.Elem().Interface())
	case kind == reflect.Struct && isExported(a.Type()):
		for i := range a.NumField() {
			d.values(path+"."+a.Type().Field(i).Name, a.Field(i).Interface(), b.Field(i).Interface())
		}
	case kind == reflect.String:
		d.texts(path, []byte(a.String()), []byte(b.String()))
	case kind == reflect.Slice && a.Type().Elem().Kind() == reflect.Uint8:
		d.texts(path, a.Bytes(), b.Bytes())
	case kind == reflect.Slice && a.Len()+b.Len() > 0:
		d.lists(path, a, b)
	case kind == reflect.Map && a.Len()+b.Len() > 0:
		d.maps(path, a, b)
	default:
		d.add(path)
	}
}

// isExported reports whether all fields of a struct are. Other structs, such as a quantity, are compared as a whole.
func isExported(t reflect.Type) bool {
	for field := range t.Fields() {
		if !field.IsExported() {
			return false
		}
	}
	return true
}

func (d *differ) texts(path string, base, other []byte) {
	d.add(path)
	if countBytes(base) != countBytes(other) {
		d.add(path + " characters")
	}
}

func countBytes(text []byte) (counts [256]int) {
	for _, b := range text {
		counts[b]++
	}
	return counts
}

func (d *differ) maps(path string, base, other reflect.Value) {
	pathOf := func(key reflect.Value) string { return fmt.Sprintf("%s[%#v]", path, key) }
	var renamedIn string
	for key, value := range base.Seq2() {
		if otherValue := other.MapIndex(key); otherValue.IsValid() {
			d.values(pathOf(key), value.Interface(), otherValue.Interface())
		} else {
			d.add(pathOf(key))
			renamedIn = path
		}
	}
	for key := range other.Seq() {
		if !base.MapIndex(key).IsValid() {
			d.found = append(d.found, Difference{Part: d.part, path: pathOf(key), renamedIn: renamedIn})
		}
	}
	if base.Len() != other.Len() {
		d.add(path + " size")
	}
}

// lists pairs equal elements wherever they are, and the remaining ones in their order. Otherwise a wrong element could hide among
// elements that change places.
func (d *differ) lists(path string, base, other reflect.Value) {
	pathOf := func(i int) string { return fmt.Sprintf("%s[%d]", path, i) }
	baseTexts, otherTexts := elementTexts(base), elementTexts(other)
	partners, surplus := pairEqual(baseTexts, otherTexts)
	first := map[string]int{}
	for i, text := range slices.Backward(baseTexts) {
		first[text] = i
	}
	for i, partner := range partners {
		switch {
		case partner == noPartner && len(surplus) == 0:
			d.add(pathOf(i))
			continue
		case partner == noPartner:
			partner, surplus = surplus[0], surplus[1:]
		case partner != i && base.Type() != reflect.TypeFor[Unordered]():
			d.add(pathOf(first[baseTexts[i]]) + " position") // it does not matter which of several equal elements has moved
		}
		d.values(pathOf(i), base.Index(i).Interface(), other.Index(partner).Interface())
	}
	for i := range surplus {
		d.add(pathOf(len(partners) + i))
	}
}

// elementTexts returns the JSON of each element. The texts only choose pairs, so an error does no harm.
func elementTexts(list reflect.Value) []string {
	texts := make([]string, list.Len())
	for i := range texts {
		text, _ := json.Marshal(list.Index(i).Interface())
		texts[i] = string(text)
	}
	return texts
}

const noPartner = -1

// pairEqual returns for each text of base the index of an equal one in other, if possible its own index. surplus are the other indexes.
func pairEqual(base, other []string) (partners, surplus []int) {
	inPlace := func(i int) bool { return i < min(len(base), len(other)) && base[i] == other[i] }
	free := map[string][]int{}
	for i, text := range other {
		if !inPlace(i) {
			free[text] = append(free[text], i)
		}
	}
	for i, text := range base {
		partner := noPartner
		if inPlace(i) {
			partner = i
		} else if indexes := free[text]; len(indexes) > 0 {
			partner, free[text] = indexes[0], indexes[1:]
		}
		partners = append(partners, partner)
	}
	for _, indexes := range free {
		surplus = append(surplus, indexes...)
	}
	slices.Sort(surplus)
	return partners, surplus
}
