package helmclient

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	release "helm.sh/helm/v4/pkg/release/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
)

// alwaysFits is the size of JSON that fits into a Secret as base64, even if gzip makes it a little larger.
const alwaysFits = corev1.MaxSecretSize * 7 / 10

// encodeRecord mirrors Helm's encodeRelease with a faster compression. If no policy sees the Secret and it is not too large,
// the chart's files may be left out. They are often most of a record, and an upgrade that resets the values does not read them.
func encodeRecord(whole *release.Release, isSeen bool) ([]byte, error) {
	encoded, err := json.Marshal(whole)
	if err != nil {
		return nil, err
	}
	if isSeen || len(whole.Manifest) > len(encoded)/3 { // a large manifest is not worth compressing twice
		return pack(encoded), nil
	}
	if len(encoded) > alwaysFits {
		if packed := pack(encoded); len(packed) > corev1.MaxSecretSize {
			return packed, nil
		}
	}
	brief := *whole
	brief.Chart = &chart.Chart{Metadata: whole.Chart.Metadata}
	encoded, err = json.Marshal(&brief)
	return pack(encoded), err
}

func pack(content []byte) []byte {
	var packed bytes.Buffer
	// The level is valid, and a buffer does not fail.
	writer, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed)
	_, _ = writer.Write(content)
	_ = writer.Close()
	return base64.StdEncoding.AppendEncode(nil, packed.Bytes())
}

// filledSecrets puts a record into the Secret that Helm has made for the outline of a release.
type filledSecrets struct {
	corev1client.SecretInterface
	record []byte
}

// Create implements corev1client.SecretInterface.
func (f filledSecrets) Create(ctx context.Context, secret *corev1.Secret, options metav1.CreateOptions) (*corev1.Secret, error) {
	secret.Data["release"] = f.record
	return f.SecretInterface.Create(ctx, secret, options)
}

// Update implements corev1client.SecretInterface.
func (f filledSecrets) Update(ctx context.Context, secret *corev1.Secret, options metav1.UpdateOptions) (*corev1.Secret, error) {
	secret.Data["release"] = f.record
	return f.SecretInterface.Update(ctx, secret, options)
}
