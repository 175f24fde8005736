package kustomize

import (
	"bytes"
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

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
