#!/usr/bin/env bash
# Builds the image from the tests' programs, and runs story.sh in a Kubernetes of four machines. `make kubernetes` calls it.
# It needs root, and installs Podman as `make packages` does. The cluster lives in namespaces and cgroups of its own, so it
# reaches no network, and ends with this script.
set -euo pipefail
cd "$(dirname "$0")/../.."
. .dev/containers/engine.sh
. .dev/containers/wait.sh

# The tests' vsd needs RocksDB as a shared library, which the released one has built in.
build_base_with_rocksdb() {
  local context=$work/base
  mkdir -p "$context/lib"
  ldd "$PROGRAMS/vsd" | awk -v folder="$ROCKSDB_LIB_DIR" 'index($3, folder) == 1 { print $3 }' | xargs -r cp -t "$context/lib"
  printf 'FROM %s\nCOPY lib/ /usr/local/lib/\nRUN /sbin/ldconfig\n' "$BASE" > "$context/Containerfile"
  podman build --quiet --tag localhost/base-with-rocksdb "$context" > /dev/null
}

save_images() {
  local image
  image=$(BASE=localhost/base-with-rocksdb .dev/image.sh)
  podman tag "$image" "docker.io/library/$image"
  podman save --quiet --output "$work/v-stack.tar" "docker.io/library/$image"

  # A pod's first container only holds its namespaces.
  tar --create --dereference --directory /usr/bin catatonit |
    podman import --quiet --change 'ENTRYPOINT ["/catatonit", "-P"]' - localhost/pause > /dev/null
  podman save --quiet --output "$work/pause.tar" localhost/pause
  podman image prune --force > /dev/null
}

# Makes a cgroup beneath that of this script, for each controller.
make_cgroups() {
  local controllers path parent
  while IFS=: read -r _ controllers path; do
    [ -n "$controllers" ] || continue
    parent=/sys/fs/cgroup/${controllers#name=}$path
    mkdir "$parent/vs-kubernetes-$$"
    cgroups+=("$parent/vs-kubernetes-$$")

    # A new cpuset has no processors and no memory.
    [ "$controllers" != cpuset ] || cp "$parent"/cpuset.{cpus,mems} "${cgroups[-1]}"
  done < /proc/self/cgroup
}

run_cluster() {
  for cgroup in "${cgroups[@]}"; do echo "$BASHPID" > "$cgroup/cgroup.procs"; done
  exec unshare --net --mount --uts --cgroup --pid --kill-child --mount-proc .dev/kubernetes/cluster.sh .dev/kubernetes/story.sh
}

finish() {
  jobs -p -r | xargs -r kill -KILL
  for cgroup in "${cgroups[@]}"; do await find "$cgroup" -depth -type d -delete; done
  rm -rf --one-file-system "$work"
}

if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  echo "this test needs cgroup v1, and this machine has only v2; boot it with systemd.unified_cgroup_hierarchy=0" >&2
  exit 1
fi

for package in kubernetes-server=1.34 kubernetes-client=1.34 etcd coredns; do
  PATH=$(.dev/servers.sh install $package)/bin:$PATH
done
RUNTIME=$(.dev/servers.sh install containerd)
PROGRAMS=${CARGO_TARGET_DIR:-target}/debug
work=$(mktemp -d /var/tmp/vs-kubernetes-XXXXXX)
cgroups=()
trap finish EXIT
export RUNTIME PROGRAMS work

install_podman
configure_podman
build_base
build_base_with_rocksdb
save_images
make_cgroups

# In the background, so that a signal reaches the trap at once.
run_cluster &
wait $!
