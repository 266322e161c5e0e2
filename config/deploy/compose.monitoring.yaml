# Adds Prometheus, Alertmanager and Grafana to either compose file: man/guide/operate/docker.md#with-monitoring
x-container: &container
  restart: unless-stopped
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}

services:
  n1:
    environment:
      ISSUE_METRICS_TOKEN: /run/v-stack-metrics/token
    volumes: ["metrics-token:/run/v-stack-metrics"]
    # Prometheus reads the authority's certificate only when it starts.
    healthcheck:
      test: vsd healthcheck && test -s /run/v-stack-metrics/token

  prometheus:
    <<: *container
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    environment:
      TZ: ${TZ:-UTC}
    depends_on: {n1: {condition: service_healthy}}
    command: [--config.file=/etc/v-stack/compose/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=35d]
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["../monitoring:/etc/v-stack:ro", "metrics-token:/run/v-stack-metrics:ro", "prometheus:/prometheus"]

  alertmanager:
    <<: *container
    image: ${ALERTMANAGER_IMAGE:-prom/alertmanager:v0.28.1}
    environment:
      TZ: ${TZ:-UTC}
    command: [--config.file=/etc/v-stack/compose/alertmanager.yml, --storage.path=/alertmanager, --cluster.listen-address=]
    ports: ["127.0.0.1:9093:9093"]
    volumes: ["../monitoring:/etc/v-stack:ro", "alertmanager:/alertmanager"]

  grafana:
    <<: *container
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.1.0}
    environment:
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/v-stack/dashboards/overview.json
      TZ: ${TZ:-UTC}
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ../monitoring:/etc/v-stack:ro
      - ../monitoring/compose/grafana-source.yml:/etc/grafana/provisioning/datasources/v-stack.yml:ro
      - ../monitoring/compose/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/v-stack.yml:ro
      - grafana:/var/lib/grafana

volumes: {metrics-token: {}, prometheus: {}, alertmanager: {}, grafana: {}}
