//go:build unix

package files

import (
	"os"
	"syscall"
)

// LockDir waits for an advisory lock on a directory. On a file system without such locks, it does nothing.
func LockDir(name string) (unlock func()) {
	dir, err := os.Open(name)
	if err != nil {
		return func() {}
	}
	_ = syscall.Flock(int(dir.Fd()), syscall.LOCK_EX) // the caller goes on without the lock
	return func() { dir.Close() }
}
