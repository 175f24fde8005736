//go:build !unix

package pull

import "os/exec"

func endWithHelpers(*exec.Cmd) {}
