# tests/control-plane/isolated puts the address on the loopback interface. kubeadm does not advertise 127.0.0.1.
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 192.0.2.1}
nodeRegistration: {name: node-0, criSocket: "unix:///run/none.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: RELEASE
# No kubelet restarts a component that has lost its lease, so the leases outlast a restart of the server.
controllerManager:
  extraArgs:
  - {name: leader-elect-lease-duration, value: 10m}
  - {name: leader-elect-renew-deadline, value: 9m}
  - {name: node-monitor-grace-period, value: 10m}
scheduler:
  extraArgs:
  - {name: leader-elect-lease-duration, value: 10m}
  - {name: leader-elect-renew-deadline, value: 9m}
