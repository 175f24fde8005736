// Package argotest has only tests. They let Argo CD deploy both commits of generated repositories to a real
// kube-apiserver, and compare the failures, effects and stored objects with the output of `celgate check --base`.
//
// The module in driver runs Argo CD's application controller with gitops-engine, and the function of its repo server that
// reads and marks manifests. So comparing, tracking, automated syncs, waves, hooks, health checks, retries, pruning and
// the deletion of Applications are Argo CD's own code. These parts are fakes:
//
//   - Git: a revision is a directory, and an Application gets its name as targetRevision.
//   - The parent Application: the test applies and deletes the Applications, one at a time in a random order. If one of
//     several has failed, the test syncs it again at the end, in place of the retries that would still be running.
//   - The next sync: Argo CD does not sync an Application that is manual, or whose change leaves it in sync, such as a
//     change of a hook. The test then requests a sync, as celgate checks whether the next one will work.
//   - Kubernetes' controllers: Jobs complete, Deployments become ready, claims are bound, and deleted namespaces are
//     emptied. There are no Pods and no garbage collector.
//
// No base has an object that only a policy denies, as celgate assumes that such an object is older than the policy.
// Each Application retries at least once, as races decide otherwise. Argo CD is an administrator of the cluster, and
// waits one second between waves instead of two.
package argotest
