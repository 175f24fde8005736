package gitops

import (
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// checkout has the names by which units may refer to the repository in a directory.
type checkout struct {
	root string
	// ids are results of repositoryID.
	ids, branches []string
}

// location is a path in the repository with an ID.
type location struct{ repository, path string }

func newCheckout(s *settings.Settings, root string) *checkout {
	c := &checkout{root: root, branches: slices.Concat([]string{"", "HEAD", "main", "master"}, s.Checkout.Branches, repository.Branches(root))}
	for _, url := range slices.Concat(s.Checkout.URLs, repository.RemoteURLs(root)) {
		if strings.ContainsAny(url, ":@") && !strings.HasPrefix(url, "file:") {
			c.ids = append(c.ids, repositoryID(url))
		}
	}
	return c
}

var urlHost = regexp.MustCompile(`^(\w+://[^/]*|[^/:]*)[/:]+`)

// repositoryID returns the path of a git URL. One repository often has several hosts, for SSH and for mirrors.
func repositoryID(url string) string {
	return strings.TrimSuffix(strings.TrimRight(urlHost.ReplaceAllString(strings.ToLower(strings.TrimSpace(url)), ""), "/"), ".git")
}

// isCheckout also recognizes a fork or a copy without remotes, by the paths that units expect in it.
func (s *state) isCheckout(url, branch string) bool {
	id := repositoryID(url)
	if !slices.Contains(s.branches, strings.TrimPrefix(branch, "refs/heads/")) {
		return false
	}
	evidence := 0
	for found := range s.all.found {
		if found.repository == id {
			evidence++
		}
	}
	hasName := func(own string) bool { return path.Base(own) == path.Base(id) }
	if len(s.ids) == 0 {
		return evidence > 0 || hasName(strings.ToLower(filepath.Base(s.root)))
	}
	return slices.Contains(s.ids, id) || evidence > 1 || evidence > 0 && slices.ContainsFunc(s.ids, hasName)
}
