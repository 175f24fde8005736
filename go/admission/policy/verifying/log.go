package verifying

import (
	"context"
	"errors"
	"fmt"
	"runtime"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/answer"
)

// describe returns the keys and values of a log line about two answers that differ. They have nothing of the object: neither its name
// nor the texts of expressions.
func (c *comparison) describe(theirs, ours *observed, differences []answer.Difference) []any {
	request := c.request()
	return []any{
		"differs", answer.Parts(differences), "resource", request.GetResource(), "subresource", request.GetSubresource(),
		"operation", request.GetOperation(), "namespace", request.GetNamespace(), "upstream", theirs.verdict(), "celgate", ours.verdict(),
		"upstreamWarnings", len(theirs.warnings.Texts()), "celgateWarnings", len(ours.warnings.Texts()), "policies", c.policyNames(),
	}
}

// logFailure logs why there is no answer. Of errors other than the runtime's and the context's it logs only the type:
// their text could quote the object.
func logFailure(request admission.Attributes, reason any) {
	text := fmt.Sprintf("%T", reason)
	switch reason := reason.(type) {
	case runtime.Error:
		text = reason.Error()
	case error:
		if errors.Is(reason, context.DeadlineExceeded) {
			text = reason.Error()
		}
	}
	klog.ErrorS(nil, "celgate did not decide", "resource", request.GetResource(), "subresource", request.GetSubresource(), "operation", request.GetOperation(),
		"namespace", request.GetNamespace(), "reason", text)
}
