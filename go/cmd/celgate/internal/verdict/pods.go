package verdict

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/workload"
)

// generatedName matches the beginning of an error about a Pod, up to the random end of its name.
var generatedName = regexp.MustCompile(`^((?:pods|Pod) "[^"]*)[bcdfghjklmnpqrstvwxz2456789]{5}"`)

// checkPod follows the controllers from parent, which is the workload root or an object below it, to the Pod. It returns
// the verdict on the Pod, or on an object before it that is not admitted. It returns nil unless parent is an admitted workload.
func (c *Checker) checkPod(ctx context.Context, document *manifests.Document, exceptions Exceptions, root, parent *Verdict) (*Verdict, error) {
	user := workload.User(schema.FromAPIVersionAndKind(parent.APIVersion, parent.Kind))
	if user == "" || parent.Decision != Admitted {
		return nil, nil
	}
	stored, children, err := workload.Children(parent.Stored)
	if err != nil {
		return nil, fmt.Errorf("%s: the Pod of %s: %w", document.Place, parent.Object(), err)
	}
	request := &Request{Operation: Create, User: user, Exceptions: exceptions}
	var v, beyond, excepted *Verdict
	child := *document
	for _, child.Object = range children {
		if v, beyond, err = c.tryExcepting(ctx, &child, request, root, (*attempt).sendAsController); err != nil {
			return nil, err
		}
		if v.Message = generatedName.ReplaceAllString(v.Message, `${1}xxxxx"`); beyond.Decision != Admitted {
			return v, nil
		} else if v.Decision != Admitted {
			excepted = v
		}
	}
	v.owners = append(slices.Clip(parent.owners), stored)
	beyond.owners = v.owners
	pod, err := c.checkPod(ctx, &child, exceptions, root, beyond)
	if pod = cmp.Or(pod, v); pod.Decision == Admitted && !pod.IsWarned() && !pod.IsAudited() {
		return cmp.Or(excepted, pod), err
	}
	return pod, err
}

// sendAsController creates an object that no file has, even if the cluster has one of its name.
func (a *attempt) sendAsController() error {
	mapping, err := a.locate(a.object)
	if err != nil {
		return err
	}
	a.session.AssumesReferences = true
	a.session.Remove(mapping.Resource.GroupResource(), keyOf(mapping, a.object).name)
	request := &apiserver.Request{
		Method: http.MethodPost, Resource: mapping.Resource, Namespace: a.object.GetNamespace(), User: a.User, UserAgent: workload.UserAgent,
	}
	if workload.User(mapping.GroupVersionKind) != "" { // only the next controller reads the answer
		request.Accept = runtime.ContentTypeProtobuf
	}
	return a.sendBody(request, a.object.Object)
}
