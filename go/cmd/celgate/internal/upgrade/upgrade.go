// Package upgrade finds what changes for admission policies between two versions of Kubernetes.
//
// It sends each request to a server of each version and compares the traces, so a change is backed by a request that shows
// it. Causes are then looked up by patterns. A few changes that requests may miss are found in the text of policies.
package upgrade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// Options select what is compared.
type Options struct {
	// To is the new version. The old one is the selected version, or the cluster's, or the one before To.
	To      kubeversion.Minor
	Cluster verdict.Cluster
	Request verdict.Request
	// Paths are files and directories with objects, policies and test suites.
	Paths []string
	// Kinds limits the objects that are read from a cluster, as in audit.
	Kinds []string
}

// comparison is the state of a run.
type comparison struct {
	from, to kubeversion.Minor
	sides    *sides
	progress *display.Progress

	// subjects are all policies so far.
	subjects []*subject
	// documents are the existing objects of the loaded cluster, and inForce its policies. live is true if it is a real one.
	documents []*manifests.Document
	inForce   map[policyKey]*subject
	live      bool
	// hasObjects is true if the user has supplied objects.
	hasObjects bool

	changes  []*Change
	byKey    map[changeKey]*Change
	summary  *Summary
	patterns map[string]*regexp.Regexp
}

// Run returns the changes, the most serious first.
func Run(ctx context.Context, o Options, progress *display.Progress) (changes []*Change, summary *Summary, err error) {
	defer progress.End()
	cluster := &o.Cluster
	cluster.PoliciesOnly = len(o.Paths) == 0 && (len(cluster.Policies) == 0 || cluster.IsLive() || cluster.Connection.IsSet())
	ofCluster := cluster.PoliciesOnly
	if ofCluster || cluster.Connection.IsSet() && !cluster.IsLive() {
		if cluster.With = append(cluster.With, live.Path); len(cluster.Policies) == 0 {
			cluster.Policies = []string{live.Path}
		}
	}
	if !ofCluster && len(o.Kinds) > 0 {
		return nil, nil, errors.New("--kinds selects objects of a cluster, and does not work with files")
	}
	assumed := !kubeversion.IsSelected() && !cluster.IsLive() && cluster.Snapshot == ""
	if cluster.Texts, err = manifests.ReadPipes(slices.Concat(o.Paths, cluster.Policies, cluster.With, cluster.Old), cluster.Stdin); err != nil {
		return nil, nil, err
	}
	if err := selectOldVersion(ctx, cluster, o.To); err != nil {
		return nil, nil, err
	}
	c := &comparison{
		from: kubeversion.Current(), to: o.To, progress: progress, byKey: map[changeKey]*Change{}, patterns: map[string]*regexp.Regexp{},
		summary: &Summary{From: kubeversion.Current(), To: o.To},
	}
	if assumed {
		c.summary.General = []string{fmt.Sprintf("the old version is assumed to be %s. Select another with --from", c.from)}
	}
	if c.sides, err = startSides(ctx, o.To); err != nil {
		return nil, nil, err
	}
	defer c.sides.close()
	c.sides.from.loaded = func(d *manifests.Document) { c.documents = append(c.documents, d) }
	if ofCluster {
		err = c.compareCluster(ctx, &o)
	} else {
		err = c.comparePaths(ctx, &o)
	}
	if err == nil && len(c.subjects)+len(c.changes) == 0 && !cluster.IsLive() {
		err = errors.New("there are no policies to compare. Pass them with -p FILE or -p cluster")
	}
	if err != nil {
		return nil, nil, err
	}
	c.finish()
	return c.changes, c.summary, nil
}

func selectOldVersion(ctx context.Context, cluster *verdict.Cluster, to kubeversion.Minor) error {
	switch {
	case kubeversion.IsSelected():
	case cluster.Snapshot != "":
		saved, err := snapshot.Read(cluster.Snapshot)
		if err != nil {
			return err
		}
		if err := kubeversion.Select(cmp.Or(saved.Emulated, saved.Kubernetes)); err != nil {
			return err
		}
	case cluster.IsLive():
		connected, err := live.Connect(cluster.Connection)
		if err != nil {
			return err
		}
		binary, emulated, err := connected.Version(ctx)
		if err != nil {
			return fmt.Errorf("%w. Pass it with --from", err)
		}
		if binary < uint(kubeversion.Oldest) || binary > uint(kubeversion.Newest) {
			return fmt.Errorf("cluster %s runs Kubernetes 1.%d, which is not supported. --from takes %s to %s",
				connected.Name, binary, kubeversion.Oldest, kubeversion.Newest)
		}
		if _, err := kubeversion.Follow(kubeversion.Minor(binary), kubeversion.Minor(emulated)); err != nil || binary != emulated {
			return err
		}
	default:
		if err := kubeversion.Select(min(kubeversion.Built, max(to-1, kubeversion.Oldest))); err != nil {
			return err
		}
	}
	if kubeversion.Current() == to && to == kubeversion.Oldest {
		return fmt.Errorf("%s is the oldest version. --to takes the new one", to)
	} else if kubeversion.Current() == to {
		return fmt.Errorf("the old and the new version are both %s. Select two versions with --from and --to", to)
	}
	return nil
}

// load gives both sides a cluster, and checks its new policies. checked are the files whose objects will be sent.
func (c *comparison) load(ctx context.Context, cluster *verdict.Cluster, checked []string) error {
	c.documents, c.inForce, c.live = nil, map[policyKey]*subject{}, cluster.IsLive()
	if _, _, err := c.sides.do(ctx, &call{Cluster: cluster, Checked: checked}); err != nil {
		return err
	}
	if c.live && c.crosses(37) {
		if err := c.sides.from.checker.Live().Each(ctx, live.Webhooks, func(object *unstructured.Unstructured) error {
			c.checkWebhooks(&manifests.Document{Place: manifests.Place{File: live.Path}, Object: object})
			return nil
		}); err != nil {
			return err
		}
	}
	return c.register(ctx, cluster.Texts, c.documents)
}

// register notes the policies that the sides have now, and checks those among the documents that were loaded last.
func (c *comparison) register(ctx context.Context, texts manifests.Texts, loaded []*manifests.Document) error {
	defined, locators := map[policyKey]*manifests.Document{}, map[string]*manifests.Locator{}
	for _, d := range c.documents {
		defined[policyKey{d.Object.GetKind(), d.Object.GetName()}] = d
	}
	for _, policy := range c.sides.from.checker.Server().Policies().Policies {
		key := policyKey{policy.Kind(), policy.Name}
		d := defined[key]
		if at := slices.IndexFunc(c.subjects, func(s *subject) bool {
			return s.Place == d.Place && s.policy.Name == key.Name && s.policy.Kind() == key.Kind
		}); at >= 0 {
			c.inForce[key], c.subjects[at].policy = c.subjects[at], policy
			continue
		}
		s := &subject{Document: d, policy: policy, orCalls: lint.OrCalls(policy), shown: map[string]bool{}}
		isWritten := d.Line > 0 && d.Tool != manifests.Helm
		if isWritten && locators[d.File] == nil {
			sources, err := texts.Find([]string{d.File}, nil)
			if err != nil {
				return err
			}
			if locators[d.File], err = manifests.NewLocator(sources[0]); err != nil {
				return err
			}
		}
		if isWritten {
			s.lines = locators[d.File].Locate(d)
		}
		c.inForce[key], c.subjects = s, append(c.subjects, s)
		if err := c.checkPolicy(s); err != nil {
			return &manifests.Error{Place: d.Place, Err: err}
		}
	}
	return c.checkDocuments(ctx, loaded)
}

// warnAboutInputs passes on the warnings about the sides' cluster. A policy without a binding is still compared.
func (c *comparison) warnAboutInputs() {
	c.warn(slices.DeleteFunc(c.sides.from.checker.Warnings(), func(warning string) bool { return strings.HasPrefix(warning, verdict.UnboundWarning) })...)
}

func (c *comparison) warn(warnings ...string) {
	for _, warning := range warnings {
		if !slices.Contains(c.summary.Warnings, warning) {
			c.summary.Warnings = append(c.summary.Warnings, warning)
		}
	}
}

func (c *comparison) finish() {
	var unbound []string
	for _, s := range c.subjects {
		c.checkSyntax(s)
		if !s.reached {
			c.summary.Typical++
		}
		if len(s.policy.Bindings) == 0 {
			unbound = append(unbound, s.policy.Name)
		}
	}
	if len(unbound) > 0 && c.hasObjects {
		c.warn("policies without a binding are tried on typical objects, but not on yours: " + display.Names(unbound))
	}
	if apiserver.Engine() == "upstream" {
		c.add(&Change{
			Place: manifests.Place{File: "celgate"}, Change: Unknown, Object: "policies",
			Text:        fmt.Sprintf("this build lacks the core, and evaluates all policies as %s does", kubeversion.Built),
			Explanation: Explanation{Fix: "use a build for Linux"},
		})
	}
	c.reportGaps()
	sortChanges(c.changes)
	for _, change := range c.changes {
		c.summary.count(change)
	}
	c.summary.Policies, c.summary.General = len(c.subjects), append(c.summary.General, c.generalNotes()...)
	if c.summary.Decisions == 0 && c.summary.Risks > 0 {
		c.summary.General = append(c.summary.General,
			"other requests may get other decisions. With --fail-on=warn, these changes give the exit status 1")
	}
	if c.summary.Requests > 0 {
		c.summary.General = append(c.summary.General, fmt.Sprintf(
			"for both versions, built-in kinds are defaulted and validated by the code of %s, with their feature gates as far as it knows them", kubeversion.Built))
	}
}
