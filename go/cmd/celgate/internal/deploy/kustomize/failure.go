package kustomize

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// noise matches the parts of kustomize's errors that hide the cause, or that quote whole inputs.
var noise = regexp.MustCompile(`(?s)` + strings.Join([]string{
	`^(.*recursed accumulation of path '[^']*': )?(accumulating resources: )?(accumulation err='accumulating resources from )?`, // for each level of bases
	`': must build at directory: .*`, // it tries a file that fails as a directory
	" with config: `\n.*\n`", `literal sources \[.*\]: `, `\npatch: .*`, ` from \[patch: ".*`,
	`evalsymlink failure on '[^']*' : lstat `,
}, "|"))

const restrictionAdvice = ". `loadRestrictor: none` in celgate.yaml allows that, as Flux does"

// NeedsLoadAnywhere reports whether the build has failed at a file outside the directory of its kustomization.
func (r *Result) NeedsLoadAnywhere() bool {
	return r.Failure != nil && strings.HasSuffix(r.Failure.Text, restrictionAdvice)
}

// describe returns the failure of a build, with the flag that would help.
func (f *buildFiles) describe(err error) *deployment.Failure {
	failure := &deployment.Failure{Cause: cause.BuildFailed}
	switch {
	// What is missing can make kustomize fail in any way, but causes no other refusal.
	case errors.Is(err, pulled.ErrMissing) || len(f.missing) > 0 && f.refusal == nil && (f.lacksChanges || !isDuplicate(err)):
		failure.Cause = cause.NeedsDownload
		failure.Needs = "`celgate pull`"
		if len(f.missing) > 0 && (f.lacksChanges || !errors.Is(err, pulled.ErrMissing)) { // comparisons tell this from a partial build by its text
			failure.Text = "\nWithout that, the other objects cannot be built either"
		}
		err = cmp.Or(f.describeMissing(), err)
	case errors.Is(err, errNotPullable):
		failure.Cause = cause.NeedsDownload
		failure.Needs = "--enable-remote"
	case f.AsFlux && types.IsErrOnlyBuiltinPluginsAllowed(err):
		failure.Text = ". Flux runs no plugins"
	case f.AsFlux && strings.Contains(err.Error(), "must specify --enable-helm"):
		err = errors.New("it renders a Helm chart, which Flux does not allow in a kustomization. Use a HelmRelease")
	case types.IsErrOnlyBuiltinPluginsAllowed(err):
		failure.Cause = cause.NeedsPlugin
		failure.Needs = "--enable-plugins"
	// Kustomize has no types for the next two errors.
	case strings.Contains(err.Error(), "must specify --enable-helm"):
		failure.Cause = cause.NeedsDownload
		failure.Needs = "--enable-helm"
		err = errors.New("it has a HelmChartInflationGenerator, which runs helm, unlike helmCharts")
	case strings.Contains(err.Error(), "is not in or below"):
		failure.Text = restrictionAdvice
	}
	// A build that needs a flag stops early, and an exception for that must not hide mistakes in the local files.
	// For syntax errors, kustomize tells neither the line nor the likely cause.
	local := f.newFiles(false)
	local.readsOnly = true
	mistake := local.findMistake(f.Dir)
	if _, isSyntax := errors.AsType[*manifests.Error](mistake); isSyntax || mistake != nil && failure.Needs != "" {
		failure = &deployment.Failure{Cause: cause.BuildFailed}
		err = mistake
	}
	text := f.nameMounts(noise.ReplaceAllString(err.Error(), ""))
	text = strings.ReplaceAll(text, f.Root+string(filepath.Separator), "")
	text = secrets.StripFromURLs(text)
	failure.Text = f.hideSecrets(text) + failure.Text
	failure.Downloads = f.missing
	return failure
}

// isDuplicate reports whether two resources have the same name, which no further resource mends. Kustomize has no type for that.
func isDuplicate(err error) bool {
	return strings.Contains(err.Error(), "resource with an already registered id")
}

func (f *buildFiles) describeMissing() (err error) {
	for _, request := range f.missing {
		err = errors.Join(err, fmt.Errorf("%s %w", request, pulled.ErrMissing))
	}
	return err
}

// findMistake reads a kustomization with its local files and bases, and returns the first that is missing or malformed.
func (f *buildFiles) findMistake(dir string) error {
	if f.kustomizations[dir] != nil {
		return nil
	}
	file := f.kustomizationIn(dir)
	if _, err := f.ReadFile(file); err != nil {
		return cmp.Or(f.checkSyntax(file), err)
	}
	k := f.kustomizations[dir]
	if k == nil {
		return nil
	}
	for i, patch := range k.Patches {
		if _, err := decodeAll([]byte(patch.Patch)); err != nil && !json.Valid([]byte(patch.Patch)) {
			return fmt.Errorf("%s: patches[%d]: %w", file, i, err)
		}
	}
	for _, reference := range referencesOf(k) {
		if isRemote(reference) {
			continue
		}
		if err := f.checkReference(f.canonical(resolve(dir, reference)), k, reference); err != nil {
			return err
		}
	}
	return nil
}

func (f *buildFiles) checkReference(path string, k *types.Kustomization, reference string) error {
	switch info, err := f.filesAt(path).Stat(path); {
	case err == nil && info.IsDir():
		return f.findMistake(path)
	case err != nil && len(k.HelmCharts) > 0 && !slices.Contains(k.Resources, reference):
		return nil // values may come with the chart
	}
	text, err := f.ReadFile(path)
	if err != nil || f.generatorFiles[path] {
		return err
	}
	if err := f.checkSyntax(path); err != nil || !slices.Contains(k.Resources, reference) {
		return err
	}
	if _, err := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(text); err != nil {
		return fmt.Errorf("%s: each document needs a kind and a metadata.name", path) // the error would quote the document
	}
	return nil
}

// checkSyntax returns a *manifests.Error if kustomize's parser rejects a file.
func (f *buildFiles) checkSyntax(path string) error {
	text, _ := f.readText(path) // the caller reports the error
	if _, err := decodeAll(text); err == nil || filepath.Ext(path) == ".json" {
		return nil
	}
	if wrong := manifests.CheckSyntax(path, text); wrong != nil {
		return wrong
	}
	return nil
}

// decodeAll returns the YAML documents of a text up to the first error. It expands no aliases.
func decodeAll(text []byte) (documents []*yamlv3.Node, err error) {
	decoder := yamlv3.NewDecoder(bytes.NewReader(text))
	for {
		var document yamlv3.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return documents, nil
		} else if err != nil {
			return documents, err
		}
		documents = append(documents, document.Content...)
	}
}

// byteList matches how kustomize prints a line of an env file that is not UTF-8.
var byteList = regexp.MustCompile(`\[\d+( \d+){3,}\]`)

// hideSecrets hides the values of the Secrets that a build has read. Kustomize's errors quote objects, patches and literals.
func (f *buildFiles) hideSecrets(message string) string {
	values := &secrets.Values{}
	for _, path := range slices.Compact(slices.Sorted(slices.Values(f.read))) {
		if text, _ := f.readText(path); bytes.Contains(text, []byte("Secret")) {
			addDocuments(values, text, false)
		}
	}
	for _, text := range f.fetched {
		if bytes.Contains(text, []byte("Secret")) {
			addDocuments(values, text, false)
		}
	}
	for dir, k := range f.kustomizations {
		for _, generator := range k.SecretGenerator {
			f.addGenerator(values, dir, generator)
		}
		//lint:ignore SA1019 kustomize still reads this field
		for _, patch := range slices.Concat(k.Patches, k.PatchesJson6902) {
			text, _ := f.readText(resolve(dir, patch.Path)) // an inline patch has no file
			addDocuments(values, append(text, patch.Patch...), patch.Target != nil && patch.Target.Kind == "Secret")
		}
	}
	return values.Hide(manifests.WithoutValues(byteList.ReplaceAllString(message, secrets.Hidden)))
}

// WithoutSecrets is for the error of a build in memory, which has only a text with objects, and a kustomization with inline patches.
func WithoutSecrets(err error, objects, kustomization []byte) error {
	values := &secrets.Values{}
	addDocuments(values, objects, false)
	var k types.Kustomization
	_ = k.Unmarshal(kustomization) // it has the fields that are valid
	for _, patch := range k.Patches {
		addDocuments(values, []byte(patch.Patch), patch.Target != nil && patch.Target.Kind == "Secret")
	}
	return errors.New(values.Hide(manifests.WithoutValues(noise.ReplaceAllString(err.Error(), ""))))
}

func (f *buildFiles) addGenerator(values *secrets.Values, dir string, generator types.SecretArgs) {
	pairs := slices.Clone(generator.LiteralSources)
	for _, file := range generator.EnvSources {
		text, _ := f.readText(resolve(dir, file)) // a file that cannot be read is not quoted either
		pairs = append(pairs, strings.Split(string(text), "\n")...)
	}
	for _, pair := range pairs {
		values.Add(strings.Trim(pair[strings.Index(pair, "=")+1:], `"'`))
	}
	for _, source := range generator.FileSources {
		content, _ := f.filesAt(dir).ReadFile(resolve(dir, pathOfSource(source)))
		values.Add(string(content))
	}
}

// addDocuments adds the values of the Secrets in a text. isSecret is true for a patch that targets Secrets.
func addDocuments(values *secrets.Values, text []byte, isSecret bool) {
	documents, err := decodeAll(text)
	if err != nil {
		values.Add(string(text))
	}
	for _, document := range documents {
		addNode(values, document, isSecret)
	}
}

func addNode(values *secrets.Values, node *yamlv3.Node, isSecret bool) {
	if strings.Contains(node.Value, "kind: Secret") && node.Style != 0 { // an inline patch
		addDocuments(values, []byte(node.Value), false)
	}
	isMapping := node.Kind == yamlv3.MappingNode
	for i := 0; isMapping && i < len(node.Content); i += 2 {
		isSecret = isSecret || strings.HasPrefix(node.Content[i+1].Value, "Secret")
	}
	for i, child := range node.Content {
		if isSecret && isMapping && i%2 == 1 && slices.Contains([]string{"data", "stringData", "value", "literals"}, node.Content[i-1].Value) {
			addScalars(values, child)
		} else {
			addNode(values, child, isSecret)
		}
	}
}

func addScalars(values *secrets.Values, node *yamlv3.Node) {
	values.Add(cmp.Or(node.Alias, node).Value)
	for i, child := range node.Content {
		if node.Kind != yamlv3.MappingNode || i%2 == 1 {
			addScalars(values, child)
		}
	}
}
