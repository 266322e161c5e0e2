# shellcheck shell=bash
# What the stories share. Each runs in a copy of config/deploy, and under a project name of its own, so that it never
# deletes the volumes of a real library.
set -Eeuo pipefail
repo=$(cd "$(dirname "$0")/../.." && pwd)
# shellcheck source=.dev/containers/wait.sh
. "$repo/.dev/containers/wait.sh"
docker_compose=$("$repo/.dev/servers.sh" install docker-compose)/bin/docker-compose
PATH=$(cd "$repo" && realpath "${CARGO_TARGET_DIR:-target}")/release:$PATH
address=$(hostname -I | cut -d ' ' -f 1)

work=$(mktemp -d)
cp -r "$repo"/config/{deploy,monitoring} "$work"
rm -f "$work/deploy/.env"
chmod -R a+rX "$work"
umask 022
cd "$work/deploy"
unset "${!VSCTL_@}" "${!VSPLAY_@}"
export XDG_CONFIG_HOME="$work/config" XDG_STATE_HOME="$work/state" XDG_DATA_HOME="$work/data"

compose() { "$docker_compose" --project-name "vs-test-$$" --progress quiet "$@"; }

finish() {
  [ $? = 0 ] || compose logs --tail 30 || true
  jobs -p | xargs -r kill || true
  compose down --volumes
  rm -rf "$work"
}
trap finish EXIT
trap 'echo "failed: $BASH_COMMAND" >&2' ERR

make_clip() { ffmpeg -nostdin -v error -f lavfi -i testsrc2=d="$2" -f lavfi -i sine=d="$2" -pix_fmt yuv420p -g 25 "$1"; }

# Reads a text from the JSON on standard input.
field() { python3 -c 'import json, sys; print(json.load(sys.stdin)[sys.argv[1]])' "$1"; }
