package pulled

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// ErrMissing means that `celgate pull` has to download something. Its text completes a sentence.
var ErrMissing = errors.New("is not downloaded")

// CacheVariable is the environment variable that names the cache.
const CacheVariable = "CELGATE_CACHE"

// Cache is a directory that all repositories share, or "" if there is none.
//
// blobs/ has contents by their digests. sources/ has an empty file for each pair of a reference and a pin that a server has
// confirmed. Without that record, an edited lock file could pass off any cached content as any reference.
type Cache string

// DefaultCache returns the cache that the environment selects.
func DefaultCache() Cache {
	if dir := os.Getenv(CacheVariable); dir != "" {
		return Cache(files.Canonical(dir))
	}
	dir, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return Cache(filepath.Join(dir, "celgate"))
}

// Digest returns the digest of a content.
func Digest(content []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(content)) }

func (c Cache) path(dir, digest string) string {
	return filepath.Join(string(c), dir, strings.TrimPrefix(digest, "sha256:"))
}

func (c Cache) sourcePath(r Reference, pin Pin) string {
	r.ForArgoCD = false
	text, _ := json.Marshal(Entry{r, pin}) // strings always encode
	return c.path("sources", Digest(text))
}

// Add stores a content, and returns its digest.
func (c Cache) Add(content []byte) (string, error) {
	digest := Digest(content)
	return digest, files.WriteCached(c.path("blobs", digest), content)
}

// Confirm records that the server of a reference has delivered the content of a pin.
func (c Cache) Confirm(r Reference, pin Pin) error {
	return files.WriteCached(c.sourcePath(r, pin), nil)
}

// Blob returns a verified content. A damaged one counts as missing, so that the next pull replaces it.
func (c Cache) Blob(digest string) ([]byte, error) {
	content, err := files.New(string(c)).ReadFile(c.path("blobs", digest))
	if errors.Is(err, fs.ErrNotExist) || err == nil && Digest(content) != digest {
		return nil, ErrMissing
	}
	if err != nil {
		return nil, fmt.Errorf("cannot be read from the cache: %w", err)
	}
	return content, nil
}

func (c Cache) read(r Reference, pin Pin) ([]byte, error) {
	if c == "" || !files.Exists(c.sourcePath(r, pin)) {
		return nil, ErrMissing
	}
	return c.Blob(pin.Digest)
}

// Has reports whether a download is complete and undamaged.
func (c Cache) Has(r Reference, pin Pin) bool {
	content, err := c.read(r, pin)
	if err != nil || r.Kind != Git && r.Kind != OCI {
		return err == nil
	}
	tree, err := parseTree(content)
	return err == nil && tree.isIn(c)
}

// Store has the downloads of one repository. It can be sent to a worker.
type Store struct {
	Cache Cache
	Lock  Lock
}

// Read returns a file or a chart's archive.
func (s Store) Read(r Reference) ([]byte, error) {
	pin, found := s.Lock.Find(r)
	if !found {
		return nil, fmt.Errorf("%s %w", r, ErrMissing)
	}
	content, err := s.Cache.read(r, pin)
	if err != nil {
		return nil, fmt.Errorf("%s %w", r, err)
	}
	return content, nil
}

// ReadTree returns the files of a git repository or an artifact.
func (s Store) ReadTree(r Reference) (Tree, error) {
	content, err := s.Read(r)
	if err != nil {
		return nil, err
	}
	return parseTree(content)
}
