package e2e

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// unconvertible is the name of the objects for which the conversion webhook fails. None is stored.
const unconvertible = "unconvertible"

// historyWebhooks serves the conversion webhook and the validating webhooks of all histories.
type historyWebhooks struct{ *httptest.Server }

func startHistoryWebhooks(t *testing.T) *historyWebhooks {
	mux := http.NewServeMux()
	mux.HandleFunc("/convert", serveConversion)
	mux.HandleFunc("/{verdict}/{edition}", serveValidation)
	server := httptest.NewTLSServer(mux)
	t.Cleanup(server.Close)
	return &historyWebhooks{server}
}

func (w *historyWebhooks) clientConfig(path string) fields {
	return fields{"url": w.URL + path, "caBundle": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: w.Certificate().Raw})}
}

// configuration returns a configuration with one webhook, which has the fields of match.
func (w *historyWebhooks) configuration(name, path string, match fields) *historyObject {
	webhook := fields{
		"name": name + ".example.com", "clientConfig": w.clientConfig(path), "sideEffects": "None", "admissionReviewVersions": []string{"v1"},
	}
	maps.Copy(webhook, match)
	return admissionObject("ValidatingWebhookConfiguration", name, fields{"webhooks": []fields{webhook}})
}

// serveValidation warns with what it has received, so that the answer shows each call.
func serveValidation(w http.ResponseWriter, r *http.Request) {
	var review admissionv1.AdmissionReview
	var object struct{ Spec json.RawMessage }
	if json.NewDecoder(r.Body).Decode(&review) != nil || review.Request == nil || json.Unmarshal(review.Request.Object.Raw, &object) != nil {
		http.Error(w, "no review", http.StatusBadRequest)
		return
	}
	request := review.Request
	review.Request = nil
	review.Response = &admissionv1.AdmissionResponse{
		UID: request.UID, Allowed: r.PathValue("verdict") == "warn", Result: &metav1.Status{Message: r.URL.Path},
		Warnings: []string{fmt.Sprintf("webhook %s got %s %s %s", r.URL.Path, request.Resource.Resource, request.Kind.Version, object.Spec)},
	}
	_ = json.NewEncoder(w).Encode(&review) // an error means that the client has disconnected
}

// serveConversion writes the version into spec.convertedTo.
func serveConversion(w http.ResponseWriter, r *http.Request) {
	var review struct {
		Request struct {
			UID, DesiredAPIVersion string
			Objects                []*unstructured.Unstructured
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	request := review.Request
	result := metav1.Status{Status: metav1.StatusSuccess}
	for _, object := range request.Objects {
		object.SetAPIVersion(request.DesiredAPIVersion)
		err := unstructured.SetNestedField(object.Object, path.Base(request.DesiredAPIVersion), "spec", "convertedTo")
		if err != nil || object.GetName() == unconvertible {
			result = metav1.Status{Status: metav1.StatusFailure, Message: "cannot convert"}
		}
	}
	_ = json.NewEncoder(w).Encode(fields{ // an error means that the client has disconnected
		"apiVersion": "apiextensions.k8s.io/v1", "kind": "ConversionReview",
		"response": fields{"uid": request.UID, "convertedObjects": request.Objects, "result": result},
	})
}
