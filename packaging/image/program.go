package main

import (
	"bytes"
	"debug/elf"
	"fmt"
	"os"
)

// program is a static executable for Linux.
type program struct {
	content []byte
	// architecture has Go's name, which images use, too.
	architecture string
}

var architectures = map[elf.Machine]string{elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64"}

func readProgram(path string) (*program, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	executable, err := elf.NewFile(bytes.NewReader(content))
	if err != nil {
		return nil, fmt.Errorf("%s is not a program for Linux: %w", path, err)
	}
	architecture, supported := architectures[executable.Machine]
	if !supported {
		return nil, fmt.Errorf("%s is for %s, but must be for amd64 or arm64", path, executable.Machine)
	}
	for _, segment := range executable.Progs {
		if segment.Type == elf.PT_INTERP {
			return nil, fmt.Errorf("%s is linked dynamically, but the image has no C library", path)
		}
	}
	return &program{content: content, architecture: architecture}, nil
}
