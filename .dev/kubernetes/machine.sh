#!/usr/bin/env bash
# One machine of the cluster: containerd with crun, a kubelet and kube-proxy. cluster.sh calls it in new namespaces.
set -euo pipefail
. .dev/containers/wait.sh
[ $PPID = 1 ] || { echo "this would change your machine; run: make kubernetes" >&2; exit 2; }
number=$1
home=${work:?}/m$number
PATH=${RUNTIME:?}/usr/bin:$PATH
LD_LIBRARY_PATH=$(echo "$RUNTIME"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH

mount_own_folders() {
  mkdir -p "$home"/{lib,log,networks}
  mount --bind "$home/lib" /var/lib
  mount --bind "$home/log" /var/log
  mount --types tmpfs run /run
  mount --make-rshared /
}

join_network() {
  hostname "m$number"
  await ip link set eth0 up
  ip link set lo up
  ip address add "10.74.0.1$number/24" dev eth0
  ip route add default via 10.74.0.1
  for other in 1 2 3 4; do
    [ "$other" = "$number" ] || ip route add "10.75.$other.0/24" via "10.74.0.1$other"
  done

  cat > "$home/networks/pods.conflist" << END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.75.$number.0/24"}
}]}
END
}

start_containerd() {
  cat > "$home/containerd.toml" << END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:latest"
# This also works where the machine is itself a container.
restrict_oom_score_adj = true
cni = {bin_dir = "$RUNTIME/usr/lib/cni", conf_dir = "$home/networks"}
[plugins."io.containerd.grpc.v1.cri".containerd]
default_runtime_name = "crun"
runtimes.crun = {runtime_type = "io.containerd.runc.v2", options = {BinaryName = "$RUNTIME/usr/bin/crun"}}
END
  containerd --config "$home/containerd.toml" &
  await ctr version
  for image in pause v-stack; do ctr --namespace k8s.io images import "$work/$image.tar"; done
}

# The machines share one tree of cgroups, in which each kubelet would delete the pods of the others.
start_kubelet() {
  cat > "$home/kubelet.yaml" << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupsPerQOS: false
enforceNodeAllocatable: []
clusterDNS: [10.74.0.1]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: $home/volume-plugins
failSwapOn: false
oomScoreAdj: 0
evictionHard: {nodefs.available: 1Gi}
imageGCHighThresholdPercent: 100
END
  kubelet --config "$home/kubelet.yaml" --kubeconfig "$KUBECONFIG" --node-ip "10.74.0.1$number" &
  kube-proxy --kubeconfig "$KUBECONFIG" --masquerade-all --conntrack-max-per-core 0 --oom-score-adj 0 &
}

mount_own_folders
join_network
start_containerd
start_kubelet
wait
