import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { Validator } from '#chain/consensus/validators.ts';
import { encodeSyncRequest } from '#chain/sync/sync.ts';
import { CodedError } from '#runtime/errors.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import {
  addressOfValidator,
  hexOf,
  seedOf,
  startNode,
  stubPeer,
  type TestNode,
  testGenesis,
  testTip,
  until,
  untilValidators,
} from '../../testing/network.ts';

/** Validators 0 and 1 are in the genesis. Validator 2 joins later. */
const genesis = testGenesis(2);
const NEWCOMER = 2;

function validators(...indices: number[]): Validator[] {
  return indices.map((index) => ({
    address: addressOfValidator(index),
    publicKey: publicKeyOf(seedOf(index)),
    serviceUrl: '',
    power: 1n,
  }));
}

/** A mock persistence whose tip the test sets. It is down at first. */
class Tips {
  tip = testTip(genesis);
  failures = 0;
  asked = 0;
  readonly peer = stubPeer<PersistenceProtocol>(async (type) => {
    if (type !== 'tip') return { block: Uint8Array.of(1) };
    this.asked++;
    if (this.failures-- > 0) throw new CodedError('ACTOR_RESTARTED', 'persistence is down');
    return this.tip;
  });
}

describe('validator set tracking', () => {
  const isKnown = (one: TestNode, index: number) => one.known().includes(hexOf(index));

  it('promotes an observer to validator, and demotes a validator, without reconnecting', async (t) => {
    const member = await startNode(t, { genesis, index: 0 });
    const newcomer = await startNode(t, { genesis, index: NEWCOMER, peers: [member.address] });
    await until(() => isKnown(member, NEWCOMER) && isKnown(newcomer, 0), 'the proven addresses');
    assert.equal(member.network.provenValidators, 0, 'its certificate is good, and it is no validator');
    newcomer.network.sender.send([addressOfValidator(0)], Uint8Array.of(1));
    const dropped = { what: 'consensus_in_observer' };
    const drops = () => member.metric('potoroo_p2p_dropped_total', dropped);
    await until(async () => (await drops()) === 1, 'the drop');
    assert.equal(member.received.length, 0, 'an observer has no voice');
    assert.equal(await member.bans(), 0);

    const { connections } = member.network;
    member.network.committed(1n, validators(0, 1, NEWCOMER));
    newcomer.network.committed(1n, validators(0, 1, NEWCOMER));
    assert.equal(member.network.provenValidators, 1);
    assert.equal(member.connected.at(-1), 1, 'consensus is told');
    newcomer.network.sender.broadcast(Uint8Array.of(2));
    await until(() => member.received.length === 1, 'the message');
    assert.equal(member.received[0]?.from, hexOf(NEWCOMER));
    assert.equal(member.network.connections, connections);

    // A removed validator is accepted for one more set, because others may be a block behind.
    member.network.committed(2n, validators(0, 1));
    assert.equal(member.network.provenValidators, 0);
    newcomer.network.sender.send([addressOfValidator(0)], Uint8Array.of(3));
    await until(() => member.received.length === 2, 'the last message');
    member.network.committed(3n, validators(0));
    newcomer.network.sender.send([addressOfValidator(0)], Uint8Array.of(4));
    await until(async () => (await drops()) === 2, 'the drop');
    assert.equal(member.received.length, 2);
  });

  it('allows any peer with a proven address to be asked for blocks and to be reported', async (t) => {
    const tips = new Tips();
    const server = await startNode(t, { genesis, index: NEWCOMER, persistence: tips.peer });
    const client = await startNode(t, { genesis, index: 0, peers: [server.address] });
    await until(() => isKnown(client, NEWCOMER) && isKnown(server, 0), 'the proven addresses');
    const request = encodeSyncRequest({ kind: 'block', blockHash: new Uint8Array(32) });
    assert.ok((await client.network.request(addressOfValidator(NEWCOMER), request, 5_000)).length > 0);
    client.network.accuse(addressOfValidator(NEWCOMER), 'qc_invalid');
    assert.equal(await client.violations('sync_lie'), 1);
    assert.ok(isKnown(client, NEWCOMER), 'once is not enough');
    client.network.accuse(addressOfValidator(NEWCOMER), 'qc_invalid');
    await until(() => client.network.connections === 0, 'the ban');
    await assert.rejects(client.network.request(addressOfValidator(NEWCOMER), request, 5_000), {
      code: 'PEER_UNREACHABLE',
    });
  });

  it('requests the set at startup until persistence responds, and again after missed blocks', async (t) => {
    const tips = new Tips();
    tips.failures = 2;
    tips.tip = { ...testTip(genesis, 5n), validators: validators(0, 1, NEWCOMER) };
    const member = await startNode(t, { genesis, index: 0, persistence: tips.peer });
    await startNode(t, { genesis, index: NEWCOMER, peers: [member.address] });
    await until(() => isKnown(member, NEWCOMER), 'the proven address');
    await untilValidators(1, member);
    assert.equal(tips.asked, 3);
    member.network.committed(6n, null);
    await sleep(50);
    assert.equal(tips.asked, 3, 'the next block has told all there is to know');
    tips.tip = { ...testTip(genesis, 9n), voters: validators(0, 1), validators: validators(0, 1) };
    member.network.committed(9n, null);
    await untilValidators(0, member);
    assert.equal(tips.asked, 4);
  });
});
