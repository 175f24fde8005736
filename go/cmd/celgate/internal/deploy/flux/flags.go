package flux

import (
	"cmp"
	"io"
	"regexp"
	"strconv"

	ssautils "github.com/fluxcd/pkg/ssa/utils"
	"github.com/spf13/pflag"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/utils/ptr"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
)

// controllerFlags say how one of Flux's controllers is started.
type controllerFlags struct {
	controller, defaultServiceAccount        string
	noCrossNamespaceRefs, strictSubstitution bool
	helm3Defaults, noDigestTracking          bool
	noRemoteBases, updatesCRDs               bool
	customStage                              sets.Set[schema.GroupKind]
}

// imageThatUpdatesCRDs matches 1.5.0 to 1.6.4, whose server-side apply also updates CRDs under the policy Create.
var imageThatUpdatesCRDs = regexp.MustCompile(`helm-controller:v?1\.(5\.\d+|6\.[0-4])\b`)

// flagsOf returns the flags in a controller's Deployment, if the cluster has one. The settings override them.
func flagsOf(env *gitops.Environment, controller string) controllerFlags {
	f := controllerFlags{controller: controller, strictSubstitution: true}
	if d := env.Get(gitops.Key{GroupKind: schema.GroupKind{Group: appsv1.GroupName, Kind: "Deployment"}, Namespace: systemNamespace, Name: controller}); d != nil {
		var installed appsv1.Deployment
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(d.Object.Object, &installed) // its own verdict has the error
		f.read(&installed)
	}
	configured := env.Settings.Flux
	f.defaultServiceAccount = ptr.Deref(configured.DefaultServiceAccount, f.defaultServiceAccount)
	f.noCrossNamespaceRefs = ptr.Deref(configured.NoCrossNamespaceRefs, f.noCrossNamespaceRefs)
	f.strictSubstitution = ptr.Deref(configured.StrictSubstitution, f.strictSubstitution)
	return f
}

func (f *controllerFlags) read(installed *appsv1.Deployment) {
	if release, err := version.ParseGeneric(installed.Labels["app.kubernetes.io/version"]); err == nil {
		f.strictSubstitution = release.AtLeast(version.MajorMinor(2, 9))
		f.helm3Defaults = release.LessThan(version.MajorMinor(2, 8))
	}
	flags := pflag.NewFlagSet(f.controller, pflag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.StringVar(&f.defaultServiceAccount, "default-service-account", "", "")
	flags.BoolVar(&f.noCrossNamespaceRefs, "no-cross-namespace-refs", false, "")
	flags.BoolVar(&f.noRemoteBases, "no-remote-bases", false, "")
	customStage := flags.String("custom-apply-stage-kinds", "", "")
	gates := flags.StringToString("feature-gates", nil, "")
	for _, container := range installed.Spec.Template.Spec.Containers {
		_ = flags.Parse(container.Args) // it has the flags that are valid
		f.updatesCRDs = f.updatesCRDs || imageThatUpdatesCRDs.MatchString(container.Image)
	}
	kinds, _ := ssautils.ParseGroupKindSet(*customStage) // the controller does not start with an invalid list
	f.customStage = sets.KeySet(kinds)
	if isStrict, err := strconv.ParseBool((*gates)["StrictPostBuildSubstitutions"]); err == nil {
		f.strictSubstitution = isStrict
	}
	helm3Defaults, _ := strconv.ParseBool((*gates)["UseHelm3Defaults"]) // both are off by default
	f.helm3Defaults = f.helm3Defaults || helm3Defaults
	f.noDigestTracking, _ = strconv.ParseBool((*gates)["DisableChartDigestTracking"])
}

// asServiceAccount adapts a request to the account that the controller impersonates for a unit, unless the user has chosen another.
func (f controllerFlags) asServiceAccount(r cluster.Request, namespace, account string) cluster.Request {
	account = cmp.Or(account, f.defaultServiceAccount)
	if account == "" || namespace == systemNamespace && account == f.controller {
		return gitops.AsController(r, systemNamespace, f.controller)
	}
	r.User = cmp.Or(r.User, serviceaccount.MakeUsername(namespace, account))
	r.IsTenant = true
	return r
}

// checkReference returns the result of a unit that may not refer to a source, or nil.
func (f controllerFlags) checkReference(namespace string, to gitops.Key) *gitops.Result {
	if f.noCrossNamespaceRefs && to.Namespace != namespace {
		return gitops.Failed("%s is in another namespace, but %s runs with --no-cross-namespace-refs", to, f.controller)
	}
	return nil
}
