# The defaults create a DevNet: four validators, a full node, a servicer and a gateway.
# docs/operate/kubernetes.md has examples.

# If false, nothing is rendered. A parent chart can use it as the condition of this one.
enabled: true

# Prefix of all names, at most 38 characters. Default: the release name, followed by -potoroo unless it contains that.
fullnameOverride: ""

image:
  repository: potoroo
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# A new network, whose keys and genesis a Job creates. Disable it to join an existing network.
devnet:
  enabled: true
  # Validators and servicers that are added after the first installation must be staked by hand.
  validators: 4
  servicers: 1
  # The numbers of the validators that are hidden behind sentries, such as [4].
  hiddenValidators: []
  # The remaining settings apply only to the first installation.
  # Default: devnet- and 8 random hex digits.
  chainId: ""
  # Addresses that get 100 million POKT each.
  accounts: []
  # Entries of the genesis file, such as {block_interval_ms: 1000, params: {blocks_per_session: 20}}.
  genesis: {}

# An existing network. Set exactly one of genesis, genesisConfigMap and genesisFrom.
network:
  # The text of the genesis file: --set-file network.genesis=genesis.json
  genesis: ""
  # A ConfigMap with the entry genesis.json.
  genesisConfigMap: ""
  # The URL of a node's API, for a genesis file above 1 MB. Needs genesisHash.
  genesisFrom: ""
  # The SHA-256 of the genesis file.
  genesisHash: ""
  # host:port or multiaddrs.
  peers: []

# Keys of config.json for all pods (docs/reference/config.md). The `config` of a role overrides them.
# A node on a new volume prunes old blocks, unless database.retention is set. An existing archive is never pruned.
# The supervisor's memory limits follow resources.limits.memory.
config: {}

# The names of StatefulSets whose pods start with their node stopped, such as [alice].
# To stop the node of a running pod: kubectl annotate pod alice-0 potoroo.dev/maintenance=true
maintenance: []

validator:
  enabled: true
  # Your own validators, on an existing network. Each gets a StatefulSet with the name of its Secret.
  # - secret: alice                    # has the entry key.json
  #   encrypted: true                  # the Secret also has the entry password
  #   announce: node.example.org:42069 # where peers outside the cluster reach it
  #   service: {type: LoadBalancer}    # creates the Service alice-p2p, with any field of rpc.service
  # To hide a validator behind sentries, replace its announce and service. {index} is 0 for the first sentry.
  # - secret: carol
  #   address: 5f1c…                   # of the key: potoroo keys show NAME --field address
  #   sentries:
  #     enabled: true
  #     announce: "sentry-{index}.example.org:42069"
  #     service: {type: LoadBalancer}  # creates the Services carol-sentry-0-p2p, carol-sentry-1-p2p, …
  #                                    # a nodePort is that of the first, and the others get the next ones
  keys: []
  # RollingUpdate restarts all validators at once. With OnDelete, a pod is replaced when you delete it.
  # Default: RollingUpdate on a DevNet, otherwise OnDelete.
  updateStrategy: ""
  # A Secret whose entry `url` is the URL of an external PostgreSQL. Default: an embedded server on the volume.
  databaseSecret: ""
  storage: 10Gi
  # Default: persistence.storageClass.
  storageClass: ""
  config: {}
  # Environment variables, such as POTOROO_… settings that come from a Secret.
  env: []
  # For certificates, and for secrets that POTOROO_…__FILE variables name.
  extraVolumes: []
  extraVolumeMounts: []
  # Further containers of each pod. The init containers run before that of the chart. The volume `home` has the data and the keys.
  extraContainers: []
  extraInitContainers: []
  # Overrides fields of the top-level image, such as the tag.
  image: {}
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 2Gi }
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  # Default: prefer a different machine for each pod of the role.
  affinity: {}
  # One without a labelSelector counts the pods of the role.
  topologySpreadConstraints: []

# The full nodes in front of hidden validators. None run unless validator.keys or devnet.hiddenValidators hides one.
sentry:
  # For each hidden validator, from 1 to 4. With one, the validator misses blocks whenever that sentry restarts.
  replicas: 2
  databaseSecret: ""
  storage: 10Gi
  storageClass: ""
  config: {}
  env: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  image: {}
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 2Gi }
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []

fullNode:
  enabled: true
  replicas: 1
  # Where peers outside the cluster reach each pod, such as "node-{index}.example.org:42069". {index} is 0 for the first.
  announce: ""
  # Creates a Service for the peer port of each pod, with any field of rpc.service, such as {type: LoadBalancer}.
  service: {}
  # Fills new volumes from another full node's, so that they need not sync from the start. Each pod gets its own identity.
  # {kind: PersistentVolumeClaim, name: home-potoroo-full-node-0}
  # {kind: VolumeSnapshot, apiGroup: snapshot.storage.k8s.io, name: nightly}
  dataSource: {}
  # The first pod that gets such a volume. When you add pods, set it to the number of those that already have a volume.
  dataSourceStartIndex: 0
  databaseSecret: ""
  storage: 10Gi
  storageClass: ""
  config: {}
  env: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  image: {}
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 2Gi }
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []

servicer:
  enabled: true
  # Your own servicers, on an existing network. Each gets a StatefulSet and a Service with the name of its Secret.
  # - {secret: bob, encrypted: false, service: {type: LoadBalancer}}
  keys: []
  storage: 2Gi
  storageClass: ""
  # The pod is ready while this service can be relayed. Default: all of them.
  readinessService: ""
  # Backends go here: {servicer: {services: {"0021": {url: "http://geth:8545"}}}}. A DevNet also serves its own API as 0001.
  config: {}
  env: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  image: {}
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []

gateway:
  enabled: true
  # On an existing network, a gateway runs only if key.secret is set.
  replicas: 1
  key:
    secret: ""
    encrypted: false
  # The pod is ready while this service can be relayed. Default: all of them.
  readinessService: ""
  service:
    type: ClusterIP
    annotations: {}
    # For NodePort and LoadBalancer. Default: a free port.
    nodePort: 0
    # Local keeps the addresses of clients. Default: Cluster.
    externalTrafficPolicy: ""
    # For LoadBalancer: the networks that may connect, such as [203.0.113.0/24]. Default: all.
    loadBalancerSourceRanges: []
    # For LoadBalancer: the controller that provides it. Default: that of the cloud.
    loadBalancerClass: ""
  config: {}
  env: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  image: {}
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 1Gi }
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []

# The HTTP API of the full nodes; without any, of the sentries, or else of the validators. It has no authentication and no TLS.
rpc:
  # Keeps these pods ready, and so the API reachable, while no blocks arrive. A pod that is syncing stays unready.
  readyWhileHalted: false
  service:
    type: ClusterIP
    annotations: {}
    # For NodePort and LoadBalancer. Default: a free port.
    nodePort: 0
    # Local keeps the addresses of clients. Default: Cluster.
    externalTrafficPolicy: ""
    # For LoadBalancer: the networks that may connect, such as [203.0.113.0/24]. Default: all.
    loadBalancerSourceRanges: []
    # For LoadBalancer: the controller that provides it. Default: that of the cloud.
    loadBalancerClass: ""
    # ClientIP or None. Default: ClientIP, but None for a LoadBalancer, because AWS refuses anything else.
    sessionAffinity: ""
    # Sends clients to every pod, even one that is starting, syncing or in maintenance.
    publishNotReadyAddresses: false

persistence:
  # Default: the cluster's default class.
  storageClass: ""
  # Use ReadWriteOnce only if the storage class lacks ReadWriteOncePod.
  accessMode: ReadWriteOncePod

# The embedded database needs a user that the image knows. Another runAsUser needs databaseSecret.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# Lets a drain evict one pod of each role at a time.
podDisruptionBudget:
  enabled: true

monitoring:
  # Needs the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
  # A PrometheusRule with the alerts of docs/operate/monitoring.md. It is rendered only with the ServiceMonitor.
  alerts:
    enabled: true
    # Default: those of the ServiceMonitor.
    labels: {}
    # Alerts to leave out, such as [PotorooNoPeers].
    disabled: []
  # ConfigMaps for the dashboard sidecar of Grafana's chart.
  dashboards:
    enabled: false
    labels:
      grafana_dashboard: "1"
