# shellcheck shell=bash
# What the scripts of containers and of Kubernetes wait with.

# Repeats a command until it succeeds, for five minutes at most.
await() {
  local end=$((SECONDS + 300))
  until "$@" > /dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { echo "waited in vain for: $*" >&2; return 1; }
    sleep 1
  done
}

# Whether a command prints this pattern.
prints() { "${@:2}" | grep -E "$1" > /dev/null; }
