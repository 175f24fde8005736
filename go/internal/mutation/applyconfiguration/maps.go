package applyconfiguration

import "reflect"

// labelsChange sets entries of a map[string]string, which is what most policies do.
type labelsChange []labelEntry

type labelEntry struct{ key, value string }

func (c labelsChange) effect(v reflect.Value) effect {
	labels := v.Interface().(map[string]string)
	for i := range c {
		if value, ok := labels[c[i].key]; !ok || value != c[i].value {
			return hasChange
		}
	}
	return noChange
}

func (c labelsChange) apply(v reflect.Value) {
	if c.effect(v) == noChange {
		return
	}
	labels := v.Interface().(map[string]string)
	changed := make(map[string]string, len(labels)+len(c))
	for key, value := range labels {
		changed[key] = value
	}
	for i := range c {
		changed[c[i].key] = c[i].value
	}
	v.Set(reflect.ValueOf(changed))
}

// mapChange changes the values of any other map.
type mapChange []entryChange

type entryChange struct {
	key    reflect.Value
	change change
}

func (c mapChange) effect(v reflect.Value) effect {
	result := noChange
	for i := range c {
		value := v.MapIndex(c[i].key)
		if !value.IsValid() {
			result = max(result, hasChange)
			continue
		}
		result = max(result, c[i].change.effect(value))
	}
	return result
}

func (c mapChange) apply(v reflect.Value) {
	if c.effect(v) == noChange {
		return
	}
	changed := reflect.MakeMapWithSize(v.Type(), v.Len()+len(c))
	for entries := v.MapRange(); entries.Next(); {
		changed.SetMapIndex(entries.Key(), entries.Value())
	}
	for i := range c {
		value := reflect.New(v.Type().Elem()).Elem()
		if before := v.MapIndex(c[i].key); before.IsValid() {
			value.Set(before)
		}
		c[i].change.apply(value)
		changed.SetMapIndex(c[i].key, value)
	}
	v.Set(changed)
}

// emptyChange is an empty list or map in the configuration. It replaces nil, even where JSON omits both.
type emptyChange struct{}

func (emptyChange) effect(v reflect.Value) effect {
	if v.IsNil() {
		return hasChange
	}
	return noChange
}

func (c emptyChange) apply(v reflect.Value) {
	switch {
	case !v.IsNil():
	case v.Kind() == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	default:
		v.Set(reflect.MakeSlice(v.Type(), 0, 0))
	}
}
