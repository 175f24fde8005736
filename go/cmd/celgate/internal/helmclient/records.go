package helmclient

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"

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
	done.Call(outcome)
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
		r.report(r.create(key, r.client.current))
	}
	if !r.client.isUpgrade {
		r.client.lookForHookAccounts()
	}
	return nil
}

// create first tries a faster compression than Helm's, which takes longer than rendering. That Secret decodes to the same
// release, but is larger. So Helm's own decides if the server rejects it.
func (r *records) create(key string, created *release.Release) error {
	core, err := corev1client.NewForConfig(newConnection(Record).config)
	if err != nil {
		return err
	}
	outline := &release.Release{Name: created.Name, Version: created.Version, Labels: created.Labels, Info: created.Info}
	if driver.NewSecrets(quickSecrets{core.Secrets(r.client.release.StorageNamespace()), created}).Create(key, outline) == nil {
		return nil
	}
	return r.Driver.Create(key, created)
}

// quickSecrets puts a release into the Secret that Helm has made for its outline.
type quickSecrets struct {
	corev1client.SecretInterface
	release *release.Release
}

// Create implements corev1client.SecretInterface. It mirrors Helm's encodeRelease, except for the level.
func (q quickSecrets) Create(ctx context.Context, secret *corev1.Secret, options metav1.CreateOptions) (*corev1.Secret, error) {
	var packed bytes.Buffer
	writer, _ := gzip.NewWriterLevel(&packed, gzip.BestSpeed) // the level is valid
	if err := errors.Join(json.NewEncoder(writer).Encode(q.release), writer.Close()); err != nil {
		return nil, err
	}
	secret.Data["release"] = base64.StdEncoding.AppendEncode(nil, packed.Bytes())
	return q.SecretInterface.Create(ctx, secret, options)
}

// Update implements driver.Driver. Helm compresses the whole chart again before each hook, and ignores the result. Only the
// end of an upgrade can fail it, and only the end of an old release is read again.
func (r *records) Update(key string, updated anyrelease.Releaser) error {
	isEnd := updated.(*release.Release).Info.Status == common.StatusDeployed
	if !r.failed && isEnd && (r.client.isUpgrade || r.client.release.IsOld) {
		r.report(r.Driver.Update(key, updated))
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
