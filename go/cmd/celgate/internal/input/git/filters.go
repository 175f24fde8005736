package git

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// addConverted is for the files that git converts on checkout, as for git-crypt and LFS. No filter is run, so only the working
// tree has their content. It returns the entries that it has not copied.
func (c *Copy) addConverted(w *workingTree, entries []entry) ([]entry, error) {
	conversions, err := conversionsOf(w.root, entries)
	if err != nil || len(conversions) == 0 {
		return entries, err
	}
	stats := indexStats(w.root)
	var rest []entry
	var unknown []string
	for _, e := range entries {
		path := w.path(e.name)
		conversion := conversions[e.name]
		if conversion != "" && w.index[e.name] == e && isUntouched(path, stats[e.name]) && c.addWorkingFile(path) {
			continue
		}
		rest = append(rest, e)
		mayMatter := conversion != "lfs" || manifests.HasExtension(path) || strings.HasSuffix(path, ".tgz")
		if conversion != "" && e.mode != modeSymlink && mayMatter {
			unknown = append(unknown, files.Relative(files.Canonical("."), path))
		}
	}
	if len(unknown) > 0 {
		c.warnf("the base has %s as git stores it, since no filter is run. To compare the content, check the base out and use --old", display.Names(unknown))
	}
	return rest, nil
}

// conversionsOf returns the values of the attributes that convert files, by the files' names.
func conversionsOf(root string, entries []entry) (map[string]string, error) {
	var names strings.Builder
	for _, e := range entries {
		names.WriteString(e.name + "\x00")
	}
	listed, err := runWithInput(root, names.String(), "check-attr", "-z", "--stdin", "ident", "working-tree-encoding", "filter")
	conversions := map[string]string{}
	for fields := range slices.Chunk(strings.Split(listed, "\x00"), 3) {
		if len(fields) == 3 && fields[2] != "unspecified" && fields[2] != "unset" {
			conversions[fields[0]] = fields[2]
		}
	}
	return conversions, err
}

// indexStats returns the lines with each file's times and size in the index. Should their format change, all files count as touched.
func indexStats(root string) map[string]string {
	rest, _ := Run(root, "ls-files", "-z", "--debug")
	stats := map[string]string{}
	for rest != "" {
		var name string
		name, rest, _ = strings.Cut(rest, "\x00")
		stats[name], rest, _ = strings.Cut(rest, "flags: ")
		_, rest, _ = strings.Cut(rest, "\n")
	}
	return stats
}

// isUntouched decides as `git status` does before it reads a file.
func isUntouched(path, stats string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular() && strings.Contains(stats, fmt.Sprintf("size: %d\t", info.Size())) &&
		strings.Contains(stats, fmt.Sprintf("mtime: %d:%d\n", info.ModTime().Unix(), info.ModTime().Nanosecond()))
}

// addWorkingFile reports whether it has copied a file of the working tree.
func (c *Copy) addWorkingFile(path string) bool {
	content, err := files.New(c.root).ReadFile(path)
	return err == nil && c.spend(int64(len(content))) && c.out.WriteFile("."+path, content, permissions(modeExecutable)) == nil
}
