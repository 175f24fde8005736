package e2e

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
)

// checkControllers checks what kubectl users notice of each controller.
func checkControllers(ctx context.Context, t *testing.T, p *process) {
	admin, alice := client(t, p.kubeconfig, "admin"), client(t, p.kubeconfig, "alice")
	for name, check := range map[string]func(context.Context, *testing.T, kubernetes.Interface, string){
		"namespaces get what pods need":  checkNewNamespace,
		"namespaces can be deleted":      checkNamespaceDeletion,
		"volumes and claims can, too":    checkVolumeDeletion,
		"dependents go with their owner": checkGarbageCollection,
		"quotas are enforced":            checkQuota,
		"policies see a cluster's users": checkControllerUser,
		"deployments make pods":          checkDeniedPods,
		"the cluster role edit may edit": func(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
			checkEditor(ctx, t, admin, alice, namespace)
		},
	} {
		t.Run(name, func(t *testing.T) {
			namespace, err := admin.CoreV1().Namespaces().Create(ctx,
				&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "controllers-"}}, metav1.CreateOptions{})
			if err != nil {
				t.Fatal(err)
			}
			check(ctx, t, admin, namespace.Name)
		})
	}
	// A controller without permissions logs this, and does not work.
	if forbidden := regexp.MustCompile(`(?m)^.*is forbidden: User \\"system:serviceaccount:kube-system:.*$`).FindString(p.stderr.String()); forbidden != "" {
		t.Errorf("a controller lacks permissions: %s", forbidden)
	}
}

func checkNewNamespace(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
	// Without waiting, as `kubectl apply` creates a namespace together with its pods.
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "p"}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "i"}}}}
	created, err := admin.CoreV1().Pods(namespace).Create(ctx, pod, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if created.Spec.ServiceAccountName != "default" || len(created.Spec.Volumes) != 1 {
		t.Errorf("the pod has the account %q and the volumes %v", created.Spec.ServiceAccountName, created.Spec.Volumes)
	}
	eventually(t, "there is a CA for pods", func() bool {
		ca, err := admin.CoreV1().ConfigMaps(namespace).Get(ctx, "kube-root-ca.crt", metav1.GetOptions{})
		return err == nil && ca.Data["ca.crt"] != ""
	})
}

func checkNamespaceDeletion(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
	if _, err := admin.CoreV1().ConfigMaps(namespace).Create(ctx,
		&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "c"}}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if err := admin.CoreV1().Namespaces().Delete(ctx, namespace, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the namespace is gone", func() bool {
		_, err := admin.CoreV1().Namespaces().Get(ctx, namespace, metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
}

func checkVolumeDeletion(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
	gigabyte := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	modes := []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	meta := metav1.ObjectMeta{Name: namespace}
	claims, volumes := admin.CoreV1().PersistentVolumeClaims(namespace), admin.CoreV1().PersistentVolumes()
	classes := admin.StorageV1().VolumeAttributesClasses()
	if _, err := claims.Create(ctx, &corev1.PersistentVolumeClaim{ObjectMeta: meta, Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: modes, Resources: corev1.VolumeResourceRequirements{Requests: gigabyte},
	}}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if _, err := volumes.Create(ctx, &corev1.PersistentVolume{ObjectMeta: meta, Spec: corev1.PersistentVolumeSpec{
		AccessModes: modes, Capacity: gigabyte, PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/p"}},
	}}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	if _, err := classes.Create(ctx, &storagev1.VolumeAttributesClass{ObjectMeta: meta, DriverName: "example.com", Parameters: map[string]string{"a": "b"}},
		metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	for what, object := range map[string]struct {
		remove func(context.Context, string, metav1.DeleteOptions) error
		get    func() error
	}{
		"claim":  {claims.Delete, func() error { _, err := claims.Get(ctx, namespace, metav1.GetOptions{}); return err }},
		"volume": {volumes.Delete, func() error { _, err := volumes.Get(ctx, namespace, metav1.GetOptions{}); return err }},
		"class":  {classes.Delete, func() error { _, err := classes.Get(ctx, namespace, metav1.GetOptions{}); return err }},
	} {
		if err := object.remove(ctx, namespace, metav1.DeleteOptions{}); err != nil {
			t.Errorf("%s: %v", what, err)
		}
		eventually(t, "the "+what+" is gone", func() bool { return apierrors.IsNotFound(object.get()) })
	}
}

func checkGarbageCollection(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
	api := admin.CoreV1().ConfigMaps(namespace)
	for policy, dependentsStay := range map[metav1.DeletionPropagation]bool{
		metav1.DeletePropagationBackground: false, metav1.DeletePropagationForeground: false, metav1.DeletePropagationOrphan: true,
	} {
		owner, err := api.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "owner-"}}, metav1.CreateOptions{})
		if err != nil {
			t.Fatal(err)
		}
		dependent, err := api.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{
			GenerateName: "dependent-", OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: owner.Name, UID: owner.UID}},
		}}, metav1.CreateOptions{})
		if err != nil {
			t.Fatal(err)
		}
		if err := api.Delete(ctx, owner.Name, metav1.DeleteOptions{PropagationPolicy: &policy}); err != nil {
			t.Fatal(err)
		}
		eventually(t, string(policy)+" deletion ends", func() bool {
			_, ownerErr := api.Get(ctx, owner.Name, metav1.GetOptions{})
			left, err := api.Get(ctx, dependent.Name, metav1.GetOptions{})
			if dependentsStay {
				return apierrors.IsNotFound(ownerErr) && err == nil && len(left.OwnerReferences) == 0
			}
			return apierrors.IsNotFound(ownerErr) && apierrors.IsNotFound(err)
		})
	}
}

func checkQuota(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
	if _, err := admin.CoreV1().ResourceQuotas(namespace).Create(ctx, &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Name: "one"}, Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"count/secrets": resource.MustParse("1")}},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	create := func() error {
		_, err := admin.CoreV1().Secrets(namespace).Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{GenerateName: "s-"}}, metav1.CreateOptions{})
		return err
	}
	eventually(t, "a secret is admitted", func() bool { return create() == nil })
	// The quota may have an effect only after the first secret.
	eventually(t, "the quota is exceeded", func() bool {
		err := create()
		return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "exceeded quota: one, requested: count/secrets=1")
	})
}

func checkEditor(ctx context.Context, t *testing.T, admin, alice kubernetes.Interface, namespace string) {
	if _, err := admin.RbacV1().RoleBindings(namespace).Create(ctx, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "alice"}, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "edit"},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "alice"}},
	}, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "alice may create a secret", func() bool {
		_, err := alice.CoreV1().Secrets(namespace).Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{GenerateName: "s-"}}, metav1.CreateOptions{})
		return err == nil
	})
}

// checkDeniedPods creates two deployments, one with an image that a policy denies. Its status must show the denial.
func checkDeniedPods(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
	denyUnless(ctx, t, admin, "images", created(corev1.SchemeGroupVersion.WithResource("pods")), "object.spec.containers.all(c, c.image != 'bad')")
	pod := func(image string) corev1.PodTemplateSpec {
		return corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Name: image, Labels: map[string]string{"app": image}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: image}}},
		}
	}
	eventually(t, "the policy is in force", func() bool {
		bad := pod("bad")
		_, err := admin.CoreV1().Pods(namespace).Create(ctx, &corev1.Pod{ObjectMeta: bad.ObjectMeta, Spec: bad.Spec},
			metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return apierrors.IsInvalid(err)
	})
	for _, image := range []string{"good", "bad"} {
		template := pod(image)
		if _, err := admin.AppsV1().Deployments(namespace).Create(ctx, &appsv1.Deployment{
			ObjectMeta: metav1.ObjectMeta{Name: image},
			Spec:       appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: template.Labels}, Template: template},
		}, metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "there is a pod of the good image, and the bad one's status says why there is none", func() bool {
		pods, err := admin.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			t.Fatal(err)
		}
		bad, err := admin.AppsV1().Deployments(namespace).Get(ctx, "bad", metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		return len(pods.Items) == 1 && pods.Items[0].Labels["app"] == "good" &&
			slices.ContainsFunc(bad.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
				return c.Type == appsv1.DeploymentReplicaFailure && strings.Contains(c.Message, "ValidatingAdmissionPolicy 'images'")
			})
	})
}

// checkControllerUser checks that policies see the same users as in a cluster: a policy allows only the controller's
// service account to publish the CA.
func checkControllerUser(ctx context.Context, t *testing.T, admin kubernetes.Interface, namespace string) {
	const name = "kube-root-ca.crt"
	denyUnless(ctx, t, admin, "publisher", created(corev1.SchemeGroupVersion.WithResource("configmaps")),
		"object.metadata.name != '"+name+"' || request.userInfo.username == 'system:serviceaccount:kube-system:root-ca-cert-publisher'")
	configMaps := admin.CoreV1().ConfigMaps(namespace)
	eventually(t, "the policy is in force", func() bool {
		_, err := configMaps.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}}, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		return apierrors.IsInvalid(err)
	})
	eventually(t, "the CA is there", func() bool {
		_, err := configMaps.Get(ctx, name, metav1.GetOptions{})
		return err == nil
	})
	if err := configMaps.Delete(ctx, name, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the CA is published again", func() bool {
		_, err := configMaps.Get(ctx, name, metav1.GetOptions{})
		return err == nil
	})
}
