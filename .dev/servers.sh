#!/usr/bin/env bash
# Installs and runs the outside programs that tests and benchmarks need.
# They come from conda-forge, Debian, PyPI, npm, crates.io and Hugging Face, are kept in ~/.cache/v-stack/servers,
# and listen on loopback only.
#
#   servers.sh install PACKAGE         one of conda-forge, or nginx, pulseaudio, ruff, whisper-model, yt-dlp,
#                                      aiosmtpd, jellyfin-clients, python, tansu or containerd; prints the folder
#   servers.sh rabbitmq DATA PORT      takes PORT to PORT+3; TLS is on PORT+3 if DATA has server.pem and server.key
#   servers.sh kafka DATA              the mock cluster of librdkafka, which writes its port to DATA/port
#   servers.sh tansu DATA PORT         a Kafka broker; if DATA has server.pem and server.key, it demands SASL, and TLS on PORT+1
#   servers.sh opensearch DATA PORT    takes PORT and PORT+1
#   servers.sh garage|minio|seaweedfs|rclone_serve DATA PORT      S3 on PORT, with its keys in DATA/credentials; takes PORT to PORT+7
#   servers.sh ntfy|smtp DATA PORT     for smtp, see tests/outside/smtp.py
#   servers.sh nginx DATA              with the site in DATA/site.conf, and DATA/rtmp.conf if there is one
#   servers.sh caddy DATA              with the site in DATA/site, and its authority in DATA/caddy/pki
#   servers.sh prometheus DATA PORT    with DATA/prometheus.yml
#   servers.sh rclone PORT ARGUMENTS   with that server as the remote `s3:`
#   servers.sh python ARGUMENTS        with the clients of RabbitMQ, Kafka and Standard Webhooks
#   servers.sh jellyfin-mpv-shim ARGUMENTS
#   servers.sh jellyfin-python|jellyfin-node SCRIPT ARGUMENTS      with Jellyfin's library for that language
set -euo pipefail
cache="${XDG_CACHE_HOME:-$HOME/.cache}/v-stack/servers"

# Installing PulseAudio would make apt remove PipeWire, and with it parts of a desktop. So its packages are only
# unpacked, together with the libraries that this machine does not have. PREFIX/bin gets scripts that start it there.
unpack_pulseaudio() {
  local prefix=$1 missing libraries modules
  missing=$(apt-get --simulate --no-install-recommends install pulseaudio | awk '$1 == "Inst" && $2 ~ /^lib/ { print $2 }')
  rm -rf "$prefix"
  unpack_debian_packages "$prefix" pulseaudio pulseaudio-utils libpulse0 $missing || return 1

  libraries=$(find "$prefix" -name 'lib*.so*' -printf '%h\n' | sort -u | paste -s -d :)
  modules=$(find "$prefix" -name module-null-sink.so -printf '%h')
  mkdir -p "$prefix/bin"
  printf '#!/bin/bash\nLD_LIBRARY_PATH=%q exec %q --dl-search-path=%q "$@"\n' \
    "$libraries" "$prefix/usr/bin/pulseaudio" "$modules" > "$prefix/bin/pulseaudio"
  printf '#!/bin/bash\nLD_LIBRARY_PATH=%q exec %q "$@"\n' "$libraries" "$prefix/usr/bin/parec" > "$prefix/bin/parec"
  chmod +x "$prefix"/bin/{pulseaudio,parec}
}

unpack_debian_packages() {
  mkdir -p "$1" && (cd "$1" && apt-get download -qq "${@:2}" &&
    for package in *.deb; do dpkg-deb --extract "$package" . || exit 1; done)
}

install_once() {
  local prefix="$cache/$1"
  # Root runs OpenSearch as nobody, who cannot read root's home.
  [ "$1 $(id -u)" != "opensearch 0" ] || prefix=/var/cache/v-stack/opensearch
  # An earlier install has no module for RTMP.
  [ "$1" != nginx ] || [ -d "$prefix/usr/lib/nginx/modules" ] || rm -f "$prefix/installed"
  # An upgrade of the system may have taken a library away.
  [ "$1" != pulseaudio ] || "$prefix/bin/pulseaudio" --version > /dev/null 2>&1 || rm -f "$prefix/installed"
  if [ ! -e "$prefix/installed" ]; then
    if [ "$1" = python ]; then
      python3 -m venv "$prefix" &&
        "$prefix/bin/pip" install --quiet pika confluent-kafka standardwebhooks numpy safetensors huggingface_hub
    elif [ "$1" = yt-dlp ] || [ "$1" = aiosmtpd ]; then
      python3 -m venv "$prefix" && "$prefix/bin/pip" install --quiet "$1"
    elif [ "$1" = jellyfin-clients ]; then
      python3 -m venv "$prefix" && "$prefix/bin/pip" install --quiet jellyfin-mpv-shim jellyfin-apiclient-python &&
        npm install --silent --prefix "$prefix" @jellyfin/sdk axios
    elif [ "$1" = whisper-model ]; then
      mkdir -p "$prefix" && "$0" python "$(dirname "$0")/../tests/outside/whisper_model.py" "$prefix/ggml-tiny.bin"
    elif [ "$1" = nginx ]; then
      # That of conda-forge has no auth_request.
      unpack_debian_packages "$prefix" nginx libnginx-mod-stream
    elif [ "$1" = containerd ]; then
      # Installing it would start a service, and conflict with Docker's.
      unpack_debian_packages "$prefix" containerd crun libyajl2 containernetworking-plugins
    elif [ "$1" = pulseaudio ]; then
      unpack_pulseaudio "$prefix"
    elif [ "$1" = tansu ]; then
      # An optimised build would take three times as long.
      (cd / && env -u RUSTC_WRAPPER -u CARGO_TARGET_DIR CARGO_PROFILE_DEV_DEBUG=false \
        cargo install --quiet --locked --debug --root "$prefix" --features libsql tansu@0.6.0)
    elif [ "$1" = ruff ]; then
      python3 -m venv "$prefix" && "$prefix/bin/pip" install --quiet --disable-pip-version-check 'ruff~=0.15.0'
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

# Tansu 0.6 takes a certificate but does not use it, so nginx has the TLS.
run_tansu() {
  local data=$1 port=$2 advertised_port=$2 options=()
  if [ -e "$data/server.pem" ]; then
    advertised_port=$((port + 1))
    options=(--authentication)
    touch "$data/site.conf"
    echo "stream { server { listen 127.0.0.1:$advertised_port ssl; proxy_pass 127.0.0.1:$port;
      ssl_certificate $data/server.pem; ssl_certificate_key $data/server.key; } }" > "$data/rtmp.conf"
    run_nginx "$data" &
  fi

  cd "$data"
  exec "$(install_once tansu)/bin/tansu" broker --silent --storage-engine sqlite://tansu.db "${options[@]}" \
    --listener-url "tcp://127.0.0.1:$port" --advertised-listener-url "tcp://127.0.0.1:$advertised_port"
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

# These have the form that Garage demands.
s3_key_id=GK0123456789abcdef01234567
s3_secret=5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e70000

run_s3() {
  printf '[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n' $s3_key_id $s3_secret > "$2/credentials"
  mkdir -p "$2/store"
  "run_$1" "$2/store" "$3"
}

run_garage() {
  local garage data=$1 port=$2 node
  garage=("$(install_once garage)/bin/garage" --config "$data/garage.toml")
  cat > "$data/garage.toml" << END
metadata_dir = "$data/meta"
data_dir = "$data/blocks"
replication_factor = 1
compression_level = "none"
rpc_bind_addr = "127.0.0.1:$((port + 1))"
rpc_public_addr = "127.0.0.1:$((port + 1))"
rpc_secret = "$s3_secret"
[s3_api]
api_bind_addr = "127.0.0.1:$port"
s3_region = "us-east-1"
END

  "${garage[@]}" server &
  until "${garage[@]}" status; do
    kill -0 $!
    sleep 0.1
  done
  if ! "${garage[@]}" key info tests; then
    node=$("${garage[@]}" node id --quiet)
    "${garage[@]}" layout assign --zone a --capacity 1T "${node%@*}"
    "${garage[@]}" layout apply --version 1
    "${garage[@]}" key import --yes -n tests $s3_key_id $s3_secret
    "${garage[@]}" key allow --create-bucket tests
  fi
  wait
}

run_minio() {
  export MINIO_ROOT_USER=$s3_key_id MINIO_ROOT_PASSWORD=$s3_secret MINIO_UPDATE=off MINIO_BROWSER=off
  export MINIO_CALLHOME_ENABLE=off MINIO_KMS_SECRET_KEY="tests:${s3_secret:0:43}="
  exec "$(install_once minio-server)/bin/minio" server --certs-dir "$1/../certs" --address "127.0.0.1:$2" "$1"
}

run_seaweedfs() {
  local data=$1 port=$2
  export AWS_ACCESS_KEY_ID=$s3_key_id AWS_SECRET_ACCESS_KEY=$s3_secret
  exec "$(install_once seaweedfs)/bin/weed" -logtostderr server -dir="$data" -ip=127.0.0.1 -master.telemetry=false -master.peers=none \
    -s3 -s3.port="$port" -s3.port.grpc=$((port + 1)) -s3.port.iceberg=0 -master.port=$((port + 2)) \
    -master.port.grpc=$((port + 3)) -volume.port=$((port + 4)) -volume.port.grpc=$((port + 5)) -filer.port=$((port + 6)) \
    -filer.port.grpc=$((port + 7)) -master.volumeSizeLimitMB=1024 -volume.max=100 -volume.preStopSeconds=0
}

# Debian's rclone is too old to serve S3.
run_rclone_serve() {
  exec "$(install_once rclone)/bin/rclone" --config /dev/null serve s3 --addr "127.0.0.1:$2" --auth-key "$s3_key_id,$s3_secret" "$1"
}

# It signs its own certificates, so it neither asks an ACME server nor changes what this machine trusts.
run_caddy() {
  printf '%s\n' '{' 'admin off' 'local_certs' 'skip_install_trust' 'auto_https disable_redirects' \
    'default_bind 127.0.0.1' '}' 'import site' > "$1/Caddyfile"
  XDG_DATA_HOME=$1 XDG_CONFIG_HOME=$1 exec "$(install_once caddy)/bin/caddy" run --config "$1/Caddyfile"
}

run_nginx() {
  local data=$1 prefix temporary
  prefix=$(install_once nginx)
  temporary=$(for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $data;"; done)
  echo "load_module $prefix/usr/lib/nginx/modules/ngx_stream_module.so;
    daemon off; master_process off; user $(id -un) $(id -gn); pid $data/pid; events {}
    http { access_log off; $temporary include $data/site.conf; } include $data/rtmp*.conf;" > "$data/nginx.conf"
  exec "$prefix/usr/sbin/nginx" -e stderr -c "$data/nginx.conf"
}

run_prometheus() {
  exec "$(install_once prometheus)/bin/prometheus" --config.file="$1/prometheus.yml" --storage.tsdb.path="$1/series" \
    --web.listen-address="127.0.0.1:$2"
}

run_rclone() {
  exec env -i PATH="$PATH" RCLONE_CONFIG=/dev/null RCLONE_CONFIG_S3_TYPE=s3 RCLONE_CONFIG_S3_PROVIDER=Other \
    RCLONE_CONFIG_S3_ENDPOINT="http://127.0.0.1:$1" RCLONE_CONFIG_S3_ACCESS_KEY_ID=$s3_key_id \
    RCLONE_CONFIG_S3_SECRET_ACCESS_KEY=$s3_secret AWS_EC2_METADATA_DISABLED=true HOME="$HOME" rclone "${@:2}"
}

# Node looks for the imports of a script on its standard input in the current folder.
run_jellyfin_node() {
  exec < "$1"
  cd "$(install_once jellyfin-clients)"
  exec node --input-type=module - "${@:2}"
}

# The shim needs mpv 0.41, which is newer than Debian's.
run_jellyfin_mpv_shim() {
  PATH="$(install_once mpv)/bin:$PATH" exec "$(install_once jellyfin-clients)/bin/jellyfin-mpv-shim" "$@"
}

case "${1:-}" in
  install) install_once "$2" ;;
  rabbitmq) run_rabbitmq "$2" "$3" ;;
  kafka) exec "$(install_once python)/bin/python" "$(dirname "$0")/../tests/outside/brokers.py" run-kafka "$2" ;;
  tansu) run_tansu "$2" "$3" ;;
  opensearch) run_opensearch "$2" "$3" ;;
  garage | minio | seaweedfs | rclone_serve) run_s3 "$@" ;;
  ntfy) exec "$(install_once ntfy)/bin/ntfy" serve --listen-http "127.0.0.1:$3" --visitor-request-limit-burst 100000 ;;
  smtp) exec "$(install_once aiosmtpd)/bin/python" "$(dirname "$0")/../tests/outside/smtp.py" "$2" "$3" ;;
  caddy) run_caddy "$2" ;;
  nginx) run_nginx "$2" ;;
  prometheus) run_prometheus "$2" "$3" ;;
  rclone) run_rclone "${@:2}" ;;
  python) exec "$(install_once python)/bin/python" "${@:2}" ;;
  jellyfin-mpv-shim) run_jellyfin_mpv_shim "${@:2}" ;;
  jellyfin-python) exec "$(install_once jellyfin-clients)/bin/python" "${@:2}" ;;
  jellyfin-node) run_jellyfin_node "${@:2}" ;;
  *) sed -n 's/^#   //p' "$0" >&2 && exit 2 ;;
esac
