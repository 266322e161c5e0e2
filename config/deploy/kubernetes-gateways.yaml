# Gateways that come and go with the viewers: man/guide/operate/kubernetes.md#autoscaling-gateways-and-workers
apiVersion: v1
kind: Service
metadata:
  name: vsd-gateway
spec:
  selector: {app: vsd-gateway}
  ports: [{name: http, port: 80, targetPort: http}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: vsd-gateway
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: vsd-gateway}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: vsd-gateway
spec:
  selector:
    matchLabels: {app: vsd-gateway}
  template:
    metadata:
      labels: {app: vsd-gateway}
      # For Istio: the nodes have mutual TLS of their own on this port.
      annotations:
        traffic.sidecar.istio.io/excludeInboundPorts: "7400"
        traffic.sidecar.istio.io/excludeOutboundPorts: "7400"
    spec:
      terminationGracePeriodSeconds: 50
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: vsd
          image: v-stack:0.1.0
          env:
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - {name: VSD_NODE_ADVERTISE, value: "$(POD_IP):7400"}
            - {name: VSD_NODE_ROLES, value: gateway}
            - {name: VSD_NODE_EPHEMERAL, value: "true"}
            - {name: PEERS, value: "vsd-0.vsd:7400,vsd-1.vsd:7400,vsd-2.vsd:7400"}
            - {name: CREDENTIALS_DIRECTORY, value: /run/v-stack-key}
            - {name: VSD_GATEWAY_HTTP_LISTEN, value: "0.0.0.0:7480"}
            - {name: VSD_GATEWAY_URL, value: "https://films.example.org"}
            # Enter the same zone as in kubernetes.yaml.
            - {name: TZ, value: UTC}
            # The pods of your Ingress. Otherwise all viewers share the limits of one address.
            - {name: VSD_GATEWAY_PROXIES, value: "192.0.2.0/24"}
          ports:
            - {name: vsd, containerPort: 7400}
            - {name: http, containerPort: 7480}
          startupProbe:
            httpGet: {path: /livez, port: vsd}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: vsd}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: vsd}
            timeoutSeconds: 5
          lifecycle:
            # Until the service has stopped sending here.
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: scratch, mountPath: /var/lib/vsd}
            - {name: join, mountPath: /run/v-stack, readOnly: true}
            - {name: key, mountPath: /run/v-stack-key, readOnly: true}
      volumes:
        - {name: scratch, emptyDir: {}}
        - name: join
          secret: {secretName: vsd-join, defaultMode: 288}
        - name: key
          secret: {secretName: vsd-storage-key, optional: true, defaultMode: 288}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: vsd-gateway
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: vsd-gateway}
  minReplicas: 2
  maxReplicas: 10
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: 60}
