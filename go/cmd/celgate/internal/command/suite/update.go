package suite

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// update writes the results of the last run into the suite file, for the tests whose expectations do not hold.
func (s *Suite) update(notes io.Writer) error {
	updates := map[int]fieldUpdates{}
	for i := range s.Tests {
		if test := &s.Tests[i]; test.problem == nil && len(test.failures()) > 0 {
			updates[i] = test.updates(test.objectResults[0])
		}
	}
	if len(updates) == 0 {
		return nil
	}
	written, err := rewriteSuite(s.raw, updates)
	if err == nil {
		err = new(Suite).parse(written)
	}
	if err != nil {
		return fmt.Errorf("%s is not updated and must be edited by hand: %w", s.path, err)
	}
	if bytes.Equal(written, s.raw) {
		return nil
	}
	return s.write(s.path, written, notes)
}

func (s *Suite) write(name string, content []byte, notes io.Writer) error {
	if err := s.files.WriteFile(name, content); err != nil {
		return err
	}
	fmt.Fprintf(notes, "Wrote %s.\n", display.Printable(name))
	return nil
}

// needsSeveralUpdates reports whether a test fails, and no single expectation fits all its objects.
func (t *Test) needsSeveralUpdates() bool {
	differs := func(o *objectResult) bool { return !reflect.DeepEqual(t.updates(o), t.updates(t.objectResults[0])) }
	return len(t.failures()) > 0 && slices.ContainsFunc(t.objectResults[1:], differs)
}

// updates returns the fields that must change for the test to expect a result.
func (t *Test) updates(o *objectResult) fieldUpdates {
	observed, texts := t.observe(o)
	if t.Policy != "" && !slices.Contains(o.Matched, t.Policy) || t.Expect == Unmatched && len(o.Matched) == 0 {
		observed = Unmatched
		texts = nil
	}
	updates := fieldUpdates{}
	if observed != cmp.Or(t.Expect, Allowed) {
		updates["expect"] = string(observed)
	}
	if message := strings.Join(texts, "\n"); t.Message == "" || !strings.Contains(message, t.Message) {
		updates["message"] = nil
		if part := publicPart(message, &t.secrets); part != "" {
			updates["message"] = part
		}
	}
	if observed == Denied {
		updates["result"] = nil
		updates["stored"] = nil
	}
	if object := resultOf(o); object != nil && !satisfies(t.result, object) {
		updates["result"] = adopt(t.result, object)
	}
	return updates
}
