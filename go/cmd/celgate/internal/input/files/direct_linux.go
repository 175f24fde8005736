package files

import (
	"os"

	"golang.org/x/sys/unix"
)

// openDirect opens a path that has no symlink, in one system call instead of one for each directory. It returns nil after
// any error, as on kernels before 5.6.
func openDirect(path string, flags int) *os.File {
	descriptor, err := openWithoutSymlinks(path, flags)
	if err != nil {
		return nil
	}
	return os.NewFile(uintptr(descriptor), path)
}

// isDirect reports whether a path is known to exist, and to have no symlink.
func isDirect(path string) bool {
	descriptor, err := openWithoutSymlinks(path, unix.O_PATH)
	return err == nil && unix.Close(descriptor) == nil
}

func openWithoutSymlinks(path string, flags int) (int, error) {
	return unix.Openat2(unix.AT_FDCWD, path, &unix.OpenHow{Flags: uint64(flags | unix.O_CLOEXEC), Resolve: unix.RESOLVE_NO_SYMLINKS})
}
