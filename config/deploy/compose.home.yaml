# One node for a household, and a folder that uploads itself: man/guide/operate/docker.md#one-machine
name: v-stack-home

x-container: &container
  image: ${IMAGE:-v-stack:0.1.0}
  pull_policy: never
  restart: unless-stopped
  init: true
  stop_grace_period: 40s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}
  # The node knows the machine's address this way, which it needs for links and WebRTC, and hears the search of apps.
  network_mode: host

services:
  n1:
    <<: *container
    environment:
      # vsctl, vsplay and HTTPS; WebRTC takes the same number on UDP
      VSD_NODE_LISTEN: 0.0.0.0:7400
      # browsers and phones, without TLS
      VSD_GATEWAY_HTTP_LISTEN: 0.0.0.0:7480
      # Jellyfin's apps, without TLS; they search on UDP port 7359
      VSD_GATEWAY_JELLYFIN_LISTEN: 0.0.0.0:8096
      # OBS and cameras, without TLS
      VSD_LIVE_RTMP_PORT: "1935"
      VSD_LIVE_PLAIN_RTMP: "true"
      VSD_LOG_FORMAT: text
      # The nightly scrub and the dates of recordings follow this zone. Set it in the file .env.
      TZ: ${TZ:-UTC}
      # A restore from a bucket needs room for a whole video, and /tmp is in memory.
      TMPDIR: /var/lib/vsd
      ISSUE_UPLOAD_TOKEN: /run/v-stack-upload/token
    volumes: ["library:/var/lib/vsd", "upload-token:/run/v-stack-upload"]
    healthcheck:
      test: vsd healthcheck && test -s "$$ISSUE_UPLOAD_TOKEN"
      interval: 5s
      start_period: 10m
    # For a hardware encoder, with the number that `getent group render` shows:
    # devices: [/dev/dri]
    # group_add: ["105"]

  watcher:
    <<: *container
    depends_on: {n1: {condition: service_healthy}}
    command: [vsctl, upload, --recursive, --watch, --progress, none, /videos]
    environment:
      VSCTL_ENDPOINT: 127.0.0.1:7400
      VSCTL_TOKEN_FILE: /run/v-stack-upload/token
      TZ: ${TZ:-UTC}
    volumes:
      - watcher:/var/lib/vsd
      - upload-token:/run/v-stack-upload:ro
      - type: bind
        source: ${VIDEOS:?name the folder to watch, such as VIDEOS=~/Videos in the file .env}
        target: /videos
        read_only: true
        bind: {create_host_path: false}
    # This only tells whether it may read the folder. Its log has what became of each file.
    healthcheck: {test: [CMD, ls, /videos], interval: 5s}

volumes: {library: {}, watcher: {}, upload-token: {}}
