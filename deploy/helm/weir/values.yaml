# The number of nodes. Three nodes tolerate one failure.
replicas: 3

image:
  # An image that was built from deploy/Dockerfile.
  repository: weir
  # A tag, or a digest such as sha256:... The default is the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # The names of Secrets for the registry.
  pullSecrets: []

# Node settings, with the keys that `weir node --print-config` lists. The chart sets addresses, paths and the drain timeout itself.
config:
  # A pod sees all cores of its machine, so keep these two equal to the CPU request.
  slots: 2
  worker:
    threads: 2
  # checkpoint:
  #   dir: s3://bucket/prefix

# The time that a terminating node has to hand over its tasks and checkpoints. Raise it for jobs with large state.
drainSeconds: 60

# There is no CPU limit, because a throttled node misses heartbeats.
resources:
  requests:
    cpu: "2"
    memory: 2Gi
  limits:
    memory: 4Gi

# Kubernetes does not allow these to change after the installation.
persistence:
  size: 20Gi
  # The default is the cluster's default class. "-" selects volumes without a class.
  storageClass: ""

# By default, the chart creates a certificate authority and one certificate for all nodes.
tls:
  # Lets cert-manager issue and renew them instead.
  certManager: false
  # A Secret with tls.crt, tls.key and ca.crt to use instead.
  existingSecret: ""
  # Further DNS names and IP addresses under which clients reach the cluster.
  extraNames: []

token:
  # A Secret with the administrator's token under the key `token`. By default, the chart creates one.
  existingSecret: ""

backupKey:
  # A Secret whose key `key` encrypts the job definitions and the catalog in config.checkpoint.dir.
  existingSecret: ""

postgres:
  # Serves materialized views to PostgreSQL clients at port 5432.
  enabled: false

service:
  type: ClusterIP
  annotations: {}

serviceAccount:
  annotations: {}

serviceMonitor:
  # Requires the Prometheus Operator.
  enabled: false
  # A Secret with a reader's token under the key `token`.
  tokenSecret: ""
  interval: 15s
  labels: {}

podDisruptionBudget:
  enabled: true

networkPolicy:
  enabled: true
  # The peers that may reach the HTTP and PostgreSQL ports. An empty list allows all.
  clients: []

# The pod label that holds a node's zone. Kubernetes 1.35 copies this one from the machine. A pod without the label has no zone.
zoneLabel: topology.kubernetes.io/zone

# Whether nodes must run on different machines: required or preferred. `affinity` replaces this rule.
antiAffinity: required
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""

podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 7070
  runAsGroup: 7070
  fsGroup: 7070
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# Additions to the node's container, such as S3 credentials or a volume that all nodes share.
env: []
envFrom: []
volumes: []
volumeMounts: []

clusterDomain: cluster.local
