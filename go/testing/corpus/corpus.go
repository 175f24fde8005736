// Package corpus reads the public policies that comparisons with upstream use.
package corpus

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	admissionv1 "k8s.io/api/admissionregistration/v1"
)

// WalkPolicies calls visit for the policy of each JSON file below a directory, in the order of their paths.
func WalkPolicies(dir string, visit func(path string, spec *admissionv1.ValidatingAdmissionPolicySpec)) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".json" {
			return err
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		var file struct {
			Policy admissionv1.ValidatingAdmissionPolicy `json:"policy"`
		}
		if err := json.Unmarshal(content, &file); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		visit(path, &file.Policy.Spec)
		return nil
	})
}
