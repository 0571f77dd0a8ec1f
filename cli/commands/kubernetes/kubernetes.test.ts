// @own-process: it replaces functions of Node's modules.
import assert from 'node:assert/strict';
import fs, {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { devnetGenesis, newDevnetKey } from '#config/devnet.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { loadConfig, traceConfig } from '#config/load.ts';
import { holdUnlessUnused } from '#config/unrecorded-key.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { loadKey, loadKeys } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { type KubernetesApi, readPodAccess } from './api.ts';
import { createDevnet, type DevnetOptions } from './create-devnet.ts';
import { endDefaultRetention, retentionForVolume } from './default-retention.ts';
import { prepareHome } from './prepare-home.ts';

/** The cases that the scenario `kubernetes`, which runs against a real API server, does not reach. */

const OPTIONS: DevnetOptions = {
  namespace: 'ns',
  name: 'net',
  chainId: 'devnet-1',
  validators: 2,
  servicers: 1,
  services: ['0001'],
  funded: [],
  entries: {},
  labels: {},
};
const BASE = '/api/v1/namespaces/ns';

/** Keeps objects by path, and fails once it has `limit` of them. */
class ObjectStore implements Pick<KubernetesApi, 'get' | 'request'> {
  readonly objects = new Map<string, { data: Record<string, string> }>();
  limit = Number.POSITIVE_INFINITY;

  async get<T>(path: string): Promise<T | null> {
    return (this.objects.get(path) as T) ?? null;
  }

  async request<T>(method: string, collection: string, body?: object): Promise<T> {
    const object = body as { metadata: { name: string }; data: Record<string, string> };
    const path = `${collection}/${object.metadata.name}`;
    assert.deepEqual([method, this.objects.has(path)], ['POST', false]);
    if (this.objects.size >= this.limit) throw new Error('interrupted');
    this.objects.set(path, object);
    return object as T;
  }
}

test('a DevNet whose creation is interrupted at any point is completed with the same keys', async () => {
  for (let limit = 0; limit <= 5; limit++) {
    const store = new ObjectStore();
    store.limit = limit;
    await assert.rejects(createDevnet(store, OPTIONS), /interrupted/);
    store.limit = Number.POSITIVE_INFINITY;
    const { keys } = await createDevnet(store, OPTIONS);
    assert.equal(keys.filter(({ created }) => !created).length, limit);
    assert.ok(keys.every(({ in_genesis }) => in_genesis));
    const { validators } = parseGenesis(store.objects.get(`${BASE}/configmaps/net-genesis`)!.data['genesis.json']!);
    assert.deepEqual(validators.map(({ serviceUrl }) => serviceUrl).sort(), [
      'net-validator-1.ns.svc:42069',
      'net-validator-2.ns.svc:42069',
    ]);
  }
});

test('a later run adds keys but keeps the genesis, and does not replace a lost key', async () => {
  const store = new ObjectStore();
  const first = await createDevnet(store, OPTIONS);
  const second = await createDevnet(store, { ...OPTIONS, chainId: 'other', validators: 3 });
  assert.equal(second.genesis_sha256, first.genesis_sha256);
  const added = second.keys.filter(({ created }) => created).map(({ secret, in_genesis }) => [secret, in_genesis]);
  assert.deepEqual(added, [['net-validator-3', false]]);
  for (const secret of ['net-validator-2', 'net-owner']) {
    store.objects.delete(`${BASE}/secrets/${secret}`);
    await assert.rejects(createDevnet(store, OPTIONS), { code: 'DEVNET_INCOMPLETE', data: { secret } });
  }
});

test('a hidden validator is staked with its sentries, which get its address but not its key', async () => {
  const store = new ObjectStore();
  const { keys } = await createDevnet(store, { ...OPTIONS, hidden: [2] });
  const addressOf = (number: number) => keys.find(({ secret }) => secret === `net-validator-${number}`)!.address;
  const published = (number: number) => store.objects.get(`${BASE}/configmaps/net-validator-${number}-address`)?.data;
  assert.deepEqual([published(1), published(2)], [undefined, { address: addressOf(2) }]);
  const genesis = store.objects.get(`${BASE}/configmaps/net-genesis`)!.data['genesis.json']!;
  assert.ok(genesis.includes('"net-validator-2-sentry.ns.svc:42069"') && !genesis.includes('"net-validator-2.'));
  await createDevnet(store, { ...OPTIONS, hidden: [1, 2] });
  assert.deepEqual(published(1), { address: addressOf(1) });
  store.objects.delete(`${BASE}/secrets/net-validator-2`);
  await assert.rejects(createDevnet(store, OPTIONS), { code: 'DEVNET_INCOMPLETE' });
});

test('Argo CD may not prune the objects, including those of an earlier release', async () => {
  const store = new ObjectStore();
  const options = { ...OPTIONS, hidden: [1] };
  await createDevnet(store, options);
  for (const [path, { data, ...rest }] of store.objects) {
    assert.match(JSON.stringify(rest), /"argocd.argoproj.io\/sync-options":"Prune=false/);
    store.objects.set(path, { data });
  }
  const patched: string[] = [];
  const withPatchStatus = (status: number) => ({
    get: <T>(path: string) => store.get<T>(path),
    async request<T>(method: string, path: string, body?: object): Promise<T> {
      assert.deepEqual([method, Object.keys(body!)], ['PATCH', ['metadata']]);
      if (status !== 200) throw new CodedError('KUBERNETES_REFUSED', 'refused', { status });
      patched.push(path);
      return body as T;
    },
  });
  await createDevnet(withPatchStatus(403), options);
  await assert.rejects(createDevnet(withPatchStatus(500), options), { code: 'KUBERNETES_REFUSED' });
  await createDevnet(withPatchStatus(200), options);
  assert.deepEqual(patched.sort(), [...store.objects.keys()].sort());
});

test('invalid genesis entries store nothing', async () => {
  const store = new ObjectStore();
  const entries = { params: { blocks_per_sesion: 1 } };
  await assert.rejects(createDevnet(store, { ...OPTIONS, entries }), { code: 'GENESIS_INVALID' });
  assert.equal(store.objects.size, 0);
});

const newHome = () => homeLayout(join(temporaryDirectory(), 'home'));

/** Writes a world-readable file, as Kubernetes mounts it. */
function mount(content: string | Buffer): string {
  const path = join(temporaryDirectory(), 'file');
  writeFileSync(path, content, { mode: 0o644 });
  return path;
}

const mountKey = async (key = newDevnetKey()) => mount(await encodeKeyFile(key.seed, { unencrypted: true }));
const validators = [{ ...newDevnetKey(), serviceUrl: 'a.svc:1' }];
const mountGenesis = (chainId: string) => mount(devnetGenesis({ chainId, validators, funded: [] }));

test('outside a pod, the error says what is missing', () => {
  const directory = temporaryDirectory();
  const env = { KUBERNETES_SERVICE_HOST: '::1', KUBERNETES_SERVICE_PORT: '6443' };
  assert.throws(() => readPodAccess(directory, {}), { code: 'KUBERNETES_NOT_IN_POD' });
  assert.throws(() => readPodAccess(directory, env), {
    code: 'KUBERNETES_NOT_IN_POD',
    message: /token does not exist/,
  });
  for (const name of ['token', 'ca.crt', 'namespace']) writeFileSync(join(directory, name), `${name}\n`);
  const access = { url: 'https://[::1]:6443', token: 'token', ca: 'ca.crt', namespace: 'namespace' };
  assert.deepEqual(readPodAccess(directory, env), access);
});

test("a validator's home takes a new configuration, but no other key or genesis", async () => {
  const layout = newHome();
  const key = newDevnetKey();
  const sources = { config: mount('{}'), genesis: mountGenesis('a'), validatorKey: await mountKey(key) };
  await prepareHome(layout, { ...sources, validatorAddress: key.address.toUpperCase() });
  assert.equal(statSync(layout.validatorKey).mode & 0o777, 0o600);
  await prepareHome(layout, { ...sources, config: mount(Buffer.from('\uFEFF{"log": {"level": "warn"}}', 'utf16le')) });
  const refused = [
    [{ validatorKey: await mountKey() }, 'HOME_MISMATCH'],
    [{ validatorAddress: newDevnetKey().address }, 'HOME_MISMATCH'],
    [{ genesis: mountGenesis('b') }, 'HOME_MISMATCH'],
    [{ genesisHash: '0'.repeat(64) }, 'GENESIS_HASH'],
    [{ validatorKey: mount('{}') }, 'KEY_FILE_INVALID'],
    [{ config: mount('{"log": {"level": "loud"}}') }, 'CONFIG_INVALID'],
  ] as const;
  for (const [change, code] of refused) await assert.rejects(prepareHome(layout, { ...sources, ...change }), { code });
  assert.equal(loadConfig(layout.home).log.level, 'warn');
  assert.equal((await loadKey(layout.validatorKey)).address, key.address);
  assert.equal(readFileSync(layout.genesis, 'utf8'), readFileSync(sources.genesis, 'utf8'));
});

test('only the first pod of a StatefulSet gets the key', async () => {
  const layout = newHome();
  const sources = { config: mount('{}'), genesis: mountGenesis('a'), validatorKey: await mountKey() };
  for (const pod of ['alice-1', 'alice-10', 'alice-0-1']) {
    await assert.rejects(prepareHome(layout, { ...sources, pod }), { code: 'POD_DUPLICATE' });
  }
  assert.ok(!existsSync(layout.home));
  await prepareHome(layout, { ...sources, pod: 'alice-1-0' });
});

test('the configuration is checked together with the environment, whose secrets are not copied', async () => {
  const layout = newHome();
  const config = { database: { read_url: 'postgresql://standby/potoroo' } };
  const sources = { config: mount(JSON.stringify(config)), genesis: mountGenesis('a') };
  await assert.rejects(prepareHome(layout, sources), { code: 'CONFIG_INVALID' });
  await prepareHome(layout, sources, { POTOROO_DATABASE__URL__FILE: mount('postgresql://me:secret@primary/potoroo') });
  assert.deepEqual(JSON.parse(readFileSync(layout.config, 'utf8')), config);
});

test('a new node prunes to fit its volume, and a home that has been an archive stays one', async () => {
  assert.deepEqual(
    [0.1, 9.7, 500].map((gib) => retentionForVolume(gib * 2 ** 30)),
    [100_000, 1_000_000, 1_200_000],
  );
  const directory = temporaryDirectory();
  const genesis = mountGenesis('a');
  const prepare = async (name: string, database: object = {}, environment = {}) => {
    const layout = homeLayout(join(directory, name));
    const config = mount(JSON.stringify({ database }));
    const { retention } = await prepareHome(layout, { config, genesis }, environment);
    assert.equal(traceConfig(layout.home, environment).config.database.retention, retention);
    return retention;
  };
  const chosen = await prepare('new');
  assert.equal(typeof chosen, 'number');
  assert.equal(await prepare('new', { pool_size: 5 }), chosen);

  const archives = [
    [{ retention: 'archive' }, {}],
    [{}, { POTOROO_DATABASE__RETENTION: 'archive' }],
    [{ start_from: 'genesis' }, {}],
    [{}, { POTOROO_DATABASE__URL: 'postgresql://db/potoroo' }],
  ] as const;
  for (const [index, [database, environment]] of archives.entries()) {
    await prepare(`pruned-${index}`);
    for (const name of [`pruned-${index}`, `archive-${index}`]) {
      assert.equal(await prepare(name, database, environment), 'archive');
      assert.equal(await prepare(name), 'archive', 'removing the setting began to prune');
    }
  }
  assert.deepEqual([await prepare('own', { retention: 50 }), await prepare('own')], [50, 'archive']);

  await prepare('restored');
  const restored = homeLayout(join(directory, 'restored'));
  assert.equal(endDefaultRetention(restored), true);
  assert.equal(loadConfig(restored.home).database.retention, 'archive', 'maintenance ends without the init container');
  assert.equal(await prepare('restored'), 'archive');
  await prepare('own', { retention: 50 });
  assert.equal(endDefaultRetention(homeLayout(join(directory, 'own'))), false);

  // A home of release 0.5.0, and a volume to which only a database was copied.
  mkdirSync(join(directory, 'released'));
  writeFileSync(join(directory, 'released/config.json'), '{}');
  mkdirSync(join(directory, 'copied/database'), { recursive: true });
  for (const name of ['released', 'copied', 'released', 'copied']) assert.equal(await prepare(name), 'archive');
});

test('a new network keeps one archive, on its first validator', async () => {
  const keys = [10, 2, 1, 3].map((number) => ({ ...newDevnetKey(), serviceUrl: `net-validator-${number}.ns.svc:1` }));
  const sources = {
    config: mount('{}'),
    genesis: mount(devnetGenesis({ chainId: 'a', validators: keys, funded: [] })),
  };
  const isArchive: boolean[] = [];
  for (const key of [...keys, newDevnetKey()]) {
    const { retention } = await prepareHome(newHome(), { ...sources, validatorKey: await mountKey(key) });
    isArchive.push(retention === 'archive');
  }
  assert.deepEqual(isArchive, [false, false, true, false, false]);
});

test('a validator key on a new volume waits for its record or a later stake, except at a launch', async () => {
  const founder = newDevnetKey();
  const cases = [
    [founder, 'node.example.org:1', '2999', undefined],
    [founder, 'node.example.org:1', '2020', 'unrecorded'],
    [newDevnetKey(), 'node.example.org:1', '2999', 'unrecorded'],
    [founder, 'net-validator-1.ns.svc:1', '2020', undefined],
    [founder, 'net-validator-1-sentry.ns.svc:1', '2020', undefined],
    [founder, 'net-validator-1.other.svc:1', '2020', 'unrecorded'],
  ] as const;
  for (const [key, serviceUrl, year, hold] of cases) {
    const layout = newHome();
    const entries = { genesis_time: `${year}-01-01T00:00:00Z` };
    const text = devnetGenesis({ chainId: 'a', validators: [{ ...founder, serviceUrl }], funded: [], entries });
    const sources = { config: mount('{}'), genesis: mount(text), validatorKey: await mountKey(key) };
    await prepareHome(layout, sources, { POD_NAMESPACE: 'ns', POD_NAME: 'net-validator-1-0' });
    const config = loadConfig(layout.home);
    await holdUnlessUnused({ layout, config, genesis: parseGenesis(text) });
    const found = RecordFile.inspect(config.signer.record_file);
    assert.equal(found?.stored.guard.hold?.reason, hold, `${serviceUrl} in ${year}`);
  }
});

test('a full node keeps the key that it was given first, and needs no other node to restart', async () => {
  const layout = newHome();
  const config = mount('{}');
  const { genesis_sha256 } = await prepareHome(layout, { config, genesis: mountGenesis('a') });
  const { address } = await loadKey(layout.validatorKey);
  await prepareHome(layout, { config, genesisFrom: 'not a URL', genesisHash: genesis_sha256! });
  assert.equal((await loadKey(layout.validatorKey)).address, address);
});

test('a gateway pays with its own key unless applications are configured, and a servicer keeps its key', async () => {
  const layout = newHome();
  const key = newDevnetKey();
  const sources = { config: mount('{}'), gatewayKey: await mountKey(key), servicerKey: await mountKey() };
  const applications = () => loadConfig(layout.home).gateway.applications.map(({ address }) => address);
  await prepareHome(layout, sources);
  assert.deepEqual(applications(), [key.address]);
  await prepareHome(layout, { ...sources, config: mount('{"gateway": {"applications": []}}') });
  assert.deepEqual(applications(), []);
  await assert.rejects(prepareHome(layout, { ...sources, servicerKey: await mountKey() }), { code: 'HOME_MISMATCH' });
  assert.equal((await loadKeys(layout.servicerKeys, '')).length, 1);
  assert.ok(!existsSync(layout.validatorKey));
});

const asPod = (POD_NAME: string, POD_NAMESPACE = 'ns') => ({ POD_NAME, POD_NAMESPACE });

/** Leaves the node key and the safety record, as a node does. */
function leaveNodeFiles(layout: HomeLayout, signedHeight = 0n): void {
  writeFileSync(join(layout.keys, 'node.key'), 'key');
  const { file } = RecordFile.open(
    join(layout.signer, 'record'),
    RecordFile.inspect(join(layout.signer, 'record'))?.stored.owner ?? { address: new Uint8Array(20), networkId: 'a' },
  );
  file.write({ state: { ...file.state, height: signedHeight } });
  file.close();
}

test("a full node gets its own keys, once, on a clone or a copy of another's volume", async () => {
  // A clone cannot be told from the original, so the original directory stands for it.
  const cases = [
    { pod: asPod('full-0'), isNew: false },
    { pod: asPod('full-1'), isNew: true },
    { pod: asPod('full-0', 'other'), isNew: true },
    { pod: asPod('full-0'), isCopy: true, isNew: true },
    { pod: asPod('full-0'), isReleased: true, isNew: false },
    { pod: asPod('full-1'), isReleased: true, isCopy: true, isNew: true },
    { pod: asPod('full-1'), isReleased: true, cloned: true, isNew: true },
  ];
  const sources = { config: mount('{}'), genesis: mountGenesis('a') };
  for (const { pod, isCopy, isReleased, cloned = false, isNew } of cases) {
    const original = newHome();
    await prepareHome(original, sources, asPod('full-0'));
    leaveNodeFiles(original);
    const key = readFileSync(original.validatorKey, 'utf8');
    if (isReleased) rmSync(join(original.home, 'volume-owner.json'));
    const layout = isCopy ? newHome() : original;
    if (isCopy) cpSync(original.home, layout.home, { recursive: true });
    const { new_identity = false } = await prepareHome(layout, { ...sources, cloned }, pod);
    const removed = ['keys/node.key', 'signer/record'].map((name) => !existsSync(join(layout.home, name)));
    assert.deepEqual(
      [new_identity, readFileSync(layout.validatorKey, 'utf8') !== key, ...removed],
      Array(4).fill(isNew),
    );
    assert.equal((await prepareHome(layout, { ...sources, cloned }, pod)).new_identity, undefined);
  }
});

test("a validator's volume is refused in any other pod, unless it is declared as moved", async () => {
  const layout = newHome();
  const fullNode = { config: mount('{}'), genesis: mountGenesis('a'), cloned: true };
  const validator = { ...fullNode, validatorKey: await mountKey() };
  const refusal = { code: 'HOME_MISMATCH', message: /could sign twice/ };
  await prepareHome(layout, validator, asPod('alice-0'));
  await assert.rejects(prepareHome(layout, fullNode, asPod('full-0')), refusal);
  await assert.rejects(prepareHome(layout, validator, asPod('alice-0', 'other')), refusal);
  leaveNodeFiles(layout, 7n);
  await prepareHome(layout, validator, { ...asPod('bob-0'), POTOROO_VOLUME_MOVED_FROM: 'ns/alice-0' });
  await prepareHome(layout, validator, asPod('bob-0'));
  rmSync(join(layout.home, 'volume-owner.json'));
  await assert.rejects(prepareHome(layout, fullNode, asPod('full-0')), refusal);
  assert.equal(RecordFile.inspect(join(layout.signer, 'record'))!.stored.state.height, 7n);
});

test('a restart rewrites no file, and makes a key private again', async () => {
  const layout = newHome();
  const key = await mountKey();
  const sources = {
    config: mount('{}'),
    genesis: mountGenesis('a'),
    validatorKey: key,
    servicerKey: key,
    gatewayKey: key,
  };
  const listFiles = () =>
    readdirSync(layout.home, { recursive: true, encoding: 'utf8' }).map((name) => {
      const { ino, mtimeMs, mode } = statSync(join(layout.home, name));
      return [name, ino, mtimeMs, mode];
    });
  await prepareHome(layout, sources);
  const before = listFiles();
  chmodSync(layout.validatorKey, 0o660);
  await prepareHome(layout, sources);
  assert.deepEqual(listFiles(), before);
});

test('on a full volume, a new configuration takes the reserve, or else waits for a later start', async (t) => {
  const [layout, empty] = [newHome(), newHome()];
  const genesis = mountGenesis('a');
  const [info, warn, debug] = ['info', 'warn', 'debug'].map((level) => ({
    genesis,
    config: mount(JSON.stringify({ log: { level } })),
  }));
  await prepareHome(layout, info!);
  const server = join(layout.home, 'database/server');
  const reserve = join(server, 'reserve');
  mkdirSync(server, { recursive: true });
  writeFileSync(reserve, '');
  writeFileSync(
    join(server, '../place.json'),
    JSON.stringify({ version: 1, home: layout.home, data: join(server, 'data'), socket: '' }),
  );
  rmSync(join(layout.home, 'volume-owner.json'));

  // Only root could mount a small file system.
  let isFull = () => existsSync(reserve);
  const write = fs.writeFileSync;
  const { mock } = t.mock.method(fs, 'writeFileSync', (...args: Parameters<typeof write>) => {
    if (isFull()) throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    write(...args);
  });
  syncBuiltinESMExports();
  t.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  assert.deepEqual([(await prepareHome(layout, info!)).warning, existsSync(reserve)], [undefined, true]);
  assert.deepEqual([(await prepareHome(layout, warn!)).warning, existsSync(reserve)], [undefined, false]);
  isFull = () => true;
  assert.match((await prepareHome(layout, debug!)).warning!, /earlier configuration stays.*db prune/);
  assert.equal(loadConfig(layout.home).log.level, 'warn');
  await assert.rejects(prepareHome(empty, info!), { code: 'DISK_FULL' });
});
