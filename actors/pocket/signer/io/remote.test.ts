import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { generateKeyPair } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import { type Logger, pino } from 'pino';
import { Registry } from 'prom-client';
import { proveBeacon } from '#chain/blocks/beacon.ts';
import { decodeCertificate } from '#chain/consensus/certificate.ts';
import { consensusSignBytes, MESSAGE_VOTE, STEP_COMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { vrfVerify } from '#chain/consensus/ecvrf.ts';
import { electionInput } from '#chain/consensus/sortition.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { shownHeader, testCheckpoint } from '#chain/ibc/testing/checkpoints.ts';
import { TEST_NETWORK, testHeader, testHeaderQc, testHeaders, testValidators } from '#chain/testing/fixtures.ts';
import { createKey } from '#keys/keystore.ts';
import { systemClock } from '#runtime/clock.ts';
import { hasCode } from '#runtime/errors.ts';
import { systemRandom } from '#runtime/random.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';
import { remoteSignerMetrics, signerMetrics, signerServerMetrics } from '../metrics.ts';
import { Signer } from '../signer.ts';
import { createLinkHost } from './link-host.ts';
import { RemoteClient, type RemoteClientOptions } from './remote-client.ts';
import { RemoteServer } from './remote-server.ts';
import { SignerIdentityCache } from './signer-identity-cache.ts';

const log = pino({ level: 'silent' });
const home = temporaryDirectory();
const validators = testValidators(4);
const { seed, publicKey } = validators[0]!;
const { path: keyFile } = await createKey(home, { unencrypted: true, name: 'validator', seed });
const [serverKey, nodeKey, otherKey] = await Promise.all([1, 2, 3].map(() => generateKeyPair('Ed25519')));
const blockHash = new Uint8Array(32).fill(9);
const voteAt = (height: bigint) => {
  return { type: MESSAGE_VOTE, height, round: 0, step: STEP_PREPARE, blockHash, justify: null };
};

/** Resources to close, in reverse order. */
const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

const nodeId = nodeKey!.publicKey.toString();
const otherId = otherKey!.publicKey.toString();

/** A signer as `potoroo signer serve` runs it. `record` names its record, and `port` is its previous port. */
async function served(record: string, options: { port?: number; networkId?: string; log?: Logger } = {}) {
  const networkId = options.networkId ?? TEST_NETWORK;
  const files = { key_file: keyFile, record_file: join(home, record), password_file: '' };
  const start = { signer: { ...files, remote: '', remote_key_file: '' }, networkId, validators };
  const signer = await Signer.open(start, { clock: systemClock, log, metrics: signerMetrics(new Registry()) });
  const server = await RemoteServer.listen({
    listen: `/ip4/127.0.0.1/tcp/${options.port ?? 0}`,
    key: serverKey!,
    allowed: new Set([nodeId, otherId]),
    networkId,
    answers: signer.answers(() => undefined),
    clock: systemClock,
    log: options.log ?? log,
    metrics: signerServerMetrics(new Registry()),
  });
  let stopped = false;
  const stop = async (): Promise<void> => {
    if (stopped) return;
    stopped = true;
    await server.stop();
    signer.close();
  };
  ends.push(stop);
  return { address: server.addresses[0]!, stop };
}

/** A log that collects warnings and errors. */
function recordWarnings(): { log: Logger; warnings: Record<string, unknown>[] } {
  const warnings: Record<string, unknown>[] = [];
  const log = pino({ level: 'warn' }, { write: (line: string) => void warnings.push(JSON.parse(line)) });
  return { log, warnings };
}

async function node(address: string, rest: Partial<RemoteClientOptions> = {}): Promise<RemoteClient> {
  const client = await RemoteClient.start({
    address,
    key: nodeKey!,
    networkId: TEST_NETWORK,
    clock: systemClock,
    random: systemRandom,
    log,
    metrics: remoteSignerMetrics(new Registry()),
    remembered: new SignerIdentityCache(join(temporaryDirectory(), 'met'), address, log),
    ...rest,
  });
  ends.push(() => client.stop());
  return client;
}

/** Retries a request until it succeeds, as consensus does. */
async function persist<T>(once: () => Promise<T>): Promise<T> {
  for (const end = performance.now() + 30_000; ; await sleep(20)) {
    try {
      return await once();
    } catch (error) {
      if (!hasCode(error, 'SIGNER_UNREACHABLE') || performance.now() > end) throw error;
    }
  }
}

const portOf = (address: string): number => Number(/tcp\/(\d+)/.exec(address)![1]);

/** Forwards bytes and records them, as an eavesdropper could. */
async function tapped(port: number): Promise<{ port: number; seen: Buffer[] }> {
  const seen: Buffer[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from);
      from.on('error', () => to.destroy());
      from.on('data', (chunk: Buffer) => seen.push(chunk));
      from.pipe(to);
    }
  });
  ends.push(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: await listenOnFreePort(server), seen };
}

describe('a remote signer', () => {
  it("serves every signer request, and returns the signer's errors", async () => {
    const { address } = await served('all');
    const client = await node(address);
    assert.deepEqual(client.identity().publicKey, publicKey);
    const { signature } = await client.ask('sign', voteAt(1n));
    assert.ok(verify(publicKey, consensusSignBytes({ ...voteAt(1n), networkId: TEST_NETWORK }), signature));
    const again = await client.ask('sign', voteAt(1n));
    assert.deepEqual(again.signature, signature, 'same request, same answer');
    const conflict = client.ask('sign', { ...voteAt(1n), blockHash: new Uint8Array(32) });
    await assert.rejects(conflict, {
      code: 'SIGN_CONFLICT',
      data: { signedHeight: 1n, height: 1n, round: 0, step: 2, type: 2 },
    });
    await assert.rejects(client.ask('sign', { ...voteAt(1n), step: STEP_COMMIT }), { code: 'SIGN_INVALID' });
    await assert.rejects(client.ask('witness', { qc: new Uint8Array([1]) }), { code: 'QC_MALFORMED' });
    assert.deepEqual(await client.ask('recognize', { ...voteAt(1n), signature }), { ok: true });
    const record = await client.ask('record', {});
    assert.deepEqual(record, { height: 1n, round: 0, step: STEP_PREPARE, prepareQc: null, lockedQc: null });
    const draw = { height: 5n, round: 0, parentHash: blockHash };
    const { proof } = await client.ask('prove', draw);
    assert.ok(vrfVerify(publicKey, electionInput({ ...draw, networkId: TEST_NETWORK }), proof));
    const certify = { peerId: nodeId, expires_ms: Date.now() + 60_000 };
    assert.ok((await client.ask('certify', certify)).certificate.length > 64);
    const next = { height: 5n, previous: blockHash };
    const beacon = await client.ask('beacon', next);
    assert.equal(toHex(beacon.proof), toHex(proveBeacon(seed, { ...next, networkId: TEST_NETWORK })));
    const header = testHeaders(1, () => validators)[0]!;
    const vote = await client.ask('checkpoint', shownHeader(header, validators));
    assert.ok(verify(publicKey, testCheckpoint(header, validators).signBytes, vote.signature));
    await assert.rejects(client.ask('checkpoint', shownHeader(header, validators.slice(2))), {
      code: 'QC_TOO_FEW_SIGNERS',
    });
  });

  it('that is too old is refused and logged once, until a current one replaces it', async () => {
    const old = await createLinkHost({ key: serverKey!, listen: ['/ip4/127.0.0.1/tcp/0'], gate: {} });
    ends.push(() => old.stop());
    await old.handle('/potoroo/signer/4', () => undefined);
    await old.start();
    const address = String(old.getMultiaddrs()[0]);
    const { log, warnings } = recordWarnings();
    const registry = new Registry();
    const client = await node(address, { log, metrics: remoteSignerMetrics(registry) });
    await until('a second attempt', async () => /outcome="failed"\} [2-9]/.test(await registry.metrics()));
    assert.deepEqual(
      warnings.map(({ code }) => code),
      ['SIGNER_OUTDATED'],
    );
    await assert.rejects(client.ask('record', {}), { code: 'SIGNER_UNREACHABLE', message: /Upgrade Potoroo/ });

    await old.stop();
    await served('upgraded', { port: portOf(address) });
    await persist(() => client.ask('record', {}));
  });

  it('disconnects a node that is too old each time, and logs it once', async () => {
    const { log, warnings } = recordWarnings();
    const { address } = await served('old-node', { log });
    const old = await createLinkHost({ key: nodeKey!, listen: [], gate: {} });
    ends.push(() => old.stop());
    await old.start();
    for (let attempt = 0; attempt < 2; attempt++) {
      const connection = await old.dial(multiaddr(address), { force: true });
      // The disconnect may overtake the signer's acceptance of the protocol.
      await connection.newStream('/potoroo/signer/4').catch(() => undefined);
      await until('the disconnect', () => connection.status !== 'open');
    }
    assert.deepEqual(
      warnings.map(({ node }) => node),
      [nodeId],
    );
    assert.match(String(warnings[0]!.msg), /upgrade Potoroo/);
    await (await node(address)).ask('record', {});
  });

  it('can disconnect and return: requests in between fail as transient, and earlier signatures remain recorded', async () => {
    const first = await served('back');
    const { log, warnings } = recordWarnings();
    const client = await node(first.address, { log });
    const { signature } = await client.ask('sign', voteAt(1n));
    await first.stop();
    await assert.rejects(client.ask('sign', voteAt(2n)), { code: 'SIGNER_UNREACHABLE' });
    assert.deepEqual(client.identity().publicKey, publicKey, 'known from before');
    // Several attempts fail meanwhile.
    await sleep(1_500);
    await served('back', { port: portOf(first.address) });
    assert.deepEqual((await persist(() => client.ask('sign', voteAt(1n)))).signature, signature);
    assert.deepEqual(
      warnings.map(({ msg }) => msg),
      ['remote signer is unreachable: nothing is signed until it reconnects'],
      'logged once',
    );
  });

  it('is awaited by a node that starts first', async () => {
    const { address, stop } = await served('late');
    await stop();
    const { log, warnings } = recordWarnings();
    const client = await node(address, { log });
    const away = (error: Error) => hasCode(error, 'SIGNER_UNREACHABLE') && !error.message.includes('127.0.0.1');
    assert.throws(() => client.identity(), away, "where it is, is nobody else's business");
    assert.match(String(warnings[0]!.msg), /--allow/);
    assert.equal(warnings[0]!.own_peer_id, nodeId);
    await served('late', { port: portOf(address) });
    await persist(async () => client.identity());
  });

  it('has its key and last certificate remembered by a node that starts while it is offline', async () => {
    const { address, stop } = await served('remembered');
    const file = join(home, 'met');
    const remembered = () => new SignerIdentityCache(file, address, log);
    const first = await node(address, { remembered: remembered() });
    const expiresMs = Date.now() + 60_000;
    const { certificate } = await first.certify({ peerId: nodeId, expires_ms: expiresMs });
    await first.stop();
    await stop();
    const second = await node(address, { remembered: remembered() });
    assert.deepEqual(second.identity().publicKey, publicKey);
    const again = await second.certify({ peerId: nodeId, expires_ms: expiresMs + 60_000 });
    assert.equal(again.expires_ms, expiresMs);
    assert.equal(decodeCertificate(again.certificate).expiresMs, expiresMs);
    assert.deepEqual(Buffer.from(again.certificate), Buffer.from(certificate));
    await assert.rejects(second.certify({ peerId: otherId, expires_ms: expiresMs }), { code: 'SIGNER_UNREACHABLE' });
    assert.equal(remembered().certificate(nodeId, expiresMs), undefined, 'it has an end');
    assert.ok(!readFileSync(file, 'utf8').includes(Buffer.from(seed).toString('hex')));
    const elsewhere = new SignerIdentityCache(file, address.replace(/tcp.\d+/, 'tcp/1'), log);
    assert.equal(elsewhere.identity, undefined, 'another signer is another key');
    writeFileSync(file, '{"version":1');
    assert.equal(remembered().identity, undefined);
  });

  it('is rejected by a node that expects a different signer, and rejects an unknown node', async () => {
    const { address } = await served('strict');
    const impostor = await node(address.replace(/p2p\/.*/, `p2p/${otherId}`));
    await assert.rejects(impostor.ask('sign', voteAt(1n)), { code: 'SIGNER_UNREACHABLE' });
    const unknownPeer = await node(address, { key: await generateKeyPair('Ed25519') });
    await assert.rejects(unknownPeer.ask('sign', voteAt(1n)), { code: 'SIGNER_UNREACHABLE' });
    const known = await node(address);
    assert.equal((await known.ask('record', {})).height, 0n, 'nothing was signed for either');
  });

  it('reports a network mismatch', async () => {
    const { address } = await served('network', { networkId: 'other' });
    const { log, warnings } = recordWarnings();
    const client = await node(address, { log });
    await assert.rejects(client.ask('record', {}), { code: 'SIGNER_UNREACHABLE', message: /\(SIGNER_LINK_NETWORK: / });
    assert.equal(warnings[0]!.code, 'SIGNER_LINK_NETWORK');
  });

  it('signs for one node at a time, and holds the next one to the same record', async () => {
    const { address } = await served('twice');
    const first = await node(address);
    await first.ask('sign', voteAt(1n));
    const second = await node(address, { key: otherKey! });
    const other = { ...voteAt(1n), blockHash: new Uint8Array(32) };
    await assert.rejects(second.ask('sign', voteAt(1n)), { code: 'SIGNER_STANDBY' });
    const flags = { isSyncing: false, isStalled: false, isLeader: false, wasActive: false, wantsHandover: false };
    const report = { height: 1n, hasQuorum: true, ...flags };
    const { term, state } = (await second.report(report)).role;
    assert.deepEqual({ term, state }, { term: 0, state: 'ready' });
    await first.stop();
    await until('the takeover', async () => (await second.report(report)).role.state === 'active');
    await assert.rejects(second.ask('sign', other), { code: 'SIGN_CONFLICT' });
  });

  it('passes a decision on to a standby that has not learned of it', async () => {
    const { address } = await served('decision');
    const commitQc = testHeaderQc({ ...testHeader(), height: 1n }, validators.slice(1));
    const active = await node(address);
    await active.ask('sign', voteAt(1n));
    await active.ask('sign', { ...voteAt(2n), justify: commitQc });
    const standby = await node(address, { key: otherKey! });
    const flags = { isSyncing: false, isStalled: false, isLeader: false, wasActive: false, wantsHandover: false };
    const reportAt = async (height: bigint) => (await standby.report({ height, hasQuorum: true, ...flags })).commitQc;
    await until('the certificate', async () => (await reportAt(1n)) !== undefined);
    assert.equal(toHex((await reportAt(1n))!), toHex(commitQc));
    assert.equal(await reportAt(2n), undefined);
  });

  it('tells a node that another one uses its link key', async () => {
    const { address } = await served('shared-key');
    const { log, warnings } = recordWarnings();
    await node(address, { log });
    await node(address);
    await until('the warning of the first node', () => warnings.length > 0);
    assert.equal(warnings[0]?.reason, 'another node took over its connection');
  });

  it('sends no key, signature or network ID in plaintext', async () => {
    const { address } = await served('clear');
    const tap = await tapped(portOf(address));
    const client = await node(address.replace(/tcp\/\d+/, `tcp/${tap.port}`));
    const { signature } = await client.ask('sign', voteAt(1n));
    const bytes = Buffer.concat(tap.seen);
    assert.ok(bytes.length > 500, 'the tap sees the connection');
    for (const secret of [seed, signature, publicKey, Buffer.from(TEST_NETWORK), blockHash]) {
      assert.equal(bytes.indexOf(secret), -1);
    }
  });

  it('keeps running whatever an authorized node sends', async () => {
    const { address } = await served('hostile');
    for (const bytes of [Buffer.alloc(0), Buffer.from('GET / HTTP/1.1\r\n\r\n'), Buffer.alloc(100_000, 7)]) {
      const socket = connect(portOf(address), '127.0.0.1');
      socket.on('error', () => undefined);
      socket.end(bytes);
      await new Promise((resolve) => socket.once('close', resolve));
    }
    const hostile = await node(address);
    await assert.rejects(hostile.ask('sign', { ...voteAt(1n), height: '1' as unknown as bigint }), {
      code: 'SIGNER_UNREACHABLE',
    });
    await persist(() => hostile.ask('sign', voteAt(1n)));
    const many = Array.from({ length: 100 }, () => hostile.ask('record', {}));
    const outcomes = await Promise.allSettled(many);
    const refused = outcomes.filter(({ status }) => status === 'rejected') as PromiseRejectedResult[];
    assert.ok(refused.length > 0 && refused.every(({ reason }) => hasCode(reason, 'MAILBOX_FULL')), 'bounded');
    assert.ok(outcomes.length - refused.length > 30, 'and those within the bound are answered');
  });
});
