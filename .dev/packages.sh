#!/usr/bin/env bash
# Tries each way to install in a fresh Debian root, and the unit under systemd. Needs root, and `make dist` before.
set -euo pipefail
cd "$(dirname "$0")/.."
hash debootstrap systemd-nspawn qemu-x86_64 2>/dev/null || apt-get install --no-remove -y -qq debootstrap systemd-container qemu-user
export VS_ROCKSDB=source
. .dev/env.sh
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
base="${XDG_CACHE_HOME:-$HOME/.cache}/v-stack/debian"
if [ ! -d "$base" ]; then
  rm -rf "$base.new"
  debootstrap --variant=minbase --include=systemd,dbus "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$base.new" >/dev/null
  mv "$base.new" "$base"
fi

root=$(mktemp -d /var/tmp/vs-root-XXXXXX)
machine=
trap '[ -z "$machine" ] || { kill "$machine"; wait "$machine"; }; rm -rf --one-file-system "$root"' EXIT
cp -a "$base/." "$root"
(cd "$target/dist" && sha256sum --check --quiet ./*.sha256)
cp "$target"/dist/*.deb "$root/srv"
mkdir "$root/opt/archive"
tar --extract --strip-components 1 --directory "$root/opt/archive" --file "$target"/dist/*-"$(uname -m)".tar.gz
nspawn=(systemd-nspawn --quiet --register=no --keep-unit --directory "$root")

echo "== the packages install what they need"
"${nspawn[@]}" --pipe sh -ec 'apt-get update -qq; DEBIAN_FRONTEND=noninteractive apt-get install --no-remove -qq --no-install-recommends /srv/*.deb' | tail -1
[ -s "$root/etc/ssl/certs/ca-certificates.crt" ]
"${nspawn[@]}" --pipe sh -ec 'DEBIAN_FRONTEND=noninteractive apt-get install --no-remove -qq --no-install-recommends curl' >/dev/null

if [ "$(uname -m)" = x86_64 ]; then
  echo "== the programs run on the oldest x86-64"
  .dev/oldest-cpu.sh "$root/usr/bin"
fi

echo "== make install, and cargo install"
make --no-print-directory install PREFIX="$root/opt/make" >/dev/null
# --debug only saves time
cargo install --quiet --debug --locked --git "file://$PWD" --target-dir "$target" --root "$root/opt/cargo" vsctl vsplay

"${nspawn[@]}" --boot --private-network </dev/null >"$root/boot.log" 2>&1 &
machine=$!
inside() { nsenter --all --target "$(pgrep --parent "$machine" --exact systemd)" env -i HOME=/srv PATH=/usr/sbin:/usr/bin "$@"; }
for _ in $(seq 60); do inside systemctl is-active --quiet multi-user.target 2>/dev/null && break || sleep 1; done
inside systemctl is-active --quiet multi-user.target || { cat "$root/boot.log"; exit 1; }

echo "== the unit"
inside bash -euo pipefail <<'END'
trap 'echo "failed: $BASH_COMMAND"; journalctl -u vsd -n 30 --no-pager' ERR
cd /srv
systemd-analyze verify --man=no vsd.service
ls /usr/share/man/man1/{vsd,vsctl,vsplay}.1.gz /usr/share/bash-completion/completions/{vsd,vsctl,vsplay} >/dev/null
ffmpeg -nostdin -v error -f lavfi -i testsrc2=d=2 -f lavfi -i sine=d=2 -pix_fmt yuv420p film.mp4

# with TLS, accounts and encryption, as the guide describes them
sed -i 's|^listen = .*|listen = "0.0.0.0:7400"|; s|^advertise = .*|advertise = "127.0.0.1:7400"|' /etc/vsd.toml
vsd new-key /etc/vsd.key
mkdir /etc/systemd/system/vsd.service.d
printf '[Service]\nLoadCredential=storage-key:/etc/vsd.key\n' >/etc/systemd/system/vsd.service.d/key.conf
vsd init --config /etc/vsd.toml --user vsd
systemctl daemon-reload
systemctl enable --now vsd
vsctl login 127.0.0.1:7400 </var/lib/vsd/admin.token
vsctl upload film.mp4 2>&1 | tee upload.log
[ -z "$(grep '^!' upload.log)" ]
vsctl doctor -o wide | grep 'encryption  *on'

pid=$(systemctl show --value -p MainPID vsd)
[ "$(stat -c %U "/proc/$pid")" = vsd ]
grep -q '^CapBnd:\s*0*$' "/proc/$pid/status"
grep -q '^NoNewPrivs:\s*1' "/proc/$pid/status"
[[ $(nsenter --mount --target "$pid" touch /var/written 2>&1 || true) = *Read-only* ]]

echo "== a stream is sent and watched, and WebRTC has an address"
vsctl live create Lesson -o json >stream.json
field() { grep -o "\"$1\": *\"[^\"]*" stream.json | cut -d '"' -f 4; }
ffmpeg -nostdin -v error -stream_loop 4 -i film.mp4 -c:v libx264 -g 25 -c:a aac -f flv "$(field rtmp_url)"
link=$(vsctl share Lesson -o json | grep -o 'https://[^"]*/s/[^"/]*' | head -1)
ffmpeg -nostdin -v error -xerror -t 2 -i "$link/source.m3u8" -f null -
printf '%s\r\n' v=0 'o=- 1 1 IN IP4 0.0.0.0' s=- 't=0 0' 'a=group:BUNDLE 0' 'm=video 9 UDP/TLS/RTP/SAVPF 102' \
  'c=IN IP4 0.0.0.0' a=ice-ufrag:test a=ice-pwd:testtesttesttesttesttest "a=fingerprint:sha-256 00$(printf ':00%.0s' {1..31})" \
  a=setup:actpass a=mid:0 a=recvonly a=rtcp-mux 'a=rtpmap:102 H264/90000' 'a=fmtp:102 packetization-mode=1;profile-level-id=42e01f' |
  curl --silent --show-error --insecure --data-binary @- "$link/whep" | grep '^a=candidate'
vsctl live end Lesson

echo "== a killed node comes back; every build plays"
kill -9 "$pid"
sleep 3
for bin in /usr/bin /opt/archive/bin /opt/make/bin /opt/cargo/bin; do
  "$bin/vsctl" download film - --timeout 30s | cmp - film.mp4
  "$bin/vsplay" film --headless --no-clock
done
/opt/make/bin/vsd healthcheck --config /etc/vsd.toml

echo "== purging the package keeps the videos"
dpkg --purge v-stack >/dev/null
[ "$(systemctl is-active vsd || true)" = inactive ]
ls /var/lib/vsd/chunks/*.vsb >/dev/null
END
echo "all ways to install work"
