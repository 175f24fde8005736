package kubeversion

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
	apiversion "k8s.io/apimachinery/pkg/version"
	baseversion "k8s.io/component-base/version"
)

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
