# See docs/kubernetes.md. NAME is the release's name, followed by "-statehouse" unless it contains that word.

image:
  # Build the image from the Dockerfile, and push it to your registry. Required.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# 3, 5 or 7. Membership follows this value.
replicas: 3

bootstrap:
  # Allows an empty cluster to be founded until this time, such as "2030-01-31T12:00:00Z".
  # Default: an hour after `helm install`; never under `helm template`.
  until: ""

tls:
  # The Secret with tls.crt, tls.key and ca.crt. Default: NAME-certificate.
  secretName: ""
  certManager:
    # Lets cert-manager write that Secret.
    enabled: false
    # The issuer's name, kind and group. Default: a new CA for this release.
    issuerRef: {}

admin:
  # A Secret whose key "sha256" holds the hash of the first token. Default: the chart generates NAME-admin.
  existingSecret: ""

storage:
  # Kubernetes does not let an upgrade change these two.
  size: 20Gi
  className: ""

# A node sizes its heap and caches from the memory limit, and refuses less than 1Gi.
resources:
  requests:
    cpu: 500m
  limits:
    memory: 2Gi

update:
  # OnDelete restarts only the pods that you delete.
  strategy: RollingUpdate
  # Whether an upgrade or rollback first checks that it leaves a majority, and how long it waits for that.
  check: true
  checkWaitSeconds: 120
  # How long a terminating pod keeps running while the majority depends on it.
  stopWaitSeconds: 86400

# The Service for clients, NAME-api.
service:
  type: ClusterIP
  annotations: {}

# Further names by which clients reach that Service, for http.hosts and cert-manager.
extraHosts: []
clusterDomain: cluster.local

# Each host gets an Ingress. The controller must use TLS toward the pods.
ingress:
  className: ""
  # The dashboard and the HTTP API.
  http:
    host: ""
    # Default: the controller's certificate.
    tlsSecret: ""
    annotations:
      nginx.ingress.kubernetes.io/backend-protocol: HTTPS
      nginx.ingress.kubernetes.io/proxy-body-size: "0"
      nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"
  grpc:
    host: ""
    tlsSecret: ""
    annotations:
      nginx.ingress.kubernetes.io/backend-protocol: GRPCS
      nginx.ingress.kubernetes.io/proxy-body-size: "0"
      nginx.ingress.kubernetes.io/proxy-read-timeout: "3600"

archive:
  # s3://BUCKET/PREFIX, or a directory from extraVolumeMounts that all pods share. Empty = no archive.
  url: ""
  region: ""
  endpoint: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For a role, use serviceAccount.annotations instead.
  credentialsSecret: ""
  # A Secret whose key "keys" holds the file of encryption keys.
  keysSecret: ""

# OpenID Connect. Put the other oidc settings in `settings`.
signIn:
  # Empty = no sign-in.
  issuer: ""
  clientId: ""
  grants: ""
  # A Secret with the key "client-secret" and, for a second client, "device-client-secret".
  credentialsSecret: ""
  # A Secret whose key "ca.crt" verifies the provider.
  caSecret: ""

# Resources of the Prometheus Operator.
monitoring:
  serviceMonitor: false
  # A Secret whose key "token" holds a reader's token. The ServiceMonitor needs it, or the setting metrics.open.
  tokenSecret: ""
  interval: 15s
  # The rules cover every cluster that a Prometheus scrapes, so enable them in one release.
  alerts: false
  # The labels by which your Prometheus selects both resources.
  labels: {}

# Further settings of docs/configuration.md, such as `archive.keep: 30d`.
settings:
  log.format: json

# Requires a Kubernetes node for each member, so that one machine's failure cannot cost the majority.
spreadAcrossNodes: true
# A constraint without a labelSelector selects the members.
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""

# Set these to null where the platform assigns the ids.
podSecurityContext:
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001

serviceAccount:
  annotations: {}
podAnnotations: {}
podLabels: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
