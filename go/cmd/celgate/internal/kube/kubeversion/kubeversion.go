// Package kubeversion holds the version of Kubernetes that this process answers as.
package kubeversion

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/version"
	apiversion "k8s.io/apimachinery/pkg/version"
	"k8s.io/apiserver/pkg/util/compatibility"
	basecompatibility "k8s.io/component-base/compatibility"
	baseversion "k8s.io/component-base/version"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// Minor is a minor version of Kubernetes, such as 37 for 1.37.
type Minor uint32

// The versions whose answers the command gives.
const (
	Oldest Minor = 34
	Newest Minor = 38
)

// Built is the version whose libraries the command contains.
var Built = Minor(serverversion.Built)

func (m Minor) String() string { return fmt.Sprintf("1.%d", uint32(m)) }

// MarshalText implements encoding.TextMarshaler.
func (m Minor) MarshalText() ([]byte, error) { return []byte(m.String()), nil }

// UnmarshalText reads a supported version, such as 1.36, v1.36.2 or v1.36.2-eks-1234.
func (m *Minor) UnmarshalText(text []byte) error {
	parsed, err := version.ParseGeneric(string(text))
	if err != nil {
		return fmt.Errorf("write a version such as %s or v%[1]s.2", Built)
	}
	if parsed.Major() != 1 || parsed.Minor() < uint(Oldest) || parsed.Minor() > uint(Newest) {
		return fmt.Errorf("the supported versions of Kubernetes are %s to %s", Oldest, Newest)
	}
	*m = Minor(parsed.Minor())
	return nil
}

// selection is the version of all servers in this process. It cannot be a field of Server, as upstream's feature gates are global.
var selection struct {
	sync.Mutex
	// explicit is true if the user has chosen the version, and fixed once it can no longer change.
	explicit, fixed bool
	// descriptions are the offers of Describe.
	descriptions []string
}

// Select makes all servers answer as a version. It must be called before a server is created.
func Select(minor Minor) error {
	selection.Lock()
	defer selection.Unlock()
	selection.explicit = true
	return apply(minor, minor)
}

// Follow selects the version of a cluster whose server has the version binary and emulates emulated, unless Select was called.
// It returns a warning if the answers are another version's.
func Follow(binary, emulated Minor) (warning string, err error) {
	selection.Lock()
	defer selection.Unlock()
	if selection.explicit {
		return "", nil
	}
	if !selection.fixed {
		if err := apply(min(max(binary, Oldest), Newest), emulated); err != nil {
			return "", err
		}
	}
	switch {
	case Current() == binary:
		return "", nil
	case binary < Oldest || binary > Newest:
		return fmt.Sprintf("the cluster runs Kubernetes %s, which is not supported. The answers are those of %s", binary, Current()), nil
	}
	return fmt.Sprintf("the cluster runs Kubernetes %s, but the answers are those of %s. Pass --kubernetes %[1]s", binary, Current()), nil
}

// IsSelected reports whether the user has chosen the version.
func IsSelected() bool {
	selection.Lock()
	defer selection.Unlock()
	return selection.explicit
}

// maxSkew is how many versions back upstream's code can emulate.
const maxSkew = 3

// apply selects the core's version, and sets upstream's --emulated-version as near to emulated as it can.
func apply(minor, emulated Minor) error {
	selection.fixed = true
	serverversion.Minor = uint32(minor)
	if emulated == Built {
		return nil
	}
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	registry := compatibility.DefaultComponentGlobalsRegistry
	registry.AddFlags(flags)
	name := "emulated-version"
	value := max(emulated, Built-maxSkew)
	if emulated > Built { // a newer server lets new expressions use all of this version's libraries
		name = "min-compatibility-version"
		value = Built
	}
	err := flags.Set(name, basecompatibility.DefaultKubeComponent+"="+value.String())
	if err == nil {
		err = registry.Set()
	}
	return errors.Join(append(registry.Validate(), err)...)
}

// Fix keeps Follow from changing the version. A server calls it before it reads feature gates.
func Fix() {
	selection.Lock()
	defer selection.Unlock()
	selection.fixed = true
}

// Current returns the version whose answers the servers give.
func Current() Minor { return Minor(serverversion.Minor) }

// Effective returns the version in the form that upstream's code takes.
func Effective() basecompatibility.EffectiveVersion {
	return compatibility.DefaultComponentGlobalsRegistry.EffectiveVersionFor(basecompatibility.DefaultKubeComponent)
}

// Emulated returns the version whose feature gates and APIs the servers have.
func Emulated() Minor { return Minor(Effective().EmulationVersion().Minor()) }

// Describe offers a full version for Info, such as v1.36.2-eks-1234. Earlier offers take precedence.
func Describe(text string) {
	selection.Lock()
	defer selection.Unlock()
	selection.descriptions = append(selection.descriptions, text)
}

// Info returns what a server says about its version, which charts can read. The patch version is 0 unless it is known.
func Info() *apiversion.Info {
	selection.Lock()
	defer selection.Unlock()
	info := &apiversion.Info{Major: "1", Minor: fmt.Sprint(uint32(Current())), GitVersion: fmt.Sprintf("v%s.0", Current())}
	built, _, _ := strings.Cut(baseversion.Get().GitVersion, "+")
	for _, text := range append(selection.descriptions, built) {
		if parsed, err := version.ParseSemantic(text); err == nil && parsed.Major() == 1 && parsed.Minor() == uint(Current()) {
			info.GitVersion = "v" + parsed.String()
			break
		}
	}
	return info
}
