package e2e

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

// imageRepository is where docs/server/clusters.md puts the image.
const imageRepository = "localhost/celgate/kube-apiserver"

// controlPlaneNode is the simulated node that testdata/controlplane/kubeadm.yaml names.
const controlPlaneNode = "node-0"

// controlPlane runs the static Pods that kubeadm writes, as a kubelet would. bubblewrap is the container runtime.
type controlPlane struct {
	*cluster
	// programs is the directory with kubeadm and upstream's components. archive is celgate's image.
	programs, archive string
	// release is the version of Kubernetes, and version is the one that celgate's server reports.
	release, version string
	// node is the root directory of the machine that kubeadm sets up.
	node  string
	admin *rest.Config
}

// startControlPlane starts etcd and upstream's server, controller manager and scheduler.
func startControlPlane(t *testing.T) *controlPlane {
	const target = "make test-control-plane"
	p := &controlPlane{
		cluster:  &cluster{dir: t.TempDir()},
		programs: programIn(t, "CELGATE_CONTROL_PLANE", target),
		archive:  programIn(t, "CELGATE_IMAGE", target),
		version:  programIn(t, "CELGATE_IMAGE_VERSION", target),
	}
	p.release, _, _ = strings.Cut(p.version, "+")
	p.node = filepath.Join(p.dir, "node")
	if interfaces, err := net.Interfaces(); err != nil || slices.ContainsFunc(interfaces, isExternal) {
		t.Fatalf("kubeadm's components listen on all interfaces, so only loopback may be up: %v, %v; run %s", interfaces, err, target)
	}
	t.Cleanup(func() { p.keepLogs(t) })

	configuration, err := os.ReadFile("testdata/controlplane/kubeadm.yaml")
	if err != nil {
		t.Fatal(err)
	}
	p.writeOnNode(t, "kubeadm.yaml", strings.Replace(string(configuration), "RELEASE", p.release, 1))
	p.initPhases(t, "certs all", "kubeconfig all", "etcd local", "control-plane all")
	p.admin = config(t, filepath.Join(p.node, "etc/kubernetes/super-admin.conf"), "")
	p.admin.QPS = -1
	p.url = p.admin.Host
	if p.http, err = rest.HTTPClientFor(p.admin); err != nil {
		t.Fatal(err)
	}
	p.http.Timeout = time.Minute

	p.etcd = p.startPod(t, "etcd")
	p.server = p.startPod(t, "kube-apiserver")
	p.waitReady(t.Context(), t)
	p.startPod(t, "kube-controller-manager")
	p.startPod(t, "kube-scheduler")
	return p
}

// finishInit runs the phases of kubeadm init that need the node. They store what kubeadm upgrade reads.
func (p *controlPlane) finishInit(t *testing.T) {
	t.Helper()
	for _, name := range []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"} {
		p.mirror(t, name)
	}
	p.initPhases(t, "upload-config all", "addon all")
}

func isExternal(i net.Interface) bool {
	return i.Flags&net.FlagUp != 0 && i.Flags&net.FlagLoopback == 0
}

// keepLogs saves the components' logs, as the test's directory is removed.
func (p *controlPlane) keepLogs(t *testing.T) {
	logs, _ := filepath.Glob(filepath.Join(p.dir, "*.log"))
	if len(logs) > 0 {
		mustRun(t, "cp", append(logs, p.programs)...)
		t.Logf("the logs are in %s", p.programs)
	}
}

func (p *controlPlane) writeOnNode(t *testing.T, name, content string) {
	t.Helper()
	path := filepath.Join(p.node, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func mustRun(t *testing.T, name string, args ...string) []byte {
	t.Helper()
	var stderr output
	cmd := exec.Command(name, args...)
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, stdout, stderr.String())
	}
	return stdout
}

// sandbox returns bubblewrap's flags for a process that has no privileges, and sees only the files below root.
func sandbox(root string) []string {
	return []string{
		"--unshare-user", "--uid", "65534", "--gid", "65534", "--cap-drop", "ALL", "--unshare-pid", "--as-pid-1", "--unshare-ipc",
		"--die-with-parent", "--clearenv", "--bind", root, "/", "--proc", "/proc", "--dev", "/dev", "--chdir", "/",
	}
}

// kubeadm returns bubblewrap's arguments for a command of kubeadm on the node.
func (p *controlPlane) kubeadm(command string) []string {
	return slices.Concat(sandbox(p.node), []string{"--ro-bind", filepath.Join(p.programs, "kubeadm"), "/kubeadm", "/kubeadm"}, strings.Fields(command))
}

func (p *controlPlane) initPhases(t *testing.T, phases ...string) {
	t.Helper()
	for _, phase := range phases {
		mustRun(t, "bwrap", p.kubeadm("init phase "+phase+" --config=/kubeadm.yaml")...)
	}
}

func (p *controlPlane) manifestPath(name string) string {
	return filepath.Join(p.node, "etc/kubernetes/manifests", name+".yaml")
}

func (p *controlPlane) readManifest(t *testing.T, name string) *corev1.Pod {
	t.Helper()
	pod := &corev1.Pod{}
	manifest, err := os.ReadFile(p.manifestPath(name))
	if err := errors.Join(err, yaml.UnmarshalStrict(manifest, pod)); err != nil {
		t.Fatalf("the manifest of %s: %v", name, err)
	}
	return pod
}

// startPod starts the container of a static Pod, with a read-only root.
func (p *controlPlane) startPod(t *testing.T, name string) *killable {
	t.Helper()
	pod := p.readManifest(t, name)
	container := pod.Spec.Containers[0]
	flags := p.imageFlags(t, name, container.Image)
	for _, mount := range container.VolumeMounts {
		volume := pod.Spec.Volumes[slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })]
		source := filepath.Join(p.node, volume.HostPath.Path)
		if *volume.HostPath.Type == corev1.HostPathDirectoryOrCreate {
			if err := os.MkdirAll(source, 0o700); err != nil {
				t.Fatal(err)
			}
		}
		bind := "--bind"
		if mount.ReadOnly {
			bind = "--ro-bind"
		}
		flags = append(flags, bind, source, mount.MountPath)
	}
	return p.run(t, name, "bwrap", slices.Concat(flags, []string{"--remount-ro", "/"}, container.Command, container.Args))
}

// imageFlags returns bubblewrap's flags for the files and the environment of an image. An image of upstream is replaced by
// its program, built from the same release.
func (p *controlPlane) imageFlags(t *testing.T, name, image string) []string {
	t.Helper()
	root := t.TempDir()
	tag, ours := strings.CutPrefix(image, imageRepository+":")
	if !ours {
		return append(sandbox(root), "--ro-bind", filepath.Join(p.programs, name), "/bin/"+name, "--setenv", "PATH", "/bin")
	}

	var manifest struct{ Layers []struct{ Digest string } }
	var configuration struct{ Config struct{ Env []string } }
	blobs := t.TempDir()
	mustRun(t, "skopeo", "--insecure-policy", "copy", "oci-archive:"+p.archive+":"+tag, "dir:"+blobs)
	err := errors.Join(
		json.Unmarshal(mustRun(t, "skopeo", "inspect", "--raw", "dir:"+blobs), &manifest),
		json.Unmarshal(mustRun(t, "skopeo", "inspect", "--config", "dir:"+blobs), &configuration))
	if err != nil {
		t.Fatalf("%s: %v", image, err)
	}
	for _, layer := range manifest.Layers {
		mustRun(t, "tar", "-C", root, "-xzf", filepath.Join(blobs, strings.TrimPrefix(layer.Digest, "sha256:")))
	}
	flags := sandbox(root)
	for _, variable := range configuration.Config.Env {
		key, value, _ := strings.Cut(variable, "=")
		flags = append(flags, "--setenv", key, value)
	}
	return flags
}

// switchServer follows the steps of docs/server/clusters.md, and does the kubelet's part. An empty patch removes the file.
func (p *controlPlane) switchServer(t *testing.T, patch string) {
	t.Helper()
	const name = "etc/kubernetes/patches/kube-apiserver+strategic.yaml"
	if patch != "" {
		p.writeOnNode(t, name, patch)
	} else if err := os.Remove(filepath.Join(p.node, name)); err != nil {
		t.Fatal(err)
	}
	before, _ := os.ReadFile(p.manifestPath("kube-apiserver"))
	kubeadm := p.run(t, "kubeadm", "bwrap",
		p.kubeadm("upgrade node phase control-plane --patches=/etc/kubernetes/patches --etcd-upgrade=false --certificate-renewal=false"))
	for {
		// The file is missing for a moment, while kubeadm replaces it.
		if now, err := os.ReadFile(p.manifestPath("kube-apiserver")); err == nil && !bytes.Equal(now, before) {
			break
		}
		select {
		case <-kubeadm.done:
			t.Fatalf("kubeadm has not changed the manifest:\n%s", kubeadm.tail())
		case <-time.After(100 * time.Millisecond):
		}
	}
	p.restartServer(t)
	p.mirror(t, "kube-apiserver")
	if <-kubeadm.done; !kubeadm.cmd.ProcessState.Success() {
		t.Fatalf("kubeadm has failed:\n%s", kubeadm.tail())
	}
}

// mirror replaces the mirror Pod of a static Pod. kubeadm waits for its hash to change.
func (p *controlPlane) mirror(t *testing.T, name string) {
	t.Helper()
	pod := p.readManifest(t, name)
	hash := fmt.Sprintf("%x", sha256.Sum256([]byte(pod.Spec.String())))
	pod.Name += "-" + controlPlaneNode
	pod.Spec.NodeName = controlPlaneNode
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, corev1.MirrorPodAnnotationKey, hash)
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, "kubernetes.io/config.hash", hash)
	p.call(http.MethodDelete, objectPath(pod)+"?gracePeriodSeconds=0", runtime.ContentTypeJSON, nil)
	if err := until(t.Context(), "create the mirror Pod "+pod.Name, func() response { return p.put(pod) }, succeeded); err != nil {
		t.Fatal(err)
	}
}

// restartServer stops the server as a kubelet does, and starts the one of the manifest.
func (p *controlPlane) restartServer(t *testing.T) {
	t.Helper()
	if err := syscall.Kill(p.serverPID(t), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	select {
	case <-p.server.done:
	case <-time.After(corev1.DefaultTerminationGracePeriodSeconds * time.Second):
		t.Log("the server is killed after its grace period")
		_ = syscall.Kill(p.serverPID(t), syscall.SIGKILL) // it may have ended by now
		<-p.server.done
	}
	p.server = p.startPod(t, "kube-apiserver")
	p.waitReady(t.Context(), t)
}

// serverPID returns the process that bubblewrap has started.
func (p *controlPlane) serverPID(t *testing.T) int {
	t.Helper()
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", p.server.cmd.Process.Pid))
	pid, err := strconv.Atoi(strings.TrimSpace(string(children)))
	if err != nil {
		t.Fatalf("the server has ended:\n%s", p.server.tail())
	}
	return pid
}

// checkConfinement checks with the kernel that the server has no capability, and cannot write to its root.
func (p *controlPlane) checkConfinement(t *testing.T) {
	t.Helper()
	process := fmt.Sprintf("/proc/%d/", p.serverPID(t))
	if status, err := os.ReadFile(process + "status"); err != nil || !strings.Contains(string(status), "CapPrm:\t0000000000000000\n") {
		t.Errorf("the server has capabilities: %v\n%s", err, status)
	}
	if err := os.WriteFile(process+"root/written", nil, 0o600); !errors.Is(err, syscall.EROFS) {
		t.Errorf("the server's root is not read-only: %v", err)
	}
}
