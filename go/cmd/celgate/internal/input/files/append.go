package files

import (
	"errors"
	"os"
)

// Append adds to a file that the user has named in a flag, and creates it if necessary. In a repository it follows no
// symlink, which a pull request could have put there.
func (f *FS) Append(name string, data []byte) error {
	if f.PassesSymlink(name) {
		return named(name, errors.New("it is behind a symlink of the repository"))
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return named(name, err)
	}
	_, err = file.Write(data)
	return named(name, errors.Join(err, file.Close()))
}
