package pull

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	yamlv3 "go.yaml.in/yaml/v3"
	"helm.sh/helm/v4/pkg/chart/loader/archive"
	"helm.sh/helm/v4/pkg/helmpath"
	"helm.sh/helm/v4/pkg/registry"
	repo "helm.sh/helm/v4/pkg/repo/v1"
	"k8s.io/client-go/transport"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// fetchChart returns a chart's archive and its exact version. locked is the version in the lock file, or "".
func (p *Puller) fetchChart(ctx context.Context, r pulled.Reference, locked string) (*fetched, error) {
	wanted, err := versionOf(r)
	if err != nil {
		return nil, err
	}
	if _, err := chooseVersion([]string{locked}, wanted); err != nil && locked != "" {
		return nil, fmt.Errorf("%s has version %q, which does not match. Remove the entry", pulled.LockName, locked)
	}
	configured, err := p.findRepository(r.URL)
	if err != nil {
		return nil, err
	}
	fetch := p.fetchFromIndex
	address := p.options.mirrored(strings.TrimRight(configured.URL, "/") + "/" + r.Chart)
	if registry.IsOCI(address) {
		fetch = p.fetchFromRegistry
		if r.ForArgoCD && locked == "" {
			fetch = p.fetchHighestForArgoCD
		}
	}
	result, err := fetch(ctx, address, cmp.Or(locked, wanted))
	if err != nil {
		return nil, err
	}
	if _, err := archive.LoadArchiveFiles(bytes.NewReader(result.content)); err != nil {
		return nil, fmt.Errorf("the download is not a valid chart archive: %w", err)
	}
	return result, nil
}

// versionOf returns the version, range or digest that a reference asks for. In a registry, a chart's name can have the form
// NAME:TAG@DIGEST.
func versionOf(r pulled.Reference) (string, error) {
	name, digest, _ := strings.Cut(r.Chart, "@")
	_, tag, _ := strings.Cut(name, ":")
	tag = strings.ReplaceAll(tag, "_", "+")
	switch {
	case !registry.IsOCI(r.URL) && strings.Contains(name, "/"):
		return "", errors.New("a chart's name can have a slash only in an OCI registry")
	case tag != "" && r.Version != "" && tag != r.Version:
		return "", errors.New("the tag in the chart's name differs from the version. Remove either")
	}
	return cmp.Or(r.Version, tag, digest), nil
}

// chooseVersion returns the wanted version, or the highest in the wanted range.
func chooseVersion(versions []string, wanted string) (string, error) {
	parsed := map[string]*semver.Version{}
	for _, text := range versions {
		version, _ := semver.NewVersion(text) // an invalid version matches only itself
		parsed[text] = cmp.Or(version, &semver.Version{})
	}
	slices.SortStableFunc(versions, func(a, b string) int { return parsed[b].Compare(parsed[a]) })
	version, err := registry.GetTagMatchingVersionOrConstraint(versions, wanted)
	if err != nil && len(versions) > 0 {
		return "", fmt.Errorf("no version matches %q. The highest is %s", cmp.Or(wanted, "*"), versions[0])
	}
	return version, err
}

// readRepositories returns what `helm repo add` has saved.
func readRepositories() (*repo.File, error) {
	file, err := repo.LoadFile(cmp.Or(os.Getenv("HELM_REPOSITORY_CONFIG"), helmpath.ConfigPath("repositories.yaml")))
	if errors.Is(err, fs.ErrNotExist) {
		return repo.NewFile(), nil
	}
	if err != nil {
		return nil, errors.New("the list of Helm's repositories cannot be read. `helm repo list` shows why") // the error may quote a password
	}
	return file, nil
}

// findRepository returns Helm's settings for a URL or an alias.
func (p *Puller) findRepository(address string) (*repo.Entry, error) {
	file, err := p.repositories()
	if err != nil {
		return nil, err
	}
	for _, entry := range file.Repositories {
		if entry != nil && slices.Contains([]string{strings.TrimRight(entry.URL, "/"), "@" + entry.Name, "alias:" + entry.Name}, address) {
			return entry, nil
		}
	}
	if !strings.Contains(address, "://") {
		return nil, errors.New("the repository is neither a URL nor a known alias. Write its URL, or add it with `helm repo add`")
	}
	return &repo.Entry{URL: address}, nil
}

// fetchFromIndex downloads from an HTTP repository. The address ends with the chart's name.
func (p *Puller) fetchFromIndex(ctx context.Context, address, wanted string) (*fetched, error) {
	repository, name := path.Split(address)
	repository = strings.TrimSuffix(repository, "/")
	listed := p.indexes.get(repository, func() *index { return p.fetchIndex(ctx, repository) })
	if listed.err != nil {
		return nil, fmt.Errorf("reading index.yaml: %w", listed.err)
	}
	entries, err := listed.entries(ctx, p.parser, name)
	if err != nil {
		return nil, err
	}
	var versions []string
	locations := map[string]string{}
	for _, entry := range entries {
		if len(entry.URLs) > 0 && locations[entry.Version] == "" {
			versions = append(versions, entry.Version)
			locations[entry.Version] = entry.URLs[0]
		}
	}
	if len(versions) == 0 {
		return nil, errors.New("the repository has no chart of that name")
	}
	version, err := chooseVersion(versions, wanted)
	if err != nil {
		return nil, err
	}
	location, err := repo.ResolveReferenceURL(repository, p.options.mirrored(locations[version]))
	if err != nil {
		return nil, err
	}
	if registry.IsOCI(location) {
		return p.fetchFromRegistry(ctx, location, version)
	}
	archives := listed.server
	archives.accept = "application/gzip,application/octet-stream" // as in Helm. Some servers answer with metadata otherwise
	content, err := archives.get(ctx, location)
	return &fetched{content, version}, err
}

func (p *Puller) fetchIndex(ctx context.Context, repository string) *index {
	s, err := p.serverOf(repository)
	if err != nil {
		return &index{err: err}
	}
	address, err := repo.ResolveReferenceURL(repository, "index.yaml")
	if err != nil {
		return &index{err: err}
	}
	text, err := s.get(ctx, address)
	return &index{text, s, err}
}

// serverOf applies the login and the TLS settings that Helm has for a repository.
func (p *Puller) serverOf(repository string) (server, error) {
	s := server{advice: ". Log in with `helm repo add --username`"}
	entry, err := p.findRepository(repository)
	if err != nil {
		return s, err
	}
	own, err := url.Parse(entry.URL)
	if err != nil {
		return s, errors.New("the repository's URL is invalid") // the error may quote a password
	}
	if entry.Username+entry.Password != "" {
		own.User = url.UserPassword(entry.Username, entry.Password)
		s.login = own
	}
	tlsSettings := transport.TLSConfig{CertFile: entry.CertFile, KeyFile: entry.KeyFile, Insecure: entry.InsecureSkipTLSVerify}
	if !tlsSettings.Insecure {
		tlsSettings.CAFile = entry.CAFile
	}
	tlsConfig, err := transport.TLSConfigFor(&transport.Config{TLS: tlsSettings})
	s.client = newHTTPClient(p.options, tlsConfig)
	if tlsConfig != nil {
		anonymous := tlsConfig.Clone()
		anonymous.GetClientCertificate = nil
		s.client.Transport = byOrigin{own, s.client.Transport, newHTTPClient(p.options, anonymous).Transport}
	}
	return s, err
}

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
