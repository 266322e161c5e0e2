#!/usr/bin/env bash
# Builds the container image from the programs of `make release`, and prints its name.
#
#   ENGINE   docker or podman, with any options; by default whichever is installed
#   BASE     an image of Debian; by default one that is new enough for programs that were built on this machine
set -euo pipefail
cd "$(dirname "$0")/.."
programs=${CARGO_TARGET_DIR:-target}/release
image=v-stack:$(cargo pkgid vsd | sed 's/.*[#@]//')

read -ra engine <<< "${ENGINE:-$(command -v docker || command -v podman || true)}"
[ ${#engine[@]} -gt 0 ] || { echo "the image is built with Docker or Podman, and neither is installed" >&2; exit 1; }

# Bookworm has glibc 2.36.
glibc=$(getconf GNU_LIBC_VERSION)
if [ "${glibc##*.}" -le 36 ]; then base=debian:bookworm-slim; else base=debian:trixie-slim; fi

context=$(mktemp -d)
trap 'rm -rf "$context"' EXIT
install -D -m 755 -t "$context/bin" --strip "$programs"/{vsd,vsctl,vsplay}
install -D -m 755 -t "$context/bin" config/deploy/{start-node,issue-tokens,smoke-test}
install -D -m 644 -t "$context/licenses" LICENSE vsd/gateway/src/assets/vendor/*.LICENSE

# Podman's own format has no health check.
BUILDAH_FORMAT=docker "${engine[@]}" build --file config/deploy/Containerfile --build-arg BASE="${BASE:-$base}" --tag "$image" "$context" >&2
echo "$image"
