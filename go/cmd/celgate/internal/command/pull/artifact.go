package pull

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	oci "oras.land/oras-go/v2/registry/remote"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// fetchArtifact puts the files of an artifact into the cache, and returns their pulled.Tree. It chooses the tag and the layer
// as Flux's OCIRepositoryReconciler does, or Argo CD. locked is the revision in the lock file, or "".
func (p *Puller) fetchArtifact(ctx context.Context, repository *oci.Repository, r pulled.Reference, locked string) (*fetched, error) {
	if repository.Reference.Reference != "" {
		return nil, errors.New("the address must not have a tag or a digest")
	}
	tag, digest, err := chooseRevision(ctx, repository, r, locked)
	if err != nil {
		return nil, err
	}
	layers, digest, err := fetchManifest(ctx, repository, cmp.Or(digest, tag))
	if err != nil {
		return nil, err
	}
	layer, err := chooseLayer(layers, r)
	if err != nil {
		return nil, err
	}
	packed, err := fetchLayer(ctx, repository, layer)
	if err != nil {
		return nil, err
	}
	tree, err := unpack(packed, p.cache)
	if err != nil {
		return nil, errors.New("unpacking the layer: " + err.Error()) // an early end is no reason to try again
	}
	encoded, err := json.Marshal(tree)
	return &fetched{encoded, strings.TrimPrefix(tag+"@"+digest, "@")}, err
}

// archiveType matches the media types of the layers that Argo CD unpacks. It skips others, such as signatures.
var archiveType = regexp.MustCompile(`tar([+.]gzip)?$`)

func chooseLayer(layers []ocispec.Descriptor, r pulled.Reference) (ocispec.Descriptor, error) {
	layers = slices.DeleteFunc(layers, func(layer ocispec.Descriptor) bool {
		return r.MediaType != "" && layer.MediaType != r.MediaType || r.ForArgoCD && !archiveType.MatchString(layer.MediaType)
	})
	switch {
	case r.ForArgoCD && len(layers) != 1:
		return ocispec.Descriptor{}, fmt.Errorf("the artifact has %d layers that are archives, but Argo CD needs one", len(layers))
	case len(layers) == 0:
		return ocispec.Descriptor{}, fmt.Errorf("the artifact has no layer of %s", cmp.Or(r.MediaType, "any type"))
	}
	return layers[0], nil
}

// chooseRevision returns a tag, a digest, or both.
func chooseRevision(ctx context.Context, repository *oci.Repository, r pulled.Reference, locked string) (tag, digest string, err error) {
	lockedTag, lockedDigest, _ := strings.Cut(locked, "@")
	tags := []string{lockedTag}
	switch {
	case strings.Contains(r.Version, ":"): // the lock file must not replace a digest
		return "", r.Version, nil
	case r.Range == "":
		return cmp.Or(r.Version, "latest"), lockedDigest, nil
	case locked == "":
		if tags, err = listTags(ctx, repository); err != nil {
			return "", "", err
		}
	}
	tag, err = highestTag(tags, r)
	return tag, lockedDigest, err
}

// unpack adds the files of a compressed tar archive to the cache.
func unpack(packed []byte, cache pulled.Cache) (pulled.Tree, error) {
	stream, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	entries := tar.NewReader(io.LimitReader(stream, 2*maxTreeBytes)) // headers have no size of their own
	tree := pulled.Tree{".": {}}
	for size := int64(0); len(tree) <= maxTreeFiles && size <= maxTreeBytes; {
		header, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return tree, nil
		}
		if err != nil {
			return nil, err
		}
		size += header.Size
		if err := addEntry(tree, header, entries, cache); err != nil {
			return nil, fmt.Errorf("%.200q: %w", header.Name, err)
		}
	}
	return nil, errTreeTooLarge
}

func addEntry(tree pulled.Tree, header *tar.Header, body io.Reader, cache pulled.Cache) error {
	name := path.Clean(header.Name)
	var node pulled.Node
	switch {
	case !fs.ValidPath(name) || len(header.Name)+len(header.Linkname) > maxLinkBytes:
		return errors.New("the path is invalid")
	case header.Size > files.MaxSize:
		return files.ErrTooLarge
	case header.Typeflag == tar.TypeSymlink:
		node.Link = header.Linkname
	case header.Typeflag == tar.TypeReg:
		text, err := io.ReadAll(body)
		if err != nil {
			return err
		}
		if node.Digest, err = cache.Add(text); err != nil {
			return err
		}
	case header.Typeflag != tar.TypeDir:
		return nil
	}
	for ; name != "."; name = path.Dir(name) {
		tree[name] = node
		node = pulled.Node{}
	}
	return nil
}
