package cluster

import (
	"bytes"
	"encoding/base64"
	"encoding/pem"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// isRealSecret reports whether a Secret may have values from a real cluster.
func (c *Cluster) isRealSecret(key objectKey) bool {
	return key.resource == "secrets" && (c.live != nil || c.exported[key])
}

// placeholderFor returns what a chart gets in place of a value. It can be parsed wherever the server or Sprig parse the value.
func placeholderFor(key string, encoded any) []byte {
	text, _ := encoded.(string)
	value, _ := base64.StdEncoding.DecodeString(text)
	certificate, privateKey := charts.SampleCertificate()
	switch block, _ := pem.Decode(value); {
	case len(value) == 0:
		return nil
	case key == corev1.DockerConfigJsonKey, key == corev1.DockerConfigKey:
		return []byte("{}")
	case block != nil && block.Type == "CERTIFICATE":
		return []byte(certificate)
	case block != nil:
		return []byte(privateKey)
	}
	return bytes.Repeat([]byte("x"), 32)
}

// replaceValues gives a Secret placeholders, and removes the copies of its values that tools keep in annotations.
func replaceValues(secret *unstructured.Unstructured) {
	data, _ := secret.Object["data"].(map[string]any)
	for key, value := range data {
		data[key] = base64.StdEncoding.EncodeToString(placeholderFor(key, value))
	}
	annotations := secret.GetAnnotations()
	maps.DeleteFunc(annotations, func(key, _ string) bool { return !strings.Contains(key, "helm.sh/") })
	secret.SetAnnotations(annotations)
}

// restoreValues returns the body of a request for a Secret with the old values in place of their placeholders. That is how a
// chart keeps a password.
func restoreValues(body []byte, old *unstructured.Unstructured) []byte {
	var sent map[string]any
	if utiljson.Unmarshal(body, &sent) != nil {
		return body
	}
	data, _ := sent["data"].(map[string]any)
	plain, _ := sent["stringData"].(map[string]any)
	oldData, _, _ := unstructured.NestedStringMap(old.Object, "data")
	for key, value := range oldData {
		placeholder := placeholderFor(key, value)
		if data[key] == base64.StdEncoding.EncodeToString(placeholder) {
			data[key] = value
		}
		if decoded, _ := base64.StdEncoding.DecodeString(value); plain[key] == string(placeholder) {
			plain[key] = string(decoded)
		}
	}
	return manifests.Encode(sent)
}
