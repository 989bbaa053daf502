#!/bin/bash
# node.sh ADDRESS ZONE: runs a Kubernetes of one node in the current folder, until its input ends.
# node.py starts this as PID 1 of new namespaces, and provides kubernetes/, runtime/ and shoal.tar.
set -euo pipefail
address=$1 zone=$2 work=$PWD
if [ $$ != 1 ] || grep -qE '^ +0 +0 ' /proc/self/uid_map; then
  echo "node.sh would change this machine: start it with node.py" >&2
  exit 2
fi
export PATH=$work/kubernetes/bin:$work/runtime/usr/bin:$work/runtime/usr/sbin:/usr/sbin:/usr/bin
export HOME=$work/home KUBECONFIG=$work/kubeconfig TMPDIR=$work/tmp

start() { "$@" >"log/$1.log" 2>&1 & }

# node.py has the deadline.
await() { until "$@" >log/await.log 2>&1; do sleep 0.5; done; }

# The cgroups are read-only. So pods have no limits, and the kubelet can kill nothing by cgroup.
mount_cgroups() {
  local name options
  mount -t sysfs sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  if ! grep -q '^[1-9]' /proc/self/cgroup; then
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    mount -o remount,bind,ro /sys/fs/cgroup
  fi
  sed -n 's/^[1-9][0-9]*:\([^:]*\):.*/\1/p' /proc/self/cgroup | while read -r options; do
    name=${options#name=}
    [ "$name" = "$options" ] || options=none,$options
    mkdir "/sys/fs/cgroup/$name"
    mount -t cgroup -o "$options" cgroup "/sys/fs/cgroup/$name"
    mount -o remount,bind,ro "/sys/fs/cgroup/$name"
  done
}

mount_files() {
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /var/lib
  mount --bind log /var/log
  hostname node
  printf '127.0.0.1 localhost\n%s node\n' "$address" >hosts
  mount --bind hosts /etc/hosts
  mount --make-rshared /
}

# The network has no way out.
create_network() {
  ip link set lo up
  ip link add node0 type veth peer name node1
  ip address add "$address/24" dev node0
  ip link set node0 up
  ip link set node1 up
  ip route add default dev node0
  echo 1 >/proc/sys/net/ipv4/ip_forward
  cat >cni/10-pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipMasq": false, "ipam":
  {"type": "host-local", "ranges": [[{"subnet": "10.244.0.0/24"}]], "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
}

start_container_runtime() {
  cat >containerd.toml <<END
version = 2
root = "$work/containerd"
[plugins."io.containerd.internal.v1.opt"]
path = "$work/opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
disable_hugetlb_controller = true
cni = {bin_dir = "$work/runtime/usr/lib/cni", conf_dir = "$work/cni"}
END
  start containerd --config containerd.toml
  await ctr version
  ctr --namespace k8s.io images import --base-name localhost/pause runtime/pause.tar
  ctr --namespace k8s.io images import shoal.tar
}

start_api_server() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >tokens.csv
  openssl genrsa -out accounts.key 2048
  kubectl config set-cluster own --server "https://$address:6443" --insecure-skip-tls-verify
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context own --cluster own --user admin
  kubectl config use-context own
  start etcd --data-dir etcd --unsafe-no-fsync
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates \
    --advertise-address "$address" --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-cluster-ip-range 10.96.0.0/24 --kubelet-preferred-address-types InternalIP \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
    --service-account-issuer https://kubernetes.default.svc
}

start_controllers() {
  start kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
    --service-account-private-key-file accounts.key --root-ca-file certificates/apiserver.crt \
    --flex-volume-plugin-dir "$work/flex"
  start kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
}

start_kubelet() {
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
featureGates: {KubeletInUserNamespace: true}
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
evictionHard: {memory.available: "0%"}
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: $work/flex
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
END
  start kubelet --config kubelet.yaml --kubeconfig kubeconfig --root-dir "$work/kubelet" \
    --cert-dir certificates --node-ip "$address" --node-labels "topology.kubernetes.io/zone=$zone"
}

start_proxy_and_dns() {
  cat >proxy.yaml <<END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
featureGates: {KubeletInUserNamespace: true}
mode: nftables
clusterCIDR: 10.244.0.0/24
clientConnection: {kubeconfig: kubeconfig}
conntrack: {maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
END
  start kube-proxy --config proxy.yaml
  cat >Corefile <<END
.:53 {
  bind $address
  errors
  kubernetes cluster.local {
    kubeconfig $work/kubeconfig
    ttl 30
  }
  cache 30
}
END
  start coredns -conf Corefile
}

# A default storage class with local volumes.
print_storage() {
  cat <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
  for number in {1..32}; do
    mkdir -p "volumes/$number"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: local-$number}
spec:
  storageClassName: local
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $work/volumes/$number}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
END
  done
}

mkdir home tmp log cni
mount_cgroups
mount_files
create_network
start_api_server
start_container_runtime
await kubectl get --raw /readyz
start_controllers
start_kubelet
start_proxy_and_dns
print_storage | kubectl apply --filename -
await kubectl wait --for condition=Ready node/node --timeout 1s
await kubectl get serviceaccount default
touch ready
read -r
