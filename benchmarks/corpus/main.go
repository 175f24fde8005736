// Command corpus downloads the public policies that sources.yaml lists, and converts them to the files that tests and
// benchmarks read from CELGATE_CORPUS.
package main

import (
	"cmp"
	"context"
	_ "embed" // for the list of sources
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"sigs.k8s.io/yaml"
)

// sourcesFile is copied into the corpus. It records the corpus's origin, and marks a directory that may be replaced.
const sourcesFile = "sources.yaml"

//go:embed sources.yaml
var pinnedSources []byte

// source is a repository at a commit, or a Go module. sources.yaml describes the fields.
type source struct {
	Repository  string            `json:"repository"`
	Commit      string            `json:"commit"`
	Module      string            `json:"module"`
	Sum         string            `json:"sum"`
	License     string            `json:"license"`
	Library     string            `json:"library"`
	Validating  []string          `json:"validating"`
	Mutating    []mutatingPolicy  `json:"mutating"`
	Pods        podList           `json:"pods"`
	Constraints constraintList    `json:"constraints"`
	Gatekeeper  string            `json:"gatekeeper"`
	LeftOut     map[string]string `json:"leftOut"`
}

func (s source) String() string {
	return cmp.Or(s.Module, fmt.Sprintf("%s at %.10s", s.Repository, s.Commit))
}

// origin returns the comment that names the source in a file of the corpus.
func (s source) origin() string {
	return fmt.Sprintf("# source: %s\n# license: %s\n", cmp.Or(s.Module, s.Repository+" "+s.Commit), s.License)
}

// files maps paths in the corpus to their content.
type files map[string][]byte

// corpus has the files so far, and what later sources need of earlier ones.
type corpus struct {
	files                    files
	realPods, gatekeeperPods collection
	templates                []template
	templateOrigin           string
}

// add adds or replaces a YAML file.
func (c *corpus) add(name, origin string, objects []*object) (err error) {
	c.files[name], err = encode(origin+convertedNote, objects)
	return err
}

const convertedNote = "# Converted by celgate's benchmarks/corpus as " + sourcesFile + " describes.\n"

func main() {
	out := flag.String("out", "build/corpus", "directory for the corpus; an earlier corpus in it is replaced")
	baseURL := flag.String("base-url", "https://github.com", "URL below which the repositories are, as OWNER/NAME")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, pinnedSources, *baseURL, *out, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "corpus:", err)
		os.Exit(1)
	}
}

// run builds the corpus beside out and then renames it, so that a failure leaves an earlier corpus as it is.
func run(ctx context.Context, sourceList []byte, baseURL, out string, progress io.Writer) error {
	var sources []source
	if err := yaml.UnmarshalStrict(sourceList, &sources); err != nil {
		return fmt.Errorf("%s: %w", sourcesFile, err)
	}
	out, err := filepath.Abs(out)
	if err != nil {
		return err
	}
	if err := checkReplaceable(out); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(out), 0o755); err != nil {
		return err
	}
	work, err := os.MkdirTemp(filepath.Dir(out), ".corpus-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)

	built := &corpus{files: files{sourcesFile: sourceList}}
	for i, s := range sources {
		fmt.Fprintf(progress, "[%d/%d] %s\n", i+1, len(sources), s)
		url := strings.TrimSuffix(baseURL, "/") + "/" + s.Repository
		if err := s.addTo(ctx, built, url, filepath.Join(work, fmt.Sprint(i)), progress); err != nil {
			return fmt.Errorf("%s: %w", s, err)
		}
	}
	if err := built.files.install(work, out); err != nil {
		return err
	}
	fmt.Fprintln(progress, "The corpus is in", out)
	return nil
}

func checkReplaceable(out string) error {
	entries, err := os.ReadDir(out)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, err := os.Stat(filepath.Join(out, sourcesFile)); err != nil && len(entries) > 0 {
		return fmt.Errorf("%q has files that this command did not write; remove it or choose another directory", out)
	}
	return nil
}

// install writes the files below work, and moves them to out. The former content of out is moved into work.
func (f files) install(work, out string) error {
	staged := filepath.Join(work, "new")
	for name, content := range f {
		path := filepath.Join(staged, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, content, 0o644); err != nil {
			return err
		}
	}
	if err := os.Rename(out, filepath.Join(work, "old")); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(staged, out)
}
