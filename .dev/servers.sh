#!/usr/bin/env bash
# Installs and runs the outside programs that `make brokers`, `make opensearch`, `make speech` and benchmarks need.
# They come from conda-forge, PyPI and Hugging Face, are kept in ~/.cache/v-stack/servers, and listen on loopback only.
#
#   servers.sh install rabbitmq-server|opensearch|whisper.cpp|whisper-model|python     prints the folder
#   servers.sh rabbitmq DATA PORT      takes PORT to PORT+3; TLS is on PORT+3 if DATA has server.pem and server.key
#   servers.sh kafka DATA              the mock cluster of librdkafka, which writes its port to DATA/port
#   servers.sh opensearch DATA PORT    takes PORT and PORT+1
#   servers.sh python ARGUMENTS        with the clients of RabbitMQ, Kafka and Standard Webhooks
set -euo pipefail
cache="${XDG_CACHE_HOME:-$HOME/.cache}/v-stack/servers"

install_once() {
  local prefix="$cache/$1"
  # Root runs OpenSearch as nobody, who cannot read root's home.
  [ "$1 $(id -u)" != "opensearch 0" ] || prefix=/var/cache/v-stack/opensearch
  if [ ! -e "$prefix/installed" ]; then
    if [ "$1" = python ]; then
      python3 -m venv "$prefix" &&
        "$prefix/bin/pip" install --quiet pika confluent-kafka standardwebhooks numpy safetensors huggingface_hub
    elif [ "$1" = whisper-model ]; then
      mkdir -p "$prefix" && "$0" python "$(dirname "$0")/../tests/outside/whisper_model.py" "$prefix/ggml-tiny.bin"
    elif command -v micromamba > /dev/null; then
      micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "$1"
    else
      echo "$1 is installed with micromamba, which is missing: https://mamba.readthedocs.io"
      false
    fi >&2 || return 1
    touch "$prefix/installed"
  fi
  echo "$prefix"
}

run_rabbitmq() {
  local prefix data=$1 port=$2
  prefix=$(install_once rabbitmq-server)
  {
    echo "listeners.tcp.default = 127.0.0.1:$port"
    echo "distribution.listener.interface = 127.0.0.1"
    if [ -e "$data/server.pem" ]; then
      echo "listeners.ssl.default = 127.0.0.1:$((port + 3))"
      echo "ssl_options.certfile = $data/server.pem"
      echo "ssl_options.keyfile = $data/server.key"
      echo "ssl_options.verify = verify_none"
    fi
  } > "$data/rabbitmq.conf"

  export PATH="$prefix/bin:$PATH" HOME="$data" ERL_EPMD_ADDRESS=127.0.0.1 ERL_EPMD_PORT=$((port + 2))
  export RABBITMQ_CONFIG_FILE="$data/rabbitmq.conf" RABBITMQ_MNESIA_BASE="$data" RABBITMQ_LOGS=-
  export RABBITMQ_NODENAME=vs@localhost RABBITMQ_DIST_PORT=$((port + 1))
  # Erlang would otherwise spin while it waits, on the cores that the nodes need.
  export RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="+sbwt none +sbwtdcpu none +sbwtdio none"
  epmd &
  exec rabbitmq-server
}

run_opensearch() {
  local prefix data=$1 port=$2 as_user=()
  prefix=$(install_once opensearch)
  mkdir -p "$prefix"/libexec/opensearch/{plugins,extensions,logs}

  if [ "$(id -u)" = 0 ]; then
    chown nobody "$data" "$prefix"/libexec/opensearch/{logs,config}
    as_user=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
  fi
  export OPENSEARCH_JAVA_HOME="$prefix/lib/jvm" OPENSEARCH_JAVA_OPTS="-Xms1g -Xmx1g"
  exec "${as_user[@]}" "$prefix/libexec/opensearch/bin/opensearch" -Ediscovery.type=single-node -Enetwork.host=127.0.0.1 \
    -Ehttp.port="$port" -Etransport.port=$((port + 1)) -Epath.data="$data" -Epath.logs="$data/logs" \
    -Ecluster.routing.allocation.disk.threshold_enabled=false
}

case "${1:-}" in
  install) install_once "$2" ;;
  rabbitmq) run_rabbitmq "$2" "$3" ;;
  kafka) exec "$(install_once python)/bin/python" "$(dirname "$0")/../tests/outside/brokers.py" run-kafka "$2" ;;
  opensearch) run_opensearch "$2" "$3" ;;
  python) exec "$(install_once python)/bin/python" "${@:2}" ;;
  *) sed -n 's/^#   //p' "$0" >&2 && exit 2 ;;
esac
