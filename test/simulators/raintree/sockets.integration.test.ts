import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { addressOfValidator, hexOf, until } from '#actors/pocket/p2p/testing/network.ts';
import { BAD_INPUTS, sendBadInput } from './faulty-validator.ts';
import { SocketMesh } from './sockets.ts';

describe('seven hosts on real sockets', () => {
  let mesh: SocketMesh;
  beforeEach(async () => {
    mesh = await SocketMesh.start(7, 'always');
  });
  afterEach(() => mesh.stop());

  it('restore a message whose certificate they know, and fetch one that they do not', async () => {
    const [sender, knowing, ...others] = mesh.hosts;
    const certificate = new Uint8Array(randomBytes(7_000));
    const message = Uint8Array.from([1, 2, ...certificate, 3]);
    knowing!.network.sender.onVerified(certificate);
    sender!.network.sender.broadcastByReference(message, certificate);
    for (const { received } of [knowing!, ...others]) {
      await until(() => received.length > 0, 'the message');
      assert.deepEqual(received, [{ from: hexOf(0), message }]);
    }
    assert.ok((await knowing!.metric('potoroo_p2p_bytes_total', { protocol: 'consensus', direction: 'in' })) < 1_000);
    assert.equal(await others[0]!.metric('potoroo_p2p_certificate_references_total', { outcome: 'fetched' }), 1);
  });

  it("forward the leader's message, and get only an announcement when it is repeated", async () => {
    assert.equal((await mesh.broadcast(200_000)).reached, 6);
    const leader = mesh.hosts[0]!;
    const { children, id } = leader.network.tree.report().broadcasts[0]!;
    assert.equal(children.length, 3);
    const index = mesh.hosts.findIndex(({ network }) => network.tree.report().self === children[0]);
    const { received, network } = mesh.hosts[index]!;
    await until(() => {
      leader.network.sender.send([addressOfValidator(index)], received[0]!.message);
      return received.length > 1;
    }, 'the repeat');
    const record = network.tree.report().broadcasts[0]!;
    assert.deepEqual([record.id, record.height], [id, 1n]);
    assert.ok(record.copiesReceived <= 1 + record.requests);
    assert.equal(await mesh.hosts[index]!.metric('potoroo_p2p_tree_bodies_total'), record.copiesReceived);
  });

  it('repair the branches of inner nodes that die after the announcement', async () => {
    const { reached, repaired } = await mesh.broadcast(200_000, 2);
    assert.equal(reached, 4);
    assert.ok(repaired > 0);
    for (const host of mesh.hosts) assert.equal(await host.bans(), 0);
  });
});

describe('a host whose peer', () => {
  let mesh: SocketMesh;
  before(async () => {
    mesh = await SocketMesh.startPair();
  });
  after(() => mesh.stop());

  for (const input of BAD_INPUTS) it(`sends ${input[0]} penalizes it`, () => sendBadInput(mesh.hosts[1]!, input));
});
