/** Measures the time from a block's commit until each of a node's distant followers has it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { encodeSyncRequest } from '../actors/pocket/chain/sync/sync.ts';
import { type Follower, SERVER, startFollowers } from '../actors/pocket/p2p/testing/followers.ts';
import { percentile } from '../local-network/report.ts';
import { describeMachine, today, writeResult } from './support/measure.ts';
import { parseOptions } from './support/options.ts';
import { table } from './support/table.ts';

/** An empty block of four validators, one with 200 transfers, and one with 4,000. */
const SIZES = { empty: 1_000, small: 50_000, large: 1_000_000 };
const PAUSE_MS = 500;
/** Gossip starts meanwhile. */
const WARM_UP_MS = 3_000;
const WAIT_LIMIT_MS = 10_000;

const flags = parseOptions({ followers: 32, rtt: 300, blocks: 10 }, ['rtt']);

type Delivery = 'pushed' | 'fetched';

interface Row {
  readonly block: string;
  readonly bytes: number;
  readonly delivery: Delivery;
  /** Until the last follower had the first block, on a stream whose window had not grown yet. */
  readonly first_ms: number;
  readonly p50_ms: number;
  readonly max_ms: number;
  readonly reads_per_block: number;
}

const { server, followers, stop } = await startFollowers(flags.followers, flags.rtt);

/** Resolves to the time at which the follower has the next block. */
function receiveBlock(follower: Follower, delivery: Delivery): Promise<number> {
  return new Promise((resolve, reject) => {
    const done = (): void => resolve(performance.now());
    follower.onAnnouncement = ({ height, block }) => {
      follower.announcements.length = 0;
      if (block) done();
      if (delivery === 'pushed') return;
      const request = encodeSyncRequest({ kind: 'blocks', from: height, count: 1 });
      follower.node.network.request(SERVER, request, WAIT_LIMIT_MS).then(done, reject);
    };
  });
}

async function measure(block: string, bytes: number, delivery: Delivery): Promise<Row> {
  for (const follower of followers) follower.onAnnouncement = () => undefined;
  await Promise.all(followers.map((follower) => follower.subscribe(delivery === 'pushed' ? 'blocks' : 'tips')));
  server.reads = 0;
  const timesMs: number[][] = [];
  while (timesMs.length < flags.blocks) {
    await sleep(PAUSE_MS);
    const arrivals = followers.map((follower) => receiveBlock(follower, delivery));
    const committedMs = performance.now();
    server.commit(bytes);
    timesMs.push((await Promise.all(arrivals)).map((atMs) => Math.round(atMs - committedMs)));
  }
  const later = timesMs.slice(1).flat();
  const times = { first_ms: Math.max(...timesMs[0]!), p50_ms: percentile(later, 50), max_ms: percentile(later, 100) };
  return { block, bytes, delivery, ...times, reads_per_block: server.reads / timesMs.length };
}

await sleep(WARM_UP_MS);
const rows: Row[] = [];
for (const delivery of ['pushed', 'fetched'] as const) {
  for (const [block, bytes] of Object.entries(SIZES)) rows.push(await measure(block, bytes, delivery));
}
const refused = await server.node.metric('potoroo_p2p_sync_requests_total', { side: 'served', outcome: 'busy' });
await stop();

const result = { followers: followers.length, rtt_ms: flags.rtt, rows, refused };
writeResult(
  flags.out,
  'followers',
  result,
  `# Followers, ${today()}

\`npm run bench -- followers\` on ${describeMachine()}.
One node has ${result.followers} followers behind a proxy that adds a round trip of ${result.rtt_ms} ms and does not limit the bandwidth. All are real p2p hosts
on one thread, and the node's chain is in memory. The table shows the time in ms from the commit until a follower has the block and its
commit QC, without the database read, verification and execution. Each row is ${flags.blocks} blocks on new subscriptions: \`first\` is the
slowest follower for the first block, and \`p50\` and \`max\` cover all followers and the other blocks.

A block is pushed to the followers whose source the node is. Any other follower that needs it fetches it after the announcement.

${table(
  ['block', 'KB', 'delivery', 'first', 'p50', 'max', 'reads per block'],
  rows.map((row) => [
    row.block,
    row.bytes / 1_000,
    row.delivery,
    row.first_ms,
    row.p50_ms,
    row.max_ms,
    row.reads_per_block,
  ]),
)}
Refused requests: ${refused}.
`,
);
