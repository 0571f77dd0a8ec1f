import { type Invariant, Violation } from '../invariants.ts';
import type { SimulatedNode } from '../node/node.ts';
import { sumTimeoutsMs } from '../world/round-timeouts.ts';
import type { TopologyWorld } from './topology-world.ts';

/** The bounds of a run with a topology. Each check advances the world, and throws a Violation. */

const REJOIN_BLOCKS = 10;
/** Rounds with a running leader that may fail after a repair. */
const RESUME_ROUNDS = 3;
/** Covers one slow repeat, and the sync of a validator that has restarted. */
const RESUME_SLACK_MS = 10_000;
/** A chain that takes longer for one of these checks has stopped. */
const PATIENCE_MS = 180_000;
/** A NEWROUND, three votes, the COMMIT vote for two more leaders, the leader's five messages, and a few repeats. */
const LINEAR_MESSAGES = 16;
/** Direct votes end above this many validators. */
const DIRECT_VOTERS = 32;
/** During a halt, a validator repeats its messages at most this often. */
const REPEAT_MS = 5_000;
export const TRICKLE_WINDOW_MS = 2 * REPEAT_MS;
/** Two ticks and a poll, with room. */
const IDLE_JOURNAL_BYTES_PER_S = 1_000;

/** Every running validator votes for a new block within ten blocks. */
export function checkRejoin(world: TopologyWorld) {
  const { checker, validators } = world;
  const { height } = checker;
  const idle = validators.filter(({ node }) => node.up);
  world.run(PATIENCE_MS, () => {
    while (idle[0] && checker.takesPart(idle[0].node, height)) idle.shift();
    return idle.length === 0 || checker.height > height + REJOIN_BLOCKS;
  });
  if (!idle[0]) return;
  const { role, node } = idle[0];
  throw new Violation(
    'rejoin',
    `${role} ${node.name} has not voted from height ${height} to ${checker.height}, and has ${node.height} blocks`,
  );
}

/** The next block comes within a few rounds of the lowest round in which another validator waits. */
export function checkResume(world: TopologyWorld, repaired: SimulatedNode) {
  const { checker } = world;
  const { height } = checker;
  const states = world.validators.flatMap(({ node }) => (node.state && node.height === height ? [node.state] : []));
  const waiting = states.filter((state) => state !== repaired.state);
  const first = Math.min(...(waiting.length > 0 ? waiting : states).map(({ view }) => view.round));
  const [state] = states;
  const limitMs = RESUME_SLACK_MS + (state ? sumTimeoutsMs(world, state, first, RESUME_ROUNDS + 1) : 0);
  if (world.run(limitMs, () => checker.height > height)) return;
  const rounds = states.map(({ view }) => view.round);
  throw new Violation(
    'resume',
    `no block ${limitMs} ms after the repair in round ${first}; the rounds are ${[...new Set(rounds)]}`,
  );
}

/** Without faults, messages and journal bytes are bounded for each block. */
export function checkTraffic(world: TopologyWorld, blocks: number) {
  const { length } = world.validators;
  const goal = world.checker.height + blocks;
  const used = measure(world, PATIENCE_MS, () => world.checker.height >= goal);
  const broadcasts = (length <= DIRECT_VOTERS ? 3 : 0) + (world.settings.election === 'sortition' ? 3 : 0);
  const messages = LINEAR_MESSAGES + broadcasts * length;
  limit('traffic', 'messages per validator and block', used.addressed / length / blocks, messages);
  // A leader gets a certificate from each validator, and every saved state has a few entries for each peer.
  const bytes = 3 * length * messageBytes(world) + 2_000 * world.hosts.length + 1_000 * messages;
  limit('traffic', 'journal bytes per block', used.journalBytes / blocks, bytes);
}

/** While validators wait for a quorum, they repeat a NEWROUND and a vote every five seconds, and poll once a second. */
export function checkTrickle(world: TopologyWorld) {
  const running = world.validators.filter(({ node }) => node.up).length;
  const viewsOf = () => world.validators.map(({ node }) => `${node.height}/${node.state?.view.round}`).join();
  const views = viewsOf();
  const used = measure(world, TRICKLE_WINDOW_MS);
  if (viewsOf() !== views) return;
  const [repeats, seconds] = [TRICKLE_WINDOW_MS / REPEAT_MS, TRICKLE_WINDOW_MS / 1_000];
  limit('trickle', 'messages', used.addressed, repeats * (running + 3) * world.validators.length);
  limit('trickle', 'sync requests per node and second', used.requests / world.hosts.length / seconds, 1.5);
  limit('trickle', 'certificates to fetch again', used.misses, 0);
  // A repeat is journaled only if it is forwarded, or belongs to another round.
  const journaled = world.validators.slice(0, world.journals.length).map(({ node: { state } }) => {
    const authors = [...(state?.rounds ?? [])];
    return authors.filter(
      ([author, round]) =>
        round !== state?.view.round || state.forwarding.wanted.has(author) || state.view.phase === 'timed',
    ).length;
  });
  const repeatedBytes = 2 * repeats * Math.max(...journaled) * messageBytes(world);
  limit('trickle', 'journal bytes', used.journalBytes, seconds * IDLE_JOURNAL_BYTES_PER_S + repeatedBytes);
}

/** A journaled message with a certificate of all validators. */
function messageBytes({ validators }: TopologyWorld): number {
  return 600 + 110 * validators.length;
}

function measure(world: TopologyWorld, durationMs: number, done?: () => boolean) {
  const { counts, references, journals } = world;
  const before = { ...counts, misses: references.misses };
  const written = journals.map(({ writtenBytes }) => writtenBytes);
  world.run(durationMs, done);
  return {
    addressed: counts.addressed - before.addressed,
    requests: counts.requests - before.requests,
    misses: references.misses - before.misses,
    journalBytes: Math.max(...journals.map(({ writtenBytes }, index) => writtenBytes - written[index]!)),
  };
}

function limit(invariant: Invariant, what: string, value: number, most: number) {
  if (value > most) throw new Violation(invariant, `${value.toFixed(1)} ${what}, at most ${most} expected`);
}
