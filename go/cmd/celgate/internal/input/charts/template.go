package charts

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Template has the arguments of `helm template`.
type Template struct {
	Release, NameTemplate, Namespace  string
	KubeVersion                       string
	APIVersions                       []string
	IncludeCRDs, SkipHooks, SkipTests bool
	SkipSchemaValidation              bool
}

// Render returns what `helm template` prints. It changes the chart.
func (t Template) Render(c *chart.Chart, values map[string]any) ([]byte, error) {
	if c.Metadata.Type == "library" {
		return nil, errors.New("library charts are not installable")
	}
	functions, restore := RepeatableFunctions(cmp.Or(t.Release, c.Name()), Epoch)
	defer restore()
	install, err := t.newInstall(functions)
	if err != nil {
		return nil, err
	}
	result, err := install.Run(c, values)
	if err != nil {
		return nil, err
	}
	rendered := result.(*release.Release)
	text := []byte(strings.TrimSpace(rendered.Manifest) + "\n")
	for _, hook := range rendered.Hooks {
		if isSkipped := t.SkipHooks || t.SkipTests && slices.Contains(hook.Events, release.HookTest); !isSkipped {
			text = fmt.Appendf(text, "---\n# Source: %s\n%s\n", hook.Path, hook.Manifest)
		}
	}
	return text, nil
}

func (t Template) newInstall(functions template.FuncMap) (install *action.Install, err error) {
	config := action.NewConfiguration()
	config.CustomTemplateFuncs = functions
	install = action.NewInstall(config)
	install.DryRunStrategy = action.DryRunClient
	install.Replace = true
	install.Namespace = cmp.Or(t.Namespace, "default")
	install.SkipSchemaValidation = t.SkipSchemaValidation
	install.IncludeCRDs = t.IncludeCRDs
	for _, list := range t.APIVersions {
		install.APIVersions = append(install.APIVersions, strings.Split(list, ",")...)
	}
	if install.KubeVersion, err = common.ParseKubeVersion(t.KubeVersion); err != nil {
		return nil, fmt.Errorf("invalid kube version %q: %w", t.KubeVersion, err)
	}
	install.ReleaseName, err = t.releaseName(functions)
	return install, err
}

// releaseName mirrors Helm's action.TemplateName, which would let a template read the environment.
func (t Template) releaseName(functions template.FuncMap) (string, error) {
	if t.NameTemplate == "" {
		return cmp.Or(t.Release, "release-name"), nil
	}
	if t.Release != "" {
		return "", errors.New("a release cannot have both a name and a name template")
	}
	allowed := sprig.TxtFuncMap()
	maps.Copy(allowed, functions)
	for _, name := range []string{"env", "expandenv", "getHostByName", "toYaml", "fromYaml"} {
		delete(allowed, name)
	}
	parsed, err := template.New("name-template").Funcs(allowed).Parse(t.NameTemplate)
	if err != nil {
		return "", err
	}
	var name strings.Builder
	err = parsed.Execute(&name, nil)
	return name.String(), err
}

// MayReadAPIVersions reports whether the output of a chart may depend on the kinds that the cluster serves. Through tpl, any
// file or value can be a template.
func MayReadAPIVersions(c *chart.Chart, values map[string]any) bool {
	field := []byte("APIVersions")
	encoded := manifests.Encode([]any{values, c.Values})
	return bytes.Contains(encoded, field) ||
		slices.ContainsFunc(slices.Concat(c.Templates, c.Files), func(file *common.File) bool { return bytes.Contains(file.Data, field) }) ||
		slices.ContainsFunc(c.Dependencies(), func(subchart *chart.Chart) bool { return MayReadAPIVersions(subchart, nil) })
}
