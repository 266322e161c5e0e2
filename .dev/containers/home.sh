#!/usr/bin/env bash
# Uses compose.home.yaml as a household would. It takes the ports of that file, and port 19000.
#
#   IMAGE         the image to test
#   FIRST_IMAGE   an earlier one to begin with; by default the same
. "$(dirname "$0")/story.sh"

# The authority of the store is put among the system's roots, as that of a public store would be.
mkdir -p "$work"/{videos,s3/certs}
certificates=$work/s3/certs
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=root -keyout root.key -out root.pem 2> /dev/null
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=store -CA root.pem -CAkey root.key -addext subjectAltName=IP:127.0.0.1 \
  -addext basicConstraints=CA:FALSE -keyout "$certificates/private.key" -out "$certificates/public.crt" 2> /dev/null
echo 'services: {n1: {volumes: ["./root.pem:/etc/ssl/certs/test-root.pem:ro"]}}' > test.yaml
"$repo/.dev/servers.sh" minio "$work/s3" 19000 > minio.log 2>&1 &

echo "== one node starts, with TLS roots and drivers"
export COMPOSE_FILE=compose.home.yaml:test.yaml VIDEOS=$work/videos TZ=Asia/Tokyo
make_clip "$VIDEOS/Wedding.mp4" 2
IMAGE=${FIRST_IMAGE:-$IMAGE} compose up --wait --wait-timeout 300
compose exec -T n1 sh -ec 'ls /etc/ssl/certs/ISRG_Root_X1.pem /usr/lib/*/dri/radeonsi_drv_video.so'
# A password is only chosen over TLS, where a browser warns about the library's own certificate.
prints password curl -fsS --insecure "$(compose exec -T n1 cat /var/lib/vsd/data/admin.link)"
prints V-Stack curl -fsS "http://$address:8096/System/Info/Public"
compose exec -T n1 vsd admin-token | vsctl login "$address:7400"

echo "== the folder uploads itself, and videos play inside and outside"
make_clip Lecture.mp4 3
vsctl upload --quiet Lecture.mp4
await prints '"ready"' vsctl show Wedding -o json
ffmpeg -nostdin -v error -xerror -i "$(vsctl share Wedding)/master.m3u8" -f null -
compose exec -T n1 sh -c 'vsd admin-token | vsctl login localhost:7400'
compose exec -T n1 vsplay Lecture --headless --no-clock

echo "== a stream is sent and watched"
rtmp_url=$(vsctl live create Lesson -o json | field rtmp_url)
ffmpeg -nostdin -v error -stream_loop 4 -i Lecture.mp4 -c:v libx264 -g 25 -c:a aac -f flv "$rtmp_url"
ffmpeg -nostdin -v error -xerror -t 2 -i "$(vsctl share Lesson)/source.m3u8" -f null -
vsctl live end Lesson

echo "== a video moves to a store over TLS"
keys=$(sed -n 's/.* = //p' "$work/s3/credentials" | paste -sd :)
await curl -fsS --cacert root.pem --aws-sigv4 aws:amz:us-east-1:s3 --user "$keys" -X PUT https://127.0.0.1:19000/films
vsctl tier add cold s3://films/tier --url https://127.0.0.1:19000 --credentials-file "$work/s3/credentials"
vsctl redundancy set Lecture tier:cold
await prints '"scheme": *"tier:cold"' vsctl show Lecture -o json

echo "== it stops cleanly, and new containers go on with its volumes"
compose stop
prints 'serve: stopped' compose logs n1
compose down
make_clip "$VIDEOS/Holiday.mp4" 4
compose up --wait --wait-timeout 300
await prints '"ready"' vsctl show Holiday -o json
vsctl download Wedding - | cmp - "$VIDEOS/Wedding.mp4"
vsctl download Lecture - | cmp - Lecture.mp4
vsplay Lesson --headless --no-clock
[ "$(vsctl ls --quiet | wc -l)" = 4 ]

echo "== the container has the time zone that was passed"
prints JST compose exec -T n1 date +%Z
echo "the container for one machine works"
