package report

import (
	"fmt"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// examples is the number of results of one group that are named.
const examples = 3

// groups combines results with one cause. The zero value is empty.
type groups struct {
	// waiting has the first results of each group in order, and sizes the number of all its results.
	waiting []Result
	sizes   map[string]int
}

// finding is a result that stands for count results.
type finding struct {
	Result
	count int
}

func (all *groups) add(r Result) {
	if all.sizes == nil {
		all.sizes = map[string]int{}
	}
	all.sizes[r.Group]++
	if r.Group == "" || all.sizes[r.Group] <= examples {
		r.Details = nil
		all.waiting = append(all.waiting, r)
	}
}

// take removes and returns the findings. A large group is one finding, in the place of its first result.
func (all *groups) take() (findings []*finding) {
	large := map[string]*finding{}
	for _, r := range all.waiting {
		size := all.sizes[r.Group]
		switch first := large[r.Group]; {
		case r.Group == "" || size <= examples:
			findings = append(findings, &finding{r, 1})
		case first == nil:
			note := fmt.Sprintf("%d findings have this cause. --verbose lists all. Among them:", size)
			r.Text = append(r.Text, Cite(note)...)
			large[r.Group] = &finding{r, size}
			findings = append(findings, large[r.Group])
		default:
			first.Text = append(first.Text, Cite("  "+display.Printable(r.Place.String()+"  "+r.Title))...)
		}
	}
	*all = groups{}
	return findings
}
