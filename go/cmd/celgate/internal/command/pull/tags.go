package pull

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v4/pkg/registry"
	oci "oras.land/oras-go/v2/registry/remote"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// highestTag chooses the tag for a reference with a range. It mirrors source-controller's getTagBySemver. Argo CD's
// MaxVersion also accepts a short version, such as v1.1, and keeps the first of equal ones.
func highestTag(tags []string, r pulled.Reference) (chosen string, err error) {
	constraint, err := semver.NewConstraint(r.Range)
	if err != nil {
		return "", err
	}
	filter, err := regexp.Compile(r.Filter)
	if err != nil {
		return "", err
	}
	var highest *semver.Version
	for _, tag := range slices.Sorted(slices.Values(tags)) {
		text := tag
		if r.MediaType == registry.ChartLayerMediaType || r.ForArgoCD && r.Kind != pulled.Git {
			text = strings.ReplaceAll(tag, "_", "+")
		}
		version, err := semver.NewVersion(text)
		isTooShort := strings.Count(text, ".") < 2 && !r.ForArgoCD
		if err != nil || isTooShort || !filter.MatchString(tag) || !constraint.Check(version) {
			continue
		}
		if highest == nil || version.GreaterThan(highest) || version.Equal(highest) && !r.ForArgoCD {
			highest = version
			chosen = tag
		}
	}
	if highest == nil {
		return "", fmt.Errorf("no tag matches %q", r.Range)
	}
	return chosen, nil
}

// maxTags ends a list of tags whose pages never do.
const maxTags = 1_000_000

func listTags(ctx context.Context, repository *oci.Repository) (all []string, err error) {
	err = repository.Tags(ctx, "", func(tags []string) error {
		all = append(all, tags...)
		if len(all) > maxTags {
			return fmt.Errorf("the repository has more than %d tags, which is the limit", maxTags)
		}
		return nil
	})
	return all, err
}

// chooseGitRef returns the ref that a reference asks for.
func (p *Puller) chooseGitRef(ctx context.Context, r pulled.Reference) (string, error) {
	if r.Range == "" {
		return cmp.Or(r.Version, "HEAD"), nil
	}
	temporary, remove, err := files.TempDir()
	if err != nil {
		return "", err
	}
	defer remove()
	address := p.options.mirrored(r.URL)
	listing, err := clone{p.options, temporary}.contact(ctx, address, "ls-remote", "--tags", "--refs", "--", address)
	if err != nil {
		return "", err
	}
	var tags []string
	for field := range strings.FieldsSeq(listing) {
		if tag, ok := strings.CutPrefix(field, "refs/tags/"); ok {
			tags = append(tags, tag)
		}
	}
	tag, err := highestTag(tags, r)
	return "refs/tags/" + tag, err
}
