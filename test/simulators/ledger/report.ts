import { counted } from '../kit/progress.ts';
import { commandOf } from './args.ts';
import type { Tally } from './batch.ts';
import { type FailedRun, simulate } from './simulate.ts';
import type { Produced } from './world/producer.ts';
import type { World } from './world/world.ts';

/** The number of final blocks to print. */
const BLOCKS = 20;

export function formatSummary(
  { seeds, upgrades, blocks, led, epochs, transactions, failures }: Tally,
  seconds: number,
): string {
  return [
    `${counted(seeds, 'seed')}, ${counted(blocks, 'block')}, ${counted(failures.length, 'violation')} in ${seconds.toFixed(1)} s`,
    `${counted(transactions, 'transaction')}, ${counted(epochs, 'epoch')}, ${counted(upgrades, 'upgrade')}`,
    `the adversary led ${((100 * led) / Math.max(1, blocks)).toFixed(2)} % of the blocks`,
  ].join('\n');
}

/** Repeats a run to show its last blocks, and gives the command that reproduces it. */
export async function formatFailure({ scenario, height, violation }: FailedRun): Promise<string> {
  const history: string[] = [];
  await simulate(scenario, (produced, world) => {
    if (produced.observation.height > height - BLOCKS) history.push(formatBlock(produced, world));
  });
  return [
    `seed ${scenario.seed} violates ${violation.message}`,
    `at height ${height}; the last blocks:`,
    ...history,
    `again: ${commandOf(scenario)}`,
    ...(violation.cause instanceof Error ? [`${violation.cause.stack}`] : []),
  ].join('\n');
}

function formatBlock({ round, observation }: Produced, { hostile }: World): string {
  const { height, proposer, voters, signers, transactions, node } = observation;
  const counts = new Map<string, number>();
  for (const { message, error } of transactions) {
    const name = message.type.replace('utility.Message', '') + (error === null ? '' : ` (${error})`);
    counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const head = `${height}/${round} by ${hostile.has(proposer) ? 'hostile' : 'honest'} ${proposer.slice(0, 8)}`;
  const messages = [...counts].map(([name, count]) => `${count} ${name}`);
  return `  ${[head, `${signers.size} of ${voters.size} votes`, ...(node ? [`${node.pending.size} pending`] : []), ...messages].join(', ')}`;
}
