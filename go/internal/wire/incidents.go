package wire

// entryIncident is the kind of the entries that begin a report. They have four numbers.
const (
	entryIncident = 14
	incidentSize  = 16
)

// Incident is an event in an evaluation that an operator must hear of, because upstream may have decided otherwise.
type Incident struct {
	// Hook is the index of the policy or webhook. It is beyond all of them for an incident of the prefilter.
	Hook uint32
	// IsPanic is false if one of celgate's own limits has ended a part of the evaluation.
	IsPanic bool
}

// CutIncidents appends the incidents of a report to a list, and returns the rest of the report.
func CutIncidents(incidents []Incident, report []byte) (_ []Incident, rest []byte) {
	for len(report) >= incidentSize && number(report, 0) == entryIncident {
		incidents = append(incidents, Incident{Hook: number(report, 1), IsPanic: number(report, 3) == 0})
		report = report[incidentSize:]
	}
	return incidents, report
}
