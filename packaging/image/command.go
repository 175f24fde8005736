package main

import v1 "github.com/google/go-containerregistry/pkg/v1"

// commandArchive describes the image of the command celgate, which checks the directory /work.
func commandArchive(version string, licenses []byte, programs []string) (*archive, error) {
	a := &archive{
		repository: "localhost/celgate/celgate",
		tags:       []string{version},
		config: v1.Config{
			User:       "65532:65532",
			Env:        []string{"PATH=/usr/bin"},
			Entrypoint: []string{"celgate"},
			Cmd:        []string{"check", "."},
			WorkingDir: "/work",
			Labels:     labels(version),
		},
	}
	for _, path := range programs {
		command, err := readProgram(path)
		if err != nil {
			return nil, err
		}
		a.platforms = append(a.platforms, platform{architecture: command.architecture, files: []file{
			{path: "tmp/", mode: 0o1777},
			{path: "usr/bin/celgate", mode: 0o755, content: command.content},
			{path: licensesInImage, mode: 0o644, content: licenses},
			{path: "work/", mode: 0o1777},
		}})
	}
	return a, nil
}
