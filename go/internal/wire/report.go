package wire

import (
	"encoding/binary"
	"fmt"

	"github.com/celgate/celgate/go/internal/trace"
)

// EntryKind is the kind of a report entry; values are those of docs/reference/abi.md, "The report".
type EntryKind uint32

const (
	// EntryDecision is a denial, or an error that failurePolicy Ignore admits.
	EntryDecision EntryKind = 1
	// EntryAnnotation is an audit annotation to publish.
	EntryAnnotation EntryKind = 2
	// EntryAnnotationError is an audit annotation that failed under failurePolicy Fail, or whose value has a wrong type.
	EntryAnnotationError EntryKind = 3
	// EntryConfigurationError is a configuration error under failurePolicy Fail.
	EntryConfigurationError EntryKind = 4
	// EntryMatchConditions tells about match conditions that excluded the policy or failed.
	EntryMatchConditions EntryKind = 5
	// EntryNamespaceError ends the dispatch: the request's namespace could not be looked up.
	EntryNamespaceError EntryKind = 6
	// EntryCall says that a webhook is to be called.
	EntryCall EntryKind = 7
	// EntryNotConverted ends the dispatch: the objects could not be converted for a webhook.
	EntryNotConverted EntryKind = 8
	// EntryMutation is a mutation of a policy that applies.
	EntryMutation EntryKind = 9
	// EntryEvaluation begins the entries of one evaluation. Only traces have it.
	EntryEvaluation EntryKind = 10
	// EntrySkipped is an ignored configuration error, or without a text a binding that selects no params. Only traces
	// have it.
	EntrySkipped EntryKind = 11
	// EntryCosts follows each EntryEvaluation. Entry.Costs reads it.
	EntryCosts EntryKind = 12
	// EntryStopped says that the report of a lazy plan leaves out evaluations.
	EntryStopped EntryKind = 13
)

// NoBinding is the binding of an entry that has none.
const NoBinding = ^uint32(0)

// Entry is one event of a decided request. Fields that its kind does not have are zero.
type Entry struct {
	Kind EntryKind
	// Hook and Binding are indexes into the engine's hooks and bindings.
	Hook, Binding uint32

	// Expression is the index of a decision's validation, or of an evaluation's false match condition if Excluded is set.
	Expression uint32
	// Deny says that a decision denies, otherwise it is an admitted error.
	Deny bool
	// Failed says that a decision is an error, otherwise a validation that was not true.
	Failed bool
	// Reason is a decision's status reason, "" for the default.
	Reason string
	// Key is an audit annotation's key.
	Key string
	// Text is the message of a decision or error, or an audit annotation's value.
	Text string

	// Excluded says that match conditions excluded the policy without an error being the cause.
	Excluded bool
	// Ignored says that match conditions failed, which failurePolicy Ignore takes for not matching.
	Ignored bool
	// EvaluationErrors is the number of match conditions that failed.
	EvaluationErrors uint32
	// Match is the index of the match under which a webhook is called, or a mutation applies.
	Match uint32
	// Mutation is the index of a mutation in its policy. Text is its patch in JSON if Patched is set, and its error if
	// Failed is. Otherwise the core does not know the result.
	Mutation uint32
	Patched  bool
	// Plain says that no match condition has read the object in a mutation's version yet.
	Plain bool
	// ParamNamespace and ParamName identify the param of a mutation or evaluation. The name is empty if there is none.
	ParamNamespace, ParamName string
	// Observed says that upstream observes the evaluation time of these match conditions.
	Observed bool
}

// Costs returns the numbers of an EntryCosts.
func (e *Entry) Costs() trace.Costs {
	return trace.Costs{Expression: e.Expression, Conditions: e.Match, Others: e.Mutation}
}

// Report reads a report entry by entry. Its texts share one copy of the report.
type Report struct {
	data []byte
	// copied is data as a string, made for the first text. All texts are parts of it.
	copied string
	// at is where the next number or text begins.
	at  int
	err error
}

// NewReport reads data, which must not change meanwhile.
func NewReport(data []byte) Report { return Report{data: data} }

// Next reads the next entry into entry; false means that there is none, because the report ended or, see Err, is
// malformed.
func (r *Report) Next(entry *Entry) bool {
	if r.err != nil || r.at >= len(r.data) {
		return false
	}
	head := r.numbers(3)
	*entry = Entry{Kind: EntryKind(number(head, 0)), Hook: number(head, 1), Binding: number(head, 2)}
	switch entry.Kind {
	case EntryDecision:
		entry.Expression = r.u32()
		entry.Deny = r.oneOf(0, 1) == 1
		entry.Failed = r.oneOf(1, 2) == 1
		entry.Reason = r.text()
		entry.Text = r.text()
	case EntryAnnotation, EntryAnnotationError:
		entry.Key = r.text()
		entry.Text = r.text()
	case EntryConfigurationError, EntrySkipped:
		entry.Text = r.text()
	case EntryMatchConditions:
		// If many webhooks exclude a request, the report has only these entries.
		told := r.numbers(3)
		outcome, observed := number(told, 0), number(told, 2)
		r.within(outcome, 0, 2)
		r.within(observed, 0, 1)
		entry.Excluded, entry.Ignored = outcome == 0, outcome == 2
		entry.EvaluationErrors = number(told, 1)
		entry.Observed = observed == 1
	case EntryNamespaceError, EntryStopped:
	case EntryCall, EntryNotConverted:
		entry.Match = r.u32()
	case EntryMutation:
		told := r.numbers(4)
		entry.Match, entry.Mutation = number(told, 0), number(told, 1)
		r.within(number(told, 2), 0, 2)
		r.within(number(told, 3), 0, 1)
		entry.Patched, entry.Failed, entry.Plain = number(told, 2) == 1, number(told, 2) == 2, number(told, 3) == 1
		entry.ParamNamespace, entry.ParamName, entry.Text = r.text(), r.text(), r.text()
	case EntryEvaluation:
		entry.Match, entry.Expression = r.u32(), r.u32()
		entry.Excluded = entry.Expression != ^uint32(0)
		entry.ParamNamespace, entry.ParamName = r.text(), r.text()
	case EntryCosts:
		entry.Expression, entry.Match, entry.Mutation = r.u32(), r.u32(), r.u32()
	default:
		r.fail("unknown kind %d", uint32(entry.Kind))
	}
	return r.err == nil
}

// ExclusionsOnly reports whether match conditions exclude the request from all policies, without an error, and all
// their numbers are below hooks. Exclusion then reads the entries.
func (r *Report) ExclusionsOnly(hooks int) bool {
	if len(r.data)%exclusionBytes != 0 {
		return false
	}
	for at := 0; at < len(r.data); at += exclusionBytes {
		entry := r.data[at : at+exclusionBytes]
		if number(entry, 0) != uint32(EntryMatchConditions) || number(entry, 3) != 0 || number(entry, 4) != 0 || number(entry, 5) != 1 {
			return false
		}
		if uint64(number(entry, 1)) >= uint64(hooks) {
			return false
		}
	}
	return true
}

// exclusionBytes is the size of an entry about match conditions.
const exclusionBytes = 6 * numberBytes

// Exclusion returns the hook of the next entry of a report that has exclusions only. ok is false at the end.
func (r *Report) Exclusion() (hook uint32, ok bool) {
	if r.at >= len(r.data) {
		return 0, false
	}
	hook = number(r.data[r.at:r.at+exclusionBytes], 1)
	r.at += exclusionBytes
	return hook, true
}

// Err is why the report could not be read to its end, or nil.
func (r *Report) Err() error { return r.err }

// numberBytes is the size of a number.
const numberBytes = 4

// behindTheEnd is the value of numbers beyond the end.
var behindTheEnd [4 * numberBytes]byte

// numbers reads some numbers, at most 4.
func (r *Report) numbers(count int) []byte {
	size := count * numberBytes
	if len(r.data)-r.at < size {
		r.fail("truncated")
		return behindTheEnd[:size]
	}
	read := r.data[r.at : r.at+size]
	r.at += size
	return read
}

// number is one of several that were read.
func number(read []byte, index int) uint32 {
	return binary.LittleEndian.Uint32(read[index*numberBytes:])
}

func (r *Report) u32() uint32 { return number(r.numbers(1), 0) }

// within requires a number to lie between low and high.
func (r *Report) within(value, low, high uint32) {
	if r.err == nil && (value < low || value > high) {
		r.fail("%d is not between %d and %d", value, low, high)
	}
}

// oneOf reads a number that must lie between low and high.
func (r *Report) oneOf(low, high uint32) uint32 {
	value := r.u32()
	r.within(value, low, high)
	return value
}

func (r *Report) text() string {
	length := r.u32()
	if uint64(length) > uint64(len(r.data)-r.at) {
		r.fail("truncated")
		return ""
	}
	start := r.at
	r.at += int(length)
	if length == 0 {
		return ""
	}
	if r.copied == "" {
		r.copied = string(r.data)
	}
	return r.copied[start:r.at]
}

// fail keeps the first error; what follows it is not read.
func (r *Report) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("malformed report: "+format, args...)
	}
	r.at = len(r.data)
}
