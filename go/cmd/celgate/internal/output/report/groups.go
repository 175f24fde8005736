package report

import (
	"fmt"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// examples is the number of results of one group that are named.
const examples = 3

// groups combines results with one cause. The zero value is empty.
type groups struct {
	// waiting has the first results of each group in order.
	waiting []*finding
	byKey   map[string]*group
}

type group struct {
	first []*finding
	size  int
}

// finding is a result that stands for count results.
type finding struct {
	Result
	count int
	group *group
}

func (all *groups) add(r Result) {
	if all.byKey == nil {
		all.byKey = map[string]*group{}
	}
	if all.byKey[r.Group] == nil || r.Group == "" {
		all.byKey[r.Group] = &group{}
	}
	g := all.byKey[r.Group]
	g.size++
	if g.size <= examples {
		r.Details = nil
		f := &finding{r, 1, g}
		g.first = append(g.first, f)
		all.waiting = append(all.waiting, f)
	}
}

// take removes and returns the findings. A large group is one finding, in the place of its first result.
func (all *groups) take() (findings []*finding) {
	for _, f := range all.waiting {
		g := f.group
		if g.size > examples && f != g.first[0] {
			continue
		}
		if g.size > examples {
			f.count = g.size
			f.Text = append(f.Text, Cite(fmt.Sprintf("%d findings have this cause. --verbose lists all. Among them:", g.size))...)
			for _, other := range g.first[1:] {
				f.Text = append(f.Text, Cite("  "+display.Printable(other.Place.String()+"  "+other.Title))...)
			}
		}
		findings = append(findings, f)
	}
	*all = groups{}
	return findings
}
