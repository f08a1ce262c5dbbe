# The guide "Run on Kubernetes" (docs/guides/kubernetes.md) explains these values.

image:
  repository: yarrow
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The prefix of all object names. Default: the release name, with "-yarrow" appended unless it contains "yarrow".
fullnameOverride: ""
# The Yarrow cluster name. Default: the release name. The data folders store it, so it cannot change later.
cluster: ""
# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# The key with which the pods authenticate each other and encrypt their links.
peerKey:
  # A Secret with an Ed25519 private key in `identity.key`. Default: generate one at installation and keep it.
  existingSecret: ""
# The public key (ed25519:...) of the cluster's owner, who invites, promotes and expels peers outside Kubernetes.
owner: ""

# Client authentication. If all three are empty, the chart generates a signing key at installation and keeps it.
# To ask your application instead, set settings.authorize-url, and YARROW_WEBHOOK_SECRET in extraEnv.
auth:
  # Public keys (es256:...) from `yarrow auth new`.
  keys: []
  # Identity providers, as in the `issuers` list of an --auth file.
  issuers: []
  # A Secret with a complete --auth file in `auth.yaml`.
  existingSecret: ""

archive:
  # s3://BUCKET/PREFIX, optionally with ?endpoint=...&region=...
  url: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Leave it empty to use the service account's role.
  existingSecret: ""
  restoreIfEmpty: true

# The text of a JavaScript module with rules for writes: --set-file validate=rules.mjs. Bundle the libraries that it imports.
validate: ""

# Further settings of `yarrow serve`, under their configuration file keys: history, copies, allow-origin and so on.
settings:
  # The addresses from which the Ingress controller or Gateway connects.
  behind-proxy: [uniquelocal, 100.64.0.0/10]

# One StatefulSet per group. A group can override the values from `replicas` to `sites.annotations` below.
groups:
  main: {}
# Space names, each with: group (default: main), alsoIn, peer, role, closed.
spaces: {}
# With spaces, group main keeps replicating the documents that it stored before it had spaces.
keepUnlisted: false

replicas: 3
resources:
  requests:
    cpu: 250m
    memory: 512Mi
  limits:
    memory: 2Gi
persistence:
  size: 10Gi
  # Default: the cluster's default class. Use block storage, because SQLite is not safe on network file systems.
  storageClass: ""
nodeSelector: {}
tolerations: []
affinity: {}
# Default: spread each group over nodes and zones where possible.
topologySpreadConstraints: []

# One TCP Service per group, for peers outside Kubernetes.
sites:
  enabled: false
  type: LoadBalancer
  port: 4321
  loadBalancerSourceRanges: []
  # Asks ExternalDNS to point SPACE.DOMAIN at the Service of the space's group.
  domain: ""
  annotations: {}

service:
  annotations: {}
ingress:
  enabled: false
  host: ""
  className: ""
  tlsSecret: ""
  annotations: {}
httpRoute:
  enabled: false
  parentRefs: []
  hostnames: []
  annotations: {}

monitoring:
  # The first two need the Prometheus Operator.
  podMonitor: false
  rules: false
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboard: false
  # Added to all three, for the selectors of your Prometheus and Grafana.
  labels: {}

serviceAccount:
  annotations: {}
priorityClassName: ""
podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  # Otherwise every start would make the private files in the data folder readable by the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
# The time that a stopping pod keeps serving while routers remove it. Raise it for slow load balancers.
drainSeconds: 5
# Timing overrides for the probes, such as timeoutSeconds.
startupProbe: {}
readinessProbe: {}
livenessProbe: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
