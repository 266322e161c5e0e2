#!/usr/bin/env bash
# Builds the image on a base from debootstrap, and runs the stories of this folder with Podman. Needs root, and pulls nothing.
# The containers get a store and a network of their own, so they meet none of the machine's.
#
#   podman.sh [STORY...]   home, cluster, or both
#   EARLIER_IMAGE          the image file of an earlier release, with which the story `home` begins
set -euo pipefail
cd "$(dirname "$0")/../.."
cache="${XDG_CACHE_HOME:-$HOME/.cache}/v-stack/containers"

configure_podman() {
  mkdir -p "$cache"
  cat > "$cache/storage.conf" << END
[storage]
driver = "overlay"
graphroot = "$cache/store"
runroot = "/run/v-stack-containers"
END
  # These also work where the machine is itself a container.
  cat > "$cache/containers.conf" << END
[containers]
default_ulimits = ["nofile=$(ulimit -Hn):$(ulimit -Hn)", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
tmp_dir = "/run/v-stack-containers/engine"
[network]
network_backend = "netavark"
network_config_dir = "$cache/networks"
END
  export CONTAINERS_STORAGE_CONF="$cache/storage.conf" CONTAINERS_CONF="$cache/containers.conf"
  export BUILDAH_ISOLATION=chroot ENGINE=podman BASE=localhost/base
}

build_images() {
  if ! podman image exists "$BASE"; then
    rm -rf --one-file-system "$cache/base"
    debootstrap --variant=minbase "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$cache/base" > /dev/null
    tar --create --directory "$cache/base" . | podman import --quiet --change ENV=PATH=/usr/local/bin:/usr/sbin:/usr/bin - "$BASE"
    rm -rf --one-file-system "$cache/base"
  fi
  for server in prometheus alertmanager; do
    podman build --quiet --file .dev/containers/monitoring.Containerfile --target $server --tag localhost/$server .dev/containers
  done

  # The earlier image may have the same name as the new one.
  if [ -n "${EARLIER_IMAGE:-}" ]; then
    export FIRST_IMAGE=localhost/earlier
    podman tag "$(podman load --quiet --input "$EARLIER_IMAGE" | sed 's/.*: //')" $FIRST_IMAGE
  fi
  IMAGE=$(.dev/image.sh)
  export IMAGE PROMETHEUS_IMAGE=localhost/prometheus ALERTMANAGER_IMAGE=localhost/alertmanager
}

# Podman leaves this to timers of systemd, which the machine may not have.
keep_checking_health() {
  while sleep 2; do
    podman ps --quiet | xargs -r -n 1 podman healthcheck run > /dev/null 2>&1 || true
  done
}

# This runs in a new network namespace, whose only address leads nowhere.
run_stories() {
  ip link set lo up
  ip link add home type bridge
  ip address add 192.168.74.1/24 dev home
  ip link set home up
  ip route add default dev home

  export DOCKER_HOST=unix:///run/v-stack-containers/socket
  trap 'kill $(jobs -p)' EXIT
  podman system service --time 0 "$DOCKER_HOST" 2> "$cache/podman.log" &
  for _ in {1..100}; do podman --url "$DOCKER_HOST" version > /dev/null 2>&1 && break || sleep 0.1; done
  keep_checking_health &
  for story in ${*:-home cluster}; do ".dev/containers/$story.sh"; done
}

if [ "${1:-}" = --in-namespace ]; then
  run_stories "${@:2}"
  exit
fi

[ "$(id -u)" = 0 ] || { echo "this needs root: sudo -E make packages" >&2; exit 1; }
packages=(podman runc catatonit netavark aardvark-dns iptables iproute2 debootstrap)
dpkg --status "${packages[@]}" > /dev/null 2>&1 || apt-get install -y -qq --no-remove "${packages[@]}"
.dev/servers.sh install docker-compose
.dev/servers.sh install minio-server

configure_podman
build_images
unshare --net .dev/containers/podman.sh --in-namespace "$@"
