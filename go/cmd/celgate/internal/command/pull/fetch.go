package pull

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	oci "oras.land/oras-go/v2/registry/remote"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// timeout is for one download with all its attempts.
const timeout = 10 * time.Minute

// fetched is a content, with the version or commit that it belongs to.
type fetched struct {
	content  []byte
	resolved string
}

// Result is what has become of a request.
type Result struct {
	Reference pulled.Reference
	Pin       pulled.Pin
	// Cached is true if no server was asked.
	Cached bool
	// Err may have URLs with credentials.
	Err error
}

// resolve gets the file of a request, or else its fallback. The lock file remembers which it was.
func (p *Puller) resolve(ctx context.Context, request pulled.Request) Result {
	_, isFile := p.locked.Find(request.Reference)
	if isFile || request.Fallback.URL == "" {
		return p.getOnce(ctx, request.Reference)
	}
	if _, isRepository := p.locked.Find(request.Fallback); isRepository {
		return p.getOnce(ctx, request.Fallback)
	}
	file := p.getOnce(ctx, request.Reference)
	if file.Err == nil && !p.hasManifests(file.Pin) {
		file.Err = errors.New("it has no Kubernetes objects")
	}
	if file.Err == nil || p.options.Frozen {
		return file
	}
	repository := p.getOnce(ctx, request.Fallback)
	if repository.Err == nil {
		return repository
	}
	file.Err = fmt.Errorf("as a file: %w. As a git repository: %w", file.Err, repository.Err)
	return file
}

// hasManifests tells a file from the web page of a git repository.
func (p *Puller) hasManifests(pin pulled.Pin) bool {
	content, _ := p.cache.Blob(pin.Digest) // it was just added
	return bytes.Contains(content, []byte("apiVersion")) && strings.HasPrefix(http.DetectContentType(content), "text/plain")
}

// getOnce lets the directories of one git repository share a download.
func (p *Puller) getOnce(ctx context.Context, r pulled.Reference) Result {
	return p.results.get(r, func() Result {
		pin, isLocked := p.locked.Find(r)
		if isLocked && !p.options.Update && p.cache.Has(r, pin) {
			return Result{Reference: r, Pin: pin, Cached: true}
		}
		if !isLocked && p.options.Frozen {
			return Result{Reference: r, Err: fmt.Errorf("%s lacks it. Run `celgate pull` without --frozen, and commit the file", pulled.LockName)}
		}
		pin, err := p.download(ctx, r, pin)
		return Result{Reference: r, Pin: pin, Err: err}
	})
}

// download puts a reference into the cache. locked is zero if the lock file lacks the reference.
func (p *Puller) download(ctx context.Context, r pulled.Reference, locked pulled.Pin) (pulled.Pin, error) {
	wanted := locked.Resolved
	if p.options.Update {
		wanted = ""
	}
	got, err := p.fetch(ctx, r, wanted)
	if err != nil && wanted != "" && wanted != r.Version {
		err = fmt.Errorf("%w. It is locked at %s, which --update changes", err, wanted)
	}
	if err != nil {
		return pulled.Pin{}, err
	}
	pin := pulled.Pin{Resolved: got.resolved, Digest: pulled.Digest(got.content)}
	// A version that was published again is suspect, even in an update.
	mayChange := locked.Digest == "" || p.options.Update && (r.Kind == pulled.File || pin.Resolved != locked.Resolved)
	if pin != locked && !mayChange {
		return pin, fmt.Errorf("the content has changed: %s has %s, but the server has %s. If you trust the change, remove the entry and pull again",
			pulled.LockName, locked, pin)
	}
	if _, err := p.cache.Add(got.content); err != nil {
		return pin, err
	}
	return pin, p.cache.Confirm(r, pin)
}

func (p *Puller) fetch(ctx context.Context, r pulled.Reference, locked string) (*fetched, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("the download takes more than %s, which is the limit", timeout))
	defer cancel()
	switch r.Kind {
	case pulled.Chart:
		return p.fetchChart(ctx, r, locked)
	case pulled.OCI:
		return p.inRegistry(ctx, p.options.mirrored(r.URL), func(repository *oci.Repository) (*fetched, error) {
			return p.fetchArtifact(ctx, repository, r, locked)
		})
	case pulled.Git:
		return p.fetchTree(ctx, r, locked)
	}
	content, err := p.anonymous.get(ctx, p.options.mirrored(r.URL))
	return &fetched{content: content}, err
}

// memo computes the value of each key once. It is safe for concurrent use.
type memo[Key comparable, Value any] struct{ values sync.Map }

func (m *memo[Key, Value]) get(key Key, compute func() Value) Value {
	once, _ := m.values.LoadOrStore(key, sync.OnceValue(compute))
	return once.(func() Value)()
}
