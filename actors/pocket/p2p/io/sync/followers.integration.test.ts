import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { decodeSyncResponse, encodeSyncRequest, type SyncRequest } from '#chain/sync/sync.ts';
import { type DistantFollowers, SERVER, startFollowers } from '../../testing/followers.ts';
import { clockWithDelays, until } from '../../testing/network.ts';

/** Long enough for any machine. */
const TIMEOUT_MS = 30_000;
/** More than a stream's first window, so it takes several round trips. */
const LARGE_BYTES = 400_000;
/** All 33 hosts share one thread, so on a busy machine they would miss the deadlines that they set for each other. */
const clock = clockWithDelays((delayMs) => (delayMs >= 1_000 && delayMs <= 20_000 ? 30 * delayMs : delayMs));

describe('32 followers at a round trip of 300 ms', () => {
  let net: DistantFollowers;
  before(async () => {
    net = await startFollowers(32, 300, clock);
  });
  after(() => net.stop());
  const served = (outcome: string) =>
    net.server.node.metric('potoroo_p2p_sync_requests_total', { side: 'served', outcome });
  const requestAll = (request: SyncRequest) =>
    Promise.all(
      net.followers.map(async ({ node }) =>
        decodeSyncResponse(await node.network.request(SERVER, encodeSyncRequest(request), TIMEOUT_MS)),
      ),
    );

  it('get small and large blocks without a request, from one database read each', async () => {
    const { server, followers } = net;
    await Promise.all(followers.map((follower) => follower.subscribe('blocks')));
    const [readsBefore, servedBefore] = [server.reads, await served('ok')];
    const heights = [server.commit(1_000), server.commit(LARGE_BYTES)];
    await until(() => followers.every((follower) => follower.pushedAt(server.height)), 'the blocks');
    for (const height of heights) {
      for (const follower of followers) assert.deepEqual(follower.pushedAt(height), server.blockAt(height));
    }
    assert.deepEqual([server.reads, await served('ok')], [readsBefore + 2, servedBefore]);
    assert.equal(await server.node.metric('potoroo_p2p_followers'), 32);
  });

  it('are not refused when all poll and fetch at once', async () => {
    const { server, followers } = net;
    for (const { node } of followers) node.network.followBlocks(false, null);
    await until(async () => (await server.node.metric('potoroo_p2p_followers')) === 0, 'the end of the subscriptions');
    // A handshake that libp2p gave up and repeated while the followers connected counts as a violation too.
    const [readsBefore, violationsBefore] = [server.reads, await server.node.violations()];
    const first = server.commit(1_000);
    const from = server.commit(LARGE_BYTES);
    const [polls, tips] = await Promise.all([
      requestAll({ kind: 'metadata' }),
      requestAll({ kind: 'blocks', from, count: 1 }),
    ]);
    assert.ok(polls.every((one) => one.kind === 'metadata' && one.metadata.maxHeight === from));
    for (const one of tips) assert.deepEqual(one, { kind: 'blocks', blocks: [server.blockAt(from)] });
    assert.equal(server.reads, readsBefore + 1);
    const ranges = await requestAll({ kind: 'blocks', from: first, count: 2 });
    assert.ok(ranges.every((one) => one.kind === 'blocks' && one.blocks.length === 2));
    assert.deepEqual([await served('busy'), await server.node.violations()], [0, violationsBefore]);
  });
});
