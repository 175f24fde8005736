package files

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// Patterns select files by the rules of .gitignore: the last pattern that matches decides, and a selected directory
// selects all that it contains. TestSameMatchesAsGit compares them with git.
type Patterns []Pattern

// Pattern is a line of a .gitignore.
type Pattern struct {
	// dir is the canonical directory that glob is relative to.
	dir, glob        string
	negated, onlyDir bool
	// translate is nil, or the same for all Patterns.
	translate func(path string) string
}

// braces matches what doublestar would read as alternatives, which git does not have, and escapes.
var braces = regexp.MustCompile(`\\.|[{}]`)

// ParseLine parses a line of the .gitignore in a canonical directory.
func ParseLine(line, dir string) Pattern {
	p := Pattern{dir: dir}
	if !strings.HasSuffix(line, `\ `) {
		line = strings.TrimRight(line, " ")
	}
	line, p.negated = strings.CutPrefix(line, "!")
	line, p.onlyDir = strings.CutSuffix(line, "/")
	if !strings.Contains(line, "/") {
		line = "**/" + line
	}
	if strings.HasSuffix(line, "/**") {
		line += "/*" // it matches what is inside a directory, but not the directory
	}
	p.glob = braces.ReplaceAllStringFunc(strings.TrimPrefix(line, "/"), func(found string) string {
		return `\` + strings.TrimPrefix(found, `\`)
	})
	return p
}

// ParsePatterns parses the patterns of a flag or a setting, relative to each of the directories. Unlike in a .gitignore,
// they may begin with "./" or "../", or be absolute paths.
func ParsePatterns(patterns []string, dirs ...string) (parsed Patterns, err error) {
	for _, pattern := range patterns {
		if strings.TrimSpace(pattern) == "" || !doublestar.ValidatePattern(ParseLine(pattern, "").glob) {
			return nil, fmt.Errorf("%q is not a valid pattern", pattern)
		}
		for _, dir := range dirs {
			parsed = append(parsed, parseRelative(pattern, Canonical(dir)))
			if filepath.IsAbs(pattern) && Within(Canonical(dir), Canonical(pattern)) {
				parsed = append(parsed, ParseLine(Canonical(pattern), separator))
			}
		}
	}
	return parsed, nil
}

func parseRelative(pattern, dir string) Pattern {
	rest, negated := strings.CutPrefix(pattern, "!")
	for strings.HasPrefix(strings.TrimPrefix(rest, "/"), "../") {
		dir = filepath.Dir(dir)
		rest = strings.TrimPrefix(rest, "/")[len(".."):]
	}
	if strings.HasPrefix(rest, "./") {
		rest = rest[len("."):]
	}
	parsed := ParseLine(rest, dir)
	parsed.negated = negated
	return parsed
}

// Literal returns the pattern that matches only a relative path.
func Literal(path string) string {
	return "/" + special.ReplaceAllString(filepath.ToSlash(path), `\$0`)
}

var special = regexp.MustCompile(`[*?\[\]\\]| $`)

// Through returns the patterns for a copy of their files. translate returns the original of a canonical path.
func (p Patterns) Through(translate func(path string) string) Patterns {
	p = slices.Clone(p)
	for i := range p {
		p[i].translate = translate
	}
	return p
}

// Match reports whether a file or directory is selected.
func (p Patterns) Match(name string) bool {
	if len(p) == 0 {
		return false
	}
	name = filepath.Clean(name)
	return p.MatchPath(filepath.Join(Canonical(filepath.Dir(name)), filepath.Base(name)), IsDir(name))
}

// MatchPath is like Match, for an entry of a canonical directory.
func (p Patterns) MatchPath(path string, isDir bool) bool {
	if len(p) > 0 && p[0].translate != nil {
		path = p[0].translate(path)
	}
	for dir := range Ancestors(path) {
		if p.selects(dir, true) {
			return true
		}
	}
	return p.selects(path, isDir)
}

func (p Patterns) selects(path string, isDir bool) bool {
	for _, pattern := range slices.Backward(p) {
		if path == pattern.dir || !Within(pattern.dir, path) || pattern.onlyDir && !isDir {
			continue
		}
		if doublestar.MatchUnvalidated(pattern.glob, strings.TrimPrefix(path[len(pattern.dir):], separator)) {
			return !pattern.negated
		}
	}
	return false
}

// OnlyWithin reports whether all that the patterns can match lies in a canonical directory.
func (p Patterns) OnlyWithin(dir string) bool {
	return !slices.ContainsFunc(p, func(pattern Pattern) bool { return !Within(dir, filepath.Join(pattern.dir, pattern.glob)) })
}
