package gitops

import (
	"bytes"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// mention is a path in the text of a file. It tells without a build where a unit may lead.
type mention struct {
	// file is canonical. prefix begins all canonical paths that the text may stand for, if each ends with a separator.
	file, prefix string
	// isPattern is true if a glob, a variable or a template follows the prefix.
	isPattern bool
	// isLikely is true for a relative path in the field path or chart of a file with units. Others are mostly in containers or URLs.
	isLikely bool
}

const separator = string(filepath.Separator)

// covers reports whether a canonical path is at or below the mentioned one.
func (m mention) covers(path string) bool { return strings.HasPrefix(path+separator, m.prefix) }

func (m mention) overlaps(path string) bool {
	return m.covers(path) || strings.HasPrefix(m.prefix, path+separator)
}

// pathField captures the name of a field, the literal beginning of its value, and the rest of a pattern.
var pathField = regexp.MustCompile(`(?i)(\w*(?:path|chart))["']?\s*:\s*["']?([^\s"',}$*?\[{]*)(\{\{[^}]*|[$*?\[][^\s,}]*)?`)

// readMentions returns the values of all fields such as `path` and `chart`, and the checked paths that files with units or
// patches contain anywhere. The root is left out, as most fields with the value / or . mean something else.
func (f *finder) readMentions(w *deployer.Workspace) (found []mention) {
	root := f.Settings.Root
	for _, file := range w.Repository.Below(root) {
		isHidden := strings.HasPrefix(files.Relative(root, file), ".")
		if isHidden || !manifests.HasExtension(file) || slices.Contains(settings.FileNames, filepath.Base(file)) || f.Settings.Files.IsPipe(file) {
			continue
		}
		text, _ := manifests.ReadText(f.Settings.Files, file) // the file reports the error when it is checked
		hasUnits := len(f.controllersIn(file, text)) > 0
		for _, m := range pathsIn(text, root) {
			m.file = file
			m.isLikely = m.isLikely && hasUnits
			if hasUnits || !m.isPattern {
				found = append(found, m)
			}
		}
		mayLead := hasUnits || bytes.Contains(text, []byte("/spec/"))
		for _, path := range f.checked {
			if mayLead && path != root && containsName(text, filepath.ToSlash(files.Relative(root, path))) {
				found = append(found, mention{file: file, prefix: path + separator})
			}
		}
	}
	return found
}

func pathsIn(text []byte, root string) (found []mention) {
	for line := range bytes.Lines(text) {
		if !bytes.Contains(line, []byte("ath")) && !bytes.Contains(line, []byte("ATH")) && !bytes.Contains(line, []byte("hart")) {
			continue // the expression is slow
		}
		for _, match := range pathField.FindAllSubmatch(line, -1) {
			literal := string(match[2])
			pattern := strings.ToLower(string(match[3]))
			isLikely := slices.Contains([]string{"path", "chart"}, string(match[1])) && !strings.HasPrefix(literal, "/")
			switch path := filepath.Join(root, literal); {
			case pattern == "" && path == root:
			case path == root && strings.Contains(pattern, "path"): // as in {{.path.path}}, whose value another field has
			case pattern == "" || path == root || strings.HasSuffix(literal, "/"):
				found = append(found, mention{prefix: path + separator, isPattern: pattern != "", isLikely: isLikely})
			default:
				found = append(found, mention{prefix: path, isPattern: true, isLikely: isLikely})
			}
		}
	}
	return found
}

// containsName reports whether a text has a name, other than as a part of a longer one.
func containsName(text []byte, name string) bool {
	return bytes.Contains(text, []byte(name)) && regexp.MustCompile(`(^|[^\w-])`+regexp.QuoteMeta(strings.ToValidUTF8(name, ""))+`([^\w.-]|$)`).Match(text)
}
