package gitops

import (
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// checkout has the names by which units may refer to the repository in a directory.
type checkout struct {
	root, dirName string
	// ids are results of repositoryID.
	ids, branches []string
	submodules    []string
	// isListed is true if the settings have its URLs, so that there is nothing to guess.
	isListed bool
}

// location is a path in the repository with an ID.
type location struct{ repository, path string }

func (f *finder) checkoutAt(root string) *checkout {
	if c := f.checkouts[root]; c != nil {
		return c
	}
	s := f.Settings
	current := s.CurrentDir(root) // a base goes by the names of the working tree
	c := &checkout{root: root, dirName: strings.ToLower(filepath.Base(current))}
	c.branches = slices.Concat([]string{"", "HEAD", "main", "master"}, s.Checkout.Branches,
		s.TargetBranches(), repository.Branches(current))
	isRemote := func(url string) bool { return strings.ContainsAny(url, ":@") && !strings.HasPrefix(url, "file:") }
	c.ids = lists.Map(lists.Filter(slices.Concat(s.Checkout.URLs, repository.RemoteURLs(current)), isRemote), repositoryID)
	c.submodules = repository.Submodules(current)
	c.isListed = len(s.Checkout.URLs) > 0
	f.checkouts[root] = c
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
	return slices.Contains(s.ids, id) || !s.isListed && s.resembles(id)
}

func (s *state) resembles(id string) bool {
	evidence := len(lists.Filter(s.all.found.UnsortedList(), func(found location) bool { return found.repository == id }))
	hasName := func(own string) bool { return path.Base(own) == path.Base(id) }
	if len(s.ids) == 0 {
		return evidence > 0 || hasName(s.dirName)
	}
	return evidence > 1 || evidence > 0 && slices.ContainsFunc(s.ids, hasName)
}

// warnAboutForks names the guesses that contradict git. Unrelated repositories may have equal paths.
func (f *finder) warnAboutForks(entries []*entry) {
	guessed := map[string]bool{}
	for _, e := range lists.Filter(entries, func(e *entry) bool { return len(e.ids) > 0 && !e.isListed }) {
		for found := range e.states.found {
			if !slices.Contains(e.ids, found.repository) && e.states.byDestination[""].resembles(found.repository) {
				guessed[found.repository] = true
			}
		}
	}
	if len(guessed) > 0 {
		f.Repository.Warn("this checkout is taken for a fork of " + display.Names(slices.Sorted(maps.Keys(guessed))) +
			", as it has the same paths. List its URLs under `checkout` in celgate.yaml")
	}
}
