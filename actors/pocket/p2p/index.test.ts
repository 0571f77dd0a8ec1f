import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { decodeSyncResponse, encodeSyncRequest } from '#chain/sync/sync.ts';
import type { Context, Envelope, Peer } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import { testContext } from '#runtime/testing/context.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { type P2pStart, p2pConfigSchema } from './config.ts';
import definition from './index.ts';
import type { P2pProtocol } from './protocol.ts';
import { addressOfValidator, seedOf, stubPeer, testGenesis, testSigner, until } from './testing/network.ts';

const directory = temporaryDirectory();
const ENVELOPE: Envelope = { from: 'test', trace: '', deadlineMs: systemClock.monotonicMs() + 60_000 };

async function actor(t: TestContext, index: number, port: number, peers: string[], section: object = {}) {
  const emitted: { type: string; body: Record<string, unknown> }[] = [];
  const persistence = stubPeer(async () => ({ block: Uint8Array.of(1, 2, 3) }));
  const utility = stubPeer(async () => ({}));
  const signer = testSigner(seedOf(index), 'test');
  const signerRequests = t.mock.method(signer, 'ask').mock;
  const others: Record<string, unknown> = { signer, persistence, utility };
  const listen = [`/ip4/127.0.0.1/tcp/${port}`];
  const p2p = p2pConfigSchema.parse({ listen, peers, key_file: join(directory, `${index}.key`), ...section });
  const context: Context<P2pProtocol, P2pStart> = {
    ...testContext('p2p', { p2p, genesis: testGenesis(2) }),
    peer: <Q extends Protocol>(protocol: Q) => others[protocol.name] as Peer<Q>,
    emit: (type, body) => emitted.push({ type, body: body as unknown as Record<string, unknown> }),
  };
  const behaviour = await definition.start(context);
  t.after(() => behaviour.stop());
  await behaviour.ready?.();
  return {
    behaviour,
    emitted,
    signerRequests,
    events: (type: string) => emitted.filter((one) => one.type === type).map(({ body }) => body),
  };
}

describe('the p2p actor', () => {
  it('asks its signer for a certificate that lasts certificate_ttl_ms', async (t) => {
    const beganMs = Date.now();
    const { signerRequests } = await actor(t, 0, 0, [], { certificate_ttl_ms: 90_000 });
    const findRequest = () => signerRequests.calls.find((call) => call.arguments[0] === 'certify');
    await until(() => findRequest() !== undefined, 'the request');
    const { expires_ms } = findRequest()!.arguments[1] as { expires_ms: number };
    assert.ok(expires_ms >= beganMs + 90_000 && expires_ms <= Date.now() + 90_000);
  });

  it('finds the bans that were written to its rules_file', async (t) => {
    const start = async (index: number, name: string) =>
      (await actor(t, index, 0, [], { rules_file: join(directory, name) })).behaviour.ask;
    const [first, banned] = [await start(0, 'rules.json'), await start(1, 'other-rules.json')];
    const { peerId } = (await banned.peers({}, ENVELOPE)).self;
    await first.changePeers({ change: { kind: 'ban', peer: peerId, durationMs: 600_000 } }, ENVELOPE);
    const readBans = async (name: string) =>
      (await (await start(0, name)).peerList({}, ENVELOPE)).list.bans.map(({ peer }) => peer);
    assert.deepEqual([await readBans('rules.json'), await readBans('other-rules.json')], [[peerId], []]);
  });

  it('implements its protocol', async (t) => {
    const ports = [await findFreePort(), await findFreePort()];
    // Only one dials. After simultaneous dials, one connection is closed and its messages are lost.
    const first = await actor(t, 0, ports[0]!, []);
    const second = await actor(t, 1, ports[1]!, [`/ip4/127.0.0.1/tcp/${ports[0]}`]);
    await until(() => [first, second].every(({ events }) => events('connected').at(-1)?.validators === 1), 'the peers');

    await first.behaviour.tell.broadcast({ message: Uint8Array.of(1) }, ENVELOPE);
    await first.behaviour.tell.send({ to: [addressOfValidator(1)], message: Uint8Array.of(2) }, ENVELOPE);
    await until(() => second.events('consensusMessage').length === 2, 'the messages');
    assert.deepEqual(second.events('consensusMessage')[0]!.from, addressOfValidator(0));

    const listed = await first.behaviour.ask.peers({}, ENVELOPE);
    assert.ok(listed.peers.some(({ address, connected }) => connected && address.length === 40));
    const request = encodeSyncRequest({ kind: 'block', blockHash: new Uint8Array(32) });
    const reply = await second.behaviour.ask.request(
      { to: addressOfValidator(0), request, idleTimeoutMs: 5_000 },
      ENVELOPE,
    );
    assert.ok(decodeSyncResponse(reply.response).kind === 'block');

    await until(async () => {
      await first.behaviour.tell.gossip(
        { transactions: joinByteList([Uint8Array.of(3, first.emitted.length, Math.random() * 256)]), isRepeat: false },
        ENVELOPE,
      );
      return second.events('transactions').length > 0;
    }, 'the gossip');

    const before = first.events('connected').length;
    first.behaviour.rebound?.('consensus');
    assert.equal(first.events('connected').length, before + 1);
  });
});
