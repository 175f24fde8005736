package findings

import "github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"

// Status is an exit status. A higher one takes precedence.
type Status int

// The exit statuses.
const (
	Passed Status = 0
	Failed Status = 1
	// Incomplete is also the status of errors, such as a wrong flag.
	Incomplete Status = 2
)

// Status returns the exit status of `celgate check`. Existing findings and those with an exception do not count.
func (s *Summary) Status() Status {
	var pods PodCounts
	if s.settings.Pods {
		pods = s.Pods
	}
	switch {
	case s.Undecided+pods.Undecided > 0, len(s.failingStrictly()) > 0:
		return Incomplete
	case s.Denied+pods.Denied+s.awaitedPods > 0:
		return Failed
	case s.Warned+s.stillWarned+pods.Warned > 0 && s.settings.FailOn == settings.FailOnWarn:
		return Failed
	}
	return Passed
}

// failingStrictly returns what is not checked and fails only because of --strict.
func (s *Summary) failingStrictly() (failing []*Unchecked) {
	for _, u := range s.Unchecked {
		if s.settings.Strict && !u.isWaived() && !u.failsAnyway {
			failing = append(failing, u)
		}
	}
	return failing
}
