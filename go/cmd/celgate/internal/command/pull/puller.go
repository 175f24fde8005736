// Package pull fills the cache and writes the lock file. Only `celgate pull` uses it. References, the lock file and the
// servers are untrusted.
package pull

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	repo "helm.sh/helm/v4/pkg/repo/v1"
	oci "oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

const (
	// width is the number of concurrent downloads.
	width = 8
	// maxRequests ends a pull from a server that invents ever new bases.
	maxRequests = 5000
)

// Puller is the state of one pull.
type Puller struct {
	options  *Options
	cache    pulled.Cache
	lockFile string
	// locked has the entries at the start, saved those of the latest write, and used those of this pull.
	locked, saved, used pulled.Lock
	requested           map[pulled.Request]bool
	reported            map[pulled.Reference]bool

	anonymous    server
	registries   *auth.Client
	repositories func() (*repo.File, error)
	parser       *worker.Pool
	indexes      memo[string, *index]
	results      memo[pulled.Reference, Result]
}

// New returns a Puller for a store, whose entries come from lockFile. Indexes are parsed in the workers of parser.
func New(options *Options, store pulled.Store, lockFile string, parser *worker.Pool) (*Puller, error) {
	if store.Cache == "" {
		return nil, fmt.Errorf("there is no home directory for the cache. Set %s to a directory", pulled.CacheVariable)
	}
	client := newHTTPClient(options, nil)
	return &Puller{
		options: options, cache: store.Cache, lockFile: lockFile, locked: store.Lock, saved: store.Lock,
		requested: map[pulled.Request]bool{}, reported: map[pulled.Reference]bool{},
		parser:       parser,
		anonymous:    server{client: client},
		registries:   &auth.Client{Client: client, Cache: auth.NewCache(), Credential: registryLogin},
		repositories: sync.OnceValues(readRepositories),
	}, nil
}

// ForBase returns the Puller that continues with an older version of the repository. The pins of that version's lock file take
// precedence, and are never updated or written. What neither file has is added to the current one, where check looks for it.
func (p *Puller) ForBase(own pulled.Lock) *Puller {
	options := *p.options
	options.Update = false
	store := pulled.Store{Cache: p.cache, Lock: slices.Concat(own, p.used, p.locked)}
	next, _ := New(&options, store, p.lockFile, p.parser) // p has the same cache
	for reference := range p.reported {
		result := p.results.get(reference, nil)
		if pin, found := own.Find(reference); !found || pin == result.Pin {
			next.reported[reference] = true
			next.results.get(reference, func() Result { return result })
		}
	}
	return next
}

// Store has only what was pulled so far. Builds therefore ask for everything that they need, even if it is cached.
func (p *Puller) Store() pulled.Store { return pulled.Store{Cache: p.cache, Lock: p.used} }

// Pull downloads the requests that are new, and returns their number. It calls report once for each download. The lock
// file is saved after each, so the next pull resumes an interrupted one.
func (p *Puller) Pull(ctx context.Context, requests []pulled.Request, report func(Result)) (count int, err error) {
	var pending []pulled.Request
	for _, request := range requests {
		shared := request // the tools share an entry of the lock file, so only one of them can choose it
		shared.ForArgoCD = false
		if !p.requested[shared] && (!request.ForArgoCD || !slices.Contains(requests, shared)) {
			p.requested[shared] = true
			pending = append(pending, request)
		}
	}
	if len(p.requested) > maxRequests {
		return 0, fmt.Errorf("the repository needs more than %d downloads, which is the limit", maxRequests)
	}
	results := make(chan Result)
	slots := make(chan struct{}, width)
	for _, request := range pending {
		go func() {
			slots <- struct{}{}
			results <- p.resolve(ctx, request)
			<-slots
		}()
	}
	for range pending {
		result := <-results
		if result.Err == nil && err == nil {
			err = p.record(result)
		}
		if !p.reported[result.Reference] && ctx.Err() == nil {
			p.reported[result.Reference] = true
			report(result)
		}
	}
	return len(pending), errors.Join(err, context.Cause(ctx))
}

func (p *Puller) record(result Result) error {
	p.used = p.used.With(result.Reference, result.Pin)
	if pin, _ := p.locked.Find(result.Reference); pin == result.Pin {
		return nil
	}
	// Another pull may have added entries.
	defer files.LockDir(filepath.Dir(p.lockFile))()
	current, err := pulled.ReadLock(files.New(filepath.Dir(p.lockFile)), p.lockFile)
	if err != nil {
		return err
	}
	return p.save(current.With(result.Reference, result.Pin))
}

// Prune removes the entries that this pull has not used from the lock file, unless that is frozen.
func (p *Puller) Prune() error {
	if p.options.Frozen || len(p.saved) == len(p.used) {
		return nil
	}
	return p.save(p.used)
}

// HasChangedLock reports whether the lock file was written.
func (p *Puller) HasChangedLock() bool { return !slices.Equal(p.locked, p.saved) }

func (p *Puller) save(lock pulled.Lock) error {
	p.saved = lock
	fsys := files.New()
	fsys.AllowWriting(filepath.Dir(p.lockFile))
	return lock.Write(fsys, p.lockFile)
}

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
