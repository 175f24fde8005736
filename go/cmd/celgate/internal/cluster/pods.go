package cluster

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage/names"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/workload"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// checkPod follows the controllers from parent, which is the workload root or an object below it, to the Pod. It returns
// the response for the Pod, or on an object before it that is not admitted. It returns nil unless parent is an admitted workload.
func (c *Cluster) checkPod(ctx context.Context, document *manifests.Document, r *Request, root, parent *Response) (*Response, error) {
	user := workload.User(parent.GroupVersionKind())
	if user == "" || parent.Decision != Admitted {
		return nil, nil
	}
	stored, children, err := workload.Children(parent.Stored)
	if err != nil {
		return nil, fmt.Errorf("%s: the Pod of %s: %w", document.Place, parent.Object(), err)
	}
	request := &Request{
		Request:    settings.Request{Operation: settings.Create, User: user},
		Exceptions: r.Exceptions, Inherited: parent.Secrets, Pending: r.Pending, IsCompared: r.IsCompared,
	}
	var v, effective, excepted *Response
	child := *document
	for _, child.Object = range children {
		if v, effective, err = c.sendWithExceptions(ctx, &child, request, root, (*attempt).sendAsController); err != nil {
			return nil, err
		}
		v.replaceRandomName(child.Object)
		if effective.Decision != Admitted {
			return v, nil
		}
		if v.Decision != Admitted {
			excepted = v
		}
	}
	v.owners = append(slices.Clip(parent.owners), stored)
	effective.owners = v.owners
	pod, err := c.checkPod(ctx, &child, r, root, effective)
	if err != nil {
		return nil, err
	}
	pod = cmp.Or(pod, v)
	if pod.Decision == Admitted && !pod.IsWarned() && !pod.IsAudited() {
		return cmp.Or(excepted, pod), nil
	}
	return pod, nil
}

// replaceRandomName makes the messages about an object with a generated name the same in each run.
func (v *Response) replaceRandomName(object *unstructured.Unstructured) {
	prefix := object.GetGenerateName()
	prefix = prefix[:min(len(prefix), names.MaxGeneratedNameLength)]
	for _, denied := range []*Response{v, v.Remaining} {
		if object.GetName() != "" || denied == nil || denied.Status == nil || denied.Status.Details == nil {
			continue
		}
		if name := denied.Status.Details.Name; len(name) == len(prefix+randomSuffix) {
			v.Message = strings.ReplaceAll(v.Message, name, prefix+randomSuffix)
			v.Hint = strings.ReplaceAll(v.Hint, name, prefix+randomSuffix)
		}
	}
}

// randomSuffix replaces the end of a generated name.
const randomSuffix = "xxxxx"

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
