#!/usr/bin/env bash
# Follows man/guide/operate/kubernetes.md, and then takes pods away from viewers. cluster.sh calls it.
set -Eeuo pipefail
. .dev/containers/wait.sh
guide=$PWD/man/guide/operate/kubernetes.md
FILM_SECONDS=40
FILM_FPS=25

cp -r config "${work:?}"
cd "$work"

explain_failure() {
  echo "failed: $BASH_COMMAND"
  kubectl get pods --output wide
  kubectl events --types Warning
  kubectl get pods --output name | xargs -r -n 1 kubectl logs --prefix --tail 10
} >&2
trap explain_failure ERR

# Runs vsctl as an admin in a pod.
vsctl_in() {
  kubectl exec "$1" -- sh -c 'vsd admin-token | vsctl -e 127.0.0.1:7400 --token-file - "$@"' vsctl "${@:2}"
}

# Whether the library has so many nodes, and all are up.
has_nodes() {
  [ "$(vsctl_in vsd-0 node ls --columns state --no-headers -o csv | sort | uniq -c | xargs)" = "$1 up" ]
}

# Plays the film in real time through a service. ffmpeg skips what it cannot load, so its frames are counted.
play() {
  local address frames
  address=$(kubectl get service "$1" --output 'jsonpath={.spec.clusterIP}')
  await nsenter --net --target "$(cat m4.pid)" curl --max-time 5 "http://$address"
  frames=$(nsenter --net --target "$(cat m4.pid)" \
    timeout 300 ffmpeg -nostdin -v error -re -i "http://$address/s/${link##*/s/}/master.m3u8" -map v:0 -f framecrc - |
    grep -c '^0,')
  [ "$frames" = $((FILM_SECONDS * FILM_FPS)) ] || { echo "a viewer of $1 saw $frames frames" >&2; return 1; }
}

# Runs a command while so many people watch that each pod of a service is likely to have one.
under_playback() {
  local viewers=() viewer
  for _ in {1..6}; do
    play "$1" &
    viewers+=($!)
  done

  sleep 5
  "${@:2}"
  for viewer in "${viewers[@]}"; do wait "$viewer"; done
}

echo "== the guide's commands start three nodes, and the smoke test passes"
awk '/^```/ { is_code = !is_code; next } is_code' "$guide" > guide.sh
bash -e guide.sh
has_nodes 3
kubectl label --warnings-as-errors namespace v-stack pod-security.kubernetes.io/enforce=restricted

echo "== viewers do not notice that the leader's pod is deleted, and it comes back with its volume"
kubectl exec vsd-0 -- ffmpeg -v error -f lavfi -i "testsrc2=s=160x90:r=$FILM_FPS:d=$FILM_SECONDS" -g 50 /var/lib/vsd/film.mp4
video=$(vsctl_in vsd-0 upload --quiet /var/lib/vsd/film.mp4)
link=$(vsctl_in vsd-0 share "$video")
leader=$(vsctl_in vsd-0 node ls --columns leader,addr --no-headers -o csv | sed -n 's/^true,\([^.]*\).*/\1/p')
under_playback vsd-web kubectl delete pod "$leader"
await has_nodes 3

echo "== a worker joins"
kubectl apply -f config/deploy/kubernetes-workers.yaml
kubectl rollout status deployment/vsd-worker --timeout 5m
await has_nodes 4

echo "== gateways come and go under playback"
kubectl apply -f config/deploy/kubernetes-gateways.yaml
await has_nodes 6
kubectl scale deployment/vsd-gateway --replicas 3
kubectl rollout status deployment/vsd-gateway --timeout 5m
await has_nodes 7
under_playback vsd-gateway kubectl scale deployment/vsd-gateway --replicas 2
await has_nodes 6

echo "== all nodes start again together, under new addresses"
kubectl delete pods --selector app=vsd
await has_nodes 6
kubectl wait --for condition=Ready pods --selector 'app in (vsd, vsd-gateway)' --timeout 5m
play vsd-web &
play vsd-gateway
wait $!
echo "the pods work"
