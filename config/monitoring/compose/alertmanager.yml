# For compose.monitoring.yaml. Alerts reach nobody until you give the receiver a webhook, an e-mail address or the like.
route:
  receiver: owner
  group_by: [alertname]
  group_wait: 10s
  repeat_interval: 12h

receivers:
  - name: owner
    # webhook_configs: [{url: "https://hooks.example.org/alerts"}]
