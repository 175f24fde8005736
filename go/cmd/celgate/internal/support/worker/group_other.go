//go:build !unix

package worker

import (
	"os"
	"syscall"
)

func ownProcessGroup() *syscall.SysProcAttr { return nil }

// killGroup ends only the worker, as there are no process groups.
func killGroup(pid int) {
	if worker, err := os.FindProcess(pid); err == nil {
		_ = worker.Kill() // it fails if the worker has ended
	}
}

func input() *os.File { return os.Stdin }
