package main

import (
	"archive/tar"
	"bytes"
	"crypto/x509"
	"debug/elf"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

const serverVersion = "--version=v1.38.0-rc.0+celgate.0.2.0"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func writeFile(t *testing.T, path string, content []byte) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

// executable returns an ELF file with one segment, followed by a name that tells programs apart.
func executable(machine elf.Machine, segment elf.ProgType, name string) []byte {
	header := elf.Header64{Type: uint16(elf.ET_EXEC), Machine: uint16(machine), Version: 1, Phoff: 64, Ehsize: 64, Phentsize: 56, Phnum: 1}
	copy(header.Ident[:], elf.ELFMAG+"\x02\x01\x01")
	content := must(binary.Append(nil, binary.LittleEndian, header))
	content = must(binary.Append(content, binary.LittleEndian, elf.Prog64{Type: uint32(segment)}))
	return append(content, name...)
}

func serverDirectory(t *testing.T, server, runner elf.Machine) string {
	directory := t.TempDir()
	writeFile(t, filepath.Join(directory, "kube-apiserver"), executable(server, elf.PT_LOAD, "server"))
	writeFile(t, filepath.Join(directory, "kube-log-runner"), executable(runner, elf.PT_LOAD, "runner"))
	return directory
}

// build runs the command, and returns the path of the archive.
func build(t *testing.T, kind string, args ...string) (string, error) {
	output := filepath.Join(t.TempDir(), "image.oci.tar")
	licenses := writeFile(t, filepath.Join(t.TempDir(), "licenses"), []byte("all licences"))
	return output, run(append([]string{kind, "--licenses=" + licenses, "--output=" + output}, args...))
}

type entry struct {
	*tar.Header
	content []byte
}

func readTar(from io.Reader) map[string]entry {
	entries := map[string]entry{}
	for reader := tar.NewReader(from); ; {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			return entries
		}
		entries[must(header, err).Name] = entry{header, must(io.ReadAll(reader))}
	}
}

// unpacked is an image for one architecture.
type unpacked struct {
	config v1.Config
	files  map[string]entry
}

// readArchive validates an archive, and returns its images by "name architecture".
func readArchive(t *testing.T, path string) map[string]unpacked {
	directory := t.TempDir()
	for name, e := range readTar(bytes.NewReader(must(os.ReadFile(path)))) {
		if e.Typeflag == tar.TypeReg {
			writeFile(t, filepath.Join(directory, name), e.content)
		}
	}
	images := map[string]unpacked{}
	root := must(layout.ImageIndexFromPath(directory))
	for _, tagged := range must(root.IndexManifest()).Manifests {
		name := tagged.Annotations["io.containerd.image.name"]
		if tag := tagged.Annotations["org.opencontainers.image.ref.name"]; !strings.HasSuffix(name, ":"+tag) {
			t.Errorf("%s has the tag %q", name, tag)
		}
		index := must(root.ImageIndex(tagged.Digest))
		if err := validate.Index(index); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, descriptor := range must(index.IndexManifest()).Manifests {
			image := must(index.Image(descriptor.Digest))
			files := readTar(must(must(image.Layers())[0].Uncompressed()))
			images[name+" "+descriptor.Platform.Architecture] = unpacked{must(image.ConfigFile()).Config, files}
		}
	}
	return images
}

func (u unpacked) expect(t *testing.T, path string, mode int64, content []byte) {
	t.Helper()
	e, found := u.files[path]
	if !found {
		t.Fatalf("the image has no %s", path)
	}
	if e.Mode != mode || e.Uid != 0 || e.Gid != 0 || !bytes.Equal(e.content, content) {
		t.Errorf("%s has the mode %o, the owner %d:%d and the content %q", path, e.Mode, e.Uid, e.Gid, e.content)
	}
}

func TestServerImageHasUpstreamsLayout(t *testing.T) {
	images := readArchive(t, must(build(t, "server", serverVersion,
		serverDirectory(t, elf.EM_X86_64, elf.EM_X86_64), serverDirectory(t, elf.EM_AARCH64, elf.EM_AARCH64))))
	const repository = "localhost/celgate/kube-apiserver:"
	want := map[string]elf.Machine{
		repository + "v1.38.0-rc.0 amd64":               elf.EM_X86_64,
		repository + "v1.38.0-rc.0 arm64":               elf.EM_AARCH64,
		repository + "v1.38.0-rc.0_celgate.0.2.0 amd64": elf.EM_X86_64,
		repository + "v1.38.0-rc.0_celgate.0.2.0 arm64": elf.EM_AARCH64,
	}
	if names := slices.Sorted(maps.Keys(images)); !slices.Equal(names, slices.Sorted(maps.Keys(want))) {
		t.Fatalf("the archive has %q", names)
	}
	for name, machine := range want {
		image := images[name]
		image.expect(t, "usr/local/bin/", 0o755, nil)
		image.expect(t, "usr/local/bin/kube-apiserver", 0o755, executable(machine, elf.PT_LOAD, "server"))
		image.expect(t, "go-runner", 0o755, executable(machine, elf.PT_LOAD, "runner"))
		image.expect(t, "tmp/", 0o1777, nil)
		image.expect(t, "usr/share/doc/celgate/LICENSES.txt", 0o644, []byte("all licences"))
		if !slices.Equal(image.config.Entrypoint, []string{"/go-runner"}) || !strings.Contains(image.config.Env[0], ":/usr/local/bin:") {
			t.Errorf("%s has the configuration %+v", name, image.config)
		}

		// The constants of linux/capability.h.
		const revision2, effective, bindService = 0x02000000, 1, 10
		capability := must(binary.Append(nil, binary.LittleEndian, [5]uint32{revision2 | effective, 1 << bindService}))
		if got := image.files["usr/local/bin/kube-apiserver"].PAXRecords["SCHILY.xattr.security.capability"]; got != string(capability) {
			t.Errorf("%s: the server has the capability %x, want %x", name, got, capability)
		}
	}
}

func TestServerImageTrustsPublicAuthorities(t *testing.T) {
	images := readArchive(t, must(build(t, "server", serverVersion, serverDirectory(t, elf.EM_X86_64, elf.EM_X86_64))))
	text := images["localhost/celgate/kube-apiserver:v1.38.0-rc.0 amd64"].files["etc/ssl/certs/ca-certificates.crt"].content
	var names []string
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		names = append(names, must(x509.ParseCertificate(block.Bytes)).Subject.CommonName)
	}
	if len(names) < 50 || !slices.Contains(names, "ISRG Root X1") {
		t.Errorf("the image trusts %q", names)
	}
}

func TestCommandImageChecksItsWorkingDirectory(t *testing.T) {
	command := executable(elf.EM_AARCH64, elf.PT_LOAD, "command")
	images := readArchive(t, must(build(t, "command", "--version=0.2.0", writeFile(t, filepath.Join(t.TempDir(), "celgate"), command))))
	image := images["localhost/celgate/celgate:0.2.0 arm64"]
	image.expect(t, "usr/bin/celgate", 0o755, command)
	image.expect(t, "work/", 0o1777, nil)
	config := image.config
	if config.User != "65532:65532" || config.WorkingDir != "/work" || strings.Join(append(config.Entrypoint, config.Cmd...), " ") != "celgate check ." {
		t.Errorf("the configuration is %+v", config)
	}
}

func TestArchiveDependsOnlyOnInputAndSourceDate(t *testing.T) {
	at := func(epoch string) []byte {
		t.Setenv("SOURCE_DATE_EPOCH", epoch)
		return must(os.ReadFile(must(build(t, "server", serverVersion, serverDirectory(t, elf.EM_X86_64, elf.EM_X86_64)))))
	}
	first := at("1700000000")
	if !bytes.Equal(first, at("1700000000")) {
		t.Error("two runs give different archives")
	}
	if bytes.Equal(first, at("1700000001")) {
		t.Error("SOURCE_DATE_EPOCH has no effect")
	}
	for name, e := range readTar(bytes.NewReader(first)) {
		if e.ModTime.Unix() != 1700000000 {
			t.Errorf("%s has the time %v", name, e.ModTime)
		}
	}
}

func TestRefusedInput(t *testing.T) {
	command := func(content []byte) string { return writeFile(t, filepath.Join(t.TempDir(), "celgate"), content) }
	static := command(executable(elf.EM_X86_64, elf.PT_LOAD, ""))
	for want, args := range map[string][]string{
		"usage:":                          {"other", "--version=1", static},
		"is not a program for Linux":      {"command", "--version=1", command([]byte("#!/bin/sh\necho this is a script\n"))},
		"is linked dynamically":           {"command", "--version=1", command(executable(elf.EM_X86_64, elf.PT_INTERP, ""))},
		"is for EM_S390":                  {"command", "--version=1", command(executable(elf.EM_S390, elf.PT_LOAD, ""))},
		"two programs are for amd64":      {"command", "--version=1", static, static},
		`invalid tag "1+local"`:           {"command", "--version=1+local", static},
		`server's version is "v1.37.3"`:   {"server", "--version=v1.37.3", serverDirectory(t, elf.EM_X86_64, elf.EM_X86_64)},
		"kube-log-runner is for arm64":    {"server", serverVersion, serverDirectory(t, elf.EM_X86_64, elf.EM_AARCH64)},
		"kube-apiserver: no such file or": {"server", serverVersion, t.TempDir()},
	} {
		output, err := build(t, args[0], args[1:]...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: the error is %v, want %q", args, err, want)
		}
		if left := must(os.ReadDir(filepath.Dir(output))); len(left) > 0 {
			t.Errorf("%q leaves %v", args, left)
		}
	}
}
