package apiserver

import (
	"errors"
	"fmt"

	"github.com/spf13/pflag"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/apiserver/pkg/util/compatibility"
	basecompatibility "k8s.io/component-base/compatibility"
	baseversion "k8s.io/component-base/version"
)

// Emulate makes all servers in this process emulate another minor version of Kubernetes, such as 1.36, like
// kube-apiserver's --emulated-version. It must be called before New.
func Emulate(version string) error {
	if version == "" || version == baseversion.DefaultKubeBinaryVersion {
		return nil
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	registry := compatibility.DefaultComponentGlobalsRegistry
	registry.AddFlags(flags)
	err := flags.Set("emulated-version", basecompatibility.DefaultKubeComponent+"="+version)
	if err == nil {
		err = registry.Set()
	}
	if err = errors.Join(append(registry.Validate(), err)...); err != nil {
		return fmt.Errorf("this build contains Kubernetes %s and supports only the versions that it can emulate: %w", baseversion.DefaultKubeBinaryVersion, err)
	}
	return nil
}

// Version returns the emulated minor version of Kubernetes, such as 1.37.
func Version() string {
	version := compatibility.DefaultComponentGlobalsRegistry.EffectiveVersionFor(basecompatibility.DefaultKubeComponent).EmulationVersion()
	return fmt.Sprintf("%d.%d", version.Major(), version.Minor())
}

// newExpiration returns the evaluator that removes the kinds that the emulated version does not serve.
func newExpiration() (genericapiserver.ResourceExpirationEvaluator, error) {
	version := compatibility.DefaultComponentGlobalsRegistry.EffectiveVersionFor(basecompatibility.DefaultKubeComponent)
	return genericapiserver.NewResourceExpirationEvaluatorFromOptions(genericapiserver.ResourceExpirationEvaluatorOptions{
		CurrentVersion: version.EmulationVersion(), Prerelease: version.BinaryVersion().PreRelease(),
	})
}
