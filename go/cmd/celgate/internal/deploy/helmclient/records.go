package helmclient

import (
	"errors"
	"strings"

	anyrelease "helm.sh/helm/v4/pkg/release"
	"helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"helm.sh/helm/v4/pkg/storage"
	"helm.sh/helm/v4/pkg/storage/driver"
	corev1 "k8s.io/api/core/v1"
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
	done.Send(outcome)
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
	record, err := encodeRecord(whole, hasPolicyFor.Call(corev1.Resource("secrets")))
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
