//go:build !unix

package download

import "os/exec"

func endWithHelpers(*exec.Cmd) {}
