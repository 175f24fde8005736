//go:build unix

package worker

import "syscall"

// ownProcessGroup also detaches a worker from the terminal, so that a prompt for a password fails instead of waiting.
func ownProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// killGroup ends a worker and the programs that it has started.
func killGroup(pid int) {
	_ = syscall.Kill(-pid, syscall.SIGKILL) // it fails if they have ended
}
