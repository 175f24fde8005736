package draft

import (
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

func (w *writer) writeClusters() {
	var lines strings.Builder
	var names []string
	for _, c := range w.Clusters {
		if w.isExcluded(c.EntryPoints[0]) || slices.Contains(names, c.Name) {
			continue
		}
		names = append(names, c.Name)
		fmt.Fprintf(&lines, "\n- {name: %s, entryPoints: [%s]", quote(c.Name), quote(c.EntryPoints[0]))
		if len(c.Values) > 0 {
			fmt.Fprintf(&lines, ", values: [%s]", quote(c.Values[0]))
		}
		lines.WriteString("}")
	}
	if len(names) > 0 {
		w.decide("clusters", lines.String(), "The entry points of Flux or Argo CD ("+display.Names(names)+"). Join those that are for one cluster.")
	}
}
