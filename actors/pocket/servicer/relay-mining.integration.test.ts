import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { RelayLog } from '#actors/pocket/miner/io/relay-log.ts';
import { parseLogName } from '#actors/pocket/relay/wire/log-name.ts';
import { compareBytes, toHex } from '#chain/encoding/hex.ts';
import { DEFAULT_PRICES } from '#chain/pricing/price.ts';
import { BASE_TARGET, encodeTarget } from '#chain/pricing/relay-mining.ts';
import { decodeCountedRelay, relayDigest } from '#chain/relays/counted-relay.ts';
import { ANSWER, decodeRelayBatch, decodeRelayMeta } from '#chain/relays/relay.ts';
import { encodeMetas } from '#chain/relays/relay-leaves.ts';
import { relayRules } from '#chain/relays/relay-rules.ts';
import { proveRelaySecret } from '#chain/relays/relay-secret.ts';
import { V2_PARAMS } from '#chain/state/params.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { NO_VALKEY, ValkeyServer } from '#runtime/io/valkey/testing/server.ts';
import { until } from '#test/support/command.ts';
import { batchOfPaths, postBatch, startSender, startSocketServer } from '#test/support/relays/relay-transport.ts';
import { RelayWorld, type TestServicer } from '#test/support/relays/relay-world.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { ServedSession } from './core/served-session.ts';

const TENTH = encodeTarget(BASE_TARGET / 10n);
const PRICES = { compute_units: 2, methods: [{ name: 'debug_traceCall', units: 50 }], target: '' };
/** The session of height 20 is claimed from this height on. */
const CLAIM_OPEN = 31;

const callOf = (method: string): string => `{"jsonrpc":"2.0","id":1,"method":"${method}"}`;

async function startWorld(t: TestContext, service: object): Promise<RelayWorld> {
  const world = await RelayWorld.start(t);
  world.node.params = new Map([...V2_PARAMS, ...world.node.params, ['protocol_version', '2']]);
  world.node.services.set('0021', service);
  return world;
}

/** The canonical RelayMeta of each logged relay. */
async function readLogged({ logs }: TestServicer): Promise<Uint8Array[]> {
  const log = await RelayLog.reopen(join(logs, readdirSync(logs).find(parseLogName)!));
  const metas: Uint8Array[] = [];
  for await (const records of log.read()) metas.push(...records.map((record) => decodeCountedRelay(record).meta));
  log.close();
  return metas;
}

async function readLoggedUnits(servicer: TestServicer): Promise<bigint[]> {
  return (await readLogged(servicer)).map((meta) => decodeRelayMeta(meta).computeUnits);
}

for (const store of ['files', 'Valkey'] as const) {
  const skip = store === 'Valkey' && NO_VALKEY;
  test(`with ${store}, all relays are served, and exactly those below the target are logged and claimed`, {
    skip,
  }, async (t) => {
    const world = await startWorld(t, { compute_units: 1, methods: [], target: toHex(TENTH) });
    const valkey = store === 'Valkey' ? await ValkeyServer.start() : undefined;
    t.after(() => valkey?.stop());
    // The logged units alone would not be worth this fee.
    world.node.params = new Map([...world.node.params, ['message_claim_fee', String(42 * 60)]]);
    const backend = await world.backend((_request, response) => response.end());
    const servicer = await world.servicer(1, backend, { valkey_url: valkey?.url ?? '' });
    const batch = batchOfPaths(world, servicer.key, new Array(256).fill('/'));
    assert.deepEqual((await postBatch(servicer, batch)).codes, new Array(256).fill(ANSWER.SERVED));

    // On Valkey, the miner must not wait for the relays that do not count. With files it waits for half of the window
    // here, because it cannot reach the test's servicer.
    world.node.height = valkey ? CLAIM_OPEN : CLAIM_OPEN + 2;
    await until('the claim', () => world.node.submitted.length > 0);
    const sessionId = world.node.sessionId(20);
    const { secret } = proveRelaySecret(servicer.key.seed, sessionId);
    const counting = encodeMetas(decodeRelayBatch(batch), sessionId).filter(
      (meta) => compareBytes(relayDigest(secret, sha256(meta)), TENTH) < 0,
    );
    assert.deepEqual((await readLogged(servicer)).map(toHex).sort(), counting.map(toHex).sort());
    await servicer.stop();
    const { relays, probability } = readEarnings(servicer.logs).sessions[0]!;
    assert.deepEqual([relays, probability!.toFixed(6)], [counting.length, '0.100000']);
  });
}

test('the allowance has a margin only where some relays do not count, and is estimated from the log after a restart', () => {
  const address = new Uint8Array(20);
  const logId = { servicer: address, application: address, service: '0021', sessionHeight: 20n };
  const rules = { ...relayRules(V2_PARAMS, 0n), multiplier: 1n, granularity: 1n };
  const terms = { id: new Uint8Array(32), height: 20n, blocks: 10n, signers: [], services: 1, servicers: [address] };
  const sessionOf = (target: Uint8Array | null, loggedUnits: bigint) =>
    new ServedSession({ ...terms, stake: 4_000n, prices: DEFAULT_PRICES, target }, logId, rules, {
      loggedUnits,
      volumeAccuracy: 0.2,
    });
  const cases = [
    [null, 0n, 1_000n],
    [null, 30n, 970n],
    [TENTH, 0n, 1_200n],
    [TENTH, 30n, 900n],
  ] as const;
  for (const [target, loggedUnits, left] of cases) {
    const session = sessionOf(target, loggedUnits);
    assert.deepEqual([session.spend(left), session.spend(1n)], [true, false]);
  }
});

test("a servicer exceeds a session's cap by relay_mining_volume_accuracy", async (t) => {
  const world = await startWorld(t, { compute_units: 1, methods: [], target: toHex(TENTH) });
  // A quarter of it pays for ten units of 42 uPOKT.
  world.node.stake = String(4 * 10 * 42);
  const backend = await world.backend((_request, response) => response.end());
  const servicer = await world.servicer(1, backend, { relay_mining_volume_accuracy: 0.5 });
  const { codes } = await postBatch(servicer, batchOfPaths(world, servicer.key, new Array(20).fill('/')));
  assert.equal(codes.filter((code) => code === ANSWER.SERVED).length, 15);
});

test("the gateway pays the service's prices up to its limit, and the servicer refuses less", async (t) => {
  const world = await startWorld(t, PRICES);
  const backend = await world.backend((_request, response) => response.end('{"jsonrpc":"2.0","id":1,"result":1}'));
  const servicer = await world.servicer(1, backend);
  const gateway = await world.gateway({ max_compute_units: 52 });
  const post = (body: string) => fetch(`${gateway}/v1/0021`, { method: 'POST', body });
  for (const method of ['eth_call', 'debug_traceCall']) assert.equal((await post(callOf(method))).status, 200);
  const refused = await post(`[${callOf('debug_traceCall')},${callOf('debug_traceCall')}]`);
  assert.match(await refused.text(), /GATEWAY_PRICE_TOO_HIGH.*It costs 100, and the limit is 52/);
  const underpaid = await postBatch(servicer, batchOfPaths(world, servicer.key, ['/']));
  assert.deepEqual(underpaid.codes, [ANSWER.UNITS_TOO_LOW]);
  assert.deepEqual(await readLoggedUnits(servicer), [2n, 50n]);
});

test("opening a socket and each message on it cost the service's prices, up to the limit", async (t) => {
  const world = await startWorld(t, PRICES);
  const servicer = await world.servicer(1, await startSocketServer(world, () => undefined));
  const { sender, route } = await startSender(world, servicer.key, { config: { max_compute_units: 52 } });
  const opened = await sender.openSocket(route, { path: '/', headers: [] }, { timeoutMs: 30_000 });
  assert.ok('socket' in opened);
  const sendText = (text: string) => opened.socket.send({ data: Buffer.from(text), isBinary: false });
  assert.equal(await sendText(callOf('debug_traceCall')), null);
  const failure = await sendText(`[${callOf('debug_traceCall')},${callOf('debug_traceCall')}]`);
  assert.deepEqual(failure, { reason: 'GATEWAY_PRICE_TOO_HIGH', mayBeDone: false });
  assert.deepEqual(await readLoggedUnits(servicer), [2n, 50n]);
});
