package apiserver

import "github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"

// Secrets returns the values of the Secrets that the policies could read: the object, its old version, and params.
func (e *Evaluated) Secrets() *secrets.Values {
	values := &secrets.Values{}
	values.AddAll(e.Inherited)
	if e.Request != nil {
		values.AddObject(e.Request.GetObject())
		values.AddObject(e.Request.GetOldObject())
	}
	for _, evaluation := range e.Trace.Evaluations {
		values.AddObject(evaluation.Param)
		values.AddObject(evaluation.Object)
		for _, mutation := range evaluation.Mutations {
			values.AddObject(mutation.Before)
			values.AddObject(mutation.After)
		}
	}
	return values
}
