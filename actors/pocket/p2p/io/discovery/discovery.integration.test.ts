import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { pino } from 'pino';
import { type Clock, systemClock } from '#runtime/clock.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { slowLine } from '#test/support/faults/slow-line.ts';
import {
  hexOf,
  seedOf,
  startNode,
  type TestNode,
  testNode,
  testSigner,
  until,
  untilValidators,
} from '../../testing/network.ts';
import { openEntry } from './peer-entry.ts';
import { PeerFile } from './peer-file.ts';

/** The number of peers in a peer file. */
const kept = (path: string): number => (existsSync(path) ? readFileSync(path, 'utf8').split('"record"').length - 1 : 0);

describe('nodes configured with one peer', () => {
  let directory: string;
  const file = (index: number): string => join(directory, `${index}.json`);
  let nodes: TestNode[];

  beforeEach(async () => {
    directory = temporaryDirectory();
    const first = await testNode({ index: 0, peersFile: file(0) });
    const others = [1, 2, 3].map((index) => testNode({ index, peersFile: file(index), peers: [first.address] }));
    nodes = [first, ...(await Promise.all(others))];
  });
  afterEach(() => Promise.all(nodes.map((node) => node.stop())));

  it('discover all other nodes', async () => {
    await untilValidators(3, ...nodes);
  });

  it('rediscover each other after the configured peer is permanently gone, and share peers with a new node', async () => {
    await until(() => kept(file(3)) === 3, 'the file');
    await nodes[0]!.stop();
    // Both nodes lose their in-memory peer lists.
    await Promise.all([nodes[2]!.stop(), nodes[3]!.stop()]);
    const again = ({ key, port }: TestNode, index: number) =>
      testNode({ index, key, port, peersFile: file(index), peers: [nodes[0]!.address] });
    nodes = [nodes[1]!, await again(nodes[2]!, 2), await again(nodes[3]!, 3)];
    await untilValidators(2, ...nodes);
    const observer = await testNode({ seed: seedOf(9), peers: [nodes[1]!.address] });
    nodes.push(observer);
    await untilValidators(3, observer);
  });

  it('ignore a corrupt peer file', async () => {
    writeFileSync(file(8), '{"version":1,"peers":[{"record":"AAAA","certificate":"AAAA"}]');
    const node = await testNode({ seed: seedOf(8), peersFile: file(8), peers: [nodes[0]!.address] });
    nodes.push(node);
    await untilValidators(4, node);
  });

  it('dial a node behind a proxy at its announced address', async () => {
    await untilValidators(3, ...nodes);
    await nodes.shift()!.stop();
    const port = await findFreePort();
    const proxy = await slowLine(port, 10_000_000);
    const announce = [`/ip4/127.0.0.1/tcp/${proxy.port}`];
    // It dials only its one configured peer.
    const hidden = await testNode({ index: 0, port, announce, peers: [nodes[0]!.address], discover: false });
    nodes.push(hidden);
    const { peerId } = hidden.network;
    const seen = (node: TestNode) => node.network.peers().peers.find((peer) => peer.peerId === peerId);
    await until(() => nodes.slice(1, 3).every((node) => seen(node)?.connected), 'the others');
    for (const node of nodes.slice(1, 3)) assert.ok(seen(node)?.multiaddr.startsWith(announce[0]!));
    await proxy.stop();
  });
});

it('a validator dials a full node only while it seeks other peers', async (t) => {
  const hub = await startNode(t, { index: 1 });
  const archive = await startNode(t, { seed: seedOf(9), peers: [hub.address], discover: false });
  await until(() => hub.network.peers().peers.some(({ addresses }) => addresses.length > 0), 'the full node');
  const node = await startNode(t, { index: 0, peers: [hub.address] });
  await untilValidators(1, node);
  assert.equal(archive.network.provenValidators, 1);
  await until(() => {
    node.network.seekPeers();
    return archive.network.provenValidators === 2;
  }, 'the dial');
});

it('a node that returns at another address is recorded there, although its clock was a day ahead before', async (t) => {
  const file = join(temporaryDirectory(), 'peers.json');
  const node = await startNode(t, { index: 0, peersFile: file });
  const isRecorded = async ({ port }: TestNode): Promise<boolean> => {
    const [entry] = await new PeerFile(file, pino({ level: 'silent' })).read('test');
    return entry?.multiaddrs.join().endsWith(`/${port}`) === true;
  };
  const isIdentified = () => node.network.peers().peers.some(({ addresses }) => addresses.length > 0);
  const { now } = Date;
  // Only libp2p sees the wrong time, so the certificates stay valid.
  t.mock.method(systemClock, 'now', now);
  const ahead = t.mock.method(Date, 'now', () => now() + 86_400_000);
  const before = await startNode(t, { index: 1, peers: [node.address] });
  await until(isIdentified, 'the first record');
  ahead.mock.restore();
  const port = await findFreePort();
  await before.stop();
  const after = await startNode(t, { index: 1, key: before.key, port, peers: [node.address] });
  await until(() => isRecorded(after), 'the new address');
});

for (const offsetMs of [86_400_000, -86_400_000]) {
  it(`a node that starts with a clock error of ${offsetMs} ms connects as soon as that is corrected`, async (t) => {
    let errorMs = offsetMs;
    const clock: Clock = {
      ...systemClock,
      now: () => Date.now() + errorMs,
      // Only the correction can end the backoff after a refusal.
      after: (delayMs, run) => (delayMs > 5_000 ? () => undefined : systemClock.after(delayMs, run)),
    };
    const peer = await startNode(t, { index: 0, discover: false });
    const node = await startNode(t, { index: 1, peers: [peer.address], discover: false, clock });
    await until(async () => (await (offsetMs > 0 ? node : peer).violations('certificate_expired')) > 0, 'the refusal');
    await until(() => node.network.connections === 0, 'the disconnection');
    errorMs = 0;
    await untilValidators(1, node, peer);
  });
}

it('a peer is recorded however late it proves its identity', async (t) => {
  const directory = temporaryDirectory();
  const file = join(directory, 'peers.json');
  const signer = testSigner(seedOf(1), 'test');
  const awake = Promise.withResolvers<void>();
  const ask = (async (...request) => {
    await awake.promise;
    return signer.ask(...request);
  }) as typeof signer.ask;
  const late = await startNode(t, { signer: { ...signer, ask } });
  const node = await startNode(t, { index: 0, peers: [late.address], peersFile: file });
  const addresses = () => node.network.peers().peers.flatMap((peer) => peer.addresses);
  await until(() => addresses().length > 0, 'its addresses');
  assert.equal(kept(file), 0);
  awake.resolve();
  await until(() => kept(file) === 1, 'the file');
});

it('the peer file of an earlier launch is not called corrupt', async (t) => {
  const file = join(temporaryDirectory(), 'peers.json');
  await startNode(t, { index: 0, peers: [(await startNode(t, { index: 1 })).address], peersFile: file });
  await until(() => kept(file) === 1, 'the file');
  const warnings: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line) => void warnings.push(line) });
  assert.deepEqual([await new PeerFile(file, log).read('relaunched'), warnings], [[], []]);
  const corrupt = { version: 1, peers: [{ record: 'AAAA', certificate: 'AAAA' }] };
  writeFileSync(`${file}.corrupt`, JSON.stringify(corrupt));
  await new PeerFile(`${file}.corrupt`, log).read('test');
  assert.match(warnings.join(), /some entries are corrupt/);
});

it("finds a validator that the peer file lists under another validator's key, and corrects the file", async (t) => {
  const directory = temporaryDirectory();
  const [hubFile, file] = [join(directory, 'hub.json'), join(directory, 'node.json')];
  const hub = await startNode(t, { index: 1, peersFile: hubFile });
  // It dials only the hub, so the node under test has to dial it.
  const target = await startNode(t, { index: 2, peers: [hub.address], discover: false });
  await until(() => kept(hubFile) === 1, "the hub's file");
  const { peerId } = target.network;
  const forged = await testSigner(seedOf(1), 'test').ask('certify', { peerId, expires_ms: Date.now() + 86_400_000 });
  const read = (path: string): { record: string; certificate: string }[] =>
    JSON.parse(readFileSync(path, 'utf8')).peers;
  const peers = [{ ...read(hubFile)[0], certificate: Buffer.from(forged.certificate).toString('base64') }];
  writeFileSync(file, JSON.stringify({ version: 1, peers }));

  await untilValidators(2, await startNode(t, { index: 0, peers: [hub.address], peersFile: file }));
  await until(async () => {
    const entries = await Promise.all(
      read(file).map((one) =>
        openEntry(Buffer.from(one.record, 'base64'), Buffer.from(one.certificate, 'base64'), 'test'),
      ),
    );
    const addresses = entries.filter((entry) => entry.peerId === peerId).map(({ address }) => address);
    return addresses.join() === hexOf(2);
  }, 'the corrected file');
});
