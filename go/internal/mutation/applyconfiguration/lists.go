package applyconfiguration

import "reflect"

// keyValue is a field that identifies an element of a list: a string, or a bool or integer as a number. It is unset if
// the element omits the field and the schema has no default.
type keyValue struct {
	set    bool
	text   string
	number int64
}

func keyOf(v reflect.Value) keyValue {
	switch v.Kind() {
	case reflect.String:
		return keyValue{set: true, text: v.String()}
	case reflect.Bool:
		if v.Bool() {
			return keyValue{set: true, number: 1}
		}
		return keyValue{set: true}
	}
	return keyValue{set: true, number: v.Int()}
}

// keyOf returns the field's part of an element's key.
func (f *field) keyOf(element reflect.Value) keyValue {
	v := element.FieldByIndex(f.index)
	if f.omitEmpty && v.IsZero() {
		return f.defaultKey()
	}
	return keyOf(v)
}

func (f *field) defaultKey() keyValue {
	if f.def == nil {
		return keyValue{}
	}
	v, ok := scalarOf(f.node.typ, f.def)
	if !ok {
		return keyValue{}
	}
	return keyOf(v)
}

// nilList is what upstream makes of an expression's empty list. It replaces an empty list, and leaves others as they are.
type nilList struct{}

func (nilList) effect(v reflect.Value) effect {
	if v.Len() == 0 && !v.IsNil() {
		return hasChange
	}
	return noChange
}

func (nilList) apply(v reflect.Value) {
	if v.Len() == 0 {
		v.SetZero()
	}
}

// listChange merges elements into an associative list.
type listChange struct {
	keys  []*field
	items []listItem
}

type listItem struct {
	// key has a value for each of the list's keys, or that of a set's element.
	key    []keyValue
	change change
}

func (n *node) compileList(configuration []any) (change, bool) {
	if configuration == nil {
		return nilList{}, true
	}
	if len(configuration) == 0 {
		return emptyChange{}, true
	}
	c := &listChange{keys: n.keys}
	for _, element := range configuration {
		if element == nil {
			return nil, false
		}
		part, ok := n.elem.compile(element)
		if !ok {
			return nil, false
		}
		item := listItem{change: part}
		if len(n.keys) == 0 {
			item.key = []keyValue{keyOf(part.(scalarChange).to)}
		} else if item.key, ok = n.keyOf(element.(map[string]any)); !ok {
			return nil, false
		}
		for i := range c.items {
			if equalKeys(c.items[i].key, item.key) {
				return nil, false
			}
		}
		c.items = append(c.items, item)
	}
	return c, true
}

// keyOf returns the key of an element of a configuration. Upstream rejects an element without any key.
func (n *node) keyOf(element map[string]any) ([]keyValue, bool) {
	key := make([]keyValue, len(n.keys))
	hasKey := false
	for i, f := range n.keys {
		from, ok := element[f.name]
		if !ok {
			key[i] = f.defaultKey()
		} else if from == nil {
			return nil, false
		} else if v, ok := scalarOf(f.node.typ, from); ok {
			key[i] = keyOf(v)
		}
		hasKey = hasKey || key[i].set
	}
	return key, hasKey
}

func equalKeys(a, b []keyValue) bool {
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}

func (c *listChange) matches(item int, element reflect.Value) bool {
	key := c.items[item].key
	if len(c.keys) == 0 {
		return keyOf(element) == key[0]
	}
	for i, f := range c.keys {
		if f.keyOf(element) != key[i] {
			return false
		}
	}
	return true
}

// find returns the item for each element of a list, or -1. It reports false if several elements have the key of an
// item, which upstream does not merge.
func (c *listChange) find(v reflect.Value, items []int) ([]int, bool) {
	for i := range v.Len() {
		found := -1
		for item := range c.items {
			if c.matches(item, v.Index(i)) {
				found = item
				break
			}
		}
		if found >= 0 {
			for _, before := range items {
				if before == found {
					return nil, false
				}
			}
		}
		items = append(items, found)
	}
	return items, true
}

func (c *listChange) effect(v reflect.Value) effect {
	var buffer [32]int
	items, ok := c.find(v, buffer[:0])
	if !ok {
		return needsFallback
	}
	var order [32]mergedElement
	all := mergeOrder(items, len(c.items), order[:0])
	result := noChange
	if len(all) != v.Len() {
		result = hasChange
	}
	for i, m := range all {
		if m.element != i {
			result = max(result, hasChange)
		}
		if m.element >= 0 && m.item >= 0 {
			result = max(result, c.items[m.item].change.effect(v.Index(m.element)))
		}
	}
	return result
}

func (c *listChange) apply(v reflect.Value) {
	if c.effect(v) == noChange {
		return
	}
	items, _ := c.find(v, nil)
	all := mergeOrder(items, len(c.items), nil)
	changed := reflect.MakeSlice(v.Type(), len(all), len(all))
	for i, m := range all {
		if m.element >= 0 {
			changed.Index(i).Set(v.Index(m.element))
		}
		if m.item >= 0 {
			c.items[m.item].change.apply(changed.Index(i))
		}
	}
	v.Set(changed)
}

// mergedElement is an element of a merged list. It comes from the list, the configuration or both; a missing index is -1.
type mergedElement struct{ element, item int }

// mergeOrder orders a merged list as the visitListItems of structured-merge-diff does. itemOf has the item for each
// element, or -1. No item belongs to two elements.
func mergeOrder(itemOf []int, items int, out []mergedElement) []mergedElement {
	elementOf := func(item int) int {
		for element, of := range itemOf {
			if of == item {
				return element
			}
		}
		return -1
	}
	nextShared := func(item int) int {
		for item < items && elementOf(item) < 0 {
			item++
		}
		return item
	}
	// shared is the next item that is also in the list, or items if there is none.
	shared := nextShared(0)
	for element, item := 0, 0; element < len(itemOf) || item < items; {
		if element < len(itemOf) && item < items {
			of := itemOf[element]
			if of == item {
				out = append(out, mergedElement{element, item})
				element++
				item++
				shared = nextShared(shared + 1)
				continue
			}
			if of >= 0 && shared < items && of != shared {
				element++
				continue
			}
		}
		if element < len(itemOf) {
			if itemOf[element] < 0 {
				out = append(out, mergedElement{element, -1})
				element++
				continue
			}
			// All items before this one are merged already.
			if itemOf[element] < item {
				element++
			}
		}
		if item < items {
			out = append(out, mergedElement{elementOf(item), item})
			if shared == item {
				shared = nextShared(shared + 1)
			}
			item++
		}
	}
	return out
}
