package secrets

// fewForms is the number of forms up to which a search for each is faster than a lookup at each byte of a text.
const fewForms = 256

func (v *Values) index(form string) {
	prefix := form[:min(len(form), cutValue)]
	v.byPrefix[prefix] = append(v.byPrefix[prefix], form)
}

// coverByIndex is like cover for all forms, in one pass over the text.
func (v *Values) coverByIndex(covered []bool, text string) {
	// ends has the end of each form's latest occurrence. A pointer is cheaper to hash than a long form.
	ends := map[*string]int{}
	for start := range len(text) {
		for end := start + 1; end <= min(len(text), start+cutValue); end++ {
			forms := v.byPrefix[text[start:end]]
			for i, form := range forms {
				if ends[&forms[i]] <= start {
					ends[&forms[i]] = coverAt(covered, text, form, start)
				}
			}
		}
	}
}
