#!/usr/bin/env bash
# Starts a control plane and four machines, and then runs a command. run.sh calls it in new namespaces.
#
# The control plane is at 10.74.0.1 and machine N at 10.74.0.1N. Its pods are in 10.75.N.0/24, and services in 10.76.0.0/24.
set -euo pipefail
. .dev/containers/wait.sh
[ $$ = 1 ] || { echo "this would change your machine; run: make kubernetes" >&2; exit 2; }
: "${work:?}"
export KUBECONFIG=$work/kubeconfig HOME=$work
MACHINES=(1 2 3 4)

# Keeps the kubelets from changing the machine that runs the test.
confine() {
  local target type options setting
  # The pods then see only the cgroups that run.sh has made.
  findmnt --raw --noheadings --types cgroup,cgroup2 --output TARGET,FSTYPE,OPTIONS > "$work/cgroups"
  while read -r target type options; do
    umount "$target"
    if [ "$type" = cgroup ]; then
      mount --types cgroup --options "$options" cgroup "$target"
    else
      # crun refuses to see version 2 beside version 1, but still writes to its folder.
      mount --types tmpfs none "$target"
    fi
  done < "$work/cgroups"

  # A kubelet sets these for the whole kernel, so it gets files in their place.
  for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
    cat "/proc/sys/$setting" > "$work/${setting##*/}"
    mount --bind "$work/${setting##*/}" "/proc/sys/$setting"
  done
}

start_network() {
  ip link set lo up
  ip link add lan type bridge
  ip address add 10.74.0.1/24 dev lan
  ip link set lan up
  for number in "${MACHINES[@]}"; do ip route add "10.75.$number.0/24" via "10.74.0.1$number"; done
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" > "$work/tokens.csv"
  openssl genrsa -out "$work/accounts.key" 2048

  etcd --data-dir "$work/etcd" --unsafe-no-fsync > "$work/etcd.log" 2>&1 &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$work" --advertise-address 10.74.0.1 \
    --token-auth-file "$work/tokens.csv" --authorization-mode RBAC --service-cluster-ip-range 10.76.0.0/24 \
    --service-account-issuer test --service-account-key-file "$work/accounts.key" \
    --service-account-signing-key-file "$work/accounts.key" --kubelet-preferred-address-types InternalIP \
    > "$work/apiserver.log" 2>&1 &

  await test -s "$work/apiserver.crt"
  {
    kubectl config set-cluster test --server https://10.74.0.1:6443 --certificate-authority "$work/apiserver.crt"
    kubectl config set-credentials admin --token "$token"
    kubectl config set-context test --cluster test --user admin
    kubectl config use-context test
  } > /dev/null
  await kubectl get --raw /readyz

  kube-scheduler --kubeconfig "$KUBECONFIG" --leader-elect=false > "$work/scheduler.log" 2>&1 &
  kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --flex-volume-plugin-dir "$work/volume-plugins" \
    --service-account-private-key-file "$work/accounts.key" > "$work/controllers.log" 2>&1 &

  printf '. {\nkubernetes cluster.local {\nkubeconfig %s test\n}\n}\n' "$KUBECONFIG" > "$work/Corefile"
  coredns -conf "$work/Corefile" > "$work/coredns.log" 2>&1 &
}

start_machine() {
  local number=$1
  unshare --net --mount --uts .dev/kubernetes/machine.sh "$number" > "$work/m$number.log" 2>&1 &
  echo $! > "$work/m$number.pid"

  await test -d "$work/m$number"
  ip link add "m$number" up master lan type veth peer eth0 netns $!
}

# The first three machines have a disk for a volume.
add_volume() {
  mkdir "$work/disk$1"
  kubectl create --filename - > /dev/null << END
apiVersion: v1
kind: PersistentVolume
metadata: {name: disk$1}
spec:
  capacity: {storage: 500Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $work/disk$1}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [m$1]}]}]
END
}

confine
trap '[ $? = 0 ] || tail --lines 10 "$work"/*.log >&2' EXIT
start_network
start_control_plane
for number in "${MACHINES[@]}"; do start_machine "$number"; done
for number in 1 2 3; do add_volume $number; done
for number in "${MACHINES[@]}"; do await kubectl wait --for condition=Ready "node/m$number" --timeout 1s; done
"$@"
