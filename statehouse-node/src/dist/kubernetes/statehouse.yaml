# Three nodes with TLS and tokens. Build the image from the Dockerfile and push it to your registry. Create the Secrets
# statehouse-tls and statehouse-bootstrap first: see docs/operations.md. prometheus/kubernetes.yml scrapes these pods.
apiVersion: v1
kind: Service
metadata:
  name: statehouse
  labels: { app.kubernetes.io/name: statehouse }
spec:
  # Members must resolve each other's names before they are ready, because readiness requires a majority.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: statehouse }
  ports:
    - { name: api, port: 50051, targetPort: api }
    - { name: raft, port: 50061, targetPort: raft }
    - { name: http, port: 3030, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: statehouse
  labels: { app.kubernetes.io/name: statehouse }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: statehouse }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: statehouse
  labels: { app.kubernetes.io/name: statehouse }
spec:
  serviceName: statehouse
  # This number does not change Raft membership; use statehousectl cluster add and remove for that.
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: statehouse }
  template:
    metadata:
      labels: { app.kubernetes.io/name: statehouse }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      # Keeps the pods on separate machines, so that one failure cannot cost the majority. With fewer than three machines,
      # remove this rule, or pods stay pending.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: statehouse }
      containers:
        - name: statehoused
          image: statehouse:local
          env:
            - name: STATEHOUSE_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: STATEHOUSE_MEMBERS
              value: >-
                statehouse-0=statehouse-0.statehouse.$(NAMESPACE).svc.cluster.local:50061/statehouse-0.statehouse.$(NAMESPACE).svc.cluster.local:50051,statehouse-1=statehouse-1.statehouse.$(NAMESPACE).svc.cluster.local:50061/statehouse-1.statehouse.$(NAMESPACE).svc.cluster.local:50051,statehouse-2=statehouse-2.statehouse.$(NAMESPACE).svc.cluster.local:50061/statehouse-2.statehouse.$(NAMESPACE).svc.cluster.local:50051
            # Safe to leave set: a node that lost its volume still refuses to start, as long as another member responds.
            - { name: STATEHOUSE_INIT, value: "1" }
            # A subdirectory, because the volume's root contains lost+found and is accessible to its group.
            - { name: STATEHOUSE_DATA_DIR, value: /var/lib/statehouse/data }
            - { name: STATEHOUSE_ADDR, value: "0.0.0.0:50051" }
            - { name: STATEHOUSE_HTTP_ADDR, value: "0.0.0.0:3030" }
            - { name: STATEHOUSE_AUTH, value: "true" }
            # Creates the first token.
            - name: STATEHOUSE_AUTH_BOOTSTRAP
              valueFrom: { secretKeyRef: { name: statehouse-bootstrap, key: secret } }
            # All DNS names of the Service and the pods.
            - name: STATEHOUSE_HTTP_HOSTS
              value: >-
                statehouse,*.statehouse,statehouse.$(NAMESPACE),*.statehouse.$(NAMESPACE),statehouse.$(NAMESPACE).svc,*.statehouse.$(NAMESPACE).svc,statehouse.$(NAMESPACE).svc.cluster.local,*.statehouse.$(NAMESPACE).svc.cluster.local
            - { name: STATEHOUSE_LOG_FORMAT, value: json }
            - { name: STATEHOUSE_TLS_CERT, value: /etc/statehouse/$(STATEHOUSE_NODE_ID).pem }
            - { name: STATEHOUSE_TLS_KEY, value: /etc/statehouse/$(STATEHOUSE_NODE_ID)-key.pem }
            - { name: STATEHOUSE_TLS_CA, value: /etc/statehouse/ca.pem }
            - { name: STATEHOUSE_RAFT_TLS_CERT, value: /etc/statehouse/$(STATEHOUSE_NODE_ID).pem }
            - { name: STATEHOUSE_RAFT_TLS_KEY, value: /etc/statehouse/$(STATEHOUSE_NODE_ID)-key.pem }
            - { name: STATEHOUSE_RAFT_TLS_CA, value: /etc/statehouse/ca.pem }
          ports:
            - { name: api, containerPort: 50051 }
            - { name: raft, containerPort: 50061 }
            - { name: http, containerPort: 3030 }
          # The kubelet presents no client certificate. With STATEHOUSE_TLS_CLIENT_AUTH, use "tcpSocket: { port: http }" in the
          # first two probes, and in the third "exec: { command: [statehousectl, health] }" with a timeout of 10 seconds.
          startupProbe:
            httpGet: { path: /healthz, port: http, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: http, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: ["ALL"] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/statehouse }
            - { name: tmp, mountPath: /tmp }
            - { name: tls, mountPath: /etc/statehouse, readOnly: true }
      volumes:
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 64Mi }
        - name: tls
          secret: { secretName: statehouse-tls, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests: { storage: 20Gi }
