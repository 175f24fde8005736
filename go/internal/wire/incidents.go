package wire

// entryIncident is the kind of the entries that begin a report. They have four numbers.
const (
	entryIncident = 14
	incidentSize  = 16
)

// Incident is an event in an evaluation that an operator must hear of.
type Incident struct {
	// Hook is the index of the policy or webhook. It is beyond all of them for an incident of the prefilter.
	Hook  uint32
	Cause IncidentCause
}

// IncidentCause is the kind of an incident.
type IncidentCause uint32

const (
	// Panicked is a bug in the core.
	Panicked IncidentCause = iota
	// HitLimit means that one of celgate's own limits has ended a part of the evaluation.
	HitLimit
	// WasCostly means that the evaluation has done enough work to explain a slow request.
	WasCostly
)

// CutIncidents appends the incidents of a report to a list, and returns the rest of the report.
func CutIncidents(incidents []Incident, report []byte) (_ []Incident, rest []byte) {
	for len(report) >= incidentSize && number(report, 0) == entryIncident {
		incidents = append(incidents, Incident{Hook: number(report, 1), Cause: IncidentCause(number(report, 3))})
		report = report[incidentSize:]
	}
	return incidents, report
}
