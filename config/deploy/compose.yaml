# Three nodes on one machine: man/guide/install.md#containers
name: v-stack

x-environment: &environment
  FIRST_NODE: n1:7400
  PEERS: n1:7400,n2:7400,n3:7400

x-node: &node
  image: v-stack:0.1.0
  restart: unless-stopped
  init: true
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 40s
  mem_limit: 4g
  ulimits:
    nofile: 1048576

services:
  n1:
    <<: *node
    build: {context: ../.., dockerfile: config/deploy/Containerfile}
    environment:
      <<: *environment
      VSD_NODE_ADVERTISE: n1:7400
      VSD_GATEWAY_URL: ${WEB_URL:-https://localhost:7400}
    ports: ["7400:7400"]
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
