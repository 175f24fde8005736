// Command patched-apiserver creates a patched copy of the released k8s.io/apiserver module:
//
//	patched-apiserver --patch patches/kubernetes-1.37.patch DIRECTORY
//
// The version is that of the go.mod file in the current directory, whose go.sum file has the checksum. It writes the copy
// again only if the version or the patch has changed, so that Go's build cache stays valid. It needs no program except
// go.
package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/bluekeyes/go-gitdiff/gitdiff"
)

const (
	module = "k8s.io/apiserver"
	// The module's directory in the kubernetes repository, which the patch is made for.
	pathInTree = "staging/src/k8s.io/apiserver/"
)

func main() {
	patch := flag.String("patch", "", "the patch `file`, made for the kubernetes repository")
	flag.Usage = func() {
		fmt.Fprintf(flag.CommandLine.Output(), "usage: patched-apiserver --patch FILE DIRECTORY\n\nCopies %s to DIRECTORY and applies the patch.\n\n", module)
		flag.PrintDefaults()
	}
	flag.Parse()
	if *patch == "" || flag.NArg() != 1 {
		flag.Usage()
		os.Exit(2)
	}
	if err := run(*patch, flag.Arg(0)); err != nil {
		fmt.Fprintf(os.Stderr, "patched-apiserver: %v\n", err)
		os.Exit(1)
	}
}

func run(patch, destination string) error {
	text, err := os.ReadFile(patch)
	if err != nil {
		return err
	}
	version, source, err := download()
	if err != nil {
		return err
	}
	// The stamp is written last, so a copy without it is incomplete.
	stamp := destination + ".stamp"
	want := fmt.Sprintf("%s@%s %x\n", module, version, sha256.Sum256(text))
	if have, err := os.ReadFile(stamp); err == nil && string(have) == want {
		if _, err := os.Stat(destination); err == nil {
			return nil
		}
	}

	if err := errors.Join(os.RemoveAll(stamp), os.RemoveAll(destination)); err != nil {
		return err
	}
	if err := copyTree(source, destination); err != nil {
		return err
	}
	if err := apply(text, destination); err != nil {
		return fmt.Errorf("applying %s to %s: %w", patch, module, err)
	}
	return os.WriteFile(stamp, []byte(want), 0o644)
}

// download returns the module's version, and its directory in the module cache.
func download() (version, directory string, err error) {
	output, runErr := exec.Command("go", "mod", "download", "-json", module).Output()
	// With -json, the output also contains errors.
	var info struct{ Version, Dir, Error string }
	if err := json.Unmarshal(output, &info); err != nil {
		return "", "", errors.Join(runErr, fmt.Errorf("output of go mod download: %w", err))
	}
	switch {
	case info.Error != "":
		return "", "", fmt.Errorf("downloading %s: %s", module, info.Error)
	case runErr != nil:
		return "", "", fmt.Errorf("downloading %s: %w", module, runErr)
	}
	return info.Version, info.Dir, nil
}

// copyTree copies files and directories. The copy is writable, unlike the module cache.
func copyTree(source, destination string) error {
	return filepath.WalkDir(source, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(source, path)
		if err != nil {
			return err
		}
		target := filepath.Join(destination, relative)
		if entry.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.WriteFile(target, content, 0o644)
	})
}

// apply applies the patch to the module's files in directory. It returns an error if the patch touches other files, or
// if its context differs.
func apply(patch []byte, directory string) error {
	files, _, err := gitdiff.Parse(bytes.NewReader(patch))
	if err != nil {
		return err
	}
	if len(files) == 0 {
		return errors.New("the patch changes no file")
	}
	for _, file := range files {
		name, inModule := strings.CutPrefix(file.NewName, "b/"+pathInTree)
		if !inModule || file.IsNew || file.IsDelete || file.IsRename || !filepath.IsLocal(name) {
			return fmt.Errorf("%s: the patch may only change existing files below %s", file.NewName, pathInTree)
		}
		path := filepath.Join(directory, name)
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		var changed bytes.Buffer
		if err := gitdiff.Apply(&changed, bytes.NewReader(content), file); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := os.WriteFile(path, changed.Bytes(), 0o644); err != nil {
			return err
		}
	}
	return nil
}
