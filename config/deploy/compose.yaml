# Three nodes on one machine: man/guide/operate/docker.md#three-nodes
name: v-stack

x-environment: &environment
  FIRST_NODE: n1:7400
  PEERS: n1:7400,n2:7400,n3:7400
  # A restore from a bucket needs room for a whole video, and /tmp is in memory.
  TMPDIR: /var/lib/vsd
  # The nightly scrub and the dates of recordings follow this zone. Set it in the file .env.
  TZ: ${TZ:-UTC}

x-node: &node
  image: ${IMAGE:-v-stack:0.1.0}
  pull_policy: never
  restart: unless-stopped
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}
  stop_grace_period: 40s
  mem_limit: 4g
  # `up --wait` waits for this. No node may wait for the health of another, since none is ready without a majority.
  healthcheck: {test: [CMD, vsd, healthcheck], interval: 5s, start_period: 10m}

services:
  n1:
    <<: *node
    environment:
      <<: *environment
      VSD_NODE_ADVERTISE: n1:7400
      VSD_GATEWAY_URL: ${WEB_URL:-https://localhost:7400}
      VSD_LIVE_RTMP_PORT: "1935"
      VSD_LIVE_PUBLIC_ADDRESS: ${PUBLIC_ADDRESS:-}
      ISSUE_JOIN_TOKEN: /run/v-stack/join-token
    ports: ["7400:7400", "7400:7400/udp", "1935:1935"]
    volumes: ["n1:/var/lib/vsd", "join:/run/v-stack"]
  n2:
    <<: *node
    depends_on: [n1]
    environment:
      <<: *environment
      VSD_NODE_ADVERTISE: n2:7400
    volumes: ["n2:/var/lib/vsd", "join:/run/v-stack:ro"]
  n3:
    <<: *node
    depends_on: [n1]
    environment:
      <<: *environment
      VSD_NODE_ADVERTISE: n3:7400
    volumes: ["n3:/var/lib/vsd", "join:/run/v-stack:ro"]

volumes: {n1: {}, n2: {}, n3: {}, join: {}}
