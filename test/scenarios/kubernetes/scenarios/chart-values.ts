import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { ROOT, readPage } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { type Cluster, WAIT_MS } from '../harness/cluster.ts';

/** Values for the chart, and the checks of it that start no pod. */

export const CHART = join(ROOT, 'deploy/helm/potoroo');

/** Makes Helm wait until the pods are ready. */
export const HELM_WAIT = ['--wait', `--timeout=${WAIT_MS / 1_000}s`];

/** Pod Security only warns, so warnings fail. */
const STRICT_DRY_RUN = ['apply', '--dry-run=server', '--validate=strict', '--warnings-as-errors'];

const ADDRESS = 'ab'.repeat(20);
const EXPOSED = {
  type: 'LoadBalancer',
  externalTrafficPolicy: 'Local',
  annotations: { 'example.org/pool': 'public' },
  loadBalancerClass: 'example.org/balancer',
  loadBalancerSourceRanges: ['203.0.113.0/24'],
};
const SIDECAR = {
  image: 'tool:1',
  securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
};
const POD_SETTINGS = {
  env: [{ name: 'POTOROO_LOG__LEVEL', valueFrom: { configMapKeyRef: { name: 'settings', key: 'level' } } }],
  extraVolumes: [{ name: 'tls', secret: { secretName: 'tls' } }],
  extraVolumeMounts: [{ name: 'tls', mountPath: '/etc/tls' }],
  podAnnotations: { 'example.org/team': 'chain' },
  podLabels: { team: 'chain' },
  image: { pullPolicy: 'Never' },
  extraContainers: [{ ...SIDECAR, name: 'proxy' }],
  extraInitContainers: [{ ...SIDECAR, name: 'copy' }],
  topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'ScheduleAnyway' }],
  priorityClassName: 'high',
  nodeSelector: { disk: 'ssd' },
  tolerations: [{ key: 'dedicated', operator: 'Exists' }],
};
const JOINED = { devnet: { enabled: false }, network: { genesisConfigMap: 'genesis', peers: ['seed.example.org:1'] } };

const VALID: Readonly<Record<string, object>> = {
  defaults: {},
  'every setting of a DevNet': {
    fullnameOverride: 'n'.repeat(38),
    devnet: { validators: 10, servicers: 3, chainId: 'a', accounts: [ADDRESS], genesis: { params: { x: 1 } } },
    validator: POD_SETTINGS,
    fullNode: { replicas: 0 },
    maintenance: [`${'n'.repeat(38)}-validator-2`],
    podDisruptionBudget: { enabled: false },
  },
  'every setting of an existing network': {
    image: { repository: 'registry.example.org:5000/potoroo', tag: '1.2.3', pullPolicy: 'Always' },
    imagePullSecrets: [{ name: 'registry' }],
    devnet: { enabled: false },
    network: {
      genesis: '\uFEFF{\r\n}',
      genesisHash: 'A'.repeat(64),
      peers: ['seed.example.org:42069', '203.0.113.7:1', '[2001:db8::1]:2', '/dns4/seed.example.org/tcp/3'],
    },
    config: { log: { level: 'warn' } },
    validator: {
      ...POD_SETTINGS,
      keys: [{ secret: 'v'.repeat(52), encrypted: true, announce: 'v.example.org:42069', service: EXPOSED }],
      databaseSecret: 'database',
    },
    fullNode: { ...POD_SETTINGS, replicas: 3, databaseSecret: 'database', affinity: { podAffinity: {} } },
    servicer: {
      ...POD_SETTINGS,
      keys: [{ secret: 'servicer', encrypted: true, service: EXPOSED }],
      readinessService: '0021',
      config: { servicer: { services: { '0021': { url: 'http://geth:8545' } }, drain_timeout_ms: 100_000 } },
    },
    gateway: { ...POD_SETTINGS, replicas: 2, key: { secret: 'gateway', encrypted: true }, service: EXPOSED },
    rpc: { service: { type: 'NodePort', nodePort: 30_832, publishNotReadyAddresses: true } },
    persistence: { storageClass: 'fast', accessMode: 'ReadWriteOnce' },
    monitoring: { serviceMonitor: { enabled: true, labels: { release: 'metrics' } }, dashboards: { enabled: true } },
  },
};

export const claimOf = (pod: string) => ({ kind: 'PersistentVolumeClaim', name: `home-${pod}` });

/** Bad values, and the field and the fix that the error must name. */
const INVALID: readonly (readonly [object, RegExp])[] = [
  [{ devnet: { validators: 0 } }, /devnet.validators.*(want|equal to) 1/],
  [{ devnet: { validator: 4 } }, /devnet.*validator.* not allowed/],
  [{ image: { pullPolicy: 'Sometimes' } }, /image.pullPolicy.*IfNotPresent/],
  [{ image: { repository: 'potoroo:1.0' } }, /image.repository is "potoroo:1.0".*image.tag/],
  [{ fullNode: { config: { log: { level: 'loud' } } } }, /fullNode.config.log.level.*debug/],
  [{ config: { rpc: { port: 80 } } }, /config.rpc.port is set by the chart: remove it/],
  [{ validator: { config: { database: { url: 'postgresql://db' } } } }, /database.url.*validator.databaseSecret/],
  [{ validator: { storage: '10GB' } }, /validator.storage is "10GB": use a size such as 10Gi/],
  [{ fullnameOverride: 'n'.repeat(39) }, /fullnameOverride to set at most 38/],
  [{ devnet: { accounts: ['alice'] } }, /devnet.accounts\[0\] is "alice": use an address/],
  [{ validator: { keys: [{ secret: 'a' }] } }, /validator.keys is set.*devnet.enabled to false/],
  [{ devnet: { enabled: false } }, /set exactly one of network.genesis/],
  [{ ...JOINED, network: { genesisFrom: 'https://rpc.example.org' } }, /network.genesisHash is empty.*SHA-256/],
  [{ ...JOINED, network: { ...JOINED.network, peers: ['seed'] } }, /network.peers\[0\] is "seed": use host:port/],
  [
    { ...JOINED, validator: { keys: [{ secret: 'a' }, { secret: 'a' }] } },
    /validator.keys\[1\].secret.*key of its own/,
  ],
  [{ ...JOINED, servicer: { keys: [{ secret: 'a' }] } }, /servicer.config.servicer.services is empty: add a backend/],
  [{ rpc: { service: { nodePort: 30_000 } } }, /rpc.service.nodePort is set.*type to NodePort or LoadBalancer/],
  [{ validator: { podLabels: { 'app.kubernetes.io/component': 'full-node' } } }, /validator.podLabels has.*remove it/],
  [
    { fullNode: { service: { loadBalancerSourceRanges: ['10.0.0.0/8'] } } },
    /set fullNode.service.type to LoadBalancer/,
  ],
  [{ rpc: { service: { ...EXPOSED, loadBalancerSourceRanges: ['10.0.0.1'] } } }, /Ranges\[0\] is "10.0.0.1".*\/32/],
  [
    { rpc: { service: { ...EXPOSED, annotations: { 'service.beta.kubernetes.io/azure-allowed-ip-ranges': '' } } } },
    /rpc.service has both.*Azure refuses/,
  ],
  [{ fullNode: { image: { tag: '0.6.0' } } }, /image of full-node is too old/],
  [{ fullNode: { replicas: 2, announce: 'a.example.org:1' } }, /fullNode.announce.*put \{index\} in it/],
  [{ fullNode: { dataSource: { kind: 'VolumeSnapshot', name: 'a' } } }, /dataSource is not valid.*apiGroup/],
  [{ fullNode: { dataSource: claimOf('potoroo-full-node-0') } }, /clone of itself.*dataSourceStartIndex/],
  [{ fullNode: { dataSource: claimOf('potoroo-validator-1-0') } }, /could then sign twice/],
  [{ validator: { enabled: false } }, /a DevNet needs its validators/],
  [{ maintenance: ['alice'] }, /maintenance has "alice".*potoroo-validator-1, /],
  [{ monitoring: { serviceMonitor: { enabled: true }, alerts: { disabled: ['NoPeers'] } } }, /disabled has "NoPeers"/],
];

/** Stands in for the Prometheus Operator's definitions. They accept any content. */
const MONITORING_CRDS = ['ServiceMonitor', 'PrometheusRule'].map((kind) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: `${kind.toLowerCase()}s.monitoring.coreos.com` },
  spec: {
    group: 'monitoring.coreos.com',
    scope: 'Namespaced',
    names: { kind, plural: `${kind.toLowerCase()}s` },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
}));

export async function valuesScenario(cluster: Cluster): Promise<void> {
  const namespace = 'dry-run';
  await cluster.createNamespace(namespace);
  await step("the benchmark's Job and volume pass a strict dry run", () =>
    cluster.kubectl([...STRICT_DRY_RUN, '-n', namespace, '-f', join(ROOT, 'deploy/kubernetes')]),
  );
  await step('lint, and a strict dry run on the server', () => checkValidValues(cluster, namespace));
  await step('bad values are rejected with the field and the fix', () => checkInvalidValues(cluster));
}

/** Writes the values to a file, and returns the option that passes it to Helm. */
export function valuesOption({ directory }: Cluster, values: object): string {
  const file = join(directory, `values-${randomUUID()}.json`);
  writeFileSync(file, JSON.stringify(values));
  return `--values=${file}`;
}

/** The chart's examples in the manual. Each builds on those before it. */
function documentedValues(): object[] {
  const chartSections = ['docs/operate/kubernetes.md', 'docs/reference/kubernetes.md']
    .map((page) => readPage(page).split('\n## The operator\n')[0]!)
    .join('\n');
  const examples = [...chartSections.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text]) => parse(text!));
  assert.ok(examples.length > 0);
  return examples.map((_, index) => Object.assign({}, ...examples.slice(0, index + 1)));
}

/** Lints the chart and has the API server validate what it renders. */
async function checkValidValues(cluster: Cluster, namespace: string): Promise<void> {
  const apply = [...STRICT_DRY_RUN, '-n', namespace, '-f', '-'];
  for (const crd of MONITORING_CRDS) {
    await cluster.kubectl(['apply', '-f', '-'], JSON.stringify(crd));
    await cluster.kubectl(['wait', '--for=condition=Established', `crd/${crd.metadata.name}`]);
  }
  let rendered = '';
  for (const values of [...documentedValues(), ...Object.values(VALID)]) {
    const option = valuesOption(cluster, values);
    await cluster.helm(['lint', '--strict', CHART, option]);
    rendered = await cluster.helm(['template', 'potoroo', CHART, '-n', namespace, option]);
    await cluster.kubectl(apply, rendered);
  }
  for (const peer of ['/dns/seed.example.org/tcp/42069', '/ip4/203.0.113.7/tcp/1', '/ip6/2001:db8::1/tcp/2']) {
    assert.ok(rendered.includes(`"${peer}"`), peer);
  }
  assert.match(rendered, /potoroo-network\.json: /);
  // The dry run does notice a misspelt field and a privileged pod.
  await assert.rejects(cluster.kubectl(apply, rendered.replace('livenessProbe', 'livenesProbe')), /livenesProbe/);
  await assert.rejects(cluster.kubectl(apply, rendered.replace('drop: [ALL]', 'drop: []')), /PodSecurity/);
}

async function checkInvalidValues(cluster: Cluster): Promise<void> {
  for (const [values, message] of INVALID) {
    await assert.rejects(cluster.helm(['template', 'potoroo', CHART, valuesOption(cluster, values)]), message);
  }
}
