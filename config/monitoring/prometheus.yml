# man/guide/operate/monitoring.md says where the token and the certificate come from.
# Without accounts, leave out the three keys for them.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: vsd
    scheme: https
    authorization:
      credentials_file: metrics.token
    tls_config:
      ca_file: authority.pem
    static_configs:
      - targets: ["10.0.0.11:7400", "10.0.0.12:7400", "10.0.0.13:7400"]
    # In Kubernetes, add `server_name: localhost` to tls_config, and use this in place of static_configs:
    # kubernetes_sd_configs: [{role: pod}]
    # relabel_configs:
    #   - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: vsd, action: keep}
