package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// fetchModule downloads MODULE@VERSION through the user's Go module proxy, and returns its directory in the module cache.
// It runs go in the new directory dir, so that no go.mod or go.sum changes.
func fetchModule(ctx context.Context, module, sum, dir string) (string, error) {
	if err := os.Mkdir(dir, 0o755); err != nil {
		return "", err
	}
	var stderr strings.Builder
	command := exec.CommandContext(ctx, "go", "mod", "download", "-json", module)
	command.Dir = dir
	command.Env = append(os.Environ(), "GOWORK=off")
	command.Stderr = &stderr
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("go mod download: %w\n%s%s", err, output, &stderr)
	}
	var downloaded struct{ Dir, Sum string }
	if err := json.Unmarshal(output, &downloaded); err != nil {
		return "", fmt.Errorf("go mod download: %w", err)
	}
	if downloaded.Sum != sum {
		return "", fmt.Errorf("the module has the checksum %s, but %s names %s", downloaded.Sum, sourcesFile, sum)
	}
	return downloaded.Dir, nil
}
