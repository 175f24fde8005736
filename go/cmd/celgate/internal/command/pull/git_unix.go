//go:build unix

package pull

import (
	"os/exec"
	"syscall"
)

// endWithHelpers lets cancellation end git's helpers, too, which do the transfer. Without a terminal, ssh cannot prompt.
func endWithHelpers(command *exec.Cmd) {
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
}
