# Checks that the library stores and plays: man/guide/operate/kubernetes.md
apiVersion: batch/v1
kind: Job
metadata:
  name: vsd-smoke-test
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 300
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      # A sidecar would keep the job from ending.
      labels: {sidecar.istio.io/inject: "false"}
    spec:
      restartPolicy: Never
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: smoke-test
          image: v-stack:0.1.0
          command: [smoke-test]
          env:
            - {name: VSCTL_ENDPOINT, value: "vsd-0.vsd:7400,vsd-1.vsd:7400,vsd-2.vsd:7400"}
            # Name your public address to test the Ingress and the gateways behind it.
            - {name: WEB_URL, value: "http://vsd-web"}
            - {name: VSCTL_TOKEN_FILE, value: /run/v-stack/token}
            - {name: HOME, value: /tmp}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: scratch, mountPath: /tmp}
            - {name: token, mountPath: /run/v-stack, readOnly: true}
      volumes:
        - {name: scratch, emptyDir: {}}
        - name: token
          secret: {secretName: vsd-smoke-test, defaultMode: 288}
