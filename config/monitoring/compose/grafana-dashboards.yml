# For compose.monitoring.yaml.
apiVersion: 1
providers:
  - {name: V-Stack, folder: V-Stack, type: file, options: {path: /etc/v-stack/dashboards}}
