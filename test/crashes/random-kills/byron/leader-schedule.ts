import { type Reporter, runNetwork } from './network.ts';

/** With k = 10. */
const EPOCH_SLOTS = 100;
const KILLED_AT = 1.5 * EPOCH_SLOTS;
const BACK_AT = 2.5 * EPOCH_SLOTS;
/** A busy machine may cost a node its slot now and then. */
const MISSED_SHARE = 0.02;
/** The slots that the killed node may miss while it catches up. */
const MISSED_BACK = 5;

export interface LeaderScheduleOptions {
  readonly nodes: number;
  readonly slots: number;
  readonly isLine: boolean;
}

/**
 * Nodes take turns in one-second slots. The last is killed for an epoch, and only its slots may stay empty. All
 * transfers go to the first node and must appear in the blocks of every other, even in a line topology.
 */
export async function runLeaderScheduleTest(
  directory: string,
  { nodes, slots, isLine }: LeaderScheduleOptions,
  report: Reporter,
): Promise<string[]> {
  const down: number[] = [];
  const plan = { nodes, k: EPOCH_SLOTS / 10, slotMs: 1_000, slots, isLine };
  const { chain, violations, makers } = await runNetwork(directory, plan, report, (network, slot) => {
    const { node } = network.member(nodes);
    if (slot !== KILLED_AT && slot !== BACK_AT) return undefined;
    down.push(Number(network.slot));
    report(`slot ${network.slot}: node ${nodes} ${slot === KILLED_AT ? 'is killed' : 'comes back'}`);
    return slot === KILLED_AT ? node.kill() : node.start();
  });
  const names = [...makers.keys()].sort();
  const leaderOf = (slot: number): number => makers.get(names[slot % names.length] as string) as number;
  const [first, last] = [chain[0]?.slot ?? 0, chain.at(-1)?.slot ?? 0];
  const full = new Set(chain.map(({ slot }) => slot));
  const [killed = last, back = last] = down;
  const isDown = (slot: number): boolean => slot > killed && slot < back && leaderOf(slot) === nodes;
  const all = Array.from({ length: last - first + 1 }, (_, i) => first + i);
  const empty = all.filter((slot) => !full.has(slot));
  const missed = empty.filter((slot) => !isDown(slot));
  const missedByOthers = missed.filter((slot) => leaderOf(slot) !== nodes);
  const paid = new Map([...makers.values()].sort().map((node) => [node, 0]));
  for (const { genesisKey, transactions } of chain) {
    const node = makers.get(genesisKey) as number;
    paid.set(node, (paid.get(node) ?? 0) + transactions.length);
  }
  report(
    `slots ${first} to ${last}: ${chain.length} blocks; ${empty.length - missed.length} slots of the dead node empty`,
  );
  report(
    `missed by it when it was back: ${missed.length - missedByOthers.length}, by others: ${missedByOthers.join() || 0}`,
  );
  report(`transfers by the node that made their block: ${[...paid].map((pair) => pair.join(': ')).join(', ')}`);
  return [
    ...violations,
    ...all.filter((slot) => isDown(slot) && full.has(slot)).map((slot) => `slot ${slot} of the dead node has a block`),
    ...(missedByOthers.length > MISSED_SHARE * all.length ? ['nodes that ran missed their slots'] : []),
    ...(missed.length - missedByOthers.length > MISSED_BACK ? ['the node that came back did not take its turns'] : []),
    ...[...paid].filter(([, count]) => count === 0).map(([node]) => `node ${node} never included a transfer`),
  ];
}
