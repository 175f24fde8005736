package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

const licensesInImage = "usr/share/doc/celgate/LICENSES.txt"

// archive is an image for one or more architectures, with its names.
type archive struct {
	// repository is the name that containerd gives the image when it imports the archive.
	repository string
	tags       []string
	config     v1.Config
	platforms  []platform
}

// platform is the file system of an image for one architecture.
type platform struct {
	architecture string
	files        []file
}

func labels(version string) map[string]string {
	return map[string]string{
		"org.opencontainers.image.source":  "https://github.com/celgate/celgate",
		"org.opencontainers.image.version": version,
	}
}

// write writes an OCI image layout as a tar archive. All tags name the same index.
func (a *archive) write(path string, created time.Time) error {
	index, err := a.index(created)
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp(filepath.Dir(path), ".image-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	directory, err := layout.Write(filepath.Join(work, "layout"), empty.Index)
	if err != nil {
		return err
	}
	for _, tag := range a.tags {
		reference, err := name.NewTag(a.repository+":"+tag, name.StrictValidation)
		if err != nil {
			return fmt.Errorf("the version gives the invalid tag %q: %w", tag, err)
		}
		names := map[string]string{"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": reference.String()}
		if err := directory.AppendIndex(index, layout.WithAnnotations(names)); err != nil {
			return err
		}
	}
	// An interrupted run must not leave a part of an archive.
	packed := filepath.Join(work, "archive")
	if err := pack(os.DirFS(string(directory)), packed, created); err != nil {
		return err
	}
	return os.Rename(packed, path)
}

func (a *archive) index(created time.Time) (v1.ImageIndex, error) {
	var images []mutate.IndexAddendum
	seen := map[string]bool{}
	for _, p := range a.platforms {
		if seen[p.architecture] {
			return nil, fmt.Errorf("two programs are for %s", p.architecture)
		}
		seen[p.architecture] = true
		image, err := a.image(p, created)
		if err != nil {
			return nil, fmt.Errorf("image for %s: %w", p.architecture, err)
		}
		descriptor := v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: p.architecture}}
		images = append(images, mutate.IndexAddendum{Add: image, Descriptor: descriptor})
	}
	return mutate.AppendManifests(empty.Index, images...), nil
}

func (a *archive) image(p platform, created time.Time) (v1.Image, error) {
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	configured, err := mutate.ConfigFile(base, &v1.ConfigFile{
		OS: "linux", Architecture: p.architecture, Created: v1.Time{Time: created}, Config: a.config, RootFS: v1.RootFS{Type: "layers"},
	})
	if err != nil {
		return nil, err
	}
	layer, err := newLayer(p.files, created)
	if err != nil {
		return nil, err
	}
	return mutate.Append(configured, mutate.Addendum{Layer: layer, History: v1.History{Created: v1.Time{Time: created}}})
}

// pack writes the files of a directory as a tar archive, without their owners, modes and times.
func pack(directory fs.FS, path string, modified time.Time) error {
	var files []file
	err := fs.WalkDir(directory, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(directory, path)
		files = append(files, file{path: path, mode: 0o644, content: content})
		return err
	})
	if err != nil {
		return err
	}
	out, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(writeTar(out, files, modified), out.Close())
}
