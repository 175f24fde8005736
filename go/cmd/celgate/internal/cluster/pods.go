package cluster

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/workload"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// checkPod follows the controllers from parent, which is the workload root or an object below it, to the Pod. It returns
// the response for the Pod, or on an object before it that is not admitted. It returns nil unless parent is an admitted
// workload.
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
		Exceptions: r.Exceptions, Inherited: parent.Secrets, Pending: r.Pending,
	}
	var v, effective, excepted *Response
	child := *document
	for _, child.Object = range children {
		if v, effective, err = c.sendWithExceptions(ctx, &child, request, root, (*attempt).sendAsController); err != nil {
			return nil, err
		}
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
