import { counted } from '../kit/progress.ts';
import { commandOf } from './args.ts';
import { RULE_IDS, type Tally } from './batch.ts';
import type { Check } from './oracle/history.ts';
import type { Scenario } from './scenario.ts';
import { simulate } from './simulate.ts';

/** The number of final events to print. */
const EVENTS = 60;
const MAX_LINE_LENGTH = 400;

export function formatSummary(tally: Tally, seconds: number): string {
  const { seeds, seedsBeyond, answers, errors, reused, results, paidCalls, topShare, failures } = tally;
  const missed = failures.filter(({ isBestEffort }) => isBestEffort).length;
  const rate = ((100 * missed) / Math.max(1, seedsBeyond)).toFixed(2);
  const lines = [
    `${counted(seeds, 'seed')}, ${counted(failures.length, 'violation')} in ${seconds.toFixed(1)} s`,
    `${seeds - seedsBeyond} within the guarantees' conditions; best effort failed in ${missed} of the other ${seedsBeyond} (${rate} %)`,
    `${counted(answers, 'answer')} (${reused} cached or shared), ${counted(errors, 'error')}`,
    `decisions by rule: ${RULE_IDS.map((rule) => `${rule} (${tally.decisions[rule] ?? 0})`).join(', ')}`,
  ];
  if (results > 0) {
    const [cost, share] = [(paidCalls / results).toFixed(2), Math.round(100 * topShare)];
    lines.push(`without faults: ${cost} paid calls per result, at most ${share} % of them to one servicer`);
  }
  return lines.join('\n');
}

/** Writes a hash as `#id`, a log as `number#id/index` and numbers in decimal, and leaves out JSON-RPC's framing. */
export function abbreviate(text: string): string {
  const short = text
    .replace(/"jsonrpc":"2.0",|"id":[^,]+,|"(?:method|params|result)":|,"transactions":\[[^\]]*\]|"/g, '')
    .replace(/0xb10c([0-9a-f]{6})[0-9a-f]*/g, (_, id: string) => `#${Number.parseInt(id, 16)}`)
    .replace(/0x[0-9a-f]+/g, (value) => (value.length > 10 ? value.slice(0, 10) : String(Number(value))))
    .replace(/\{address:\w+,blockNumber:(\d+),blockHash:(#\d+),logIndex:(\d+),removed:(\w+)\}/g, '$1$2/$3 $4')
    .replace(/(\/\d+) false/g, '$1')
    .replace(/(\/\d+) true/g, '$1 removed');
  const half = MAX_LINE_LENGTH / 2;
  return short.length > MAX_LINE_LENGTH ? `${short.slice(0, half)} ... ${short.slice(-half)}` : short;
}

export function formatEvent(atMs: number, event: string): string {
  return `${String(Math.round(atMs)).padStart(6)} ${abbreviate(event)}`;
}

/** Repeats a run to show what led to its first violation of a check, and gives the command that reproduces it. */
export async function formatFailure(scenario: Scenario, check: Check): Promise<string> {
  const events: [number, string][] = [];
  const { violations } = await simulate(scenario, (...event) => events.push(event));
  const violation = violations.find((one) => one.check === check);
  if (!violation) throw new Error(`seed ${scenario.seed} failed before and does not now: the run is not deterministic`);
  const last = events.filter(([atMs]) => atMs <= violation.atMs).slice(-EVENTS);
  return [
    `seed ${scenario.seed} violates ${violation.check}; the last events, with their times in ms:`,
    ...last.map((event) => formatEvent(...event)),
    abbreviate(violation.message),
    `again: ${commandOf(scenario)} --trace`,
  ].join('\n');
}
