package findings

import "strings"

// briefLines is the length of the summary in text output, without --verbose.
const briefLines = 10

// lineCounts has the number of lines of each kind that a summary writes out.
type lineCounts struct{ unchecked, reasons, warnings, assumptions, causes int }

func (s *Summary) allLines() lineCounts {
	all := lineCounts{warnings: len(s.Warnings), assumptions: len(s.Assumptions)}
	for _, group := range s.uncheckedGroups() {
		all.unchecked++
		all.reasons += len(s.reasonLines(group))
	}
	if s.Causes.total() > fewFindings {
		all.causes = min(len(s.Causes), maxCauses)
	}
	return all
}

// Brief is like String, but only counts what does not fit in briefLines.
func (s *Summary) Brief() string {
	shown := s.allLines()
	excess := strings.Count(s.text(shown), "\n") + 1 - briefLines
	if s.settings.Verbose {
		excess = 0
	}
	// The findings above the summary have their causes, so that table goes first.
	if excess > 0 && shown.causes > 0 {
		excess -= shown.causes + 1
		shown.causes = 0
	}
	// countRest replaces the last lines of a kind with one that counts them.
	countRest := func(lines *int) {
		if replaced := min(excess+1, *lines); replaced > 1 {
			*lines -= replaced
			excess -= replaced - 1
		}
	}
	countRest(&shown.assumptions)
	dropped := min(max(excess, 0), shown.reasons)
	shown.reasons -= dropped
	excess -= dropped
	countRest(&shown.warnings)
	countRest(&shown.unchecked)
	return s.text(shown)
}
