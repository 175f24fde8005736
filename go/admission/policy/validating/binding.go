package validating

import (
	"encoding/json"
	"strconv"
	"sync/atomic"
	"unicode/utf8"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/internal/sharded"
	"github.com/celgate/celgate/go/internal/wire"
)

// bindingState has what all violations of a binding share. It is created at the first one.
type bindingState struct {
	actions []v1.ValidationAction
	// warning and denial begin the texts for the client.
	warning, denial string
	// beforeIndex and afterIndex are the JSON of a ValidationFailureValue between its message and its expressionIndex, and after that.
	beforeIndex, afterIndex string
	// checks are upstream's metrics by action and error type. Each is nil until its first use.
	checks [len(checkActions)][len(errorTypes)]atomic.Pointer[sharded.PairSeries]
}

func stateOf(p *plan, entry *wire.Entry) *bindingState {
	if known := p.BindingStates[entry.Binding].Load(); known != nil {
		return known.(*bindingState)
	}
	policy, binding := p.Policies[entry.Hook], p.Bindings[entry.Binding]
	actions, _ := json.Marshal(binding.Spec.ValidationActions) // strings always have an encoding
	state := &bindingState{
		actions: binding.Spec.ValidationActions,
		warning: "Validation failed for ValidatingAdmissionPolicy '" + policy.Name + "' with binding '" + binding.Name + "': ",
		denial:  denialPrefix(policy, binding),
		beforeIndex: `,"policy":` + string(appendJSON(nil, policy.Name)) + `,"binding":` + string(appendJSON(nil, binding.Name)) +
			`,"expressionIndex":`,
		afterIndex: `,"validationActions":` + string(actions) + "}",
	}
	p.BindingStates[entry.Binding].Store(state)
	return state
}

// appendFailure appends the JSON of a ValidationFailureValue.
func (b *bindingState) appendFailure(to []byte, entry *wire.Entry) []byte {
	to = appendJSON(append(to, `{"message":`...), entry.Text)
	to = strconv.AppendUint(append(to, b.beforeIndex...), uint64(entry.Expression), 10)
	return append(to, b.afterIndex...)
}

// appendJSON appends a string as encoding/json writes it, without its reflection and allocations.
func appendJSON(to []byte, text string) []byte {
	start, copied := len(to), 0
	to = append(to, '"')
	for i := 0; i < len(text); i++ {
		b := text[i]
		if isVerbatim[b] {
			continue
		}
		if b >= utf8.RuneSelf {
			encoded, _ := json.Marshal(text)
			return append(to[:start], encoded...)
		}
		to = append(append(to, text[copied:i]...), escapes[b]...)
		copied = i + 1
	}
	return append(append(to, text[copied:]...), '"')
}

// escapes are what encoding/json writes for each ASCII character. isVerbatim is true where that is the character itself.
var escapes, isVerbatim = func() (escapes [utf8.RuneSelf]string, isVerbatim [256]bool) {
	for b := range escapes {
		encoded, _ := json.Marshal(string(rune(b)))
		escapes[b] = string(encoded[1 : len(encoded)-1])
		isVerbatim[b] = len(escapes[b]) == 1
	}
	return escapes, isVerbatim
}()
