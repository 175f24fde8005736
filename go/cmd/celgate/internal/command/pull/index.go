package pull

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"regexp"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// index is the index.yaml of a repository.
type index struct {
	text   []byte
	server server
	// err is why the index could not be downloaded.
	err error
}

// indexEntry has the few fields of a chart's version that are needed.
type indexEntry struct {
	Version string
	URLs    []string
}

type indexQuery struct {
	Text  []byte
	Chart string
}

var indexTask = worker.Register("reading index.yaml", func(_ context.Context, query *indexQuery) (*indexReply, error) {
	var parsed struct{ Entries map[string][]indexEntry }
	if json.Unmarshal(query.Text, &parsed) != nil && yamlv3.Unmarshal(query.Text, &parsed) != nil {
		return nil, errors.New("index.yaml is not the index of a chart repository. Check the URL")
	}
	return &indexReply{parsed.Entries[query.Chart]}, nil
})

type indexReply struct{ Entries []indexEntry }

// entries returns the versions of a chart. Parsed YAML takes 20 times its size, so it tries the chart's own section first.
// That fails for another layout than Helm's, and for aliases of anchors elsewhere.
func (i *index) entries(ctx context.Context, parser *worker.Pool, chart string) ([]indexEntry, error) {
	reply, err := indexTask.Run(ctx, parser, &indexQuery{i.section(chart), chart})
	if err != nil || len(reply.Entries) == 0 {
		reply, err = indexTask.Run(ctx, parser, &indexQuery{i.text, chart})
	}
	if err != nil {
		return nil, err
	}
	return reply.Entries, nil
}

// sectionEnd matches the key of the next chart, or a key at the top level.
var sectionEnd = regexp.MustCompile(`\n {0,2}[^-#\s]`)

// section returns an index with only one chart.
func (i *index) section(chart string) []byte {
	key := "\n  " + chart + ":"
	_, rest, _ := bytes.Cut(i.text, []byte(key))
	if end := sectionEnd.FindIndex(rest); end != nil {
		rest = rest[:end[0]]
	}
	return append([]byte("entries:"+key), rest...)
}
