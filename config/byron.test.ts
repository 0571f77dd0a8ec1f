import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { type ByronConfig, type ByronOverrides, loadByronConfig } from './byron.ts';
import { homeLayout } from './home-layout.ts';

const directory = temporaryDirectory();
const home = temporaryDirectory();

/** Loads a file that lies outside the home: YAML for a text or bytes, JSON for an object. */
function load(content: string | object, flags: ByronOverrides = {}): ByronConfig {
  const isYaml = typeof content === 'string' || content instanceof Buffer;
  const config = join(directory, isYaml ? 'node.yaml' : 'node.json');
  writeFileSync(config, isYaml ? content : JSON.stringify(content));
  return loadByronConfig(homeLayout(home), { config, ...flags });
}

test('a YAML configuration of 2019 is read in any encoding', () => {
  const text = `# A comment
NodeId:
Protocol: RealPBFT
GenesisFile: byron/genesis.json
GenesisHash: ${'AB'.repeat(32)}
RequiresNetworkMagic: RequiresNoMagic
PBftSignatureThreshold: 1.1
SocketPath: db/node.socket
hasPrometheus: 12789
TraceMempool: True
TraceChainSyncClient: no
ViewMode: SimpleView
`;
  const config = load(text);
  assert.equal(config.genesis_file, join(directory, 'byron/genesis.json'));
  assert.equal(config.network.socket, join(directory, 'db/node.socket'));
  const { genesis_hash, requiresMagic, signatureShare, traces, ignoredKeys, telemetry } = config;
  assert.deepEqual(
    [genesis_hash, requiresMagic, signatureShare, traces, ignoredKeys, telemetry.port],
    ['ab'.repeat(32), false, 1, ['Mempool'], ['ViewMode'], 12_789],
  );
  assert.deepEqual(load(Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')), config);
});

test('the tracing system in use sets the log level, whatever the stubs of the other one say', () => {
  const stubs = { minSeverity: 'Critical', TraceTxInbound: true };
  const root = { severity: 'Notice', backends: ['EKGBackend', 'PrometheusSimple suffix 127.0.0.2 12000'] };
  const TraceOptions = { '': root, ChainSync: { severity: 'Info' }, 'ChainSync.Client': { severity: 'Silence' } };
  for (const dispatcher of [{ UseTraceDispatcher: true }, {}]) {
    const { log, traces, telemetry } = load({ ...stubs, ...dispatcher, TraceOptions });
    assert.deepEqual(
      [log.level, traces, telemetry.host, telemetry.port],
      ['info', ['ChainSync.ServerHeader', 'ChainSync.ServerBlock'], '127.0.0.2', 12_000],
    );
  }
  const early = load({
    ...stubs,
    TraceOptions: { Node: { severity: 'Warning' }, 'Node.Mempool': { severity: 'Info' } },
  });
  assert.deepEqual([early.log.level, early.traces], ['warn', ['Mempool']]);
  assert.equal(load({ ...stubs, UseTraceDispatcher: true }).log.level, 'info');
  const legacy = load({ ...stubs, UseTraceDispatcher: false, TraceOptions });
  assert.deepEqual([legacy.log.level, legacy.traces, legacy.telemetry.port], ['error', [], 12_798]);
});

test("flags override Potoroo's keys, which override cardano-node's", () => {
  const cardano = { DatabasePath: 'a', PeerSharing: false, TargetNumberOfActivePeers: 3 };
  const own = { ...cardano, database: 'b', network: { active_peers: 4, port: 5 } };
  const settings = ({ database, network }: ByronConfig) => [
    database,
    network.active_peers,
    network.port,
    network.peer_sharing,
  ];
  assert.deepEqual(settings(load({})), [join(home, 'db'), 20, 3_001, true]);
  assert.deepEqual(settings(load(cardano)), [join(directory, 'a'), 3, 3_001, false]);
  assert.deepEqual(settings(load(own)), [join(directory, 'b'), 4, 5, false]);
  assert.deepEqual(settings(load(own, { databasePath: 'c', port: 0 })), [resolve('c'), 4, 0, false]);
  assert.equal(load({}).forge, undefined);
  assert.equal(load({}, { signingKey: 'key' }).forge?.key_file, resolve('key'));
});

test('a home that has a chain in db keeps it, and names DatabasePath as ignored', () => {
  const used = join(directory, 'used');
  mkdirSync(join(used, 'db'), { recursive: true });
  writeFileSync(join(used, 'config.json'), '{"DatabasePath": "elsewhere"}');
  const settings = () => {
    const { database, ignoredKeys } = loadByronConfig(homeLayout(used));
    return [database, ignoredKeys];
  };
  assert.deepEqual(settings(), [join(used, 'elsewhere'), []]);
  writeFileSync(join(used, 'db', 'protocolMagicId'), '1');
  assert.deepEqual(settings(), [join(used, 'db'), ['DatabasePath']]);
});

test("cardano-node's keys are read in any letter case, and the exact spelling wins", () => {
  const config = load({ requiresnetworkmagic: 'RequiresNoMagic', HasPrometheus: 1, hasPrometheus: 2 });
  assert.deepEqual([config.requiresMagic, config.telemetry.port, config.ignoredKeys], [false, 2, ['HasPrometheus']]);
});

test('the advice for a busy port names the setting that chose it', () => {
  assert.equal(load({}).telemetry.settings?.port, 'hasPrometheus');
  assert.equal(load({ hasEKG: 1 }).telemetry.ekg?.settings?.port, 'hasEKG');
  assert.equal(load({}, { port: 1 }).listener.settings?.port, '--port');
  const backend = load({ TraceOptions: { '': { backends: ['PrometheusSimple 1'] } } });
  assert.match(backend.telemetry.settings?.port ?? '', /PrometheusSimple/);
});

test('a file that cannot be followed is refused with the cause', () => {
  const refused: readonly (readonly [string | object, RegExp])[] = [
    ['\nProtocol: TPraos', /line 2: Protocol .*only the Byron protocol/],
    [{ TestShelleyHardForkAtEpoch: 0 }, /no Byron era/],
    [{ RequiresNetworkMagic: true }, /RequiresNetworkMagic is true/],
    [{ Producers: [] }, /topology file/],
    [{ NodeConfigFile: 'config.json' }, /node's client/],
    ['mainnet_full:\n  core: {}', /cardano-sl/],
    [{ TraceOptions: { '': { backends: ['PrometheusSimple here'] } } }, /PrometheusSimple \[suffix\]/],
    ['minSeverity: Info\nminSeverity: Debug', /line 2.* duplicate key/],
    ['a: &a [*a]', /circular/],
    ['forge:', /forge is null/],
    ['just text', /expected keys with values/],
  ];
  for (const [content, message] of refused) assert.throws(() => load(content), { code: /^CONFIG_/, message });
});
