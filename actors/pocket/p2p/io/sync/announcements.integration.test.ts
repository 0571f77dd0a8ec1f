import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { Stream } from '@libp2p/interface';
import type { Announcement } from '#chain/sync/announcement.ts';
import { encodeSyncRequest } from '#chain/sync/sync.ts';
import { systemClock } from '#runtime/clock.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { FRAME_TIP } from '../../core/frame-kinds.ts';
import { encodeTip } from '../../core/sync/announcement.ts';
import { BlockServer, Follower, SERVER } from '../../testing/followers.ts';
import { startNode, type TestNode, type TestNodeOptions, until, untilViolations } from '../../testing/network.ts';
import { admit } from '../../testing/scripted-peer.ts';
import { BLOCKS_PROTOCOL, TIPS_PROTOCOL } from './announcer.ts';
import { SYNC_PROTOCOL } from './client.ts';

async function startPair(t: TestContext, options?: TestNodeOptions): Promise<[BlockServer, Follower]> {
  const server = await BlockServer.start(options);
  t.after(() => server.node.stop());
  const follower = await Follower.connect(server.node.address);
  t.after(() => follower.node.stop());
  return [server, follower];
}

function tipFrame(height: number, pushBytes = 0): Uint8Array {
  return encodeFrame(FRAME_TIP, encodeTip({ height: BigInt(height), blockHash: new Uint8Array(32), pushBytes }));
}

describe('a node with followers', () => {
  it('reads no block unless a follower has chosen it as its source', async (t) => {
    const [server, follower] = await startPair(t);
    server.commit(100);
    await follower.subscribe('tips');
    const height = server.commit(100);
    await until(() => follower.height === height, 'the announcement');
    const tip = (at: number) => ({
      height: BigInt(at),
      blockHash: new Uint8Array(32).fill(at),
      pushBytes: 0,
      block: null,
    });
    assert.deepEqual([follower.announcements, server.reads], [[tip(1), tip(2)], 0]);

    follower.node.network.followBlocks(true, SERVER);
    await until(() => follower.announcements.length === 3, 'the new subscription');
    server.commit(100);
    await until(() => follower.pushedAt(server.height) !== undefined, 'the block');
    assert.deepEqual([server.reads, await server.node.metric('potoroo_p2p_followers')], [1, 1]);
  });

  it('announces only its tip while it catches up, and then pushes blocks again', async (t) => {
    const [server, follower] = await startPair(t);
    await follower.subscribe('blocks');
    for (let run = 0; run < 20; run++) {
      for (let block = 0; block < 64; block++) server.commit(100);
      await new Promise(setImmediate);
    }
    await until(() => follower.height === server.height, 'the tip');
    assert.ok(follower.announcements.length <= 21);
    assert.equal(server.reads, 0);
    const heights = [server.commit(100), server.commit(100), server.commit(100)];
    await until(() => heights.every((height) => follower.pushedAt(height)), 'the blocks');
  });

  it('is subscribed to again after it restarts', async (t) => {
    const [server, follower] = await startPair(t);
    await follower.subscribe('blocks');
    const { port, key } = server.node;
    await server.node.stop();
    server.commit(100);
    await server.listen({ port, key });
    await until(() => follower.height === 1n, 'the tip');
    server.commit(100);
    await until(() => follower.pushedAt(2n) !== undefined, 'the block');
  });

  it('drops a follower that does not read, and serves the others meanwhile', async (t) => {
    // The test decides when the time to read is over.
    const readTimers = new VirtualClock();
    const after = (delayMs: number, run: () => void) =>
      (delayMs === 15_000 ? readTimers : systemClock).after(delayMs, run);
    const [server, follower] = await startPair(t, { clock: { ...systemClock, after } });
    await follower.subscribe('blocks');
    const { connection } = await admit(t, server.node, 20);
    const stream = await connection.newStream(BLOCKS_PROTOCOL);
    await new Promise((resolve) => stream.addEventListener('message', resolve));
    stream.pause();
    for (let block = 0; block < 3; block++) {
      const height = server.commit(1_000_000);
      await until(() => follower.pushedAt(height) !== undefined, 'the block');
    }
    await until(async () => {
      while (readTimers.step());
      return (await server.node.violations('sync_idle')) === 1;
    }, 'the penalty');
    assert.equal(await server.node.metric('potoroo_p2p_followers'), 1);
  });

  it('keeps one subscription per peer, and penalizes one that sends on it', async (t) => {
    const server = await BlockServer.start();
    t.after(() => server.node.stop());
    const { connection } = await admit(t, server.node, 20);
    const first = await connection.newStream(BLOCKS_PROTOCOL);
    const second = await connection.newStream(TIPS_PROTOCOL);
    await until(() => first.status !== 'open', 'the end of the first');
    second.send(tipFrame(1));
    await untilViolations(server.node, 'frame_too_large');
    assert.equal(await server.node.metric('potoroo_p2p_followers'), 0);
  });

  it('gives no slot to a stream without a request, and limits those streams', async (t) => {
    const [server, follower] = await startPair(t);
    const { connection } = await admit(t, server.node, 20);
    for (let stream = 0; stream < 5; stream++) await connection.newStream(SYNC_PROTOCOL).catch(() => null);
    await untilViolations(server.node, 'too_many_streams');
    await follower.node.network.request(SERVER, encodeSyncRequest({ kind: 'blocks', from: 1n, count: 1 }), 30_000);
    assert.equal(await server.node.metric('potoroo_p2p_sync_requests_total', { outcome: 'busy' }), 0);
  });
});

describe('a follower', () => {
  async function follow(t: TestContext, serve: (stream: Stream) => void): Promise<[TestNode, Announcement[]]> {
    const announcements: Announcement[] = [];
    const node = await startNode(t, {
      index: 10,
      discover: false,
      onAnnouncement: (_, one) => announcements.push(one),
    });
    const { peer } = await admit(t, node, 0);
    await peer.handle(TIPS_PROTOCOL, serve);
    node.network.followBlocks(true, null);
    return [node, announcements];
  }

  it('subscribes again when its stream is closed', async (t) => {
    let height = 0;
    const [node, announcements] = await follow(t, (stream) => {
      stream.send(tipFrame(++height));
      if (height === 1) void stream.close().catch(() => undefined);
    });
    await until(() => announcements.at(-1)?.height === 2n, 'the second subscription');
    assert.equal(await node.violations(), 0);
  });

  it('bans a peer that pushes blocks which it did not subscribe to', async (t) => {
    const [node, announcements] = await follow(t, (stream) => void stream.send(tipFrame(1, 1_000)));
    await until(async () => (await node.bans()) === 1, 'the ban');
    assert.deepEqual(announcements, []);
  });

  it('bans a peer that floods it, and passes on a bounded part', async (t) => {
    const flood = Buffer.concat(Array.from({ length: 4_000 }, (_, height) => tipFrame(height)));
    const [node, announcements] = await follow(t, (stream) => void stream.send(flood));
    await until(async () => (await node.bans()) === 1, 'the ban');
    assert.ok(announcements.length < 4_000, `${announcements.length} announcements`);
  });
});
