package helmclient

import (
	"bytes"
	"encoding/json"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeclient"
)

// briefly shortens the objects that Helm has created or applied. It would decode them, and use only their metadata.
func briefly(serve func(Request) (kubeclient.RawResponse, error)) func(Request) (kubeclient.RawResponse, error) {
	return func(r Request) (kubeclient.RawResponse, error) {
		response, err := serve(r)
		if !response.Failed() && (r.Method == http.MethodPost || r.Header.Get("Content-Type") == string(types.ApplyPatchType)) {
			response.Body = headOf(response.Body)
		}
		return response, err
	}
}

// headOf cuts off a JSON object after its type and its metadata.
func headOf(object []byte) []byte {
	decoder := json.NewDecoder(bytes.NewReader(object))
	if opening, _ := decoder.Token(); opening != json.Delim('{') {
		return object
	}
	for wanted := sets.New[json.Token]("apiVersion", "kind", "metadata"); len(wanted) > 0; {
		key, err := decoder.Token()
		if err != nil || decoder.Decode(new(json.RawMessage)) != nil {
			return object
		}
		wanted.Delete(key)
	}
	return slices.Concat(object[:decoder.InputOffset()], []byte("}"))
}
