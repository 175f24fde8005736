package jsonpatch

// resolveOverlaps checks an operation on a typed object against the earlier ones. The Go value that an earlier operation wrote
// does not show what the JSON contains: upstream keeps an empty value that was written, and lacks any field that was not. An
// operation within an earlier one's value is therefore merged into that value. ok is false if neither merging nor running the
// operations in order gives a certain result.
func (p *Patch) resolveOverlaps(o *operation) (merged, ok bool) {
	// moved is set if list indexes may have shifted since the earlier operation.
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
			// The targets do not overlap.
			continue
		case o.action == test:
			return false, false
		case !inside:
			// The operation overwrites the earlier target as a whole.
			continue
		}
		last := w.last()
		shifts := last.kind == inList && w.action != replace && last.index != atEnd
		if len(o.steps) == len(w.steps) {
			// With the same target, only removing a struct field depends on whether it exists. Maps and lists track their
			// members.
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
			// The target is in a different list element.
			moved = shifts
		}
	}
	return false, true
}

// commonSteps returns the length of the prefix that two paths may share. literal is true if their list indexes are equal, too.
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
