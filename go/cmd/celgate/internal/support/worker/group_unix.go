//go:build unix

package worker

import (
	"os"
	"syscall"
)

// ownProcessGroup also detaches a worker from the terminal, so that a prompt for a password fails instead of waiting.
func ownProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// killGroup ends a worker and the programs that it has started.
func killGroup(pid int) {
	_ = syscall.Kill(-pid, syscall.SIGKILL) // it fails if they have ended
}

// input returns stdin for Go's poller. A blocking read would pass each reply from one thread to another.
func input() *os.File {
	_ = syscall.SetNonblock(syscall.Stdin, true) // it then blocks
	return os.NewFile(uintptr(syscall.Stdin), "stdin")
}
