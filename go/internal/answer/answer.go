// Package answer extracts what a client sees of an admission plugin's answer, for comparisons.
package answer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/warning"
)

// Status is an error as the client gets it, "" for nil.
func Status(err error) string {
	if err == nil {
		return ""
	}
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return fmt.Sprintf("%T: %v", err, err)
	}
	text, marshalErr := json.Marshal(status.Status())
	if marshalErr != nil {
		return marshalErr.Error()
	}
	return string(text)
}

// fieldLists match the errors of a patch that list fields, until their message ends, which is a JSON string.
var fieldLists = regexp.MustCompile(
	`(to typed object:|failed to merge patch:|atomic arrays, maps or structs:|type mismatch: unexpected type name)(?:[^"\\]|\\.)*`,
)

// WithoutFieldLists returns a status without the fields that upstream's patches complain about. These come in the random order of
// Go's maps, and a list can end with any unknown field. In celgate, too, such errors come from upstream's code.
func WithoutFieldLists(status string) string { return fieldLists.ReplaceAllString(status, "$1") }

// Warnings records warnings. It is a warning.Recorder.
type Warnings struct {
	// To is the context of the request that also gets them. It may be nil.
	To    context.Context
	lock  sync.Mutex
	texts []string
}

// AddWarning implements warning.Recorder.
func (w *Warnings) AddWarning(agent, text string) {
	if w.To != nil {
		warning.AddWarning(w.To, agent, text)
	}
	w.lock.Lock()
	defer w.lock.Unlock()
	w.texts = append(w.texts, agent+text)
}

// Texts are the warnings so far, in order.
func (w *Warnings) Texts() []string {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.texts
}
