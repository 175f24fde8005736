package helmtest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

// pairWorkers is the number of pairs that use the server at once.
const pairWorkers = 3

// TestSameChangesAsTools deploys both commits of CELGATE_COMMITS generated repositories with kubectl and helm. What the second
// commit does to each object must be what `celgate check --base` reports.
func TestSameChangesAsTools(t *testing.T) {
	needPrograms(t, "CELGATE_KUBECTL")
	seed := pairtest.Seed(t)
	all := make([]map[string]int, pairtest.Number(t, "CELGATE_COMMITS", len(themes)))
	server := &cluster{}
	defer server.stop()
	serverDir := t.TempDir()
	started := sync.OnceValue(func() *cluster {
		server.startForPairs(serverDir)
		return server
	})
	var workers sync.WaitGroup
	for worker := range pairWorkers {
		workers.Go(func() {
			for n := worker; n < len(all); n += pairWorkers {
				all[n] = map[string]int{}
				c := &pairComparison{pair: generatePair(seed, n), server: started, counts: all[n]}
				t.Run(fmt.Sprint(n, "-", c.theme), c.run)
			}
		})
	}
	workers.Wait()
	counts := pairtest.LogSums(t, all)
	if counts["pairs"] < len(all) || seed != 1 && len(all) < 3*len(themes) {
		return // -run has selected some, or a class may be missing by chance
	}
	for _, class := range requiredClasses() {
		if counts[class] == 0 {
			t.Errorf("none of %d pairs has the class %q", len(all), class)
		}
	}
}

func TestSelectionAgreesWithFull(t *testing.T) {
	pairtest.CompareSelections(t, len(themes), func(seed uint64, number int) pairtest.Pair {
		p := generatePair(seed, number)
		for _, name := range p.namespaces {
			p.old.files["cluster.json"] += fmt.Sprintf(`{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": %q}}`, name)
		}
		p.new.files["cluster.json"] = p.old.files["cluster.json"]
		return pairtest.Pair{Theme: p.theme, Remote: "https://git.example/shop", Old: p.old.files, New: p.new.files}
	})
}

func requiredClasses() []string {
	classes := []string{
		"effect: created", "effect: updated", "effect: unchanged", "effect: deleted", "effect: recreated", "effect: orphaned",
		"exit status 0", "exit status 1", "existing denials", "objects kept by Helm", "restarts", "warnings of a loss",
		"fields added", "fields changed", "fields removed", "fields changed by a policy", "objects compared", "objects that only --full checks",
	}
	for _, format := range formats {
		classes = append(classes, format+" --server-side=true", format+" --server-side=false")
	}
	for _, edit := range edits {
		classes = append(classes, "edit: "+edit.name)
	}
	for _, cause := range denialClasses {
		classes = append(classes, "denial: "+cause)
	}
	return classes
}

// denialClasses are parts of the server's messages.
var denialClasses = []string{"immutable", "oldSelf", "port is already allocated", "'fixed-tier'", "'protected'", "'no-legacy'"}

// pairComparison is a run of a pair.
type pairComparison struct {
	*testing.T
	*pair
	*history
	server func() *cluster
	dir    string
	// counts says what was compared, normalized and skipped.
	counts map[string]int
}

func (c *pairComparison) run(t *testing.T) {
	c.T = t
	c.dir = must(os.MkdirTemp("", "basetest"))
	defer c.finish()
	c.counts["pairs"]++
	for _, edit := range c.edits {
		c.counts["edit: "+edit]++
	}
	c.history = cached(c.counts, c.digest, func() *history { return c.server().recordPair(c.pair, t.TempDir()) })
	for _, method := range c.Methods {
		c.counts[method]++
	}
	c.git("init")
	c.checkIn(c.old)
	c.checkIn(c.new)
	c.compare()
}

func (p *pair) digest() string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, programsDigest(), p.old.files, p.new.files)))
}

func (c *pairComparison) checkIn(version *commit) {
	c.git("rm", "-r", "--ignore-unmatch", ".")
	version.files["cluster.json"] = fmt.Sprintf(`{"apiVersion": "v1", "kind": "List", "items": %s}`, must(json.Marshal(c.Export)))
	version.write(c.dir)
	c.git("add", ".")
	c.git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "--message=Deploy")
}

func (c *pairComparison) git(args ...string) {
	if result := execute("git", c.dir, []string{"GIT_CONFIG_NOSYSTEM=1"}, args); result.status != 0 {
		c.Fatalf("git %s: %s", args, result.stderr)
	}
}

// finish keeps the repository of a failed pair.
func (c *pairComparison) finish() {
	if problem := recover(); problem != nil {
		c.Errorf("%v\n%s", problem, debug.Stack())
	}
	if !c.Failed() {
		check(os.RemoveAll(c.dir))
		return
	}
	c.counts["pairs with differences"]++
	c.Logf("to reproduce: cd %s && celgate check --base HEAD~ --full .", c.dir)
}
