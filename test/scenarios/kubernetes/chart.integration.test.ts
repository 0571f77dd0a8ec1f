import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { parseConfig } from '#config/load.ts';
import { nodeConfig } from '#operator/core/objects.ts';
import { podTemplate } from '#operator/core/pod-template.ts';
import { exampleNetwork } from '#operator/testing/example-network.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { CACHE } from '#test/support/cache.ts';
import { findProgram } from '#test/support/programs.ts';
import type { Container } from './harness/objects.ts';
import { CHART } from './scenarios/chart-values.ts';

/** What the chart renders. These tests need Helm, but no control plane. */

const HELM = findProgram('helm') ?? join(CACHE, 'programs/bin/helm');
const PROMTOOL = findProgram('promtool');
const JOINED = { devnet: { enabled: false }, network: { genesisConfigMap: 'genesis', peers: ['seed.example.org:1'] } };

type Labels = Readonly<Record<string, string>>;

interface PodTemplate {
  readonly metadata: { readonly labels: Labels; readonly annotations: Labels };
  readonly spec: {
    readonly containers: readonly Container[];
    readonly initContainers: readonly Container[];
    readonly topologySpreadConstraints: readonly { readonly labelSelector: { readonly matchLabels: Labels } }[];
  };
}

/** The fields that are checked, of any kind of object. */
interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels: Labels; readonly annotations: Labels };
  readonly data: Labels;
  readonly spec: {
    readonly selector: Labels;
    readonly ports: readonly { readonly nodePort?: number }[];
    readonly externalTrafficPolicy?: string;
    readonly sessionAffinity?: string;
    readonly loadBalancerSourceRanges?: readonly string[];
    readonly volumeClaimTemplates?: readonly { readonly spec: { readonly storageClassName: string } }[];
    readonly template: PodTemplate;
    readonly endpoints: readonly { readonly honorLabels: boolean }[];
  };
}

/** @param values an object, or the text of a values file */
function render(values: object | string) {
  const input = typeof values === 'string' ? values : JSON.stringify(values);
  const args = ['template', 'potoroo', CHART, '--namespace=ns', '--values=-'];
  const objects = parseAllDocuments(execFileSync(HELM, args, { input, encoding: 'utf8', stdio: 'pipe' }))
    .map((document): Rendered => document.toJS())
    .filter(Boolean);
  const find = (kind: string, name: string) => objects.find((one) => one.kind === kind && one.metadata.name === name)!;
  const workloads = objects.filter(({ kind }) => kind === 'StatefulSet' || kind === 'Deployment');
  const configOf = (role: string) => find('ConfigMap', `potoroo-${role}-config`).data['config.json']!;
  return { objects, find, workloads, configOf };
}

/** Replaces the names of objects, the container and the API's port. Each release has fixed its own. */
function withoutNames({ spec }: PodTemplate): unknown {
  const text = JSON.stringify(spec, (key, value) => {
    if (key === 'matchLabels' || key === 'secretName' || key === 'configMap') return 'of the release';
    // The chart's comes from a claim template.
    if (key === 'volumes') return value.filter(({ name }: { name: string }) => name !== 'home');
    if (key === 'ports') return value.map(({ containerPort }: { containerPort: number }) => containerPort).sort();
    if (key === 'port' && value === 'rpc') return 'http';
    return key === 'name' && value === 'node' ? 'potoroo' : value;
  });
  return JSON.parse(text);
}

describe('the Helm chart', {
  skip: !existsSync(HELM) && 'Helm is missing: .ci/install-programs --all installs it',
}, () => {
  test("gives a validator the operator's pod and configuration", () => {
    const settings = {
      priorityClassName: 'high',
      podLabels: { team: 'chain' },
      podAnnotations: { 'example.org/team': 'chain' },
      nodeSelector: { disk: 'ssd' },
      tolerations: [{ key: 'dedicated', operator: 'Exists' }],
    };
    const imagePullSecrets = [{ name: 'registry' }];
    for (const memory of ['2Gi', '1.5G', 900_000_000, '1e9', '64Gi', '200000Ki']) {
      const resources = { requests: { cpu: '1', memory }, limits: { memory } };
      const env = [{ name: 'POTOROO_LOG__LEVEL', value: 'warn' }];
      const validator = { ...settings, resources, env, keys: [{ secret: 'alice' }] };
      const { find, configOf } = render({ ...JOINED, image: { tag: '10.5.0' }, imagePullSecrets, validator });
      const network = exampleNetwork({
        ...settings,
        resources,
        imagePullSecrets,
        image: 'potoroo:10.5.0',
        env: { POTOROO_LOG__LEVEL: 'warn' },
      });
      const pods = [find('StatefulSet', 'alice').spec.template, podTemplate(network, 1) as PodTemplate];
      assert.deepEqual(withoutNames(pods[0]!), withoutNames(pods[1]!));
      for (const { metadata } of pods) {
        assert.deepEqual([metadata.labels.team, metadata.annotations['example.org/team']], ['chain', 'chain']);
      }
      // The chart serves the page only on a DevNet.
      const [ours, theirs] = [configOf('validator'), nodeConfig(network)].map((text) => {
        const config = parseConfig(text);
        return { ...config, p2p: { ...config.p2p, peers: [] }, rpc: { ...config.rpc, page: false } };
      });
      assert.deepEqual(ours, theirs);
    }
  });

  test('probes every role on a port that no public Service has', () => {
    const probesOf = (values: object) =>
      render(values).workloads.map(({ spec }) => {
        const { startupProbe, livenessProbe, readinessProbe } = spec.template.spec.containers[0]!;
        return [startupProbe, livenessProbe, readinessProbe]
          .map((one) => `${one!.httpGet!.port}${one!.httpGet!.path}`)
          .join(' ');
      });
    const values = { devnet: { hiddenValidators: [1] }, gateway: { readinessService: '0021' } };
    const live = 'metrics/health metrics/health';
    assert.deepEqual(
      new Set(probesOf(values)),
      new Set([`${live} metrics/health?ready`, `${live} metrics/health?ready=0021`]),
    );
  });

  test('sends API clients to validators only if the release has no other node', () => {
    const targetOf = (values: object) =>
      render(values).find('Service', 'potoroo-rpc').spec.selector['app.kubernetes.io/component'];
    const [hidden, none] = [{ devnet: { hiddenValidators: [1] } }, { fullNode: { enabled: false } }];
    const cases = [{}, hidden, { maintenance: ['potoroo-full-node'] }, { ...hidden, ...none }, none];
    assert.deepEqual(cases.map(targetOf), ['full-node', 'full-node', 'full-node', 'sentry', 'validator']);
  });

  test("fits the supervisor's limits into the pod's, and the buffers into those", () => {
    const { configOf } = render({ fullNode: { config: { supervision: { max_heap_mb: 700 } } } });
    const limitsOf = (role: string) => {
      const { max_heap_mb, max_external_mb } = parseConfig(configOf(role)).supervision;
      return [max_heap_mb, max_external_mb];
    };
    assert.deepEqual(['validator', 'full-node', 'servicer', 'gateway'].map(limitsOf), [
      [512, 1_024],
      [700, 1_024],
      [256, 512],
      [256, 512],
    ]);
    const { max_buffered_bytes, cache_bytes, max_answer_bytes } = parseConfig(configOf('gateway')).gateway;
    assert.ok(3 * max_buffered_bytes + cache_bytes < 512 * 2 ** 20 && max_buffered_bytes > max_answer_bytes);
    assert.doesNotMatch(render({ validator: { resources: { limits: null } } }).configOf('validator'), /supervision/);
  });

  test('leaves out what is not enabled, and marks only the named nodes for maintenance', () => {
    assert.deepEqual(render({ enabled: false, monitoring: { serviceMonitor: { enabled: true } } }).objects, []);
    const off = { enabled: false };
    const values = {
      devnet: { validators: 2 },
      fullNode: off,
      servicer: off,
      gateway: off,
      maintenance: ['potoroo-validator-2'],
    };
    assert.deepEqual(
      render(values).workloads.map(({ metadata, spec }) => [
        metadata.name,
        spec.template.metadata.annotations['potoroo.dev/maintenance'],
      ]),
      [
        ['potoroo-validator-1', undefined],
        ['potoroo-validator-2', 'true'],
      ],
    );
    const { workloads } = render({ ...JOINED, validator: { ...off, keys: [{ secret: 'alice' }] } });
    assert.deepEqual(
      workloads.map(({ metadata }) => metadata.name),
      ['potoroo-full-node'],
    );
  });

  test('gives each sentry a node port of its own', () => {
    const service = { type: 'NodePort', nodePort: 30_000, externalTrafficPolicy: 'Local' };
    const keys = [{ secret: 'alice', address: 'ab'.repeat(20), sentries: { enabled: true, service } }];
    const { find } = render({ ...JOINED, validator: { keys } });
    const specs = [0, 1].map((index) => find('Service', `alice-sentry-${index}-p2p`).spec);
    assert.deepEqual(
      specs.map(({ ports, externalTrafficPolicy }) => [ports[0]!.nodePort, externalTrafficPolicy]),
      [
        [30_000, 'Local'],
        [30_001, 'Local'],
      ],
    );
  });

  test('gives the API session affinity, except on a load balancer, where AWS refuses it', () => {
    const services = [{}, { type: 'LoadBalancer' }, { type: 'LoadBalancer', sessionAffinity: 'ClientIP' }];
    const affinityOf = (service: object) =>
      render({ rpc: { service } }).find('Service', 'potoroo-rpc').spec.sessionAffinity;
    assert.deepEqual(services.map(affinityOf), ['ClientIP', 'None', 'ClientIP']);
  });

  test('gives each full node a peer Service and an address, and only the added ones a cloned volume', () => {
    const loadBalancerSourceRanges = ['203.0.113.0/24'];
    const { find, objects } = render({
      fullNode: {
        replicas: 3,
        announce: 'node-{index}.example.org:1',
        service: { type: 'LoadBalancer', loadBalancerSourceRanges, annotations: { address: 'ip-{index}' } },
        dataSource: { kind: 'PersistentVolumeClaim', name: 'home-potoroo-full-node-0' },
        dataSourceStartIndex: 1,
      },
    });
    const { metadata, spec } = find('Service', 'potoroo-full-node-2-p2p');
    assert.equal(spec.selector['statefulset.kubernetes.io/pod-name'], 'potoroo-full-node-2');
    assert.deepEqual([metadata.annotations.address, spec.loadBalancerSourceRanges], ['ip-2', loadBalancerSourceRanges]);
    const { env } = find('StatefulSet', 'potoroo-full-node').spec.template.spec.containers[0]!;
    assert.match(JSON.stringify(env), /"POD_INDEX".*dns\/node-\$\(POD_INDEX\)\.example/);
    const claims = objects.filter(({ kind }) => kind === 'PersistentVolumeClaim').map((one) => one.metadata.name);
    assert.deepEqual(claims, ['home-potoroo-full-node-1', 'home-potoroo-full-node-2']);
  });

  test("applies a role's image, storage class, containers, spread and readiness to that role only", () => {
    const { find } = render({
      image: { repository: 'ours', tag: 'last' },
      persistence: { storageClass: 'fast' },
      rpc: { readyWhileHalted: true },
      fullNode: {
        image: { tag: 'next' },
        storageClass: 'large',
        extraInitContainers: [{ name: 'copy', image: 'copy' }],
        extraContainers: [{ name: 'proxy', image: 'proxy' }],
        topologySpreadConstraints: [{ maxSkew: 1, topologyKey: 'zone', whenUnsatisfiable: 'DoNotSchedule' }],
      },
    });
    const summarize = (name: string) => {
      const { template, volumeClaimTemplates } = find('StatefulSet', name).spec;
      const { initContainers, containers, topologySpreadConstraints } = template.spec;
      return [
        [...initContainers, ...containers].map(({ image }) => image).join(' '),
        volumeClaimTemplates![0]!.spec.storageClassName,
        containers[0]!.readinessProbe!.httpGet!.path,
        topologySpreadConstraints?.[0]?.labelSelector.matchLabels['app.kubernetes.io/component'],
      ];
    };
    assert.deepEqual(['potoroo-full-node', 'potoroo-validator-1'].map(summarize), [
      ['copy ours:next ours:next proxy', 'large', '/health?ready=queries', 'full-node'],
      ['ours:last ours:last', 'fast', '/health?ready', undefined],
    ]);
  });

  test('says to quote a service ID that YAML has read as a number', () => {
    const cases = [
      ['servicer: { readinessService: 0021 }', 'servicer.readinessService'],
      ['gateway: { readinessService: 0000 }', 'gateway.readinessService'],
      ['gateway: { readinessService: 1234 }', 'gateway.readinessService'],
      [
        'servicer: { config: { servicer: { services: { 0021: { url: "http://geth" } } } } }',
        'servicer.config.servicer.services',
      ],
      ['config: { gateway: { services: { 0009: {} } } }', 'config.gateway.services'],
    ] as const;
    for (const [values, field] of cases)
      assert.throws(() => render(values), new RegExp(`${field} has the service ID.*quote them`));
  });

  test('alerts for each missing pod, and only for its own namespace', {
    skip: !PROMTOOL && 'promtool is missing',
  }, () => {
    const monitoring = {
      serviceMonitor: { enabled: true, labels: { release: 'metrics' } },
      alerts: { disabled: ['PotorooNoPeers'] },
    };
    const { find } = render({
      monitoring,
      devnet: { validators: 2 },
      fullNode: { replicas: 2 },
      gateway: { replicas: 2 },
    });
    const { metadata, spec } = find('PrometheusRule', 'potoroo');
    assert.equal(metadata.labels.release, 'metrics');
    assert.equal(find('ServiceMonitor', 'potoroo').spec.endpoints[0]!.honorLabels, true);
    const up = (pod: string, values: string, namespace = 'ns') => {
      const job = /servicer|gateway/.test(pod) ? 'potoroo-relays' : 'potoroo';
      return { series: `up{job="${job}", namespace="${namespace}", instance="potoroo-${pod}"}`, values };
    };
    const firing = (eval_time: string, ...alerts: (readonly [name: string, pod: string])[]) => ({
      expr: 'count by (alertname, namespace, instance) (ALERTS{alertstate="firing"})',
      eval_time,
      exp_samples: alerts.map(([name, pod]) => ({
        labels: `{alertname="${name}", namespace="ns", instance="potoroo-${pod}"}`,
        value: 1,
      })),
    });
    const lost = ['validator-2-0', 'full-node-1', 'servicer-1-0'];
    const input_series = [
      ...[...lost, 'gateway-5d4f-aaaaa'].map((pod) => up(pod, '1x10 stale')),
      ...['validator-1-0', 'gateway-5d4f-bbbbb'].map((pod) => up(pod, '1x30')),
      up('full-node-0', '1x10 0x20'),
      up('validator-2-0', '1x10 0x20', 'other'),
      { series: 'potoroo_p2p_peers_connected{namespace="ns", instance="potoroo-validator-1-0"}', values: '0x30' },
    ];
    const missing = [...lost, 'gateway'].map((pod) => ['PotorooPodMissing', pod] as const);
    const promql_expr_test = [firing('9m'), firing('20m', ['PotorooDown', 'full-node-0'], ...missing)];
    const directory = temporaryDirectory();
    writeFileSync(join(directory, 'rules.yml'), JSON.stringify(spec));
    writeFileSync(
      join(directory, 'test.yml'),
      JSON.stringify({ rule_files: ['rules.yml'], tests: [{ interval: '1m', input_series, promql_expr_test }] }),
    );
    const { status, stdout, stderr } = spawnSync(PROMTOOL!, ['test', 'rules', 'test.yml'], {
      cwd: directory,
      encoding: 'utf8',
    });
    assert.equal(status, 0, stdout + stderr);
  });
});
