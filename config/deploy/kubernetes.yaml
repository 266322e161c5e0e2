# Three nodes on three machines: man/guide/operate/kubernetes.md
apiVersion: v1
kind: Service
metadata:
  name: vsd
spec:
  clusterIP: None
  # No node becomes ready without finding the others.
  publishNotReadyAddresses: true
  selector: {app: vsd}
  ports: [{name: vsd, port: 7400}]
---
# For an Ingress, which has the public certificate.
apiVersion: v1
kind: Service
metadata:
  name: vsd-web
spec:
  selector: {app: vsd}
  ports: [{name: http, port: 80, targetPort: http}]
---
# For publishers of live streams. To let them in from outside, add `type: LoadBalancer`.
apiVersion: v1
kind: Service
metadata:
  name: vsd-rtmp
spec:
  selector: {app: vsd}
  ports: [{name: rtmp, port: 1935, targetPort: rtmp}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: vsd
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: vsd}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: vsd
spec:
  serviceName: vsd
  replicas: 3
  # After a power cut a majority has to start together. Updates still go one by one.
  podManagementPolicy: Parallel
  minReadySeconds: 15
  selector:
    matchLabels: {app: vsd}
  template:
    metadata:
      labels: {app: vsd}
      # For Istio: the nodes have mutual TLS of their own on this port.
      annotations:
        traffic.sidecar.istio.io/excludeInboundPorts: "7400"
        traffic.sidecar.istio.io/excludeOutboundPorts: "7400"
    spec:
      # The variables of the services would begin with VSD_, like those of the configuration.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 50
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: vsd}
      containers:
        - name: vsd
          image: v-stack:0.1.0
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - {name: VSD_NODE_ADVERTISE, value: "$(POD).vsd:7400"}
            - {name: VSD_GATEWAY_HTTP_LISTEN, value: "0.0.0.0:7480"}
            # Passwords are taken only through a proxy that is named here. Narrow this to the network of your Ingress's pods.
            - {name: VSD_GATEWAY_PROXIES, value: "10.0.0.0/8"}
            # A browser has to reach the very node that has answered its offer, so WebRTC uses a port of the machine.
            - name: VSD_LIVE_PUBLIC_ADDRESS
              valueFrom:
                fieldRef: {fieldPath: status.hostIP}
            # kubectl merges ports by number and ignores the protocol, so WebRTC cannot share 7400.
            - {name: VSD_LIVE_WEBRTC_PORT, value: "7401"}
            - {name: VSD_LIVE_RTMP_PORT, value: "1935"}
            # The nightly scrub and the dates of recordings follow this zone. Enter yours, such as Europe/Berlin.
            - {name: TZ, value: UTC}
            - {name: FIRST_NODE, value: "vsd-0.vsd:7400"}
            - {name: PEERS, value: "vsd-0.vsd:7400,vsd-1.vsd:7400,vsd-2.vsd:7400"}
            # Tiers and restores write temporary files, and /tmp is read-only.
            - {name: TMPDIR, value: /var/lib/vsd}
            # A Secret vsd-storage-key with the key storage-key turns encryption at rest on.
            - {name: CREDENTIALS_DIRECTORY, value: /run/v-stack-key}
          ports:
            - {name: vsd, containerPort: 7400}
            - {name: http, containerPort: 7480}
            - {name: rtmp, containerPort: 1935}
            - {name: webrtc, containerPort: 7401, protocol: UDP}  # For WebRTC from outside, add hostPort: 7401.
          startupProbe:
            httpGet: {path: /livez, port: vsd}
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /livez, port: vsd}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: vsd}
            timeoutSeconds: 5
          lifecycle:
            # Until vsd-web has stopped sending here. On SIGTERM the node hands its leadership over.
            preStop:
              exec: {command: [sleep, "5"]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {cpu: "4", memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/vsd}
            - {name: join, mountPath: /run/v-stack, readOnly: true}
            - {name: key, mountPath: /run/v-stack-key, readOnly: true}
      volumes:
        - name: join
          secret: {secretName: vsd-join, optional: true, defaultMode: 288}
        - name: key
          secret: {secretName: vsd-storage-key, optional: true, defaultMode: 288}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 500Gi}
