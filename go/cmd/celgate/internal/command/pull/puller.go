// Package pull fills the cache and writes the lock file. Only `celgate pull` uses it. References, the lock file and the
// servers are untrusted.
package pull

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	repo "helm.sh/helm/v4/pkg/repo/v1"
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
		if !p.requested[request] {
			p.requested[request] = true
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
