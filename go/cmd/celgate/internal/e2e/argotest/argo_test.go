package argotest

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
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
	needs(t, "CELGATE_COMMAND", "CELGATE_ARGO", "CELGATE_KUBE_APISERVER", "CELGATE_ETCD")
	seed := uint64(number("CELGATE_SEED", 1))
	pairs := make([]*pair, number("CELGATE_COMMITS", len(themes)))
	for n := range pairs {
		pairs[n] = generatePair(seed, n)
	}
	c := startCluster(t)
	recordings := make([]*recording, len(pairs))
	compareAll(t, pairs, func(n int) *recording {
		recordings[n] = c.record(pairs[n])
		recordings[n].Seed = seed
		recordings[n].Number = n
		return recordings[n]
	})
	if *recordFile != "" {
		writeRecordings(*recordFile, recordings)
	}
}

func TestSameChangesAsRecorded(t *testing.T) {
	needs(t, "CELGATE_COMMAND")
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

func compareAll(t *testing.T, pairs []*pair, record func(n int) *recording) {
	counts := make([]map[string]int, len(pairs))
	var running sync.WaitGroup
	for worker := range workers {
		running.Go(func() {
			for n := worker; n < len(pairs); n += workers {
				counts[n] = map[string]int{}
				t.Run(fmt.Sprint(pairs[n].number, "-", pairs[n].theme), func(t *testing.T) {
					c := &comparison{T: t, pair: pairs[n], dir: must(os.MkdirTemp("", "argotest")), counts: counts[n]}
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

// finish keeps the repository of a failed pair.
func (c *comparison) finish() {
	if problem := recover(); problem != nil {
		c.Errorf("%v\n%s", problem, debug.Stack())
	}
	if c.Failed() {
		c.counts["pairs that differ"]++
		c.Logf("to reproduce: cd %s && celgate check --base HEAD~ .", c.dir)
		return
	}
	if len(c.unchecked) > 0 {
		c.counts["pairs that agree, except for what celgate reports as not checked"]++
	} else {
		c.counts["pairs that agree"]++
	}
	check(os.RemoveAll(c.dir))
}

func needs(t *testing.T, variables ...string) {
	for _, variable := range variables {
		if os.Getenv(variable) == "" {
			t.Skipf("skipped: %s is not set. `make test-argo` builds the programs and sets it", variable)
		}
	}
}

func number(variable string, fallback int) int {
	return must(strconv.Atoi(cmp.Or(os.Getenv(variable), strconv.Itoa(fallback))))
}

func writeFiles(dir string, files map[string]string) {
	for name, text := range files {
		path := filepath.Join(dir, name)
		check(os.MkdirAll(filepath.Dir(path), 0o700))
		check(os.WriteFile(path, []byte(text), 0o600))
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
