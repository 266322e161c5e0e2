# For compose.monitoring.yaml. The first node writes the files in /run/v-stack-metrics.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [../alerts.yml]

alerting:
  alertmanagers:
    - static_configs: [{targets: ["alertmanager:9093"]}]

scrape_configs:
  - job_name: vsd
    scheme: https
    authorization:
      credentials_file: /run/v-stack-metrics/token
    tls_config:
      ca_file: /run/v-stack-metrics/authority.pem
      server_name: localhost
    file_sd_configs: [{files: [/run/v-stack-metrics/targets.yml]}]
