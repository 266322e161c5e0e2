# Workers that come and go with the encoding backlog: man/guide/operate/kubernetes.md#autoscaling-gateways-and-workers
apiVersion: apps/v1
kind: Deployment
metadata:
  name: vsd-worker
spec:
  selector:
    matchLabels: {app: vsd-worker}
  template:
    metadata:
      labels: {app: vsd-worker}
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
            - {name: VSD_NODE_ROLES, value: worker}
            - {name: VSD_NODE_EPHEMERAL, value: "true"}
            - {name: PEERS, value: "vsd-0.vsd:7400,vsd-1.vsd:7400,vsd-2.vsd:7400"}
            - {name: CREDENTIALS_DIRECTORY, value: /run/v-stack-key}
          ports:
            - {name: vsd, containerPort: 7400}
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
          resources:
            requests: {cpu: "2", memory: 2Gi}
            limits: {cpu: "4", memory: 4Gi}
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
  name: vsd-worker
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: vsd-worker}
  minReplicas: 1
  maxReplicas: 10
  # One worker for each 20 minutes of video that wait. Every worker reports the whole backlog, so
  # prometheus-adapter needs this rule:
  #
  #   externalRules:
  #     - seriesQuery: vsd_encode_backlog_seconds
  #       resources: {namespaced: false}
  #       metricsQuery: max(<<.Series>>)
  metrics:
    - type: External
      external:
        metric: {name: vsd_encode_backlog_seconds}
        target: {type: AverageValue, averageValue: "1200"}
