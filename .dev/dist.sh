#!/usr/bin/env bash
# Gathers the files of a release for this machine's processor in target/dist. Needs `make deb` before.
#
#   TAG      the name of the release, such as v0.1.0, which must be that of the programs
#   ENGINE   docker or podman, to include the container image
set -euo pipefail
cd "$(dirname "$0")/.."
target=${CARGO_TARGET_DIR:-target}
version=$(cargo pkgid vsd | sed 's/.*[#@]//')
name=v-stack-$version-$(uname -m)
if [ "${TAG:-v$version}" != "v$version" ]; then
  echo "the tag is $TAG, but the programs are $version: correct the tag, or the version in Cargo.toml" >&2
  exit 1
fi

dist=$target/dist
rm -rf "$dist"
install -D -m 644 -t "$dist" "$target"/debian/v-stack{,-client}_"${version/-/\~}"*.deb

# The archive takes only files that git knows, since config/ may also have somebody's tokens.
install -D -m 755 -t "$dist/$name/bin" --strip "$target"/release/{vsd,vsctl,vsplay}
git ls-files -z README.md CHANGELOG.md LICENSE completions config man proto/openapi.json '*.LICENSE' |
  xargs -0 cp --parents -t "$dist/$name"
tar --create --gzip --sort=name --owner=0 --group=0 --remove-files --file "$dist/$name.tar.gz" --directory "$dist" "$name"

if [ -n "${ENGINE:-}" ]; then
  image=$(.dev/image.sh)
  $ENGINE save "$image" | gzip > "$dist/$name.image.tar.gz"
fi

cd "$dist"
files=(*)
sha256sum "${files[@]}" | tee "$name.sha256"
