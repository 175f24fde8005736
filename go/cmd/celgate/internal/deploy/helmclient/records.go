package helmclient

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	anyrelease "helm.sh/helm/v4/pkg/release"
	"helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"helm.sh/helm/v4/pkg/storage"
	"helm.sh/helm/v4/pkg/storage/driver"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/resource"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
)

// records wraps Helm's storage of releases in Secrets. Like client, it reports errors instead of returning them.
type records struct {
	driver.Driver
	client *client
	failed bool
}

func (r *records) report(err error) {
	outcome := Outcome{Subject: Record, Phase: Phase{Name: PhaseRecord}}
	if err != nil {
		r.failed = true
		outcome.Error = err.Error()
	}
	Done.Send(outcome)
}

// last returns the latest revision of the release, or nil.
func (r *records) last() *release.Release {
	found, err := storage.Init(r.Driver).Last(r.client.release.Name)
	if err != nil && !errors.Is(err, driver.ErrReleaseNotFound) {
		r.report(err)
	}
	last, _ := found.(*release.Release)
	return last
}

// Create implements driver.Driver.
func (r *records) Create(key string, created anyrelease.Releaser) error {
	r.client.current = created.(*release.Release)
	if !r.failed {
		r.report(r.write(driver.Driver.Create, key, r.client.current))
	}
	if !r.client.isUpgrade {
		r.client.lookForHookAccounts()
	}
	return nil
}

// write creates or updates a record. It first tries a faster encoding than Helm's, which takes longer than rendering. That
// Secret may be larger, so Helm's own decides if the server rejects it.
func (r *records) write(send func(driver.Driver, string, anyrelease.Releaser) error, key string, whole *release.Release) error {
	core, err := corev1client.NewForConfig(newConnection(Record).config)
	if err != nil {
		return err
	}
	record, err := encodeRecord(whole, HasPolicyFor.Call(corev1.Resource("secrets")))
	quick := driver.NewSecrets(filledSecrets{core.Secrets(r.client.release.StorageNamespace()), record})
	outline := &release.Release{Name: whole.Name, Version: whole.Version, Labels: whole.Labels, Info: whole.Info}
	if err == nil && send(quick, key, outline) == nil {
		return nil
	}
	return send(r.Driver, key, whole)
}

// Update implements driver.Driver. Helm compresses the whole chart again before each hook, and ignores the result. Only the
// end of an upgrade can fail it, and only the end of an old release is read again.
func (r *records) Update(key string, updated anyrelease.Releaser) error {
	isEnd := updated.(*release.Release).Info.Status == common.StatusDeployed
	if !r.failed && isEnd && (r.client.isUpgrade || r.client.release.IsOld) {
		r.report(r.write(driver.Driver.Update, key, updated.(*release.Release)))
	}
	return nil
}

// lookForHookAccounts asks for the ServiceAccounts among the hooks, as Helm does for the objects of the manifest. The cluster
// then knows that they are the release's, and does not assume that they exist before their turn.
func (c *client) lookForHookAccounts() {
	for _, hook := range c.current.Hooks {
		if hook.Kind != serviceAccount {
			continue
		}
		objects, _ := c.helm.Build(strings.NewReader(hook.Manifest), false) // its turn reports the error
		c.announce(hook.Path, objects)
		for _, info := range objects {
			_, _ = resource.NewHelper(info.Client, info.Mapping).Get(info.Namespace, info.Name)
		}
	}
}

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
