# shellcheck shell=bash
# Sets up a Podman with a store of its own, and a base image from debootstrap, so that nothing is pulled.
cache="${XDG_CACHE_HOME:-$HOME/.cache}/v-stack/containers"

install_podman() {
  local packages=(podman runc catatonit netavark aardvark-dns iptables iproute2 debootstrap)
  dpkg --status "${packages[@]}" > /dev/null 2>&1 || apt-get install -y -qq --no-remove "${packages[@]}"
}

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

build_base() {
  if ! podman image exists "$BASE"; then
    rm -rf --one-file-system "$cache/base"
    debootstrap --variant=minbase "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$cache/base" > /dev/null
    tar --create --directory "$cache/base" . | podman import --quiet --change ENV=PATH=/usr/local/bin:/usr/sbin:/usr/bin - "$BASE"
    rm -rf --one-file-system "$cache/base"
  fi
}
