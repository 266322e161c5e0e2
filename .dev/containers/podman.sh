#!/usr/bin/env bash
# Builds the image on a base from debootstrap, and runs the stories of this folder with Podman. Needs root, and pulls nothing.
# The containers get a store and a network of their own, so they meet none of the machine's.
#
#   podman.sh [STORY...]   home, cluster, or both
#   EARLIER_IMAGE          the image file of an earlier release, with which the story `home` begins
set -euo pipefail
cd "$(dirname "$0")/../.."
. .dev/containers/engine.sh

build_images() {
  build_base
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
install_podman
.dev/servers.sh install docker-compose
.dev/servers.sh install minio-server

configure_podman
build_images
unshare --net .dev/containers/podman.sh --in-namespace "$@"
