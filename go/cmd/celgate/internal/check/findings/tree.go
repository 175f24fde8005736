package findings

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Tree counts verdicts by cluster, unit and build.
type Tree struct {
	Name string `json:"name,omitempty"`
	// File and Line are those of a unit.
	File string `json:"file,omitempty"`
	Line int    `json:"line,omitempty"`
	// Destination is set where a unit deploys to another cluster than its own.
	Destination string `json:"destination,omitempty"`
	// Objects counts its own objects. Denied and Undecided also count those whose Pod is.
	Objects   int `json:"objects"`
	Denied    int `json:"denied,omitempty"`
	Undecided int `json:"undecided,omitempty"`
	Skipped   int `json:"skipped,omitempty"`
	// Unchecked says why it may have further objects.
	Unchecked []string `json:"unchecked,omitempty"`
	Children  []*Tree  `json:"children,omitempty"`

	// index has the positions of the children.
	index map[deployment.Unit]int
}

func (t *Tree) child(unit deployment.Unit) *Tree {
	if t.index == nil {
		t.index = map[deployment.Unit]int{}
	}
	if _, exists := t.index[unit]; !exists {
		t.index[unit] = len(t.Children)
		t.Children = append(t.Children, &Tree{Name: strings.TrimSpace(unit.String()), File: unit.File, Line: unit.Line})
	}
	return t.Children[t.index[unit]]
}

// Add counts a verdict of a deployer.
func (t *Tree) Add(v *assessment.Verdict, deployer string) {
	top := deployment.Unit{Kind: deployer + ":", Name: cmp.Or(v.BuiltFrom, "files")}
	switch failure := v.Entry.Failure; {
	case v.Cluster != "":
		top = deployment.Unit{Kind: "cluster", Name: v.Cluster}
	case failure != nil && failure.What != "document":
		top.Name = cmp.Or(v.BuiltFrom, filepath.Dir(v.File))
	}
	node := t.child(top).follow(v.Route)
	if v.Entry.Failure != nil {
		node.Unchecked = lists.AppendNew(node.Unchecked, v.Secrets.Hide(v.Entry.Failure.Text))
		return
	}
	node.count(v)
	if isUnfollowed(v) {
		unit := deployment.Unit{Place: v.Place, APIVersion: v.APIVersion, Kind: v.Kind, Namespace: v.Namespace, Name: v.Name}
		node.child(unit).Unchecked = []string{describe(cause.NotRendered).Text}
	}
}

// AddRoute adds a unit that may have no verdicts.
func (t *Tree) AddRoute(route deployment.Route) {
	t.child(deployment.Unit{Kind: "cluster", Name: route.Cluster}).follow(route)
}

func (t *Tree) follow(route deployment.Route) *Tree {
	for _, unit := range route.Chain {
		t = t.child(unit)
	}
	t.Destination = route.Destination
	return t
}

func (t *Tree) count(v *assessment.Verdict) {
	if v.Pod != nil && (v.Decision == cluster.Admitted || v.Excepted) {
		v = v.Pod
	}
	t.Objects++
	count(&t.Denied, v.Decision == cluster.Denied && !v.Excepted)
	count(&t.Undecided, v.Decision == cluster.Undecided && !v.Excepted)
	count(&t.Skipped, v.Decision == cluster.Skipped)
}

// String draws the children of the root.
func (t *Tree) String() string {
	var text strings.Builder
	for _, top := range t.Children {
		top.draw(&text, "", "")
	}
	return text.String()
}

func (t *Tree) draw(out io.Writer, branch, indent string) {
	fmt.Fprintln(out, branch+display.Printable(t.label()))
	for i, child := range t.Children {
		if i == len(t.Children)-1 {
			child.draw(out, indent+"└── ", indent+"    ")
		} else {
			child.draw(out, indent+"├── ", indent+"│   ")
		}
	}
}

func (t *Tree) label() string {
	label := t.Name
	if t.Destination != "" {
		label += " → " + t.Destination
	}
	if t.Objects > 0 || len(t.Children)+len(t.Unchecked) == 0 {
		label += "  " + display.Count(t.Objects, "object", "objects")
	}
	optional := func(n int, what string) {
		if n > 0 {
			label += fmt.Sprintf(", %d %s", n, what)
		}
	}
	optional(t.Denied, "denied")
	optional(t.Undecided, "undecided")
	optional(t.Skipped, "skipped")
	if len(t.Unchecked) > 0 {
		label += "  NOT CHECKED: " + strings.ReplaceAll(display.FirstNames(t.Unchecked, 1), "\n", ". ")
	}
	return label
}
