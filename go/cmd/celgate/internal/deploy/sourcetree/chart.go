package sourcetree

import (
	"bytes"
	"fmt"

	"helm.sh/helm/v4/pkg/chart/loader/archive"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// OpenChart returns the files of a downloaded chart, as if its archive were unpacked.
func OpenChart(downloads pulled.Store, chart pulled.Reference) (*FS, error) {
	packed, err := downloads.Read(chart)
	if err != nil {
		return nil, err
	}
	unpacked, err := archive.LoadArchiveFiles(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", chart, err)
	}
	f := newFS(virtualRoot)
	for _, file := range unpacked {
		f.add(file.Name, entry{Node: pulled.Node{Digest: file.Name}, read: func(string) ([]byte, error) { return file.Data, nil }})
	}
	f.index()
	return f, nil
}
