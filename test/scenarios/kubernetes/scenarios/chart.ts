import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chownSync, copyFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { connect, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { hashGenesisText } from '#cli/commands/init/genesis.ts';
import { KubernetesApi } from '#cli/commands/kubernetes/api.ts';
import { newDevnetKey } from '#config/devnet.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { potorooOrThrow, retryUntil, until } from '#test/support/command.ts';
import { fetchText, postJson } from '#test/support/http.ts';
import { step } from '#test/support/step.ts';
import { type Cluster, RPC_PORT, WAIT_MS } from '../harness/cluster.ts';
import { THREADED_TAG } from '../harness/images.ts';
import type { List, Metadata, Pod } from '../harness/objects.ts';
import { CHART, claimOf, HELM_WAIT, valuesOption } from './chart-values.ts';
import { annotateMaintenance } from './maintenance.ts';

const DEVNET = 'devnet';
const JOINED = 'joined';
const REINSTALLED = 'reinstalled';
const CLONE = 'potoroo-full-node-1';
const VALIDATOR = 'potoroo-validator-1-0';
const FULL_NODE = 'potoroo-full-node-0';
const METRICS_PORT = 9_100;
/** By default, the API has room for 10,000 waiting wallets, and closes a silent connection after ten seconds. */
const FILLABLE_API = {
  max_connections: 128,
  max_commit_waiters: 0,
  headers_timeout_ms: 600_000,
  request_timeout_ms: 600_000,
  idle_timeout_ms: 600_000,
};

interface Devnet {
  readonly values: object;
  /** The names of their StatefulSets and Secrets. */
  readonly validators: readonly string[];
}

const DEFAULT: Devnet = { values: {}, validators: [1, 2, 3, 4].map((number) => `potoroo-validator-${number}`) };
/** With short epochs, a validator that joins soon proposes a block. */
const SMALL: Devnet = {
  values: { devnet: { validators: 1, genesis: { params: { validator_epoch_blocks: '5' } } } },
  validators: ['potoroo-validator-1'],
};

interface Stored {
  readonly metadata: Metadata;
  readonly data: Readonly<Record<string, string>>;
}

interface Header {
  readonly network_id: string;
  readonly block_hash: string;
  readonly proposer_addr: string;
}

export async function chartScenario(cluster: Cluster, isLong: boolean): Promise<void> {
  const devnet = isLong ? DEFAULT : SMALL;
  if (isLong) {
    await step('a new installation continues the chain of an uninstalled one, and adds a cloned full node', () =>
      checkReinstall(cluster),
    );
    // Nodes notice a halt after a minute, which passes during the next steps.
    await cluster.kubectl(['scale', 'statefulset/potoroo-validator-1', '-n', REINSTALLED, '--replicas=0']);
  }
  await cluster.createNamespace(DEVNET);
  await step('install a DevNet', () => install(cluster, DEVNET, devnet.values));
  await step('the validators make blocks, and the full node follows', () => checkBlocks(cluster, devnet));
  await step('a relay passes through the gateway and the servicer', () => checkRelay(cluster));
  await step('each pod has only its own key, and no rights', () => checkIsolation(cluster));
  await step('the API client reports a missing right and an untrusted server', () => checkApiErrors(cluster));
  await step('a drain may evict one validator at a time', () => checkBudget(cluster, devnet));
  await step('a killed validator is restarted, and signs again', () => checkRestart(cluster, devnet));
  await step('a node is put into maintenance, repaired, and works again', () =>
    // A validator with an accepted safety record needs others to make the next block.
    isLong
      ? checkValidatorMaintenance(cluster)
      : checkMaintenance(cluster, FULL_NODE).then(() => checkBlocks(cluster, devnet)),
  );
  await step('an upgrade keeps the keys and the chain', () => checkUpgrade(cluster, devnet));
  await step('a node whose API has no connection left passes its probes', () => checkBusyApi(cluster));
  await step('a second pod of a validator does not start', () => checkSecondPod(cluster));
  if (isLong) {
    await step('the API stays reachable while the chain is halted', () => checkHalt(cluster));
    await cluster.deleteNamespace(REINSTALLED);
  }
  await step('a second release joins with its own key and an external database', () => checkJoin(cluster, isLong));
  await cluster.deleteNamespace(DEVNET);
}

/** Installs or upgrades the release, and waits until its pods are ready. */
async function install(cluster: Cluster, namespace: string, values: object, ...options: string[]): Promise<void> {
  const release = ['potoroo', CHART, '-n', namespace, valuesOption(cluster, values)];
  assert.match(await cluster.helm(['upgrade', '--install', ...release, ...HELM_WAIT, ...options]), /port-forward/);
}

async function checkBlocks(cluster: Cluster, { validators }: Devnet): Promise<void> {
  const height = (await heightOf(cluster, DEVNET, VALIDATOR)) + 4;
  const pods = [...validators.map((name) => `${name}-0`), FULL_NODE];
  const headers = await Promise.all(pods.map((pod) => awaitHeader(cluster, DEVNET, pod, height)));
  assert.equal(new Set(headers.map(({ block_hash }) => block_hash)).size, 1);
}

async function checkRelay(cluster: Cluster): Promise<void> {
  const { kubelet } = cluster;
  const gateway = kubelet.running(DEVNET).find(({ name }) => name.startsWith('potoroo-gateway-'))!.name;
  const before = await heightOf(cluster, DEVNET, FULL_NODE);
  const relayed = await fetchOk<{ height: number }>(`${kubelet.url(DEVNET, gateway, 8_800)}/v1/0001/v1/query/height`);
  assert.ok(relayed.height >= before);
  const scrape = (pod: string) => fetchText(`${kubelet.url(DEVNET, pod, METRICS_PORT)}/metrics`);
  const isCounted = async () => /^potoroo_servicer_relays_total\S* [1-9]/m.test(await scrape('potoroo-servicer-1-0'));
  await until("the relay in the servicer's metrics", isCounted);
  for (const pod of [gateway, 'potoroo-servicer-1-0']) {
    const statusOf = async (id: string) =>
      (await fetch(`${kubelet.url(DEVNET, pod, METRICS_PORT)}/health?ready=${id}`)).status;
    assert.deepEqual([await statusOf('0001'), await statusOf('0021')], [200, 503]);
  }
  assert.match(await scrape(gateway), /^potoroo_gateway_/m);
  assert.match(await scrape(FULL_NODE), /^potoroo_consensus_/m);
}

async function checkIsolation(cluster: Cluster): Promise<void> {
  for (const { name, pod } of cluster.kubelet.running(DEVNET)) {
    const volumes = pod.spec.volumes!;
    const own = name === FULL_NODE ? [] : [pod.metadata.labels!['potoroo-workload']];
    assert.deepEqual(
      volumes.flatMap(({ secret }) => secret?.secretName ?? []),
      own,
    );
    assert.ok(!volumes.some(({ projected }) => projected), `${name} has a service account token`);
  }
  assert.equal(await cluster.kubectl(['get', 'roles,rolebindings', '-n', DEVNET, '-o', 'name']), '');
}

async function checkApiErrors({ access, kubectl }: Cluster): Promise<void> {
  const token = (await kubectl(['create', 'token', 'default', '-n', DEVNET])).trim();
  const cases = [
    [{ token }, { code: 'KUBERNETES_REFUSED', message: /403.*cannot get resource "secrets"/ }],
    [{ ca: rootCertificates[0]! }, { code: 'KUBERNETES_UNREACHABLE', message: /certificate/ }],
  ] as const;
  for (const [change, error] of cases) {
    const api = new KubernetesApi({ ...access, ...change });
    await assert.rejects(api.get(`/api/v1/namespaces/${DEVNET}/secrets/potoroo-owner`), error);
    await api.close();
  }
}

async function checkBudget({ api }: Cluster, { validators }: Devnet): Promise<void> {
  const path = `/apis/policy/v1/namespaces/${DEVNET}/poddisruptionbudgets/potoroo-validator`;
  await until('the budget of the validators', async () => {
    const { status } = await api.request<{ status: { expectedPods: number; disruptionsAllowed: number } }>('GET', path);
    return status.expectedPods === validators.length && status.disruptionsAllowed === 1;
  });
}

async function checkRestart(cluster: Cluster, { validators }: Devnet): Promise<void> {
  const validator = validators.at(-1)!;
  const name = `${validator}-0`;
  cluster.kubelet.kill(DEVNET, name);
  const isRestarted = async (): Promise<boolean> => {
    const { status } = await cluster.api.request<Pod>('GET', `/api/v1/namespaces/${DEVNET}/pods/${name}`);
    const isReady = status!.conditions!.some(({ type, status }) => type === 'Ready' && status === 'True');
    return isReady && status!.containerStatuses![0]!.restartCount === 1;
  };
  await until('the restart', isRestarted, WAIT_MS);
  await awaitProposal(cluster, JSON.parse(await readKeyFile(cluster, validator)).address);
}

async function checkBusyApi({ kubelet }: Cluster): Promise<void> {
  const api = kubelet.url(DEVNET, FULL_NODE, RPC_PORT);
  const sockets = Array.from({ length: 2 * FILLABLE_API.max_connections }, () =>
    connectTcp(RPC_PORT, new URL(api).hostname).on('error', () => undefined),
  );
  try {
    // The node closes a connection only when it has no room left.
    await Promise.any(sockets.map((socket) => once(socket.resume(), 'close')));
    // A starved node can trail the chain for a moment, so a kubelet repeats its probes too.
    for (const path of ['/health', '/health?ready', '/health?ready=queries'])
      await retryUntil(path, () => fetchOk(kubelet.url(DEVNET, FULL_NODE, METRICS_PORT) + path));
    const held = sockets.filter(({ destroyed }) => !destroyed).length;
    assert.ok(held >= FILLABLE_API.max_connections, `only ${held} connections were open during the probes`);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
  await until('room for clients', () => heightOf({ kubelet }, DEVNET, FULL_NODE).then(Boolean, () => false));
}

/** @param repair further work while the node is stopped */
async function checkMaintenance(cluster: Cluster, name: string, repair?: () => Promise<void>): Promise<void> {
  const { kubelet } = cluster;
  const exec = (...args: string[]) => kubelet.exec(DEVNET, name, ...args);
  const readPod = () => cluster.api.request<Pod>('GET', `/api/v1/namespaces/${DEVNET}/pods/${name}`);
  const { uid } = (await readPod()).metadata;
  await assert.rejects(exec('rollback', '--blocks', '2'), /HOME_IN_USE/);

  await annotateMaintenance(cluster, DEVNET, name, true);
  const statusOf = async (path: string) => (await fetch(kubelet.url(DEVNET, name, METRICS_PORT) + path)).status;
  assert.deepEqual(await Promise.all(['/health', '/health?ready', '/metrics'].map(statusOf)), [200, 503, 503]);
  assert.match(await exec('rollback', '--blocks', '2', '--yes'), /after 2 blocks were removed/);
  assert.match(await exec('db', 'prune', '--keep', '20', '--json'), /"dry_run": ?false/);
  await repair?.();

  await annotateMaintenance(cluster, DEVNET, name, false);
  assert.equal((await readPod()).metadata.uid, uid);
}

async function checkValidatorMaintenance(cluster: Cluster): Promise<void> {
  const { kubelet } = cluster;
  const name = 'potoroo-validator-3-0';
  const accept = (...args: string[]) => kubelet.exec(DEVNET, name, 'signer', 'accept', '--sole-signer', ...args);
  await checkMaintenance(cluster, name, async () => {
    // A volume that was moved to another disk has a copy of the safety record.
    const record = join(kubelet.home(DEVNET, name), 'signer/record');
    copyFileSync(record, `${record}.copy`);
    chownSync(`${record}.copy`, statSync(record).uid, statSync(record).gid);
    renameSync(`${record}.copy`, record);
    await assert.rejects(accept(), /the record is a copy/);
    await accept('--height', String((await heightOf(cluster, DEVNET, FULL_NODE)) + 1));
  });
  await awaitProposal(cluster, JSON.parse(await readKeyFile(cluster, 'potoroo-validator-3')).address);
}

/** From here on the full node has a thread for each actor, within the chart's memory limits. */
async function checkUpgrade(cluster: Cluster, devnet: Devnet): Promise<void> {
  const podUids = () => cluster.kubelet.running(DEVNET).map(({ uid }) => uid);
  const before = { objects: await readGenerated(cluster), pods: podUids() };
  const { block_hash } = await awaitHeader(cluster, DEVNET, VALIDATOR, 3);
  const fullNode = { image: { tag: THREADED_TAG }, config: { rpc: FILLABLE_API } };
  const changes = { image: { tag: 'next' }, fullNode, config: { rpc: { page: false } } };
  await install(cluster, DEVNET, { ...devnet.values, ...changes });
  await until('the end of the old pods', () => !podUids().some((uid) => before.pods.includes(uid)), WAIT_MS);
  assert.equal(before.objects.length, devnet.validators.length + 4);
  assert.deepEqual(await readGenerated(cluster), before.objects);
  assert.equal((await awaitHeader(cluster, DEVNET, VALIDATOR, 3)).block_hash, block_hash);
  assert.equal((await fetch(`${cluster.kubelet.url(DEVNET, FULL_NODE, RPC_PORT)}/v1/node/actors`)).status, 404);
  await checkBlocks(cluster, devnet);
  await checkRelay(cluster);
}

/**
 * A validator with an encrypted key downloads the genesis, joins and stakes. In the long size it gets the genesis as a
 * file, and a full node that is added later downloads it.
 */
async function checkJoin(cluster: Cluster, isLong: boolean): Promise<void> {
  const database = await testServer();
  const sql = connect(database.url, 'alice_0');
  try {
    await cluster.createNamespace(JOINED);
    const key = newDevnetKey();
    const password = 'correct horse';
    const secrets = {
      alice: { 'key.json': await encodeKeyFile(key.seed, { password }), password },
      database: { url: database.url },
    };
    for (const [name, stringData] of Object.entries(secrets)) {
      await cluster.api.request('POST', `/api/v1/namespaces/${JOINED}/secrets`, { metadata: { name }, stringData });
    }
    const path = `/api/v1/namespaces/${DEVNET}/configmaps/potoroo-genesis`;
    const genesis = (await cluster.api.request<Stored>('GET', path)).data['genesis.json']!;
    const genesisFile = join(cluster.directory, 'genesis.json');
    writeFileSync(genesisFile, genesis);
    const network = { genesisHash: hashGenesisText(genesis), peers: [`potoroo-validator-1.${DEVNET}.svc:42069`] };
    const alice = { secret: 'alice', encrypted: true, announce: `alice.${JOINED}.svc:42069` };
    const values = { devnet: { enabled: false }, validator: { keys: [alice], databaseSecret: 'database' } };
    const downloading = {
      ...values,
      network: { ...network, genesisFrom: `http://potoroo-rpc.${DEVNET}.svc:${RPC_PORT}` },
    };
    const alone = '--set=fullNode.replicas=0';
    if (isLong)
      await install(cluster, JOINED, { ...values, network }, alone, `--set-file=network.genesis=${genesisFile}`);
    else await install(cluster, JOINED, downloading, alone);
    // Helm does not wait for a StatefulSet that is updated on deletion.
    const isReady = ['--for=jsonpath={.status.readyReplicas}=1', `--timeout=${WAIT_MS}ms`];
    await cluster.kubectl(['wait', '-n', JOINED, 'statefulset/alice', ...isReady]);
    await stake(cluster, key.publicKey, alice.announce);
    await awaitProposal(cluster, key.address);
    assert.ok(Number((await sql`select max(height) as height from v_blocks`)[0]!.height) > 0);
    if (isLong) await checkAddedFullNode(cluster, downloading);
    await cluster.deleteNamespace(JOINED);
  } finally {
    await sql.end();
    await database.stop();
  }
}

async function checkAddedFullNode(cluster: Cluster, values: object): Promise<void> {
  const validatorUid = () => cluster.kubelet.running(JOINED).find(({ name }) => name === 'alice-0')?.uid;
  const before = validatorUid();
  await install(cluster, JOINED, values);
  const height = await heightOf(cluster, DEVNET, FULL_NODE);
  const [ours, theirs] = await Promise.all([JOINED, DEVNET].map((one) => awaitHeader(cluster, one, FULL_NODE, height)));
  assert.equal(ours!.block_hash, theirs!.block_hash);
  assert.equal(validatorUid(), before, 'an upgrade restarted a validator that nobody had paused');
}

async function checkSecondPod({ kubectl, kubelet }: Cluster): Promise<void> {
  const name = 'potoroo-validator-1-1';
  let hasPod = false;
  const stopListening = kubelet.onStart(DEVNET, (started) => {
    hasPod ||= started.name === name;
  });
  await kubectl(['scale', 'statefulset/potoroo-validator-1', '-n', DEVNET, '--replicas=2']);
  await until('the refusal', () => hasPod && kubelet.logs(DEVNET, name).includes('POD_DUPLICATE'), WAIT_MS);
  stopListening();
  await kubectl(['scale', 'statefulset/potoroo-validator-1', '-n', DEVNET, '--replicas=1']);
}

async function checkReinstall(cluster: Cluster): Promise<void> {
  const namespace = REINSTALLED;
  const pod = VALIDATOR;
  const devnet = { validators: 1, servicers: 0, chainId: 'small-1', genesis: { empty_block_interval_ms: 500 } };
  const values = { devnet, rpc: { readyWhileHalted: true }, gateway: { replicas: 0 } };
  await cluster.createNamespace(namespace);
  await install(cluster, namespace, values);
  const before = await awaitHeader(cluster, namespace, pod, 2);
  assert.equal(before.network_id, devnet.chainId);
  await cluster.helm(['uninstall', 'potoroo', '-n', namespace]);
  // With --wait, Helm 4 can return while the pod is still terminating, or fail because it is.
  await until('the pod has ended', () => cluster.kubelet.running(namespace).length === 0);
  const fullNode = { replicas: 2, dataSource: claimOf(FULL_NODE), dataSourceStartIndex: 1 };
  await install(cluster, namespace, { ...values, fullNode });
  assert.deepEqual(await awaitHeader(cluster, namespace, pod, 2), before);
  await awaitHeader(cluster, namespace, CLONE, (await heightOf(cluster, namespace, pod)) + 2);
  const { kubelet } = cluster;
  const isRenewed = (name: string) => kubelet.logs(namespace, name).includes('new_identity');
  assert.deepEqual([FULL_NODE, CLONE].map(isRenewed), [false, true]);
  const health = `${kubelet.url(namespace, pod, RPC_PORT)}/v1/health`;
  await until('two distinct peers', async () => (await fetchOk<{ peers: number }>(health)).peers === 2);
}

async function checkHalt({ kubelet }: Cluster): Promise<void> {
  const probes = kubelet.url(REINSTALLED, CLONE, METRICS_PORT);
  await until('the halt', async () => (await fetch(`${probes}/health?ready`)).status === 503, WAIT_MS);
  const { pod } = kubelet.running(REINSTALLED).find(({ name }) => name === CLONE)!;
  await fetchOk(probes + pod.spec.containers[0]!.readinessProbe!.httpGet!.path);
  assert.ok((await heightOf({ kubelet }, REINSTALLED, CLONE)) > 2);
}

/** Stakes a validator with the funds of the DevNet's owner. */
async function stake(cluster: Cluster, publicKey: string, serviceUrl: string): Promise<void> {
  const owner = join(cluster.directory, 'owner.json');
  writeFileSync(owner, await readKeyFile(cluster, 'potoroo-owner'), { mode: 0o600 });
  const node = cluster.kubelet.url(JOINED, 'alice-0', RPC_PORT);
  const options = ['--operator', publicKey, '--node', node, '--wait'];
  await potorooOrThrow('validator', 'stake', owner, '20000pokt', serviceUrl, ...options);
}

async function readKeyFile({ api }: Cluster, secret: string): Promise<string> {
  const { data } = await api.request<Stored>('GET', `/api/v1/namespaces/${DEVNET}/secrets/${secret}`);
  return Buffer.from(data['key.json']!, 'base64').toString();
}

/** The Secrets and the ConfigMap that the Job has created. */
async function readGenerated({ kubectl }: Cluster): Promise<unknown[]> {
  const selector = 'app.kubernetes.io/name=potoroo,!app.kubernetes.io/managed-by';
  const text = await kubectl(['get', 'secrets,configmaps', '-n', DEVNET, '-l', selector, '-o', 'json']);
  return (JSON.parse(text) as List<Stored>).items.map(({ metadata, data }) => [metadata.uid, data]);
}

/** Waits for a new block that this validator has proposed. */
async function awaitProposal(cluster: Cluster, address: string): Promise<void> {
  let height = await heightOf(cluster, DEVNET, FULL_NODE);
  const isNext = async () => (await awaitHeader(cluster, DEVNET, FULL_NODE, ++height)).proposer_addr === address;
  await until(`a block by ${address}`, isNext, WAIT_MS);
}

async function awaitHeader(cluster: Cluster, namespace: string, pod: string, height: number): Promise<Header> {
  await until(`block ${height} on ${pod}`, async () => (await heightOf(cluster, namespace, pod)) >= height, WAIT_MS);
  const url = `${cluster.kubelet.url(namespace, pod, RPC_PORT)}/v1/query/block`;
  const { block } = await fetchOk<{ block: { block_header: Header } }>(url, { height });
  return block.block_header;
}

async function heightOf({ kubelet }: Pick<Cluster, 'kubelet'>, namespace: string, pod: string): Promise<number> {
  return (await fetchOk<{ height: number }>(`${kubelet.url(namespace, pod, RPC_PORT)}/v1/query/height`)).height;
}

async function fetchOk<T>(url: string, body?: object): Promise<T> {
  const response = await (body === undefined ? fetch(url) : postJson(url, body));
  const text = await response.text();
  assert.equal(response.status, 200, `${url}: ${text}`);
  return JSON.parse(text);
}
