package findings

// Comparison is the part of a summary that is about the base.
type Comparison struct {
	Base string `json:"base"`
	// Unaffected counts the objects and releases that are not checked again.
	Unaffected int `json:"unaffected"`

	skippedInBase map[string]bool
}

// CompareWith names the base. It must precede Finish. skippedInBase has the names of the files that the base skips, too.
func (s *Summary) CompareWith(name string, unaffected int, skippedInBase map[string]bool) {
	s.Comparison = &Comparison{Base: name, Unaffected: unaffected, skippedInBase: skippedInBase}
}
