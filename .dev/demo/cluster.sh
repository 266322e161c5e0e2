# shellcheck shell=bash
# The demo's three nodes. Each has its data directory and its log in the current folder.

NODES=(n1 n2 n3)
TIMEOUT_S=60

declare -A addrs
declare -A pids

# Gives each node a free port. They lie above that of a real library, and differ between demos that run at once.
# Tests name ports that they have claimed with VS_DEMO_PORT.
choose_addresses() {
  local node
  local port=${VS_DEMO_PORT:-$((7500 + RANDOM % 150 * 3))}
  for node in "${NODES[@]}"; do
    while (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do port=$((port + 1)); done
    addrs[$node]=127.0.0.1:$port
    port=$((port + 1))
  done

  export VSCTL_ENDPOINT=${addrs[n1]},${addrs[n2]},${addrs[n3]}
  export VSPLAY_ENDPOINT=$VSCTL_ENDPOINT
}

# wait_for WHAT COMMAND…: repeats the command until it succeeds.
wait_for() {
  local deadline=$((SECONDS + TIMEOUT_S))
  until "${@:2}"; do
    if ((SECONDS >= deadline)); then
      tail --lines 5 ./*.log >&2
      fail "waited $TIMEOUT_S s for $1. The last lines of the nodes' logs are above"
    fi
    sleep 0.1
  done
}

# start_node NODE [FLAGS…]
start_node() {
  local node=$1
  local command=(vsd serve --data-dir "$node" --listen "${addrs[$node]}" "${@:2}")
  show "${command[@]}" '&'
  "${command[@]}" >>"$node.log" 2>&1 &
  pids[$node]=$!

  # The shell would otherwise report the node's death, in the middle of the dashboard.
  disown
  wait_for "$node to be ready" is_ready "$node"
}

is_ready() {
  if has_ended "$1"; then
    tail --lines 5 "$1.log" >&2
    fail "$1 did not start. The last lines of its log are above"
  fi
  vsd healthcheck --listen "${addrs[$1]}" >/dev/null 2>&1
}

has_ended() {
  ! kill -0 "${pids[$1]}" 2>/dev/null
}

# Whether all three nodes are up, vote and store chunks.
is_cluster_whole() {
  [ "$(vsctl node ls -o csv --columns state,voter,weight 2>/dev/null | grep -c '^up,true,1')" = 3 ]
}

# Prints the time, in milliseconds since 1970, and the winner of the latest election, as the nodes have logged them.
latest_election() {
  local file time
  IFS=: read -r file time < <(grep 'this node is now the leader' n?.log | cut -d ' ' -f 1 | sort -t : -k 2 | tail --lines 1)
  echo "$(date --date "$time" +%s%3N) ${file%.log}"
}

current_leader() {
  latest_election | cut -d ' ' -f 2
}

has_leader_other_than() {
  [ "$(current_leader)" != "$1" ]
}

# The data is about to be deleted, so the nodes need no orderly stop.
kill_nodes() {
  local node
  for node in "${!pids[@]}"; do
    kill -9 "${pids[$node]}" 2>/dev/null || true
    wait_for "$node to end" has_ended "$node"
  done
}
