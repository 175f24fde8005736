package settings

import "github.com/celgate/celgate/go/cmd/celgate/internal/files"

// ChartsIn returns the releases of the file with settings in another directory, such as an old checkout. found is false if
// there is no such file.
func (s *Settings) ChartsIn(dir string) (releases []Chart, found bool, err error) {
	name := In(dir)
	if name == "" || !s.UsesConfig() {
		return nil, false, nil
	}
	f, err := readFile(s.Files, name, files.Canonical(dir))
	if err != nil {
		return nil, false, err
	}
	return f.Charts, true, nil
}
