// Package pulled names what a repository needs from elsewhere, and reads it from the cache. It never uses the network:
// package pull fills the cache.
package pulled

import (
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Kind says how a reference is downloaded.
type Kind string

// The kinds. Their names appear in the lock file.
const (
	Chart Kind = "chart"
	File  Kind = "file"
	Git   Kind = "git"
	// OCI is a layer of an artifact in a registry. Like a commit, it is kept as a Tree.
	OCI Kind = "oci"
)

// Reference is something to download, as the repository asks for it.
type Reference struct {
	Kind Kind `json:"kind" yaml:"kind"`
	// URL is that of a file, a git repository, an artifact or a chart repository. The last may also be an alias such as @stable.
	URL   string `json:"url" yaml:"url"`
	Chart string `json:"chart,omitempty" yaml:"chart,omitempty"`
	// Version is a chart's version or range, a git ref, or an artifact's tag or digest. It is empty for the latest.
	Version        string `json:"version,omitempty" yaml:"version,omitempty"`
	SkipSubmodules bool   `json:"skipSubmodules,omitempty" yaml:"skipSubmodules,omitempty"`
	// Range takes the place of Version for git and OCI. It chooses the highest of the tags that match Filter, a regular expression.
	Range  string `json:"range,omitempty" yaml:"range,omitempty"`
	Filter string `json:"filter,omitempty" yaml:"filter,omitempty"`
	// MediaType chooses the layer of an artifact. The default is the first layer.
	MediaType string `json:"mediaType,omitempty" yaml:"mediaType,omitempty"`
	// ForArgoCD chooses the tag of a range, and the layer, as Argo CD does. The lock file does not have it.
	ForArgoCD bool `json:"forArgoCD,omitempty" yaml:"-"`
}

// ChartReference returns the reference to a chart in an HTTP repository or an OCI registry.
func ChartReference(repository, name, version string) Reference {
	return Reference{Kind: Chart, URL: strings.TrimRight(repository, "/"), Chart: name, Version: version}
}

// Redacted returns the reference as the lock file has it, without credentials.
func (r Reference) Redacted() Reference {
	r.URL = secrets.StripFromURLs(r.URL)
	r.ForArgoCD = false
	return r
}

func (r Reference) String() string {
	switch {
	case r.Kind == Chart:
		return strings.TrimSpace("chart "+r.Chart+" "+r.Version) + " from " + secrets.StripFromURLs(r.URL)
	case r.Version+r.Range != "":
		return secrets.StripFromURLs(r.URL) + " at " + r.Version + r.Range
	}
	return secrets.StripFromURLs(r.URL)
}

// Request asks for a download.
type Request struct {
	Reference
	// Fallback is the git repository to use if Reference turns out to be no file with manifests. Some URLs in
	// kustomizations can mean either.
	Fallback Reference `json:",omitzero"`
}
