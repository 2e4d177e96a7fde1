# See docs/operations/kubernetes.md.

image:
  # Push the release's image to your registry; see deploy/README.md.
  repository: watchfire
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The name that was passed to `watchfire ca init`.
cluster: watchfire

# One StatefulSet each. The first pod of the first region founds the cluster.
#   replicas      The number of nodes. Defaults to 1.
#   voters        How many of them are Raft voters. Defaults to 1. Use three or five in total.
#   nodeSelector, tolerations   The machines of the region, such as one zone.
regions:
  - name: eu
  - name: us
  - name: ap

# The Raft timeouts: lan, wan80 or wan150, by the longest round trip between voters.
profile: lan

# Whether to run the job that founds the cluster. `auto` runs it if the API server confirms that the
# release has no volumes, and `always` on installation and under `helm template`. Or use `never`.
found: auto

ca:
  # An existing Secret with the files of `watchfire ca init`. Defaults to RELEASE-ca.
  secret: ""
  # The lifetime of node certificates.
  days: 90
  resources:
    requests: {cpu: 10m, memory: 64Mi}
    limits: {memory: 512Mi}

vault:
  # What to encrypt at rest: secrets or all.
  seal: all
  # A Secret whose entry `keys` has one key per line. By default, the chart generates RELEASE-vault.
  existingSecret: ""

api:
  # A Secret with tls.crt and tls.key. By default, the chart generates RELEASE-api.
  existingSecret: ""
  # Names for the generated certificate, in addition to those of the Service and localhost.
  hostnames: []

service:
  type: ClusterIP
  annotations: {}
  # Further Service ports, for the listeners in extraConfig.
  extraPorts: []

ports:
  peer: 7800
  api: 8300
  renewal: 7790

storage:
  size: 50Gi
  # Defaults to the default StorageClass.
  className: ""

resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 4Gi}

# Kubernetes rolls all StatefulSets at once and ignores the disruption budget while it does, so
# RollingUpdate keeps the quorum only in a cluster with one region.
updateStrategy: OnDelete

serviceMonitor:
  # Requires the Prometheus Operator.
  enabled: false
  # A Secret whose entry `key` is an API key with the role viewer. Defaults to RELEASE-prometheus.
  keySecret: ""
  interval: 15s
  labels: {}
  # Replaces the default, which trusts ca.crt of the API's Secret and expects the Service's name.
  tlsConfig: {}

# TOML that is appended to each node's configuration. Keys before the first table belong to [api].
extraConfig: ""
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podAnnotations: {}

clusterDomain: cluster.local
