package argotest

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

var (
	recordFile = flag.String("record", "", "write the results of Argo CD to this file")
	replayFile = flag.String("replay", "testdata/recorded.jsonl", "the file with the results for TestSameChangesAsRecorded")
)

// workers is the number of pairs that use the cluster at once. They mostly wait for Argo CD.
const workers = 12

// TestSameChangesAsArgoCD compares CELGATE_COMMITS pairs from the seed CELGATE_SEED.
func TestSameChangesAsArgoCD(t *testing.T) {
	pairtest.Need(t, "test-argo", "CELGATE_COMMAND", "CELGATE_ARGO", "CELGATE_KUBE_APISERVER", "CELGATE_ETCD")
	seed := pairtest.Seed(t)
	pairs := make([]*pair, pairtest.Number(t, "CELGATE_COMMITS", len(themes)))
	for n := range pairs {
		pairs[n] = generatePair(seed, n)
	}
	c := startCluster(t)
	output := must(os.Create(cmp.Or(*recordFile, os.DevNull)))
	defer output.Close()
	compareAll(t, pairs, func(n int) *recording {
		r := c.record(pairs[n])
		r.Seed = seed
		r.Number = n
		check(json.NewEncoder(output).Encode(r))
		return r
	})
}

func TestSameChangesAsRecorded(t *testing.T) {
	pairtest.Need(t, "test-argo", "CELGATE_COMMAND")
	recordings := readRecordings(*replayFile)
	var pairs []*pair
	for _, r := range recordings {
		p := generatePair(r.Seed, r.Number)
		if p.digest() != r.Digest {
			t.Fatal("the generator has changed: record the sample again, as docs/maintaining.md says")
		}
		pairs = append(pairs, p)
	}
	compareAll(t, pairs, func(n int) *recording { return recordings[n] })
}

func TestSelectionAgreesWithFull(t *testing.T) {
	pairtest.CompareSelections(t, len(themes), func(seed uint64, number int) pairtest.Pair {
		p := generatePair(seed, number)
		commits := pairtest.Pair{Theme: p.theme, Remote: repositoryURL, Old: p.old.files, New: p.new.files}
		if number%3 != 0 {
			commits.Pad("applications/fillers.yaml", "argocd")
		}
		return commits
	})
}

func compareAll(t *testing.T, pairs []*pair, record func(n int) *recording) {
	counts := make([]map[string]int, len(pairs))
	var running sync.WaitGroup
	for worker := range workers {
		running.Go(func() {
			for n := worker; n < len(pairs); n += workers {
				counts[n] = map[string]int{}
				t.Run(fmt.Sprint(pairs[n].number, "-", pairs[n].theme), func(t *testing.T) {
					c := &comparison{T: t, pair: pairs[n], counts: counts[n]}
					defer c.finish()
					c.recording = record(n)
					c.compare()
				})
			}
		})
	}
	running.Wait()
	pairtest.LogSums(t, counts)
}

func (c *comparison) finish() {
	if problem := recover(); problem != nil {
		c.Errorf("%v\n%s", problem, debug.Stack())
	}
	switch {
	case c.Failed():
		c.counts["pairs that differ"]++
	case len(c.unchecked) > 0:
		c.counts["pairs that agree, except for what celgate reports as not checked"]++
	default:
		c.counts["pairs that agree"]++
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
