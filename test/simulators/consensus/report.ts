import { counted } from '../kit/progress.ts';
import { commandOf } from './args.ts';
import type { Failure, Tally } from './batch.ts';
import type { BrokenRulesName } from './broken-rules.ts';
import type { Invariant } from './invariants.ts';
import type { FailedRun } from './scenario.ts';
import { perNodeAndBlock } from './world/traffic.ts';

/** The number of final events to print. */
const EVENTS = 40;
/** The invariants that reveal a safety bug. A liveness failure does not. */
const SAFETY: readonly Invariant[] = ['agreement', 'quorum', 'double_vote', 'lock', 'state', 'assertion'];

export function isSafetyViolation(failure: Failure): boolean {
  return SAFETY.includes(failure.invariant);
}

/** One line of JSON. @param seconds real time @param rules the broken rules, if any */
export function formatJson(tally: Tally, seconds: number, rules: BrokenRulesName | null): string {
  const caught = rules === null ? undefined : tally.failures.find(isSafetyViolation);
  const { seeds, steps, blocks, faults, failures } = tally;
  const { messages, bytes } = perNodeAndBlock(tally.traffic);
  return JSON.stringify({
    seeds,
    steps,
    blocks_committed: blocks,
    block_interval_ms: meanIntervalMs(tally),
    bytes_per_node_and_block: bytes,
    messages_per_node_and_block: messages,
    faults,
    violations: failures.length,
    seconds: Math.round(seconds * 1_000) / 1_000,
    caught: caught ? { rules, seed: caught.seed, invariant: caught.invariant } : null,
  });
}

export function formatSummary(tally: Tally, seconds: number): string {
  const { seeds, steps, blocks, failures } = tally;
  const faults = Object.entries(tally.faults).map(([fault, count]) => `${fault} ${count}`);
  const { messages, bytes } = perNodeAndBlock(tally.traffic);
  return [
    `${counted(seeds, 'seed')}, ${counted(steps, 'step')}, ${counted(blocks, 'block')}, ${counted(failures.length, 'violation')} in ${seconds.toFixed(1)} s`,
    `mean block interval: ${meanIntervalMs(tally)} ms of virtual time`,
    `sent per node and block: ${bytes} bytes in ${counted(messages, 'message')}`,
    `faults: ${faults.join(', ') || 'none'}`,
  ].join('\n');
}

function meanIntervalMs({ elapsedMs, blocks }: Tally): number {
  return Math.round(elapsedMs / Math.max(1, blocks));
}

/** The shortest failing history, and the command that reproduces it. */
export function formatFailure(failed: FailedRun): string {
  return [
    `seed ${failed.scenario.seed} violates ${failed.violation.message}`,
    `after ${(failed.atMs / 1_000).toFixed(3)} s of virtual time and ${failed.steps} steps; the last of them:`,
    ...failed.history.slice(-EVENTS),
    `again: ${commandOf(failed.scenario)}`,
    ...(failed.violation.cause instanceof Error ? [`${failed.violation.cause.stack}`] : []),
  ].join('\n');
}
