import assert from 'node:assert/strict';
import { parseAllDocuments } from 'yaml';
import type { Health } from '#api/routes/node.ts';
import { until } from '#test/support/command.ts';
import { fetchJson } from '#test/support/http.ts';
import { step } from '#test/support/step.ts';
import { type Cluster, RPC_PORT, WAIT_MS } from '../harness/cluster.ts';
import { CHART, HELM_WAIT, valuesOption } from './chart-values.ts';

const NAMESPACE = 'hidden';
const HIDDEN = 'potoroo-validator-2';
const ADDRESS = 'AB'.repeat(20);
const SENTRIES = { enabled: true, announce: 'sentry-{index}.example.org:42069', service: { type: 'LoadBalancer' } };
const ALICE = { secret: 'alice', address: ADDRESS, sentries: SENTRIES };

/** An existing network with these validators. */
function joined(...keys: object[]): object {
  return { devnet: { enabled: false }, network: { genesisConfigMap: 'genesis' }, validator: { keys } };
}

/** Bad values, and the field and the fix that the error must name. */
const INVALID: readonly (readonly [object, RegExp])[] = [
  [joined({ secret: 'alice', sentries: SENTRIES }), /keys\[0\].address is empty.*keys show/],
  [joined({ ...ALICE, address: 'alice' }), /keys\[0\].address is "alice": use an address/],
  [joined({ ...ALICE, announce: 'a.example.org:1' }), /announce would expose.*sentries.announce/],
  [joined({ ...ALICE, service: { type: 'NodePort' } }), /service would expose.*sentries.service/],
  [joined({ ...ALICE, sentries: { ...SENTRIES, announce: 'a.example.org:1' } }), /put \{index\} in it/],
  [joined({ ...ALICE, sentries: { ...SENTRIES, announce: 'a-{index}' } }), /sentries.announce is .*use host:port/],
  [joined({ ...ALICE, secret: 'a'.repeat(46) }), /at most 45 characters/],
  [joined(ALICE, { secret: 'alice-sentry' }), /alice-sentry is the name of the sentries of alice/],
  [{ ...joined(ALICE), sentry: { replicas: 5 } }, /sentry.replicas.*4/],
  [{ ...joined(ALICE), config: { p2p: { private_peers: [ADDRESS] } } }, /p2p.private_peers of a sentry is set by/],
  [{ ...joined(ALICE), devnet: { enabled: false, hiddenValidators: [1] } }, /use validator.keys\[\].sentries/],
  [{ devnet: { hiddenValidators: [5] } }, /hiddenValidators has 5: use numbers from 1 to devnet.validators/],
];

type Labels = Readonly<Record<string, string>>;

/** The fields that are checked, of any kind of object. */
interface Rendered {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data: Readonly<Record<string, string>>;
  readonly spec: {
    readonly selector: Labels;
    readonly podSelector: { readonly matchLabels: Labels };
    readonly ingress: unknown;
    readonly template: {
      readonly metadata: { readonly labels: Labels };
      readonly spec: { readonly containers: readonly { readonly env: readonly { name: string; value?: string }[] }[] };
    };
  };
}

export async function sentriesScenario(cluster: Cluster, isLong: boolean): Promise<void> {
  await step('a hidden validator is rendered with its sentries and its policy', () => checkRendered(cluster));
  await step('bad sentry values are rejected with the field and the fix', async () => {
    for (const [values, message] of INVALID) await assert.rejects(render(cluster, values), message);
  });
  if (!isLong) return;
  await step('a DevNet that needs the votes of a hidden validator survives a sentry', () => checkDevnet(cluster));
}

async function render(cluster: Cluster, values: object): Promise<Rendered[]> {
  const text = await cluster.helm(['template', 'potoroo', CHART, '-n', NAMESPACE, valuesOption(cluster, values)]);
  return parseAllDocuments(text).map((document) => document.toJS());
}

async function checkRendered(cluster: Cluster): Promise<void> {
  const objects = await render(cluster, joined(ALICE, { secret: 'bob' }));
  const find = (kind: string, name: string) => objects.find((one) => one.kind === kind && one.metadata.name === name)!;
  const podOf = (name: string) => find('StatefulSet', name).spec.template;
  const setting = (name: string, key: string) =>
    podOf(name).spec.containers[0]!.env.find((variable) => variable.name === `POTOROO_P2P__${key}`)?.value;

  const sentries = [0, 1].map((index) => `/dns/alice-sentry-${index}.alice-sentry.${NAMESPACE}.svc/tcp/42069`);
  assert.deepEqual([setting('alice', 'SENTRIES'), setting('alice', 'PEERS')], [JSON.stringify(sentries), '[]']);
  assert.equal(setting('bob', 'SENTRIES'), undefined);
  assert.equal(setting('alice-sentry', 'PRIVATE_PEERS__0'), ADDRESS.toLowerCase());
  assert.equal(setting('alice-sentry', 'ANNOUNCE'), '["/dns/sentry-$(POD_INDEX).example.org/tcp/42069"]');
  for (const role of ['validator', 'sentry', 'full-node']) {
    const { p2p } = JSON.parse(find('ConfigMap', `potoroo-${role}-config`).data['config.json']!);
    assert.deepEqual(p2p.peers, [...sentries, `/dns/bob.${NAMESPACE}.svc/tcp/42069`]);
  }
  const { selector } = find('Service', 'alice-sentry-1-p2p').spec;
  assert.equal(selector['statefulset.kubernetes.io/pod-name'], 'alice-sentry-1');

  const policies = objects.filter(({ kind }) => kind === 'NetworkPolicy').map(({ spec }) => spec);
  assert.equal(policies.length, 1);
  assert.deepEqual(policies[0]!.podSelector.matchLabels, podOf('alice').metadata.labels);
  assert.deepEqual(policies[0]!.ingress, [
    { from: [{ podSelector: { matchLabels: podOf('alice-sentry').metadata.labels } }], ports: [{ port: 'p2p' }] },
    { ports: [{ port: 'metrics' }] },
  ]);
  assert.doesNotMatch(JSON.stringify(await render(cluster, {})), /sentr|NetworkPolicy/i);
}

/** With two validators, every block needs the votes of both. */
async function checkDevnet(cluster: Cluster): Promise<void> {
  const { kubelet } = cluster;
  const devnet = { validators: 2, hiddenValidators: [2], servicers: 0 };
  const values = valuesOption(cluster, { devnet, fullNode: { replicas: 0 }, gateway: { replicas: 0 } });
  await cluster.createNamespace(NAMESPACE);
  await cluster.helm(['install', 'potoroo', CHART, '-n', NAMESPACE, values, ...HELM_WAIT]);
  const health = (pod: string) => fetchJson<Health>(`${kubelet.url(NAMESPACE, pod, RPC_PORT)}/v1/health`);
  const advances = async (): Promise<void> => {
    const goal = (await health(`${HIDDEN}-0`)).height + 3;
    await until(`height ${goal}`, async () => (await health(`${HIDDEN}-0`)).height >= goal, WAIT_MS);
  };
  await advances();
  for (const pod of [`${HIDDEN}-0`, 'potoroo-validator-1-0']) {
    await until(`the two sentries as the only peers of ${pod}`, async () => (await health(pod)).peers === 2);
  }
  await cluster.kubectl(['scale', `statefulset/${HIDDEN}-sentry`, '-n', NAMESPACE, '--replicas=1']);
  await until('the end of a sentry', async () => (await health(`${HIDDEN}-0`)).peers === 1, WAIT_MS);
  await advances();
  await cluster.deleteNamespace(NAMESPACE);
}
