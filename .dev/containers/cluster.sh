#!/usr/bin/env bash
# Runs compose.yaml with Prometheus and Alertmanager. It takes the ports of those files, and port 19001.
. "$(dirname "$0")/story.sh"
export COMPOSE_FILE=compose.yaml:compose.monitoring.yaml

start() { compose up --wait --wait-timeout 300 n1 n2 n3 prometheus alertmanager; }
in_n1() { compose exec -T -e VSCTL_ENDPOINT=n1:7400 -e VSCTL_TOKEN_FILE=/var/lib/vsd/data/admin.token n1 "$@"; }

sed -i "s|# webhook|webhook|; s|https://hooks.example.org|http://$address:19001|" ../monitoring/compose/alertmanager.yml
python3 - "$address" > alerts.log << 'END' &
import http.server, sys

class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        print(self.rfile.read(int(self.headers["Content-Length"])).decode(), flush=True)
        self.send_response(200)
        self.end_headers()

http.server.HTTPServer((sys.argv[1], 19001), Receiver).serve_forever()
END

echo "== three nodes find each other, also when all start again"
start
await prints '3 voters' in_n1 sh -c 'vsctl doctor -o wide || true'
compose down
start
in_n1 env WEB_URL=https://n2:7400 smoke-test

echo "== a stream comes in by the published port"
make_clip clip.mp4 8
rtmp_url=$(in_n1 vsctl live create Lesson -o json | field rtmp_url)
ffmpeg -nostdin -v error -i clip.mp4 -c copy -f flv "rtmps://$address:1935/${rtmp_url#*://*/}"
await prints '"live"' in_n1 vsctl show Lesson -o json

echo "== Prometheus reads all nodes, and the loss of one is reported"
await prints ',"3"]' curl -fsS 'http://127.0.0.1:9090/api/v1/query?query=sum(up)'
compose stop n3
await grep 'VsdUnreachable.*n3:7400' alerts.log
echo "the containers for three nodes and their monitoring work"
