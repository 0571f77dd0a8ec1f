import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { DEFAULT_ADDRESS_PREFIX, toBech32 } from '#chain/encoding/address-text.ts';
import { Client } from '#sdk/client.ts';
import { outputOf, pauseBetweenPolls, potorooOrThrow, until } from '#test/support/command.ts';
import { codeBlocks, ROOT, readPage } from '#test/support/pages.ts';
import { step } from '#test/support/step.ts';
import { type Cluster, RPC_PORT } from '../harness/cluster.ts';
import type { RunningPod } from '../harness/kubelet.ts';
import { CHART, valuesOption } from './chart-values.ts';
import { annotateMaintenance } from './maintenance.ts';
import { checkOutage } from './operator-outage.ts';
import { checkInvalidResources } from './operator-resources.ts';

const NAMESPACE = 'operated';
/** The name of the resource in the manual. */
const NAME = 'devnet';
const RESOURCE = `/apis/potoroo.dev/v1alpha1/namespaces/${NAMESPACE}/potoroonetworks/${NAME}`;
const WAIT_MS = 300_000;
const WATCH_MS = 100;
const REASON_POLL_MS = 400;
/** Far above any round timeout that a running chain reaches, even on a busy machine. */
const HALT_MS = 30_000;

interface Network {
  readonly metadata: { readonly generation: number };
  readonly status?: {
    readonly observedGeneration: number;
    readonly conditions: readonly { type: string; status: string; reason: string; message: string }[];
    readonly journal: { readonly height: number };
    readonly treasury: string;
    readonly validators: readonly { name: string; address: string; state: string; image: string }[];
  };
}

export async function operatorScenario(cluster: Cluster, isLong: boolean): Promise<void> {
  await step('build the operator', build);
  await step('it logs why it cannot reach an API server', checkOutage);
  await cluster.createNamespace(NAMESPACE);
  await step('install it, with no rights beyond its namespace', () => install(cluster));
  await step('bad resources are rejected with the field and the fix', () => checkInvalidResources(cluster, NAMESPACE));
  const violations: string[] = [];
  const stopWatching = cluster.kubelet.onStart(NAMESPACE, (started) => violations.push(...findTwins(cluster, started)));
  try {
    await step('a wrong parameter is reported in the conditions', () => checkWrongParameter(cluster));
    await step('a pod that the cluster refuses is reported in its words', () => checkRefusedPod(cluster));
    await (isLong ? runLong(cluster) : runShort(cluster));
  } catch (error) {
    console.error(await kubectl(cluster, 'get', 'potoroonetworks', '-o', 'yaml').catch(String));
    throw error;
  } finally {
    stopWatching();
  }
  assert.deepEqual(violations, []);
  await cluster.deleteNamespace(NAMESPACE);
}

/** operator/core/plan.integration.test.ts has the further cases of `runLong`, in virtual time. */
async function runShort(cluster: Cluster): Promise<void> {
  await step('create the network', () => create(cluster));
  await step('no pod is replaced by one that the cluster would refuse', () => checkDryRun(cluster));
  await step('roll out a version', () => rollOut(cluster));
  await step('the chain made blocks throughout, with exactly these transactions', () =>
    checkHistory(cluster, restarts(4), 4),
  );
  await step('the treasury key in the Secret funds an account', () => checkTreasury(cluster));
}

async function runLong(cluster: Cluster): Promise<void> {
  await withKills(cluster, 'create the network', () => create(cluster));
  await withKills(cluster, 'scale from 4 to 5', () => scale(cluster, 5, [1, 2, 3, 4, 5]));
  await withKills(cluster, 'scale back to 4', () => scale(cluster, 4, [1, 2, 3, 4]));
  await step('no pod is replaced by one that the cluster would refuse', () => checkDryRun(cluster));
  await step('an image that never starts stops at one validator, and is reverted', () => checkBadImage(cluster));
  await withKills(cluster, 'roll out a version', () => rollOut(cluster));
  await kubectl(cluster, 'delete', 'quota', 'full');
  await step('a validator in maintenance is paused, and unpaused afterwards', () => checkMaintenance(cluster));
  await step('the chart adds a full node for public clients', () => checkFullNode(cluster));
  await step('scale up again, with two operator processes', () => checkOverlap(cluster));
  await step('the chain made blocks throughout, with exactly these transactions', () =>
    checkHistory(cluster, ['Stake', 'Unstake', ...restarts(6), 'Stake'], 6),
  );
  await step('the treasury key in the Secret funds an account', () => checkTreasury(cluster));
  await step('a new resource adopts the keys and volumes of a deleted one', () => checkAdoption(cluster));
}

async function build(): Promise<void> {
  const cwd = join(ROOT, 'operator');
  const npm = (...args: string[]) => outputOf(['npm', ...args], { cwd });
  if (!existsSync(join(cwd, 'node_modules'))) await npm('ci', '--no-audit', '--no-fund');
  await npm('run', 'build');
}

async function install(cluster: Cluster): Promise<void> {
  await kubectl(cluster, 'apply', '--validate=strict', '--warnings-as-errors', '-f', join(ROOT, 'operator/manifests'));
  await kubectl(cluster, 'rollout', 'status', 'deployment/potoroo-operator', `--timeout=${WAIT_MS}ms`);
  const account = `--as=system:serviceaccount:${NAMESPACE}:potoroo-operator`;
  for (const request of ['list secrets -n default', 'delete secrets', 'patch secrets', 'update potoroonetworks']) {
    await assert.rejects(kubectl(cluster, 'auth', 'can-i', account, ...request.split(' ')), /^no$/m);
  }
}

/** The first resource in the manual. */
function documentedNetwork(): string {
  return /```yaml\n(apiVersion: potoroo[^`]+)```/.exec(readPage('docs/operate/kubernetes.md'))![1]!;
}

async function checkWrongParameter(cluster: Cluster): Promise<void> {
  const resource = `${documentedNetwork()}  genesis:\n    params: { validator_maximum_missed_block: 5 }\n`;
  await apply(cluster, resource);
  const message = await awaitReason(cluster, 'InvalidSpec');
  assert.match(message, /spec\.genesis\.params\.validator_maximum_missed_block is .*unknown parameter/);
}

async function checkRefusedPod(cluster: Cluster): Promise<void> {
  await kubectl(cluster, 'create', 'quota', 'none', '--hard=pods=1');
  await apply(cluster, documentedNetwork());
  await awaitReason(cluster, 'Refused', /does not run devnet-validator-1: .*exceeded quota: none/);
  await kubectl(cluster, 'delete', 'quota', 'none');
}

/** It leaves a quota without room for a further pod, which must not stop the rollouts that follow. */
async function checkDryRun(cluster: Cluster): Promise<void> {
  const podUids = () => validatorPods(cluster).map(({ uid }) => uid);
  const before = podUids();
  await kubectl(cluster, 'create', 'quota', 'full', '--hard=pods=5,requests.cpu=1050m');
  await kubectl(cluster, 'wait', '--for=jsonpath={.status.used.pods}=5', 'quota/full');
  const valid = { priorityClassName: null, resources: null };
  const cases = [
    [{ priorityClassName: 'mistyped' }, /dry run.*no PriorityClass with name mistyped/],
    [{ resources: { requests: { cpu: '251m' } } }, /dry run.*exceeded quota: full/],
  ] as const;
  for (const [spec, refusal] of cases) {
    await patch(cluster, { ...valid, ...spec });
    await awaitReason(cluster, 'Refused', refusal);
  }
  await patch(cluster, valid);
  await awaitReady(cluster, [1, 2, 3, 4]);
  assert.deepEqual(podUids(), before);
}

async function create(cluster: Cluster): Promise<void> {
  await awaitReady(cluster, [1, 2, 3, 4]);
  await kubectl(cluster, 'wait', '--for=condition=Ready', `potoroonetwork/${NAME}`, `--timeout=${WAIT_MS}ms`);
  assert.match(await kubectl(cluster, 'get', 'potnet'), /VALIDATORS +HEALTHY +UPDATED +HEIGHT +STATUS.*\ndevnet +4 /);
  await assert.rejects(patch(cluster, { genesis: { chainId: 'other' } }), /spec\.genesis: .*cannot change/);
  await assert.rejects(kubectl(cluster, 'scale', `potoroonetwork/${NAME}`, '--replicas=0'), /spec\.validators/);
}

async function scale(cluster: Cluster, validators: number, ids: readonly number[]): Promise<void> {
  await kubectl(cluster, 'scale', `potoroonetwork/${NAME}`, `--replicas=${validators}`);
  await awaitReady(cluster, ids);
  const expected = ['statefulset.apps', 'persistentvolumeclaim'].flatMap((kind) =>
    ids.map((id) => `${kind}/${NAME}-validator-${id}\n`),
  );
  const isClean = async () => (await kubectl(cluster, 'get', 'statefulsets,pvc', '-o', 'name')) === expected.join('');
  await until('the removal of what retired validators have left', isClean, WAIT_MS);
}

async function checkBadImage(cluster: Cluster): Promise<void> {
  const { image } = (await readNetwork(cluster)).status!.validators[0]!;
  await patch(cluster, { image: 'potoroo:missing' });
  await awaitReason(cluster, 'WaitingForReadiness', /ErrImagePull.*unstakes it if it is still paused after height/);
  const height = await client(cluster).height();
  await until('more blocks', async () => (await client(cluster).height()) >= height + 5n, WAIT_MS);
  const states = (await readNetwork(cluster)).status!.validators.map((one) => `${one.state} ${one.image}`);
  assert.deepEqual(states.sort(), [...Array(3).fill(`Active ${image}`), 'Paused potoroo:missing']);
  await patch(cluster, { image });
  await awaitReady(cluster, [1, 2, 3, 4]);
}

/** Each pod of the new version must find its validator, and no other, paused. */
async function rollOut(cluster: Cluster): Promise<void> {
  const { validators } = (await readNetwork(cluster)).status!;
  const image = 'potoroo:next';
  const pausedAtStart = new Map<string, Promise<string[]>>();
  const budgetsAtStart: Promise<string>[] = [];
  const readBudget = () => kubectl(cluster, 'get', 'pdb', '-o', 'jsonpath={.items[0].spec.maxUnavailable}');
  const stopWatching = cluster.kubelet.onStart(NAMESPACE, (started) => {
    if (started.image !== image || pausedAtStart.has(started.name)) return;
    budgetsAtStart.push(readBudget().catch(String));
    const paused = readValidators(cluster, started.name).then((all) =>
      all.filter(({ pausedHeight }) => pausedHeight !== null).map(({ address }) => address),
    );
    pausedAtStart.set(
      started.name,
      paused.catch((error) => [String(error)]),
    );
  });
  await patch(cluster, { image, env: { POTOROO_RPC__PAGE: 'false' } });
  for (let count = 1; count <= validators.length; count++) {
    await until(`${count} validators have the new image`, () => pausedAtStart.size >= count, WAIT_MS);
  }
  await awaitReady(cluster, [1, 2, 3, 4]).finally(stopWatching);
  for (const { name, address } of validators) assert.deepEqual(await pausedAtStart.get(`${name}-0`), [address]);
  assert.deepEqual(await Promise.all(budgetsAtStart), ['0', '0', '0', '0'], 'a drain could evict a second validator');
  assert.equal(await readBudget(), '1');
  assert.deepEqual(new Set(validatorPods(cluster).map((pod) => pod.image)), new Set([image]));
  await assert.rejects(client(cluster).get('/v1/node/actors'), 'spec.env did not reach the node');
}

async function checkMaintenance(cluster: Cluster): Promise<void> {
  const pod = `${NAME}-validator-1-0`;
  await annotateMaintenance(cluster, NAMESPACE, pod, true);
  await awaitReason(cluster, 'WaitingForReadiness', /is in maintenance.*still paused/);
  assert.match(
    await cluster.kubelet.exec(NAMESPACE, pod, 'rollback', '--blocks', '2', '--yes'),
    /2 blocks were removed/,
  );
  await annotateMaintenance(cluster, NAMESPACE, pod, false);
  await awaitReady(cluster, [1, 2, 3, 4]);
}

async function checkFullNode(cluster: Cluster): Promise<void> {
  const values = parse(
    codeBlocks('docs/reference/kubernetes.md', 'yaml')
      .get('Serve public clients')!
      .replaceAll('.networks.', `.${NAMESPACE}.`),
  );
  // No load balancer would give the Service an address.
  const local = ['--set=fullNode.replicas=1,rpc.service.type=NodePort', '--wait', `--timeout=${WAIT_MS}ms`];
  await cluster.helm(['install', 'public', CHART, '-n', NAMESPACE, valuesOption(cluster, values), ...local]);
  const fullNode = new Client(cluster.kubelet.url(NAMESPACE, 'public-potoroo-full-node-0', RPC_PORT));
  const height = await fullNode.height();
  assert.ok(height > 0n);
  await until('a new block on the full node', async () => (await fullNode.height()) > height, WAIT_MS);
  await cluster.helm(['uninstall', 'public', '-n', NAMESPACE]);
  await kubectl(cluster, 'delete', 'pvc', '-l', 'app.kubernetes.io/instance=public');
}

async function checkOverlap(cluster: Cluster): Promise<void> {
  await kubectl(cluster, 'scale', 'deployment/potoroo-operator', '--replicas=2');
  await kubectl(cluster, 'rollout', 'status', 'deployment/potoroo-operator', `--timeout=${WAIT_MS}ms`);
  await scale(cluster, 5, [1, 2, 3, 4, 6]);
}

function restarts(count: number): string[] {
  return Array(count).fill(['Pause', 'Unpause']).flat();
}

/** @param validators how many have ever been staked */
async function checkHistory(cluster: Cluster, transactions: readonly string[], validators: number): Promise<void> {
  const node = client(cluster);
  const types: string[] = [];
  for await (const { messageType, error } of node.history((await readNetwork(cluster)).status!.treasury)) {
    types.unshift(messageType.replace('utility.Message', '') + error);
  }
  assert.deepEqual(types, transactions);
  const stakes = (await node.actors('validator')).map(({ stakedAmount }) => stakedAmount);
  assert.deepEqual(stakes, Array(validators).fill(20_000_000_000n), 'a validator was slashed');

  const latest = await node.height();
  let previousMs = Date.parse((await node.block({ height: 1 })).timestamp);
  let longestMs = 0;
  for (let height = 2n; height <= latest; height++) {
    const timeMs = Date.parse((await node.block({ height })).timestamp);
    [longestMs, previousMs] = [Math.max(longestMs, timeMs - previousMs), timeMs];
  }
  console.log(`       ${latest} blocks, at most ${longestMs} ms apart`);
  assert.ok(longestMs < HALT_MS, 'the chain halted');
}

async function checkTreasury(cluster: Cluster): Promise<void> {
  const encoded = await kubectl(cluster, 'get', 'secret', `${NAME}-treasury`, '--output=jsonpath={.data.key\\.json}');
  const file = join(cluster.directory, 'treasury.json');
  writeFileSync(file, Buffer.from(encoded, 'base64'), { mode: 0o600 });
  const [node, address] = [client(cluster), 'ab'.repeat(20)];
  await potorooOrThrow(
    'account',
    'send',
    file,
    toBech32(address, DEFAULT_ADDRESS_PREFIX),
    '1pokt',
    '--node',
    node.url,
    '--wait',
  );
  assert.equal(await node.balance(address), 1_000_000n);
}

/** The new resource is created at once, while the pods of the old one are still terminating. */
async function checkAdoption(cluster: Cluster): Promise<void> {
  const identify = async () => ({
    validators: (await readNetwork(cluster)).status!.validators.map(({ address }) => address),
    block: (await client(cluster).block({ height: 3 })).blockHash,
  });
  const before = await identify();
  const podUids = validatorPods(cluster).map(({ uid }) => uid);
  await kubectl(cluster, 'delete', `potoroonetwork/${NAME}`);
  await apply(cluster, documentedNetwork().replace('validators: 4', 'validators: 5'));
  const isReplaced = () => !validatorPods(cluster).some(({ uid }) => podUids.includes(uid));
  await until('the end of the old pods', isReplaced, WAIT_MS);
  await awaitReady(cluster, [1, 2, 3, 4, 6]);
  assert.deepEqual(await identify(), before);
}

/** Runs a step, and sends the operator SIGKILL each time that it reports a kind of work for the first time. */
async function withKills(cluster: Cluster, title: string, run: () => Promise<void>): Promise<void> {
  const reasons = new Set<string>();
  let isDone = false;
  const kill = async (): Promise<void> => {
    for (; !isDone; await sleep(WATCH_MS)) {
      const { reason = 'UpToDate' } = currentCondition(await readNetwork(cluster)) ?? {};
      const operator = cluster.kubelet.running(NAMESPACE).find(({ image }) => image.startsWith('potoroo-operator'));
      if (reason === 'UpToDate' || reasons.has(reason) || operator === undefined) continue;
      reasons.add(reason);
      cluster.kubelet.kill(NAMESPACE, operator.name);
    }
  };
  const work = () =>
    run().finally(() => {
      isDone = true;
    });
  await step(title, () => Promise.all([work(), kill()]));
  console.log(`       the operator was killed during: ${[...reasons].join(', ')}`);
  assert.ok(reasons.size > 0);
}

/** Describes the other live pods that have the same key or volume as one that has just started. */
function findTwins(cluster: Cluster, started: RunningPod): string[] {
  const secretsAndClaims = ({ pod }: RunningPod): string[] =>
    (pod.spec.volumes ?? []).flatMap((one) => one.secret?.secretName ?? one.persistentVolumeClaim?.claimName ?? []);
  const own = secretsAndClaims(started);
  return validatorPods(cluster)
    .filter((other) => other.uid !== started.uid && secretsAndClaims(other).some((name) => own.includes(name)))
    .map((other) => `${started.name} (${started.uid}) started while ${other.name} (${other.uid}) was running`);
}

function validatorPods({ kubelet }: Cluster): RunningPod[] {
  return kubelet.running(NAMESPACE).filter(({ name }) => name.startsWith(NAME));
}

/** A client of the node that has been running longest. */
function client(cluster: Cluster, except?: string): Client {
  const { name } = validatorPods(cluster).find((pod) => pod.name !== except)!;
  return new Client(cluster.kubelet.url(NAMESPACE, name, RPC_PORT), { timeoutMs: HALT_MS });
}

/** The operator reads the highest node, so another one may not have the state yet on which it has acted. */
async function readValidators(cluster: Cluster, except?: string) {
  const node = client(cluster, except);
  const { height } = (await readNetwork(cluster)).status!.journal;
  await until(`block ${height}`, async () => (await node.height()) >= height, WAIT_MS);
  return node.actors('validator');
}

function kubectl(cluster: Cluster, ...args: string[]): Promise<string> {
  return cluster.kubectl(['-n', NAMESPACE, ...args]);
}

function apply(cluster: Cluster, resource: string): Promise<string> {
  return cluster.kubectl(['apply', '-n', NAMESPACE, '-f', '-'], resource);
}

function patch(cluster: Cluster, spec: object): Promise<string> {
  return kubectl(cluster, 'patch', `potoroonetwork/${NAME}`, '--type=merge', '-p', JSON.stringify({ spec }));
}

function readNetwork({ api }: Cluster): Promise<Network> {
  return api.request<Network>('GET', RESOURCE);
}

/** The condition `Ready`, unless it describes an earlier spec. */
function currentCondition({ metadata, status }: Network) {
  if (status?.observedGeneration !== metadata.generation) return undefined;
  return status.conditions.find(({ type }) => type === 'Ready');
}

/** Resolves with the message of the condition. */
async function awaitReason(cluster: Cluster, reason: string, pattern = /./): Promise<string> {
  let message = '';
  const pause = pauseBetweenPolls(REASON_POLL_MS);
  const isReached = async (): Promise<boolean> => {
    await pause();
    const condition = currentCondition(await readNetwork(cluster));
    message = condition?.message ?? '';
    return condition?.reason === reason && pattern.test(message);
  };
  await until(`the reason ${reason}`, isReached, WAIT_MS);
  return message;
}

/** Waits until the operator is done, and checks on the chain that exactly these validators are active. */
async function awaitReady(cluster: Cluster, ids: readonly number[]): Promise<void> {
  await awaitReason(cluster, 'UpToDate');
  const active = (await readValidators(cluster)).filter(
    ({ pausedHeight, unstakingHeight }) => pausedHeight === null && unstakingHeight === null,
  );
  assert.deepEqual(
    active.map(({ serviceUrl }) => serviceUrl).sort(),
    ids.map((id) => `${NAME}-validator-${id}.${NAMESPACE}.svc:42069`),
  );
}
