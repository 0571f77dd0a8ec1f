import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { NodeStatus } from '#local-network/files.ts';
import { seededRandom } from '#runtime/random.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { openSql } from '#test/support/checks/chain-audit.ts';
import { type Outcome, potoroo, potorooOrThrow, potorooWithin, until } from '#test/support/command.ts';
import { BrokenHome } from '#test/support/faults/broken-home.ts';
import {
  encodeRaw,
  otherSignature,
  type RawTransaction,
  rawTransaction,
} from '#test/support/faults/raw-transaction.ts';
import { startUnknownPeer } from '#test/support/faults/unknown-peer.ts';
import { fetchText } from '#test/support/http.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { exchange, get, post } from './requests.ts';

/** Bad input to one running node. Each must be rejected at the border with an error code, and change nothing. */

const random = seededRandom(1n);

const SUBMIT = '/v1/client/broadcast_tx_sync';
const SUBMIT_BATCH = '/v1/client/broadcast_txs_sync';
const TX_WINDOW_BLOCKS = 1_000n;
const SEND_FEE_UPOKT = 10_000;
/** Only an empty block can show that the whole state is unchanged, so this chain advances by itself. */
const GENESIS = { empty_block_interval_ms: 1_000 };
/** It includes the wait for a database. */
const START_LIMIT_MS = 120_000;

const directory = temporaryDirectory();
let network: TestNetwork;
let node: NodeStatus;
let seeds: Uint8Array[];
let slowClient: Promise<string>;
/** A node waits 25 s for its database: meanwhile the other tests run. */
let withoutDatabase: Promise<void>;
/** Connections that the node closes only after a timeout, because their bytes could start a valid message. */
let cutOff: Promise<string>[] = [];
before(async () => {
  // On threads, so that input that exhausts an actor's memory kills it.
  network = await TestNetwork.create(join(directory, 'net'), { mode: 'product', genesis: GENESIS });
  await network.control('start', 1);
  await network.reaches(1);
  node = network.node(1);
  seeds = seedsIn(network.layout.accounts);
  // Never finishes its headers. Its response is checked after the other tests.
  slowClient = exchange(node.ports.rpc, 'POST /v1/query/height HTTP/1.1\r\nhost: x\r\n');
  const url = `postgresql://me:secret@127.0.0.1:${await refusingPort()}/x`;
  withoutDatabase = refusesToStart(
    new BrokenHome(network, 'no_database').configure({ database: { url } }),
    'DATABASE_UNREACHABLE',
    /postgresql:\/\/me@127\.0\.0\.1:\d+\/x does not answer.*Start it, or correct database\.url/,
  );
  // The failure is reported where it is awaited.
  withoutDatabase.catch(() => undefined);
});
after(() => checkAfterAllInput().finally(() => network?.stop()), { timeout: 90_000 });

/** The roots of the state tries, apart from those of sessions and epochs, which change without transactions. */
async function stateRoots(): Promise<Record<string, string>> {
  type Response = { block: { block_header: { state_tree_hashes: Record<string, string> } } };
  const { block } = await network.query<Response>(1, '/v1/query/block', {});
  const { session, epoch, ...roots } = block.block_header.state_tree_hashes;
  return roots;
}

async function nextBlock(): Promise<void> {
  await network.reaches((await network.height(1)) + 1);
}

async function commitPending(): Promise<void> {
  await network.until('an empty mempool', async () => (await network.pending(1)) === 0);
  await nextBlock();
}

/** Runs a test, and asserts that the state and the mempool are unchanged and that the chain advances. */
function unchanging(name: string, test: () => Promise<void>): void {
  it(name, async () => {
    const state = await stateRoots();
    await test();
    assert.equal(await network.pending(1), 0);
    await nextBlock();
    assert.deepEqual(await stateRoots(), state);
  });
}

/** Valid for longer than the tests take, because the expiry of a replay key changes the state. */
async function payment(change: Partial<RawTransaction> = {}, from = seeds[0]!): Promise<RawTransaction> {
  const validUntilHeight = BigInt(await network.height(1)) + TX_WINDOW_BLOCKS - 100n;
  return rawTransaction(from, { networkId: network.status.network_id, validUntilHeight }, change);
}

async function submit(bytes: Uint8Array): Promise<{ code: number; message: string }> {
  const { status, body } = await post(node, SUBMIT, { raw_hex_bytes: toHex(bytes) });
  assert.equal(status, 200, JSON.stringify(body));
  return body as { code: number; message: string };
}

async function refused(bytes: Uint8Array, code: number, name: string): Promise<void> {
  const answer = await submit(bytes);
  assert.equal(answer.code, code, `${name}: ${JSON.stringify(answer)}`);
  assert.ok(answer.message.startsWith(`${name}: `), `${name}: ${answer.message}`);
  assert.ok(answer.message.length > name.length + 10, answer.message);
}

describe('an invalid transaction', { timeout: 120_000 }, () => {
  const empty = new Uint8Array(0);
  const forms: [string, Partial<RawTransaction>, number, string][] = [
    ['signed by another key', { signature: new Uint8Array(64).fill(1) }, 10, 'TX_SIGNATURE_INVALID'],
    ['without signature', { signature: empty }, 32, 'TX_SIGNATURE_EMPTY'],
    ['with a short signature', { signature: new Uint8Array(63) }, 208, 'TX_SIGNATURE_LENGTH'],
    ['without key', { publicKey: empty }, 31, 'TX_PUBLIC_KEY_EMPTY'],
    ['with a long key', { publicKey: new Uint8Array(33) }, 50, 'TX_PUBLIC_KEY_LENGTH'],
    ["from somebody else's account", { from: new Uint8Array(20).fill(1) }, 3, 'TX_SIGNER_INVALID'],
    ['for another network', { networkId: 'elsewhere' }, 201, 'TX_WRONG_NETWORK'],
    ['for no network', { networkId: '' }, 209, 'TX_BINDING_INVALID'],
    ['in the old form, unbound', { networkId: '', validUntilHeight: 0n }, 210, 'TX_UNBOUND'],
    ['with a network id of spaces', { networkId: ' ' }, 209, 'TX_BINDING_INVALID'],
    ['valid until 0', { validUntilHeight: 0n }, 209, 'TX_BINDING_INVALID'],
    ['expired', { validUntilHeight: 1n }, 202, 'TX_EXPIRED'],
    ['valid for ever', { validUntilHeight: 2n ** 64n - 1n }, 203, 'TX_TOO_FAR'],
    ['without nonce', { nonce: '' }, 30, 'TX_NONCE_EMPTY'],
    ['with a nonce of 65 characters', { nonce: 'n'.repeat(65) }, 207, 'TX_NONCE_INVALID'],
    ['with a line feed as nonce', { nonce: 'a\nb' }, 207, 'TX_NONCE_INVALID'],
    ['with a nonce beyond ASCII', { nonce: 'é' }, 207, 'TX_NONCE_INVALID'],
    ['of nothing', { amount: '0' }, 23, 'TX_AMOUNT_INVALID'],
    ['of no amount', { amount: '' }, 23, 'TX_AMOUNT_INVALID'],
    ['of a negative amount', { amount: '-1' }, 23, 'TX_AMOUNT_INVALID'],
    ['of a fraction', { amount: '1.5' }, 23, 'TX_AMOUNT_INVALID'],
    ['of an amount in hex', { amount: '0x10' }, 23, 'TX_AMOUNT_INVALID'],
    ['of an amount with a leading zero', { amount: '01' }, 23, 'TX_AMOUNT_INVALID'],
    ['of 2^128', { amount: String(2n ** 128n) }, 23, 'TX_AMOUNT_INVALID'],
    ['of 10,000 digits', { amount: '9'.repeat(10_000) }, 23, 'TX_AMOUNT_INVALID'],
    ['of all there could be', { amount: String(2n ** 128n - 1n) }, 41, 'INSUFFICIENT_FUNDS'],
    ['to a short address', { to: new Uint8Array(19) }, 21, 'TX_ADDRESS_LENGTH'],
    ['to nobody', { to: empty }, 20, 'TX_ADDRESS_EMPTY'],
    ['to a pool', { to: POOL_DAO }, 211, 'TX_RECIPIENT_POOL'],
    ['of another message', { typeUrl: 'type.googleapis.com/utility.UpdateIBCStore' }, 131, 'TX_UNKNOWN_MESSAGE'],
    ['of no message', { typeUrl: '' }, 131, 'TX_UNKNOWN_MESSAGE'],
    ['of another prefix', { typeUrl: 'example.com/utility.MessageSend' }, 131, 'TX_UNKNOWN_MESSAGE'],
    ['too large', { nonce: 'n'.repeat(16_500) }, 204, 'TX_TOO_LARGE'],
  ];
  unchanging('is rejected for invalid fields', async () => {
    const answers = forms.map(async ([, change, code, name]) => refused(encodeRaw(await payment(change)), code, name));
    await Promise.all(answers);
  });

  unchanging('is rejected for malformed bytes', async () => {
    const valid = encodeRaw(await payment());
    const other = Uint8Array.of(0x7a, 0x01, 0x41);
    const nonce = (text: string): Uint8Array => Buffer.concat([Uint8Array.of(0x12, text.length), Buffer.from(text)]);
    const cut = valid.subarray(0, valid.length - 1);
    await refused(cut, 205, 'TX_MALFORMED');
    await refused(random.bytes(300), 205, 'TX_MALFORMED');
    await refused(Uint8Array.of(0x0b), 205, 'TX_MALFORMED');
    await refused(Buffer.concat([valid, other]), 206, 'TX_NOT_CANONICAL');
    await refused(Buffer.concat([valid, nonce('again')]), 206, 'TX_NOT_CANONICAL');
    await refused(Buffer.concat([nonce('first'), valid]), 206, 'TX_NOT_CANONICAL');
    // Fields 4 and 5 of a correctly signed transaction, swapped.
    const { network_id } = network.status;
    const field = Buffer.concat([Uint8Array.of(0x22, network_id.length), Buffer.from(network_id)]);
    const at = Buffer.from(valid).indexOf(field);
    const swapped = [valid.subarray(0, at), valid.subarray(at + field.length), field];
    await refused(Buffer.concat(swapped), 206, 'TX_NOT_CANONICAL');
  });

  unchanging('is rejected outside the validity window, exact to the block', async () => {
    const next = BigInt(await network.height(1)) + 1n;
    // The chain advances meanwhile, so start well beyond the limit.
    const far = await payment({ validUntilHeight: next + TX_WINDOW_BLOCKS + 20n });
    await refused(encodeRaw(far), 203, 'TX_TOO_FAR');
    await refused(encodeRaw(await payment({ validUntilHeight: next - 1n })), 202, 'TX_EXPIRED');
  });

  it('is recognised as a duplicate: code 35 if pending, 95 if committed, even with another signature', async () => {
    const first = await payment({ amount: '25000', to: new Uint8Array(20).fill(8) });
    const bytes = encodeRaw(first);
    const twin = encodeRaw({ ...first, signature: otherSignature(first) });
    const both = await post(node, SUBMIT_BATCH, { raw_hex_bytes: [bytes, twin, bytes].map(toHex) });
    const codes = (both.body.results as { code: number }[]).map(({ code }) => code);
    assert.deepEqual(codes, [0, 35, 35]);
    await commitPending();
    await refused(bytes, 95, 'TX_COMMITTED');
    await refused(twin, 95, 'TX_COMMITTED');
    // Only the first of the two is in the chain.
    assert.equal((await post(node, '/v1/query/balance', { address: toHex(first.to) })).body.balance, '25000');
  });

  it('is rejected if the balance does not cover it together with the pending ones', async () => {
    const poor = new Uint8Array(32).fill(9);
    const to = addressOf(publicKeyOf(poor));
    const balance = async () => (await post(node, '/v1/query/balance', { address: toHex(to) })).body.balance;
    await submit(encodeRaw(await payment({ amount: '25000', to })));
    await until('the funds', async () => (await balance()) === '25000');
    await nextBlock();
    const each = async (): Promise<Uint8Array> => encodeRaw(await payment({ amount: '1' }, poor));
    const batch = await Promise.all([each(), each(), each(), each()]);
    const { body } = await post(node, SUBMIT_BATCH, { raw_hex_bytes: batch.map(toHex) });
    const results = body.results as { code: number; message: string }[];
    // 25,000 uPOKT cover two transfers of 10,001.
    assert.deepEqual(
      results.map(({ code }) => code),
      [0, 0, 41, 41],
    );
    assert.match(results[2]!.message, /^INSUFFICIENT_FUNDS: The account has 25000 uPOKT; .* need 30003\.$/);
    await commitPending();
    assert.equal(await balance(), String(25_000 - 2 * (SEND_FEE_UPOKT + 1)));
    await refused(batch[3]!, 41, 'INSUFFICIENT_FUNDS');
  });
});

describe('a malformed HTTP request', { timeout: 120_000 }, () => {
  const bodies: [path: string, body: unknown, status: number, code: string][] = [
    [SUBMIT, '{', 400, 'BODY_NOT_JSON'],
    [SUBMIT, '', 400, 'BODY_NOT_JSON'],
    [SUBMIT, '['.repeat(60_000), 400, 'BODY_NOT_JSON'],
    [SUBMIT, '{"__proto__":{"raw_hex_bytes":"ab"}}', 400, 'BODY_NOT_JSON'],
    [SUBMIT, 'null', 400, 'INVALID_REQUEST'],
    [SUBMIT, [], 400, 'INVALID_REQUEST'],
    [SUBMIT, '"text"', 400, 'INVALID_REQUEST'],
    [SUBMIT, {}, 400, 'INVALID_REQUEST'],
    [SUBMIT, { raw_hex_bytes: 5 }, 400, 'INVALID_REQUEST'],
    [SUBMIT, { raw_hex_bytes: 'ab', more: 1 }, 400, 'INVALID_REQUEST'],
    [SUBMIT, { raw_hex_bytes: '' }, 400, 'HEX_INVALID'],
    [SUBMIT, { raw_hex_bytes: 'abc' }, 400, 'HEX_INVALID'],
    [SUBMIT, { raw_hex_bytes: '0xab' }, 400, 'HEX_INVALID'],
    [SUBMIT, { raw_hex_bytes: 'a'.repeat(530_000) }, 413, 'BODY_TOO_LARGE'],
    [SUBMIT_BATCH, { raw_hex_bytes: [] }, 400, 'INVALID_REQUEST'],
    [SUBMIT_BATCH, { raw_hex_bytes: Array(1_001).fill('ab') }, 400, 'INVALID_REQUEST'],
    [SUBMIT_BATCH, { raw_hex_bytes: ['ab', 1] }, 400, 'HEX_INVALID'],
    [SUBMIT_BATCH, { raw_hex_bytes: 'a'.repeat(9_000_000) }, 413, 'BODY_TOO_LARGE'],
    ['/v1/query/block', { height: -1 }, 400, 'INVALID_REQUEST'],
    ['/v1/query/block', { height: 1.5 }, 400, 'INVALID_REQUEST'],
    ['/v1/query/block', { height: '1' }, 400, 'INVALID_REQUEST'],
    ['/v1/query/block', '{"height":1e400}', 400, 'INVALID_REQUEST'],
    ['/v1/query/block', { height: 2 ** 53 }, 400, 'INVALID_REQUEST'],
    ['/v1/query/block', { height: 2 ** 53 - 1 }, 404, 'BLOCK_NOT_FOUND'],
    ['/v1/query/balance', { address: '00' }, 400, 'HEX_INVALID'],
    ['/v1/query/tx', { hash: "' or 1=1 --" }, 400, 'HEX_INVALID'],
    ['/v1/query/tx', { hash: '00'.repeat(32) }, 404, 'TX_NOT_FOUND'],
    ['/v1/query/unconfirmed_txs', { page: 0 }, 400, 'INVALID_REQUEST'],
    ['/v1/query/unconfirmed_txs', { per_page: 1_001 }, 400, 'INVALID_REQUEST'],
    ['/v1/query/unconfirmed_txs', { page: 2 }, 404, 'PAGE_NOT_FOUND'],
    ['/v1/query/nothing', {}, 404, 'ROUTE_NOT_FOUND'],
  ];
  unchanging('is rejected for its body', async () => {
    for (const [path, body, status, code] of bodies) {
      const answer = await post(node, path, body);
      assert.deepEqual([answer.status, answer.body.code], [status, code], JSON.stringify([path, body]).slice(0, 200));
      assert.ok(String(answer.body.message).length >= 20, JSON.stringify(answer.body));
      assert.doesNotMatch(JSON.stringify(answer.body), /node_modules|at .*:\d+:\d+/);
    }
  });

  unchanging('is rejected for its type, path or query', async () => {
    for (const type of ['text/plain', '', 'application/xml']) {
      const answer = await post(node, SUBMIT, '{}', type);
      assert.deepEqual([answer.status, answer.body.code], [415, 'UNSUPPORTED_MEDIA_TYPE'], type);
      assert.match(String(answer.body.message), /application\/json/);
    }
    const gets = {
      [SUBMIT]: [404, 'ROUTE_NOT_FOUND'],
      '/v1/query/%zz': [400, 'BAD_HTTP'],
      '/v1/query/tx_hashes?from=5&to=1': [400, 'INVALID_REQUEST'],
      '/v1/query/tx_hashes?from=0&to=200': [400, 'INVALID_REQUEST'],
      '/v1/query/tx_hashes?from=x&to=1': [400, 'INVALID_REQUEST'],
      '/v1/query/tx_hashes': [400, 'INVALID_REQUEST'],
    };
    for (const [path, expected] of Object.entries(gets)) {
      const answer = await get(node, path);
      assert.deepEqual([answer.status, answer.body.code], expected, path);
    }
  });

  unchanging('is rejected for malformed bytes', async () => {
    const { rpc, metrics } = node.ports;
    assert.match(await exchange(rpc, 'garbage\r\n\r\n'), /^HTTP\/1\.1 400 .*"code":"BAD_HTTP"/s);
    assert.match(await exchange(rpc, random.bytes(2_000)), /^HTTP\/1\.1 400 .*"code":"BAD_HTTP"/s);
    const long = `GET /v1/health HTTP/1.1\r\nx: ${'x'.repeat(10_000)}\r\n\r\n`;
    assert.match(await exchange(rpc, long), /^HTTP\/1\.1 431 .*"code":"BAD_HTTP"/s);
    const two = 'POST /v1/query/height HTTP/1.1\r\nhost: x\r\ncontent-length: 1\r\ntransfer-encoding: chunked\r\n\r\n';
    assert.match(await exchange(rpc, two), /^HTTP\/1\.1 400 .*"code":"BAD_HTTP"/s);
    assert.match(await exchange(metrics, 'garbage\r\n\r\n'), /^HTTP\/1\.1 400 /);
    const posted = await fetch(`${node.metrics_url}/metrics`, { method: 'POST', body: 'x' });
    assert.deepEqual([posted.status, ((await posted.json()) as { code: string }).code], [405, 'METHOD_NOT_ALLOWED']);
  });
});

const VIOLATIONS = 'potoroo_p2p_violations_total';

/** The value of a metric, summed over the series that have this label. */
async function metric(name: string, label = ''): Promise<number> {
  const text = await fetchText(`${node.metrics_url}/metrics`);
  const lines = text.split('\n').filter((line) => line.startsWith(`${name}{`) && line.includes(label));
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

async function counted(reason: string, work: () => Promise<unknown>): Promise<void> {
  const before = await metric(VIOLATIONS, `reason="${reason}"`);
  await work();
  await until(reason, async () => (await metric(VIOLATIONS, `reason="${reason}"`)) > before);
}

describe('a peer that sends garbage', { timeout: 120_000 }, () => {
  unchanging('on the port is disconnected and counted', async () => {
    const port = node.ports.p2p;
    const garbage = [random.bytes(5_000), 'GET / HTTP/1.1\r\n\r\n', Buffer.alloc(100_000)];
    await counted('upgrade_failed', async () => {
      cutOff = garbage.map((bytes) => exchange(port, bytes));
      await Promise.race(cutOff);
    });
  });

  unchanging('on its streams is reset, counted and eventually banned', async () => {
    const [peer, hasty] = [await startUnknownPeer(), await startUnknownPeer()];
    try {
      const connection = await peer.dial(multiaddr(node.p2p_address));
      const say = async (protocol: string, bytes: Uint8Array, over = connection): Promise<void> => {
        const stream = await over.newStream(protocol);
        stream.send(bytes);
      };
      // The stream may be reset while it is still being opened.
      const trySend = (protocol: string, bytes: Uint8Array): Promise<unknown> => say(protocol, bytes).catch(() => null);
      const consensus = '/potoroo/consensus/1.5.0';
      const topic = `potoroo/tx/${network.status.network_id}/1`;
      peer.services.pubsub.subscribe(topic);
      await until('the subscription', () => peer.services.pubsub.getSubscribers(topic)[0]);
      await counted('gossip_malformed', () => peer.services.pubsub.publish(topic, random.bytes(1_000)));
      // A second peer commits this offence, because it would get the first one banned too early.
      const other = await hasty.dial(multiaddr(node.p2p_address));
      const early = Uint8Array.of(0, 0, 0, 3, 4, 9, 9);
      await counted('sync_before_handshake', () => say('/potoroo/sync/1.0.0', early, other).catch(() => null));
      await counted('frame_too_large', () => trySend(consensus, Buffer.alloc(64, 0xff)));
      // This takes the peer's score over the limit.
      await counted('hello_malformed', () => trySend(consensus, Uint8Array.of(0, 0, 0, 2, 1, 0)));
      assert.ok((await metric('potoroo_p2p_bans_total')) >= 1);
      await until('the end of the connection', () => connection.status !== 'open');
      await assert.rejects(peer.dial(connection.remoteAddr).then((again) => again.newStream(consensus)));
    } finally {
      await Promise.all([peer.stop(), hasty.stop()]);
    }
  });
});

/** Asserts that the node of this home fails to start, and checks its error message. */
async function refusesToStart(home: BrokenHome, code: string, advice: RegExp): Promise<void> {
  const outcome = await potorooWithin(START_LIMIT_MS, ['start', '--home', home.home]);
  failed(outcome, code, advice);
  assert.equal(home.has('run/node.json') || home.has('run/node.lock'), false, 'nothing claims to run');
}

function failed({ code: exit, stdout, stderr }: Outcome, code: string, advice: RegExp, expected = 1): void {
  assert.deepEqual([exit, stdout], [expected, ''], stderr);
  const last = stderr.split('\n').find((line) => line.startsWith('error ')) ?? stderr;
  assert.ok(last.startsWith(`error ${code}: `), stderr);
  assert.match(last, advice);
  assert.doesNotMatch(stderr, /^ +at /m, 'no stack trace');
}

describe('a broken home', { timeout: 240_000 }, () => {
  /** By the name of the home and of its schema. */
  const cases: Record<string, [code: string, advice: RegExp, damage: (home: BrokenHome) => BrokenHome]> = {
    unknown_key: [
      'CONFIG_INVALID',
      /config\.json: line 1: rpc\.prot is 1: .*Remove it, or use one of host, port,/,
      (home) => home.edit('config.json', (text) => text.replace('"rpc":{', '"rpc":{"prot":1,')),
    ],
    wrong_value: [
      'CONFIG_INVALID',
      /rpc\.port is 70000: .*TCP port/,
      (home) => home.configure({ rpc: { port: 70_000 } }),
    ],
    no_json: ['CONFIG_UNREADABLE', /config\.json/, (home) => home.write('config.json', '{')],
    genesis_twice: ['GENESIS_DUPLICATE_ADDRESS', /[0-9a-f]{40}/, (home) => home.edit('genesis.json', duplicateAccount)],
    genesis_unknown: [
      'GENESIS_INVALID',
      /chian_id.*remove it/,
      (home) => home.edit('genesis.json', (text) => text.replace('{', '{"chian_id":"x",')),
    ],
    genesis_text: ['GENESIS_INVALID', /JSON/, (home) => home.write('genesis.json', 'garbage')],
    no_genesis: ['GENESIS_UNREADABLE', /absent\.json/, (home) => home.configure({ genesis_file: 'absent.json' })],
    open_key: [
      'KEY_FILE_PERMISSIONS',
      /validator\.json is open to other users: chmod 600/,
      (home) => home.write('keys/validator.json', home.read('keys/validator.json'), 0o644),
    ],
    broken_record: [
      'SIGNER_RECORD_CORRUPT',
      /record are damaged.*Do not delete/,
      (home) => home.write('signer/record', 'garbage'),
    ],
    broken_place: [
      'EMBEDDED_PLACE',
      /place\.json is damaged/,
      (home) => home.configure({ database: { url: '' } }).write('database/place.json', '{"version":1'),
    ],
    busy_p2p: ['PORT_BUSY', /change p2p\.listen/, (home) => home.configure({ p2p: { listen: [node.p2p_address] } })],
    busy_rpc: ['PORT_BUSY', /change rpc\.port/, (home) => home.configure({ rpc: { port: node.ports.rpc } })],
    busy_metrics: [
      'PORT_BUSY',
      /change telemetry\.port/,
      (home) => home.configure({ telemetry: { port: node.ports.metrics } }),
    ],
    newer_schema: ['DATABASE_SCHEMA_NEWER', /schema newer_schema has version 99, .*database\.schema/, (home) => home],
  };

  unchanging('does not start, and suggests a fix', async () => {
    await newerSchema('newer_schema');
    // Two at a time, because some of them wait.
    const waiting = Object.entries(cases).values();
    const worker = async (): Promise<void> => {
      for (const [name, [code, advice, damage]] of waiting)
        await refusesToStart(damage(new BrokenHome(network, name)), code, advice);
    };
    await Promise.all([worker(), worker(), withoutDatabase]);
    const record = readFileSync(join(network.directory, 'broken', 'broken_record', 'signer', 'record'), 'utf8');
    assert.equal(record, 'garbage', 'the record is left as it was');
  });

  unchanging('does not start if it is in use', async () => {
    failed(await potoroo('start', '--home', node.home), 'HOME_IN_USE', /in use by process \d+: stop it first/);
  });
});

function duplicateAccount(text: string): string {
  const genesis = JSON.parse(text) as { accounts: unknown[] };
  genesis.accounts.push(genesis.accounts[0]);
  return JSON.stringify(genesis);
}

/** A schema as a later version of this program would leave it. */
async function newerSchema(schema: string): Promise<void> {
  const sql = openSql(node.psql_url!);
  try {
    await sql.unsafe(`create schema ${schema};
      create table ${schema}.migration (like potoroo.migration including all);
      insert into ${schema}.migration (version, name, checksum) values (99, 'later', '')`);
  } finally {
    await sql.end();
  }
}

describe('an invalid command line', { timeout: 120_000 }, () => {
  it('exits with 2 and shows the correct usage', async () => {
    const lines: [string[], string, RegExp][] = [
      [['nonsense'], 'USAGE', /unknown command/],
      [['start', '--hmoe', 'x'], 'USAGE', /--home/],
      [['localnet', '--validators', '0'], 'USAGE', /from 1 to 32/],
      [['query', 'block', '1e3'], 'USAGE', /whole number/],
      [['query', 'account', '1234'], 'ADDRESS_INVALID', /40 hex digits, or Bech32/],
      [['account', 'send', 'a', '00'.repeat(20), '1.5'], 'AMOUNT_INVALID', /needs a unit/],
    ];
    for (const [parameters, code, advice] of lines) failed(await potoroo(...parameters), code, advice, 2);
  });

  it('exits with 1 if it is well-formed but fails', async () => {
    const keys = join(directory, 'keys');
    const password = join(directory, 'password');
    writeFileSync(password, 'right\n', { mode: 0o600 });
    await potorooOrThrow('keys', 'create', '--name', 'a', '--password-file', password, '--keys-dir', keys);
    writeFileSync(password, 'wrong\n');
    const to = '00'.repeat(20);
    const at = ['--node', node.rpc_url];
    const send = (...more: string[]): Promise<Outcome> =>
      potoroo('account', 'send', 'a', to, '1upokt', ...at, '--keys-dir', keys, ...more);
    failed(await send('--password-file', password), 'KEY_PASSWORD_WRONG', /password/i);
    failed(await send(), 'KEY_PASSWORD_MISSING', /password/i);
    failed(
      await potoroo('query', 'height', '--node', `http://127.0.0.1:${await refusingPort()}`),
      'NODE_UNREACHABLE',
      /Check that the node is running/,
    );
    failed(await potoroo('query', 'block', '99999999', ...at), 'BLOCK_NOT_FOUND', /the latest is/);
    failed(await potoroo('start', '--home', join(directory, 'absent')), 'HOME_MISSING', /config\.json/);
    failed(
      await potoroo('localnet', '--dir', join(password, 'x'), '--blocks', '1'),
      'FILE_UNUSABLE',
      /password.*check/,
    );
  });
});

/** Stalling clients are disconnected, the log is short and has no secret, and the node stops gracefully. */
async function checkAfterAllInput(): Promise<void> {
  assert.match(await slowClient, /^HTTP\/1\.1 408 .*"code":"REQUEST_TIMEOUT"/s);
  await Promise.all(cutOff);

  const log = readFileSync(node.log, 'utf8');
  const entries = (log.match(/^\{.*/gm) ?? []).map((line) => JSON.parse(line) as { level: string; msg: string });
  const ofLevel = (...levels: string[]) => entries.filter(({ level }) => levels.includes(level));
  assert.deepEqual(ofLevel('error', 'fatal'), []);
  assert.ok(ofLevel('warn').length < 10, JSON.stringify(ofLevel('warn')));
  const other = ofLevel('info').filter(({ msg }) => !['block committed', 'creating the schema'].includes(msg));
  assert.ok(other.length < 30, `${other.length} lines`);
  for (const secret of secrets()) assert.equal(log.includes(secret), false);

  await network.stop();
  assert.deepEqual(network.exits, []);
  assert.match(readFileSync(node.log, 'utf8'), /"msg":"stopped"/);
}

/** Every seed of the network, in hex. */
function secrets(): string[] {
  const keys = join(node.home, 'keys');
  const paths = readdirSync(keys, { recursive: true, encoding: 'utf8' }).map((name) => join(keys, name));
  const files = [join(network.directory, 'load-seed'), ...paths.filter((path) => statSync(path).isFile())];
  const found = files.flatMap((file) => {
    const text = readFileSync(file, 'utf8').trim();
    return text.startsWith('{') ? [(JSON.parse(text) as { seed: string }).seed] : [text];
  });
  assert.ok(found.length >= 3);
  return [...found, ...seeds.map(toHex)];
}
