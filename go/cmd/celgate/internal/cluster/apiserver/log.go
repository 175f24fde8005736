package apiserver

import (
	"net/http"
	"path"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// log writes a request to the debug log. The requests that admission plugins make meanwhile are left out, as a mutation may
// have copied a Secret's value into the names that they ask for.
func (s *Session) log(r *http.Request, status int, started time.Time) {
	if !debuglog.IsEnabled() {
		return
	}
	info, _ := requestInfos.NewRequestInfo(r) // it returns what it has parsed, also with an error
	shown := func(name string) string {
		if s.HasSecretNames && name != "" {
			return secrets.Hidden
		}
		return name
	}
	ctx := r.Context()
	if s.Subject != "" {
		ctx = debuglog.For(ctx, s.Subject)
	}
	resource := path.Join(info.APIGroup, info.APIVersion, info.Resource, info.Subresource)
	debuglog.Done(ctx, "request", started, "verb", info.Verb, "resource", resource,
		"namespace", shown(info.Namespace), "name", shown(info.Name), "status", status)
}
