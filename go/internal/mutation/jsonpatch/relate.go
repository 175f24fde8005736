package jsonpatch

// relate compares an operation for typed objects with the earlier ones. What an earlier operation wrote is no guide to
// what the JSON has: upstream keeps an empty value that was written, and has no field that was not. So an operation on
// an earlier one's value is merged into that value. relate reports false if neither merging nor the order of execution
// gives a certain result.
func (p *Patch) relate(o *operation) (merged, ok bool) {
	// moved is set if elements of a list may have other indexes than when the earlier operation wrote.
	moved := false
	for i := len(p.operations) - 1; i >= 0; i-- {
		w := &p.operations[i]
		if w.action == test {
			continue
		}
		common, literal := commonSteps(w.steps, o.steps)
		if literal && !moved {
			for k := range min(common, len(w.steps)-1, len(o.steps)-1) {
				o.steps[k].exists = true
			}
		}
		inside := common == len(w.steps)
		switch {
		case !inside && common < len(o.steps):
			// They work in different places.
			continue
		case o.action == test:
			return false, false
		case !inside:
			// The operation changes the place as a whole.
			continue
		}
		last := w.last()
		shifts := last.kind == inList && w.action != replace && last.index != atEnd
		if len(o.steps) == len(w.steps) {
			// In the same place, only removing a field asks whether it exists. Maps and lists know their members.
			if last.kind == inStruct && o.action == remove {
				return false, false
			}
			moved = moved || shifts
			continue
		}
		// The operation may reach into what the earlier one wrote.
		switch {
		case last.kind == inList && w.action == remove:
			moved = true
		case moved || w.action == remove:
			return false, false
		case last.index == atEnd && last.kind == inList:
			o.steps[len(w.steps)-1].appended++
		case literal:
			return true, w.merge(o)
		default:
			// It is another element of the list.
			moved = shifts
		}
	}
	return false, true
}

// commonSteps returns how many steps two ways may have in common. They are literal if no list has different indexes.
func commonSteps(a, b []step) (n int, literal bool) {
	literal = true
	for n < min(len(a), len(b)) {
		x, y := &a[n], &b[n]
		if x.field != y.field || x.name != y.name {
			break
		}
		literal = literal && x.index == y.index
		n++
	}
	return n, literal
}

// merge applies a later operation to this one's value.
func (o *operation) merge(later *operation) bool {
	value, outcome := later.edit(o.value, later.tokens[len(o.tokens):])
	if outcome == Changed {
		o.value = value
	}
	return outcome == Changed || outcome == Unchanged
}
