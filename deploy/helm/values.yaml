# The defaults fit a small cluster; values-production.yaml has larger ones.
# docs/operations/kubernetes.md shows how to use the chart.

image:
  repository: localhost/shoal  # the stock image in your registry; your modules need not be in it
  tag: ""                      # default: the chart's appVersion
  digest: ""                   # sha256:HEX pins the image, whatever the tag refers to
  pullPolicy: IfNotPresent
  pullSecrets: []              # names of Secrets

kafka:
  bootstrapServers: ""  # required: HOST:PORT[,HOST:PORT…]

replicas: 3

# Each install, upgrade and rollback applies this, and fails if the cluster refuses it.
application:
  file: ""     # the text of the application's file, as from --set-file; empty: the chart applies nothing
  allow: []    # consents, such as remove=NAME
  options: []  # further options of `shoal apply`, such as --steps=5,25,100
  # A module's absolute path is in the hosts' image. A relative path is in one of these.
  modules:
    image: ""            # an image with the command cp
    directory: /modules  # in that image
    configMap: ""        # the name of a ConfigMap, which holds at most 1 MiB

# Exports the journal to /exports/TIME.
export:
  schedule: ""  # such as "0 3 * * *"; empty: no exports
  timeZone: Etc/UTC
  claim: ""  # the name of a PersistentVolumeClaim for /exports, for this release alone; default: temporary
  keep: 7    # the number of exports in the claim
  # Runs after each export, with `volumeMounts`.
  copy:
    image: ""  # default: the hosts' image
    command: []
    env: []
  maxAgeHours: 26  # with `monitoring`, an alert fires if the last good export is older

fullnameOverride: ""  # the name of the StatefulSet, and the beginning of all others; default: RELEASE-shoal
commonLabels: {}      # for all objects and pods

# Any settings of the hosts, with the sections and keys of docs/reference/configuration.md. They override
# the chart's, such as cluster.name and journal.kafka_topic_prefix. A change replaces the pods.
# The ports, the probes and the grace period follow them.
config: {}

# The ingress's tokens, each with its rights (docs/guide/tokens.md). A change replaces the pods.
tokens:
  deploy: [admin]
  prometheus: [monitor]

# The names of your own Secrets, to use instead of generated ones.
existingSecrets:
  keys: ""    # with cluster.key, allowed-keys and module.key
  tokens: ""  # with the token file `tokens`, prometheus.token for the PodMonitor, deploy.token for the Jobs
  tls: ""     # with tls.crt and tls.key, and ca.crt for the PodMonitor and the Jobs

# The generated certificate has all names of the Service, `localhost`, and these. A change replaces it.
tls:
  extraNames: []

service:
  type: ClusterIP
  annotations: {}

clusterDomain: cluster.local
ipv6: false  # whether the pods' primary addresses are IPv6

# A host has a lane for each requested CPU, rounded up, and sizes its buffers by the memory limit.
# There is no CPU limit, because throttling delays the answers to the other members' probes.
resources:
  requests:
    cpu: 250m
    memory: 512Mi
  limits:
    memory: 1Gi

# For the Jobs that generate the Secrets, apply and export.
jobs:
  resources: {}  # default: requests of 100m and 128Mi
  # These override podLabels and podAnnotations, for example to keep out a sidecar that never exits.
  podLabels: {}
  podAnnotations: {}

# The volume holds the state store, which is a cache of the journal, and the crash reports.
# Kubernetes does not let an upgrade change these values.
persistence:
  enabled: true
  size: 2Gi
  storageClass: ""  # default: the cluster's default class

zones:
  # Lets a pod that lacks the label topology.kubernetes.io/zone read its zone from the Kubernetes API.
  # This creates a Role that can list the namespace's EndpointSlices.
  lookup: true
  spread: ScheduleAnyway  # DoNotSchedule enforces an even spread, and needs nodes with zones

disruptionBudget:
  enabled: true

networkPolicy:
  enabled: false
  # Who may reach the ingress. Include Prometheus. The default admits the pods of the same namespace.
  clients:
    - podSelector: {}

# These need the Prometheus Operator.
monitoring:
  enabled: false  # a PodMonitor
  alerts: true    # with it, a PrometheusRule with the rules of alerts.yaml
  labels: {}      # by which your Prometheus selects both

# Scales on the sources' lag, and replaces `replicas`. It needs KEDA, and `monitoring`.
autoscaling:
  enabled: false
  prometheusUrl: ""
  minReplicas: 3
  maxReplicas: 8  # hosts beyond the number of shards stay idle
  lagRecordsPerHost: 10000

# Stops the hosts, and starts one idle pod with their files, for commands such as `shoal journal import`.
maintenance: false

serviceAccount:
  create: true
  name: ""         # default: the name of the StatefulSet
  annotations: {}  # such as a cloud's workload identity

# The default is 15 s more than ingress.drain_period plus node.shutdown_grace: 40 s with their defaults.
terminationGracePeriodSeconds: null

# Any of initialDelaySeconds, periodSeconds, timeoutSeconds, successThreshold and failureThreshold.
probes:
  startup: {}    # default: every 2 s, for 5 minutes
  liveness: {}   # default: every 10 s, 3 failures
  readiness: {}  # default: every 2 s, 2 failures

# For the chart's containers. It is merged into the default: no capabilities, no privilege escalation and a
# read-only root file system.
securityContext: {}

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  # Otherwise each start would walk the volume, and open the host's private files to the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# These are added to the pods, or to the host's container, as they are.
env: []
volumes: []
volumeMounts: []
initContainers: []  # with `restartPolicy: Always`, a sidecar
podLabels: {}
podAnnotations: {}
nodeSelector: {}
affinity: {}  # replaces the preference for one host per node
tolerations: []
topologySpreadConstraints: []  # replaces zones.spread; the default labelSelector selects the hosts
priorityClassName: ""

# Further manifests, as objects or strings. Both are templates.
extraObjects: []
