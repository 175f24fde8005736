//go:build !unix

package files

// LockDir does nothing, as this system cannot lock directories.
func LockDir(string) (unlock func()) { return func() {} }
