package main

import (
	"archive/tar"
	"bytes"
	"io"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// file is an entry of a tar archive. It belongs to root.
type file struct {
	// path is relative. That of a directory ends with a slash.
	path    string
	mode    int64
	content []byte
	// capability is the value of the extended attribute security.capability, if the file has one.
	capability string
}

func newLayer(files []file, modified time.Time) (v1.Layer, error) {
	var content bytes.Buffer
	if err := writeTar(&content, files, modified); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content.Bytes())), nil }
	return tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressionLevel(6), tarball.WithCompressedCaching)
}

// writeTar writes the files in their order, each after the directories that contain it.
func writeTar(to io.Writer, files []file, modified time.Time) error {
	writer := tar.NewWriter(to)
	written := map[string]bool{}
	for _, f := range files {
		for _, entry := range append(parents(f.path), f) {
			if written[entry.path] {
				continue
			}
			written[entry.path] = true
			header := &tar.Header{Name: entry.path, Mode: entry.mode, Size: int64(len(entry.content)), ModTime: modified}
			if entry.capability != "" {
				header.PAXRecords = map[string]string{"SCHILY.xattr.security.capability": entry.capability}
			}
			if err := writer.WriteHeader(header); err != nil {
				return err
			}
			if _, err := writer.Write(entry.content); err != nil {
				return err
			}
		}
	}
	return writer.Close()
}

// parents returns the directories above a path, the outermost first.
func parents(path string) (directories []file) {
	for i, character := range strings.TrimSuffix(path, "/") {
		if character == '/' {
			directories = append(directories, file{path: path[:i+1], mode: 0o755})
		}
	}
	return directories
}
