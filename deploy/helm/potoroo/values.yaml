# The defaults create a DevNet: four validators, a full node, a servicer and a gateway.
# docs/operate/kubernetes.md has examples. The comments below become docs/reference/chart.md.

# If false, nothing is rendered. A parent chart can use it as the condition of this one.
enabled: true

# Prefix of all names, at most 38 characters. Default: the release name, followed by -potoroo unless it contains that.
fullnameOverride: ""

image:
  # The image of all pods. None is published, so build it with `npm run release`.
  repository: potoroo
  # Default: the chart's appVersion.
  tag: ""
  # As in a pod.
  pullPolicy: IfNotPresent
# As in a pod.
imagePullSecrets: []

# A new network, whose keys and genesis a Job creates. Disable it to join an existing network.
# The keys are not encrypted. They are in the Secrets `potoroo-validator-N`, `potoroo-servicer-N`, `potoroo-gateway` and
# `potoroo-owner`, and the genesis file is in the ConfigMap `potoroo-genesis`. Argo CD never prunes these.
devnet:
  # If false, set `network`.
  enabled: true
  # The number of validators. Those that you add later follow the chain until you stake them. Unstake validators before
  # you lower it, or the chain may lose its quorum.
  validators: 4
  # The number of servicers. They and their services are staked only by the first installation.
  servicers: 1
  # The numbers of the validators that are hidden behind sentries, such as [4].
  hiddenValidators: []
  # The ID of the network. Default: devnet- and 8 random hex digits.
  # Applies only to the first installation.
  chainId: ""
  # Addresses that get 100 million POKT each.
  # Applies only to the first installation.
  accounts: []
  # Entries of the genesis file, such as {block_interval_ms: 1000, params: {blocks_per_session: 20}}.
  # Applies only to the first installation.
  genesis: {}

# An existing network. Set exactly one of genesis, genesisConfigMap and genesisFrom.
network:
  # The text of the genesis file: --set-file network.genesis=genesis.json
  genesis: ""
  # A ConfigMap with the entry genesis.json.
  genesisConfigMap: ""
  # The URL of a node's API, for a genesis file above 1 MB. Needs genesisHash.
  # Each node downloads the file once, together with any state file that it names.
  genesisFrom: ""
  # The SHA-256 of the genesis file.
  genesisHash: ""
  # Peers to dial, as host:port or multiaddrs.
  peers: []

# Keys of config.json for all pods (docs/reference/config.md). The `config` of a role overrides them.
# A node on a new volume prunes old blocks, unless database.retention is set. The first validator of a new network, an
# existing archive and a restored backup are never pruned. Neither is a node with an external database, one whose
# `database.start_from` is `genesis`, or one whose configured retention you have removed.
# The supervisor's memory limits follow resources.limits.memory.
# The keys are stored in a ConfigMap, so pass secrets through `env`. Except on a DevNet, the web page and the
# diagnostics are off unless you set `rpc.page`. To open the page under a name with dots, add its origin to
# `rpc.cors_origins`.
config: {}

# The names of StatefulSets whose pods start with their node stopped, such as [alice].
# To stop the node of a running pod: `kubectl annotate pod alice-0 potoroo.dev/maintenance=true`.
# Unlike that annotation, this value survives the deletion or eviction of a pod. It takes effect when the pod is
# replaced, so upgrade without `--wait`, and delete a pod that the upgrade leaves running.
# A pod in maintenance is not ready, and the alert `PotorooDown` fires for it.
maintenance: []

# Each validator has a Service of its own name inside the cluster, with the ports 42069 for peers and 50832 for its API.
# Its peer port is public only if its key has a `service`.
validator:
  # If false, this role is left out.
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
  # Each pod gets a schema, such as `alice_0` for `alice-0`, so pods of the same name in different namespaces need
  # different databases. A node still needs its volume. The server needs TLS, unless the URL sets `sslmode`. For a private
  # issuer, add the entry `ca.crt`, and put `sslrootcert=/etc/potoroo/database/ca.crt` in the URL.
  databaseSecret: ""
  # The size of each volume. An upgrade cannot change it: to grow a volume, edit its claim.
  # On 10 GiB, a node that prunes keeps eleven days of an idle chain, in about 4 GB.
  storage: 10Gi
  # Default: persistence.storageClass.
  # An upgrade cannot change it.
  storageClass: ""
  # Keys of config.json for this role.
  config: {}
  # Environment variables, such as POTOROO_… settings that come from a Secret.
  # If you set a proxy here, add `svc` to `NO_PROXY`.
  env: []
  # For certificates, and for secrets that `POTOROO_…__FILE` variables name.
  extraVolumes: []
  # Where the main container mounts them.
  extraVolumeMounts: []
  # Further containers of each pod. The volume `home` has the data and the keys.
  extraContainers: []
  # Further init containers. They run before that of the chart.
  extraInitContainers: []
  # Overrides fields of the top-level image, such as the tag.
  # Use it to try a release on full nodes first.
  image: {}
  # Raise the memory limit as the state grows. Each actor may use a quarter of it for its heap and half for buffers,
  # both at most 1,024 MiB, so that one that leaks is restarted before the kernel kills the pod. `max_buffered_bytes` of
  # a servicer or gateway is a fifth of the latter. `config` overrides these.
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 2Gi }
  # As in a pod.
  podAnnotations: {}
  # As in a pod.
  podLabels: {}
  # As in a pod. Give validators a high priority, so that they are evicted last.
  priorityClassName: ""
  # As in a pod.
  nodeSelector: {}
  # As in a pod.
  tolerations: []
  # Default: prefer a different machine for each pod of the role.
  affinity: {}
  # One without a labelSelector counts the pods of the role.
  topologySpreadConstraints: []

# The full nodes in front of hidden validators. None run unless validator.keys or devnet.hiddenValidators hides one.
# The sentries of the validator `NAME` have the Service `NAME-sentry`, with the ports 42069 and 50832.
# Only a hidden validator gets a NetworkPolicy, which leaves its metrics open.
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
  # The number of full nodes.
  replicas: 1
  # Where peers outside the cluster reach each pod, such as "node-{index}.example.org:42069". {index} is 0 for the first.
  announce: ""
  # Creates a Service for the peer port of each pod, with any field of rpc.service, such as {type: LoadBalancer}.
  # They are named `potoroo-full-node-0-p2p` and so on, and get consecutive node ports. Without them, a full node only
  # dials out of the cluster.
  service: {}
  # Fills new volumes from another full node's, so that they need not sync from the start. Each pod gets its own identity.
  # Either `{kind: PersistentVolumeClaim, name: home-potoroo-full-node-0}`
  # or `{kind: VolumeSnapshot, apiGroup: snapshot.storage.k8s.io, name: nightly}`.
  # `storage` must be at least the size of the source. If the storage driver cannot clone, copy the files of a stopped
  # full node to the volume `home`, for example in one of `extraInitContainers`.
  # Remove this value when the new pods are ready.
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

# Each servicer has a Service of its own name, with the port 8900 for relays.
servicer:
  enabled: true
  # Your own servicers, on an existing network. Each gets a StatefulSet and a Service with the name of its Secret.
  # - {secret: bob, encrypted: false, service: {type: LoadBalancer}}
  keys: []
  storage: 2Gi
  storageClass: ""
  # The pod is ready while this service can be relayed. Default: all of them.
  # Name the most important one, or a single dead backend takes the pod out of its Service.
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

# The gateways share the Service `potoroo-gateway`, with the port 8800. They keep no data.
gateway:
  enabled: true
  # On an existing network, a gateway runs only if key.secret is set.
  replicas: 1
  key:
    # A Secret with the entry key.json.
    secret: ""
    # Whether that Secret also has the entry password.
    encrypted: false
  # The pod is ready while this service can be relayed. Default: all of them.
  readinessService: ""
  service:
    # The type of the Service.
    type: ClusterIP
    # As in a Service.
    annotations: {}
    # For NodePort and LoadBalancer. Default: a free port.
    nodePort: 0
    # Local keeps the addresses of clients. Default: Cluster.
    externalTrafficPolicy: ""
    # For LoadBalancer: the networks that may connect, such as [203.0.113.0/24]. Default: all.
    loadBalancerSourceRanges: []
    # For LoadBalancer: the controller that provides it. Default: that of the cloud.
    loadBalancerClass: ""
  # Keys of config.json. Except on a DevNet, servicers inside the cluster must be in
  # `gateway.allowed_private_addresses`.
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
# Its Service is `potoroo-rpc`, with the port 50832. The chart has no Ingress.
# The notes on load balancers come from the providers' documentation and source code, and were not tested on a cloud.
rpc:
  # Keeps these pods ready, and so the API reachable, while no blocks arrive. A pod that is syncing stays unready.
  # So does one in maintenance or without its database. A node cannot tell a halt from being cut off, so clients may get
  # old data. Changing this value replaces the pods.
  readyWhileHalted: false
  service:
    # The type of the Service. Run a full node before you expose it: no value exposes the API of a validator while there
    # is one.
    type: ClusterIP
    # As in a Service. For sentries and full nodes, `{index}` is the number of the pod, as in `azure-pip-name:
    # "node-{index}"`. The annotations that begin with `aws-` or `azure-` need the prefix `service.beta.kubernetes.io/`.
    # With the AWS Load Balancer Controller, a load balancer is internal unless you set
    # `aws-load-balancer-scheme: internet-facing`. `aws-load-balancer-eip-allocations` gives it a fixed address.
    # On Google Cloud, it is public unless you set `networking.gke.io/load-balancer-type: Internal`.
    # `networking.gke.io/load-balancer-ip-addresses` gives it a fixed address, for which a public one also needs
    # `cloud.google.com/l4-rbs: enabled`.
    # On Azure, it is public unless you set `azure-load-balancer-internal: "true"`.
    # `azure-pip-name` gives it a fixed address.
    annotations: {}
    # For NodePort and LoadBalancer. Default: a free port.
    nodePort: 0
    # Local keeps the addresses of clients. Default: Cluster.
    externalTrafficPolicy: ""
    # For LoadBalancer: the networks that may connect, such as [203.0.113.0/24]. Default: all.
    # Azure refuses it together with the annotation `azure-allowed-ip-ranges`, and so does the chart.
    loadBalancerSourceRanges: []
    # For LoadBalancer: the controller that provides it. Default: that of the cloud.
    # To change it, delete the Service first.
    loadBalancerClass: ""
    # ClientIP or None. Default: ClientIP, but None for a LoadBalancer, because AWS refuses anything else.
    # With None, a client that reconnects may reach a node that is a block behind. On Google Cloud and Azure, set
    # ClientIP, and `externalTrafficPolicy: Local`.
    sessionAffinity: ""
    # Sends clients to every pod, even one that is starting, syncing or in maintenance.
    # Setting it restarts nothing, so it suits a halt that has already begun.
    publishNotReadyAddresses: false

# The volumes of all roles. An upgrade cannot change these values.
# **Argo CD can prune the claim of a workload that you remove.** To keep its data, first annotate the claim with
# `argocd.argoproj.io/sync-options=Prune=false`.
persistence:
  # Default: the cluster's default class.
  # A validator's file system must keep inode numbers, as block storage and local disks do.
  storageClass: ""
  # Use ReadWriteOnce only if the storage class lacks ReadWriteOncePod.
  # Claims that stay pending are a sign of that.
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
  # Creates the budgets.
  enabled: true

monitoring:
  # Needs the Prometheus Operator.
  serviceMonitor:
    # Each target is named after its pod, and the label `service` is left to the relay services.
    enabled: false
    # The time between scrapes.
    interval: 15s
    # The labels by which your Prometheus selects it.
    labels: {}
  # A PrometheusRule with the alerts of docs/reference/alerts.md. It is rendered only with the ServiceMonitor.
  alerts:
    # They are limited to the namespace of the release. Turn them off if you load `potoroo.rules.yml` yourself.
    enabled: true
    # Default: those of the ServiceMonitor.
    labels: {}
    # Alerts to leave out, such as [PotorooNoPeers].
    disabled: []
  # ConfigMaps for the dashboard sidecar of Grafana's chart.
  dashboards:
    # Creates them.
    enabled: false
    # The labels that the sidecar looks for.
    labels:
      grafana_dashboard: "1"
