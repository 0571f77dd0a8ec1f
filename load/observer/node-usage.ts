/** What a node used, from its metrics at several moments. */
import type { Usage } from '../record/run.ts';
import { sumOf } from '../verdict/step.ts';
import { parseExposition } from './exposition.ts';

const PHASES = 'potoroo_consensus_phase_seconds';
const ACTOR_CPU = 'potoroo_thread_cpu_seconds';
/** A node has about ten. */
const MAX_ACTORS = 64;
/** The label that tells the series of a metric apart. Those of other metrics are added up. */
const LABELS = new Map([
  [ACTOR_CPU, 'actor'],
  [`${PHASES}_sum`, 'phase'],
  [`${PHASES}_count`, 'phase'],
]);

export interface Reading {
  readonly atMs: number;
  /** By the metric's name, and the value of its label after a space. */
  readonly values: ReadonlyMap<string, number>;
}

export function toReading(text: string, atMs: number): Reading {
  const values = new Map<string, number>();
  for (const { name, labels, value } of parseExposition(text)) {
    const key = LABELS.has(name) ? `${name} ${labels[LABELS.get(name)!]}` : name;
    if (value >= 0 && value < 2 ** 50) values.set(key, (values.get(key) ?? 0) + value);
  }
  return { atMs, values };
}

/**
 * The growth of a counter per second. It leaves out the parts in which the counter restarted with its actor or node. If
 * no other part is left, it counts what came after the last restart.
 */
function rateOf(readings: readonly Reading[], key: string): number {
  const present = readings.filter(({ values }) => values.has(key));
  let [growth, ms] = [0, 0];
  for (const [index, after] of present.slice(1).entries()) {
    const change = after.values.get(key)! - present[index]!.values.get(key)!;
    if (change < 0) continue;
    growth += change;
    ms += after.atMs - present[index]!.atMs;
  }
  const last = present.at(-1);
  if (ms === 0 && last !== undefined) [growth, ms] = [last.values.get(key)!, last.atMs - present[0]!.atMs];
  return ms === 0 ? 0 : (1_000 * growth) / ms;
}

/** The CPU time per second of the process and its database. */
export function totalCores(readings: readonly Reading[]): number {
  return sumOf(['user', 'system', 'children'], (kind) => rateOf(readings, `process_cpu_${kind}_seconds_total`));
}

/** @param readings at least two, in order */
export function nodeUsage(name: string, readings: readonly Reading[]): Usage['nodes'][number] {
  const rate = (key: string): number => rateOf(readings, key);
  const keys = readings.flatMap(({ values }) => [...values.keys()].filter((key) => key.startsWith(`${ACTOR_CPU} `)));
  // An actor that was down at all readings but one has no rate, which is not a rate of 0.
  const measured = [...new Set(keys)].slice(0, MAX_ACTORS).filter((key) => keys.indexOf(key) < keys.lastIndexOf(key));
  const cores = new Map(measured.map((key) => [key.split(' ')[1]!, rate(key)]));
  const database = rate('process_cpu_children_seconds_total');
  if (database > 0) cores.set('database', database);
  cores.set('other', Math.max(0, totalCores(readings) - sumOf([...cores.values()], Number)));
  const memory = readings.map(({ values }) => values.get('process_resident_memory_bytes') ?? 0);
  const phase = (label: string): number => rate(`${PHASES}_sum ${label}`);
  // Every block waits for both of these, but a node does only one of them. Failed rounds do them without a block.
  const inEveryBlock = (label: string): number =>
    phase(label) * Math.max(1, rate('potoroo_consensus_blocks_total') / rate(`${PHASES}_count ${label}`) || 0);
  const stages = Object.entries({
    verify: rate('potoroo_utility_verify_seconds_sum'),
    propose: inEveryBlock('propose'),
    execute: inEveryBlock('execute'),
    hash: rate('potoroo_persistence_hash_seconds_sum'),
    sign: phase('sign'),
    vote: phase('precommit') + phase('commit'),
    commit: phase('commit_db'),
  });
  return {
    name,
    cores: Object.fromEntries(cores),
    stages: Object.fromEntries(stages.map(([stage, share]) => [stage, Math.min(1, share) || 0])),
    memory_bytes: Math.round(Math.max(...memory)),
  };
}
