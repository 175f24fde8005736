package git

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// MergeBase returns the commit at which HEAD has left a revision. A branch may exist only as that of a remote.
func MergeBase(root, revision string) (string, error) {
	if strings.HasPrefix(revision, "-") || strings.HasPrefix(revision, "^") || strings.Contains(revision, "..") {
		return "", errors.New("it must be one branch, tag or commit")
	}
	if base := line(root, "merge-base", revision, "HEAD"); base != "" {
		return base, nil
	}
	listed, err := Run(root, "remote")
	if err != nil {
		return "", fmt.Errorf("git cannot read the repository: %w", err)
	}
	if commitOf(root, "HEAD") == "" {
		return "", errors.New("the current branch has no commit yet")
	}
	remote, name := splitRemote(strings.Fields(listed), revision)
	commit := cmp.Or(commitOf(root, revision), commitOf(root, "refs/remotes/"+remote+"/"+name))
	if base := line(root, "merge-base", commit, "HEAD"); base != "" {
		return base, nil
	}
	refspec := ""
	if commit == "" {
		refspec = refspecOf(remote, name)
	}
	switch isShallow := line(root, "rev-parse", "--is-shallow-repository") == "true"; {
	case isShallow && remote != "":
		return "", fmt.Errorf("this shallow clone lacks the merge base. Fetch it with: git fetch --unshallow %s%s", quote(remote), refspec)
	case commit != "":
		return "", errors.New("it has no commit in common with HEAD")
	case remote != "" && refspec != "":
		return "", fmt.Errorf("this clone has no such branch, tag or commit. If the name is right, fetch it with: git fetch %s%s", quote(remote), refspec)
	}
	return "", errors.New("there is no such branch, tag or commit")
}

func commitOf(root, revision string) string {
	return line(root, "rev-parse", "--quiet", "--verify", revision+"^{commit}")
}

// splitRemote returns the remote that should have a revision, or "", and the revision's name there.
func splitRemote(remotes []string, revision string) (remote, name string) {
	for _, remote := range remotes {
		if name, ok := strings.CutPrefix(strings.TrimPrefix(revision, "refs/remotes/"), remote+"/"); ok {
			return remote, name
		}
	}
	name = strings.TrimPrefix(revision, "refs/heads/")
	if slices.Contains(remotes, "origin") {
		return "origin", name
	}
	return cmp.Or(remotes...), name
}

var (
	ancestry  = regexp.MustCompile(`([~^]|@\{|^@).*`)
	hashLike  = regexp.MustCompile(`^[0-9a-f]{7,64}$`)
	plainWord = regexp.MustCompile(`^[\w+:/.@-]+$`)
)

// refspecOf returns a space and the argument of `git fetch` for a revision, or "". A clone of one branch stores no other by default.
func refspecOf(remote, revision string) string {
	switch name := ancestry.ReplaceAllString(revision, ""); {
	case name == "" || revision != "HEAD" && name == "HEAD":
		return ""
	case !hashLike.MatchString(name):
		return " " + quote("+"+name+":refs/remotes/"+remote+"/"+name)
	case len(name) >= 40:
		return " " + name
	}
	return " " + quote("+refs/heads/*:refs/remotes/"+remote+"/*") // servers take no abbreviated hashes
}

// quote returns a word for a shell.
func quote(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// BranchOf returns the name of the local or remote branch that a revision names, or "".
func BranchOf(root, revision string) string {
	for _, name := range []string{revision, "origin/" + revision} {
		switch ref := strings.SplitN(line(root, "rev-parse", "--verify", "--symbolic-full-name", "--end-of-options", name), "/", 3); {
		case len(ref) < 3:
		case ref[1] == "remotes":
			_, branch, _ := strings.Cut(ref[2], "/")
			return branch
		case ref[1] == "heads":
			return ref[2]
		}
	}
	return ""
}
