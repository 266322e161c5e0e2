#!/usr/bin/env bash
# Builds the container image from the programs of `make release`, and prints its name.
#
#   --check  only checks the engine and the base image, so that a problem shows before the programs are compiled
#   ENGINE   docker or podman, with any options; by default whichever is installed
#   PROGRAMS a folder with another build of the programs
#   BASE     an image of Debian; by default Debian 12, or Debian 13 if this machine has a newer glibc than Debian 12
set -euo pipefail
cd "$(dirname "$0")/.."

# The minor versions of glibc 2.
BOOKWORM_GLIBC=36
TRIXIE_GLIBC=41

fail() {
  printf 'error: %s\nhint: %s\n' "$1" "$2" >&2
  exit 1
}

check_engine() {
  local info
  if ! command -v "${engine[0]:-}" > /dev/null; then
    fail "the image is built with ${engine[0]:-Docker or Podman}, which is not installed" \
      "install the package docker.io or podman, or name the program with ENGINE="
  fi
  if ! info=$("${engine[@]}" info); then
    fail "\`${engine[*]} info\` failed" \
      "check that the engine is running and that you may use it; for Docker, join the group docker and log in again"
  fi
  # The daemon is what the snap confines, so the path of the client does not tell.
  if [[ $info == *"Root Dir: /var/snap/docker/"* ]]; then
    fail "Docker from the snap can neither read the build context in /tmp nor start containers with no-new-privileges" \
      "use the package docker.io instead, or ENGINE=podman"
  fi
}

# This is only a warning, because the programs may use no symbol of the newer glibc.
check_base() {
  local base_glibc
  case $base in
    *bookworm* | *debian:12*) base_glibc=$BOOKWORM_GLIBC ;;
    *trixie* | *debian:13*) base_glibc=$TRIXIE_GLIBC ;;
    *) return 0 ;;
  esac
  if [ "$host_glibc" -gt "$base_glibc" ]; then
    echo "warning: this machine has glibc 2.$host_glibc and $base has 2.$base_glibc, so the programs may not start in the image" >&2
    echo "hint: name a newer Debian, such as BASE=debian:testing-slim, or build on an older system" >&2
  fi
}

build_image() {
  local programs=${PROGRAMS:-${CARGO_TARGET_DIR:-target}/release} image
  image=v-stack:$(cargo pkgid vsd | sed 's/.*[#@]//')

  context=$(mktemp -d)
  trap 'rm -rf "$context"' EXIT
  install -D -m 755 -t "$context/bin" --strip "$programs"/{vsd,vsctl,vsplay}
  install -D -m 755 -t "$context/bin" config/deploy/{start-node,issue-tokens,smoke-test}
  install -D -m 644 -t "$context/licenses" LICENSE vsd/gateway/src/assets/vendor/*.LICENSE

  # Podman's own format has no health check.
  BUILDAH_FORMAT=docker "${engine[@]}" build --file config/deploy/Containerfile --build-arg BASE="$base" --tag "$image" "$context" >&2
  echo "$image"
}

if [ $# -gt 0 ] && [ "$*" != --check ]; then
  echo "usage: $0 [--check]" >&2
  exit 2
fi

read -ra engine <<< "${ENGINE:-$(command -v docker || command -v podman || true)}"
check_engine

host_glibc=$(getconf GNU_LIBC_VERSION | cut -d . -f 2)
if [ "$host_glibc" -le "$BOOKWORM_GLIBC" ]; then
  base=${BASE:-debian:bookworm-slim}
else
  base=${BASE:-debian:trixie-slim}
fi
check_base

[ "$*" = --check ] || build_image
