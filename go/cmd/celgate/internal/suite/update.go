package suite

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
)

// update writes the results of the last run into the suite file as expectations. Comments are preserved.
func (s *Suite) update() error {
	var root yamlv3.Node
	if err := yamlv3.Unmarshal(s.text, &root); err != nil {
		return err
	}
	file := root.Content[0]
	tests := field(file, "tests")
	if tests == nil || len(tests.Content) != len(s.Tests) {
		return fmt.Errorf("%s: its tests cannot be found", s.path)
	}
	for i := range s.Tests {
		test := &s.Tests[i]
		if test.problem != nil || len(test.objectResults) == 0 {
			continue
		}
		observed, texts := test.observe(test.objectResults[0])
		if test.Policy != "" && !slices.Contains(test.objectResults[0].Matched, test.Policy) ||
			test.Expect == Unmatched && len(test.objectResults[0].Matched) == 0 {
			observed = Unmatched
			texts = nil
		}
		set(tests.Content[i], "expect", string(observed))
		if len(texts) > 0 && test.Message == "" || test.Message != "" && !strings.Contains(strings.Join(texts, "\n"), test.Message) {
			set(tests.Content[i], "message", strings.Join(texts, "\n"))
		}
		if observed == Denied {
			set(tests.Content[i], "result", "")
			set(tests.Content[i], "stored", "")
		}
		if object := resultOf(test.objectResults[0]); object != nil && len(differencesOf(nil, test.result, object)) > 0 {
			if err := field(tests.Content[i], "result").Encode(adopt(test.result, object)); err != nil {
				return err
			}
		}
	}
	var written bytes.Buffer
	encoder := yamlv3.NewEncoder(&written)
	encoder.SetIndent(2)
	if len(tests.Content) > 0 && tests.Column == file.Column {
		encoder.CompactSeqIndent()
	}
	if err := encoder.Encode(&root); err != nil {
		return err
	}
	if bytes.Equal(written.Bytes(), s.text) {
		return nil
	}
	info, err := os.Stat(s.path)
	if err != nil {
		return err
	}
	return os.WriteFile(s.path, written.Bytes(), info.Mode().Perm())
}

func field(mapping *yamlv3.Node, name string) *yamlv3.Node {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == name {
			return mapping.Content[i+1]
		}
	}
	return nil
}

// set sets a field, or removes it if value is empty.
func set(mapping *yamlv3.Node, name, value string) {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value != name {
			continue
		}
		if value == "" {
			mapping.Content = append(mapping.Content[:i], mapping.Content[i+2:]...)
		} else {
			mapping.Content[i+1].SetString(value)
		}
		return
	}
	if value != "" {
		written := &yamlv3.Node{}
		written.SetString(value)
		mapping.Content = append(mapping.Content, &yamlv3.Node{Kind: yamlv3.ScalarNode, Value: name}, written)
	}
}
