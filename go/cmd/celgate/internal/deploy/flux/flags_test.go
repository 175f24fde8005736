package flux

import (
	"reflect"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
)

// flagsFrom reads the Deployment of a controller. release is that of Flux, or "".
func flagsFrom(release, arguments string) (f controllerFlags) {
	var installed appsv1.Deployment
	installed.Labels = map[string]string{"app.kubernetes.io/version": release}
	installed.Spec.Template.Spec.Containers = []corev1.Container{{Args: strings.Fields(arguments)}}
	f.read(&installed)
	return f
}

// The cases follow main.go and internal/features of both controllers.
func TestFlagsOfControllers(t *testing.T) {
	const strict = "--feature-gates=StrictPostBuildSubstitutions="
	for name, c := range map[string]struct {
		release, arguments string
		want               controllerFlags
	}{
		"Flux 2.7 has Helm 3":           {"v2.7.5", "", controllerFlags{helm3Defaults: true}},
		"Flux 2.8 has Helm 4":           {"v2.8.0", "", controllerFlags{}},
		"Flux 2.9 substitutes strictly": {"v2.9.0", "", controllerFlags{strictSubstitution: true}},
		"Flux 2.10 is later than 2.9":   {"v2.10.0", "", controllerFlags{strictSubstitution: true}},
		"a gate opts in to strictness":  {"v2.8.0", strict + "true", controllerFlags{strictSubstitution: true}},
		"a gate opts out of strictness": {"v2.9.0", strict + "false", controllerFlags{}},
		"a switch can be turned off":    {"", "--no-remote-bases=false", controllerFlags{}},
		"a value may follow its flag": {
			"", "--default-service-account a", controllerFlags{defaultServiceAccount: "a"}},
		"other flags do not end parsing": {
			"", "--log-level=info --no-remote-bases", controllerFlags{noRemoteBases: true}},
		"the lockdown for tenants has three flags": {
			"", "--no-cross-namespace-refs=true --no-remote-bases=true --default-service-account=default",
			controllerFlags{noCrossNamespaceRefs: true, noRemoteBases: true, defaultServiceAccount: "default"}},
		"commas separate gates": {
			"", "--feature-gates=UseHelm3Defaults=true,DisableChartDigestTracking=true",
			controllerFlags{helm3Defaults: true, noDigestTracking: true}},
		"the gates of several flags add up": {
			"", "--feature-gates=UseHelm3Defaults=true --feature-gates=DisableChartDigestTracking=true",
			controllerFlags{helm3Defaults: true, noDigestTracking: true}},
		"a custom stage has kinds with and without a group": {
			"", "--custom-apply-stage-kinds=apps/Deployment,ServiceAccount",
			controllerFlags{customStage: sets.Set[schema.GroupKind]{
				{Group: "apps", Kind: "Deployment"}: {}, {Kind: "ServiceAccount"}: {},
			}}},
	} {
		t.Run(name, func(t *testing.T) {
			got := flagsFrom(c.release, c.arguments)
			if len(got.customStage) == 0 {
				got.customStage = nil
			}
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}

// The cases follow "Role-based access control" of the Kustomization's documentation.
func TestControllersImpersonateAccounts(t *testing.T) {
	for name, c := range map[string]struct {
		namespace, account, fallback, want string
		isTenant                           bool
	}{
		"a controller acts as itself by default":   {"shop", "", "", "flux-system:helm-controller", false},
		"an account is in the unit's namespace":    {"shop", "own", "", "shop:own", true},
		"the default is in the unit's namespace":   {"shop", "", "default", "shop:default", true},
		"the unit's account overrides the default": {"shop", "own", "default", "shop:own", true},
		"a namesake of the controller is a tenant": {"shop", "helm-controller", "", "shop:helm-controller", true},
		"a unit of Flux may name the controller's account": {
			"flux-system", "helm-controller", "default", "flux-system:helm-controller", false},
	} {
		t.Run(name, func(t *testing.T) {
			flags := controllerFlags{controller: helmController, defaultServiceAccount: c.fallback}
			got := flags.asServiceAccount(cluster.Request{}, c.namespace, c.account)
			user := "system:serviceaccount:" + c.want
			if got.User != user || got.IsTenant != c.isTenant || got.IsAdministrator == c.isTenant {
				t.Errorf("got %s, tenant: %t, administrator: %t", got.User, got.IsTenant, got.IsAdministrator)
			}
		})
	}
}

// The cases follow KustomizationReconciler.getSource.
func TestReferencesAcrossNamespaces(t *testing.T) {
	for name, c := range map[string]struct {
		arguments, namespace string
		isRefused            bool
	}{
		"they are allowed by default":              {"", "other", false},
		"the flag refuses them":                    {"--no-cross-namespace-refs", "other", true},
		"the flag makes no exception for Flux":     {"--no-cross-namespace-refs", "flux-system", true},
		"the flag allows the unit's own namespace": {"--no-cross-namespace-refs", "shop", false},
	} {
		t.Run(name, func(t *testing.T) {
			got := flagsFrom("", c.arguments).checkReference("shop", sourceKey("GitRepository", c.namespace, "a"))
			if (got != nil && len(got.Failures) > 0) != c.isRefused {
				t.Errorf("got %+v", got)
			}
		})
	}
}
