package fluxtest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

var (
	recordFile = flag.String("record", "", "write the controllers' results for generated pairs to this file")
	replayFile = flag.String("replay", "testdata/pairs.jsonl", "the file with the results for TestSameChangesAsRecorded")
)

// workers is the number of pairs that use the cluster at once.
const workers = 10

// pairRecording is what Flux has done with a pair. A file has one in each line.
type pairRecording struct {
	Seed     uint64
	Number   int
	Digest   string
	Old, New state
}

// TestSameChangesAsControllers compares CELGATE_COMMITS pairs from the seed CELGATE_SEED.
func TestSameChangesAsControllers(t *testing.T) {
	pairtest.Need(t, "test-flux", "CELGATE_COMMAND", "CELGATE_FLUX", "CELGATE_KUBE_APISERVER", "CELGATE_ETCD")
	seed := pairtest.Seed(t)
	pairs := make([]*pair, pairtest.Number(t, "CELGATE_COMMITS", len(themes)))
	for n := range pairs {
		pairs[n] = generatePair(seed, n)
	}
	c := startCluster(t, map[string][]string{"kustomize-controller": onRequest, "helm-controller": onRequest})
	dir := t.ArtifactDir()
	server := &http.Server{Handler: &origin{dir: dir}}
	go server.Serve(must(net.Listen("tcp", originHost)))
	defer server.Close()
	output := must(os.Create(cmp.Or(*recordFile, os.DevNull)))
	defer output.Close()
	comparePairs(t, dir, pairs, func(n int, repository string) *pairRecording {
		r := &pairRecording{Seed: seed, Number: n, Digest: pairs[n].digest()}
		r.Old, r.New = c.recordPair(pairs[n], repository)
		check(json.NewEncoder(output).Encode(r))
		return r
	})
}

func TestSameChangesAsRecorded(t *testing.T) {
	pairtest.Need(t, "test-flux", "CELGATE_COMMAND")
	var recordings []*pairRecording
	var pairs []*pair
	for line := range bytes.Lines(must(os.ReadFile(*replayFile))) {
		r := &pairRecording{}
		check(json.Unmarshal(line, r))
		p := generatePair(r.Seed, r.Number)
		if p.digest() != r.Digest {
			t.Fatal("the generator has changed: record the sample again, as docs/maintaining.md says")
		}
		recordings = append(recordings, r)
		pairs = append(pairs, p)
	}
	comparePairs(t, t.ArtifactDir(), pairs, func(n int, _ string) *pairRecording { return recordings[n] })
}

func TestSelectionAgreesWithFull(t *testing.T) {
	pairtest.CompareSelections(t, len(themes), func(seed uint64, number int) pairtest.Pair {
		p := generatePair(seed, number)
		prefix := pairtest.Prefix(number)
		commits := pairtest.Pair{Theme: p.theme, Remote: "http://" + originHost + "/git/" + prefix, Old: p.old.files, New: p.new.files}
		if number%3 != 0 {
			commits.Pad("cluster/fillers.yaml", prefix)
		}
		return commits
	})
}

func comparePairs(t *testing.T, dir string, pairs []*pair, record func(n int, repository string) *pairRecording) {
	counts := make([]map[string]int, len(pairs))
	due := make(chan int, len(pairs))
	for n := range pairs {
		due <- n
	}
	close(due)
	var running sync.WaitGroup
	for range workers {
		running.Go(func() {
			for n := range due {
				counts[n] = map[string]int{}
				t.Run(fmt.Sprint(pairs[n].number, "-", pairs[n].theme), func(t *testing.T) {
					c := &pairComparison{T: t, pair: pairs[n], counts: counts[n]}
					defer c.finish()
					c.repository = pairs[n].writeRepository(dir)
					c.pairRecording = record(n, c.repository)
					c.compare()
				})
			}
		})
	}
	running.Wait()
	pairtest.LogSums(t, counts)
}

// writeRepository returns the directory of a git repository with both commits.
func (p *pair) writeRepository(dir string) string {
	repository := filepath.Join(dir, "git", pairtest.Prefix(p.number))
	write := func(version *commit) {
		for name, text := range version.files {
			writeFile(filepath.Join(repository, name), []byte(text))
		}
	}
	write(p.old)
	initRepository(repository)
	commitTree(repository, repository, firstTag)
	git(repository, "rm", "-r", ".")
	write(p.new)
	commitTree(repository, repository, secondTag)
	return repository
}
