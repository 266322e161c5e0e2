# Istio in front of kubernetes-gateways.yaml, in place of an Ingress: man/guide/operate/kubernetes.md#istio
apiVersion: networking.istio.io/v1
kind: Gateway
metadata:
  name: vsd
spec:
  selector: {istio: ingressgateway}
  servers:
    - port: {name: https, number: 443, protocol: HTTPS}
      hosts: [films.example.org]
      tls: {mode: SIMPLE, credentialName: vsd-certificate}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata:
  name: vsd
spec:
  hosts: [films.example.org]
  gateways: [vsd]
  http:
    - match: [{method: {exact: GET}, uri: {regex: "/(videos|s)/.*"}}]
      route: [{destination: {host: vsd-gateway}}]
      retries: {attempts: 2, retryOn: "connect-failure,refused-stream,reset"}
    # Anything else is repeated only if it cannot have arrived. A repeated refresh would end its session.
    - route: [{destination: {host: vsd-gateway}}]
      retries: {attempts: 2, retryOn: connect-failure}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata:
  name: vsd-gateway
spec:
  host: vsd-gateway
  trafficPolicy:
    loadBalancer: {simple: LEAST_REQUEST}
    # A node closes a connection that has been idle for 10 seconds.
    connectionPool:
      http: {idleTimeout: 5s}
    outlierDetection: {consecutiveGatewayErrors: 5, interval: 10s, maxEjectionPercent: 50}
---
apiVersion: security.istio.io/v1
kind: PeerAuthentication
metadata:
  name: vsd-gateway
spec:
  selector:
    matchLabels: {app: vsd-gateway}
  mtls: {mode: STRICT}
