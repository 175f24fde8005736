// Package argocd deploys Applications as Argo CD 3.6 does, which cannot be imported.
//
// application.go has the steps of a build. render.go stands for the repo server, and runs in a worker. sync.go sends the objects.
package argocd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "sigs.k8s.io/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Group is the API group of Argo CD's kinds.
const Group = "argoproj.io"

// Applications is the controller for that kind.
var Applications = gitops.Controller{Kind: schema.GroupKind{Group: Group, Kind: "Application"}, IsExclusive: true, IsSetting: hasPlugins, Build: build}

// application is the state of one build. It does not change afterwards.
type application struct {
	api.ApplicationSpec
	key        gitops.Key
	origin     manifests.Document
	finalizers []string
	// compareOptions are those of its annotation.
	compareOptions []string
	settings       *settings.Settings

	installation *installation
	cluster      registration
	project      *project
	tracking     tracking
	// revision is that of the first source.
	revision string

	tasks []task
	// isEmpty is true if Argo CD would have to prune all objects that it knows.
	isEmpty bool
	// dependsOnOldHooks is true if it is synced only if the base has left a hook. A failure or a denied deletion can change that.
	dependsOnOldHooks bool
	// skipped are the objects with the hook Skip.
	skipped  []gitops.Key
	warnings []string
	result   gitops.Result
}

func build(ctx context.Context, env *gitops.Environment, document *manifests.Document) *gitops.Result {
	a := &application{key: gitops.KeyOf(document.Object), origin: *document, finalizers: document.Object.GetFinalizers(), settings: env.Settings}
	a.origin.Object = nil
	a.compareOptions = splitList(document.Object.GetAnnotations()[compareAnnotation])
	err := a.decode(document)
	if err == nil {
		err = a.prepare(env)
	}
	if err != nil {
		a.addProblem(asFailure(err))
	}
	for _, s := range a.allSources() {
		if err == nil {
			a.addSource(ctx, env, &s)
		} else {
			a.claim(env, &s)
		}
	}
	if err == nil {
		a.planSync()
	}
	return &a.result
}

func (a *application) decode(document *manifests.Document) error {
	encoded := manifests.Encode(document.Object.Object["spec"])
	unknown, err := kjson.UnmarshalStrict(encoded, &a.ApplicationSpec, kjson.DisallowUnknownFields)
	err = cmp.Or(err, errors.Join(unknown...)) // the known fields are decoded in any case
	a.Normalize()
	a.SyncPolicy = cmp.Or(a.SyncPolicy, &api.SyncPolicy{})
	unresolved := slices.DeleteFunc(manifests.VariablesIn(string(encoded)), func(name string) bool { return !slices.Contains(document.Unresolved, name) })
	switch {
	case len(unresolved) > 0:
		return unchecked(cause.UnknownVariable, "the spec depends on %s", strings.Join(unresolved, ", "))
	case document.Object.Object["sops"] != nil && bytes.Contains(encoded, []byte(manifests.Encrypted)):
		return unchecked(cause.Encrypted, "SOPS has encrypted a part of the spec")
	case err != nil:
		return unchecked(cause.NotRendered, "the spec is not one of Argo CD 3.6: %s", err)
	case a.SourceHydrator != nil:
		return unchecked(cause.NotRendered, "celgate does not implement spec.sourceHydrator")
	case slices.ContainsFunc(a.allSources(), func(s api.Source) bool { return s.TagPrefix != "" }):
		return unchecked(cause.NotRendered, "celgate does not implement the tagPrefix of a source")
	}
	return a.validate()
}

func (a *application) allSources() []api.Source {
	switch {
	case a.SourceHydrator != nil:
		dry := a.SourceHydrator.DrySource
		return []api.Source{{RepoURL: dry.RepoURL, TargetRevision: dry.TargetRevision, Path: dry.Path}}
	case len(a.Sources) > 0:
		return a.Sources
	}
	return []api.Source{*cmp.Or(a.Source, &api.Source{})}
}

// prepare looks up what the Application refers to.
func (a *application) prepare(env *gitops.Environment) error {
	a.installation = findInstallation(env, a.key.Namespace)
	if err := a.installation.parseFilters(); err != nil {
		return err
	}
	instance := a.key.Name
	if a.isInOtherNamespace() {
		instance = a.key.Namespace + "_" + a.key.Name
	}
	a.tracking = a.installation.tracking(instance, a.Destination.Namespace)
	a.cluster = findCluster(env, a.Destination)
	a.result.Destination = a.cluster.destination()
	a.result.Credentials = a.cluster.secret
	if a.cluster.name == "" || a.cluster.server == "" {
		a.result.Assumptions = append(a.result.Assumptions, apiserver.Assumption{
			Fact: "these clusters are registered in Argo CD", Subject: a.result.Destination, Advice: "List them under `clusters` in celgate.yaml",
		})
	}
	if a.installation.config["application.sync.impersonation.enabled"] == "true" {
		a.assume("these Applications are synced with the permissions of Argo CD", "celgate does not implement destinationServiceAccounts. --as chooses a user")
	}
	a.project = a.findProject(env)
	if err := a.project.checkApplication(a); err != nil {
		a.addProblem(asFailure(err))
		a.project = nil // the objects are still checked, and would each repeat the finding
	}
	return nil
}

// isInOtherNamespace is false for a manifest without a namespace, which is meant to be applied to that of Argo CD.
func (a *application) isInOtherNamespace() bool {
	return !slices.Contains([]string{"", metav1.NamespaceDefault, a.installation.namespace}, a.key.Namespace)
}

func (a *application) hasOption(option string) bool {
	return slices.Contains(a.SyncPolicy.SyncOptions, option)
}

func (a *application) assume(fact, advice string) {
	a.result.Assumptions = append(a.result.Assumptions, apiserver.Assumption{Fact: fact, Subject: a.key.Name, Advice: advice})
}

func (a *application) addProblem(problem *deployment.Failure) {
	if problem.Cause == cause.BuildFailed || problem.Cause == cause.Unreadable {
		a.result.Failures = append(a.result.Failures, problem)
	} else {
		a.result.Unchecked = append(a.result.Unchecked, problem)
	}
}

// unchecked returns an error for what Argo CD can build, and celgate cannot.
func unchecked(why cause.Cause, format string, args ...any) error {
	return &deployment.Failure{Cause: why, Text: fmt.Sprintf(format, args...)}
}

// asFailure takes an error without a cause for one at which Argo CD fails, too.
func asFailure(err error) *deployment.Failure {
	if failure, ok := errors.AsType[*deployment.Failure](err); ok {
		return failure
	}
	return &deployment.Failure{Cause: cause.BuildFailed, Text: secrets.StripFromURLs(manifests.WithoutValues(strings.TrimSpace(err.Error())))}
}

// planSync selects and orders the rendered objects.
func (a *application) planSync() {
	a.removeDuplicates()
	for _, t := range lists.Filter(a.tasks, func(t task) bool { return t.IsSkipped }) {
		a.skipped = append(a.skipped, t.Key)
	}
	a.tasks = slices.DeleteFunc(a.tasks, func(t task) bool { return t.Phase == never })
	a.addNamespace()
	sortTasks(a.tasks)
	for i := range a.tasks {
		t := &a.tasks[i]
		t.IsReplaced = t.IsReplaced || a.hasOption("Replace=true")
		a.result.Objects = append(a.result.Objects, t.Object)
		isForced := t.Key.Kind == "Service" && hasOwnOption(t.Document().Object, "Force=true")
		a.result.MayRecreate = a.result.MayRecreate || isForced || t.isRepeatedAfter(duringSync)
	}
	a.result.SendsOnlyChanges = a.hasOption("ApplyOutOfSyncOnly=true")
	a.isEmpty = len(a.skipped) == 0 && !slices.ContainsFunc(a.tasks, func(t task) bool { return !t.IsHook && !t.isDestination })
	a.bind()
}

// bind sets the functions of the result.
func (a *application) bind() {
	a.result.Deploy = a.sync
	a.result.Remover = a
	a.result.FreesInTime = a.freesInTime
	a.result.Over = a.over
}

// removeDuplicates keeps the last of the objects with one name, as Argo CD's NormalizeTargetObjects does.
func (a *application) removeDuplicates() {
	last := map[gitops.Key]int{}
	for i, t := range a.tasks {
		last[t.Key] = i
	}
	var kept []task
	for i, t := range a.tasks {
		if last[t.Key] == i || t.Key.Name == "" {
			kept = append(kept, t)
		} else {
			a.warnings = append(a.warnings, fmt.Sprintf("%s appears more than once, and Argo CD syncs only the last", t.Key))
		}
	}
	a.tasks = kept
}

var validRef = regexp.MustCompile(`^[\w-]*$`)

// validate mirrors Argo CD's GetDestinationServer, validateSourcePermissions and GetRefSources.
func (a *application) validate() error {
	if (a.Destination.Server == "") == (a.Destination.Name == "") {
		return errors.New("spec.destination needs exactly one of server and name")
	}
	refs := map[string]bool{}
	for i, s := range a.allSources() {
		field := "spec.source"
		if len(a.Sources) > 0 {
			field = fmt.Sprintf("spec.sources[%d]", i)
		}
		switch tools := toolsOf(&s); {
		case s.RepoURL == "":
			return fmt.Errorf("%s needs a repoURL", field)
		case s.Path+s.Chart == "" && (s.Ref == "" || len(a.Sources) == 0):
			return fmt.Errorf("%s needs a path or a chart", field)
		case s.Chart != "" && s.TargetRevision == "":
			return fmt.Errorf("%s needs the chart's version as targetRevision", field)
		case len(tools) > 1 && !isOnlyRef(&s):
			return fmt.Errorf("%s sets %s, but may set only one of them", field, strings.Join(tools, " and "))
		case !validRef.MatchString(s.Ref):
			return fmt.Errorf("%s.ref is %q, but may only have letters, digits, _ and -", field, s.Ref)
		case s.Ref != "" && refs[s.Ref]:
			return fmt.Errorf("%s.ref: another source has the ref %q, too", field, s.Ref)
		}
		refs[s.Ref] = true
	}
	return nil
}

// toolsOf returns the tools that a source selects explicitly.
func toolsOf(s *api.Source) []string {
	tools := map[string]bool{"directory": s.Directory != nil, "helm": s.Helm != nil, "kustomize": s.Kustomize != nil, "plugin": s.Plugin != nil}
	maps.DeleteFunc(tools, func(_ string, isSet bool) bool { return !isSet })
	return slices.Sorted(maps.Keys(tools))
}
