/** The values of the options, and the schedule that they describe. */
import { basename, resolve } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import * as z from 'zod';
import { accountsFor } from '#load/generator/accounts.ts';
import type { Schedule } from '#load/measure.ts';
import { KINDS, type Mix, type Settings } from '#load/record/run.ts';
import type { CommonFlags } from '../../client/resolve-node.ts';
import { usageError } from '../../terminal/terminal.ts';

export const DEFAULTS = {
  rate: 500,
  seconds: 30,
  /** New nodes are slower for this long, while they compile their code. */
  warmUp: 30,
  runningWarmUp: 5,
  searchRate: 32_000,
  searchSeconds: 10,
  searchP99Ms: 2_000,
};
const MAX_SHARDS = 1_000;
/** The funds would be idle in the run's accounts, and a later time is probably in the wrong zone. */
const MAX_START_DELAY_MS = 3_600_000;

export interface Shard {
  readonly index: number;
  readonly count: number;
}

export interface Flags extends CommonFlags {
  rate?: number;
  search: boolean;
  seconds?: number;
  warmUp?: number;
  out: string;
  mix: Mix;
  seed: number;
  send: Settings['send'];
  accounts?: number;
  referendum?: number;
  maxP99?: number;
  minRate?: number;
  validators?: number;
  from?: string;
  yes: boolean;
  metrics: string[];
  kill: string[];
  shard?: Shard;
  startAt?: number;
}

export function outOption(): Option {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
  return new Option('--out <directory>', 'directory for the result').default(`bench-${time}`, 'bench-TIME');
}

export function parseMix(text: string): Mix {
  const entries = text.split(',').map((part) => /^\s*([a-z]+)=(\d{1,6})\s*$/.exec(part)?.slice(1) ?? []);
  const mix = Object.fromEntries(entries.map(([kind, weight]) => [kind, Number(weight)]));
  const isEachKnownOnce = KINDS.filter((kind) => kind in mix).length === entries.length;
  if (isEachKnownOnce && Object.values(mix).some(Boolean)) return mix;
  throw new InvalidArgumentError(`Expected whole weights, as in transfer=9,read=1. The kinds are ${KINDS.join(', ')}.`);
}

export function parseShard(text: string): Shard {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index < count && count <= MAX_SHARDS) return { index, count };
  throw new InvalidArgumentError(`Expected an index from 0 and a count of at most ${MAX_SHARDS}, as in 0/4 to 3/4.`);
}

export function parseStartTime(text: string): number {
  const delayMs = z.iso.datetime({ offset: true }).safeParse(text).success ? Date.parse(text) - Date.now() : 0;
  if (delayMs > 0 && delayMs <= MAX_START_DELAY_MS) return Date.parse(text);
  throw new InvalidArgumentError(`Expected a time within the next hour. It is now ${new Date().toISOString()}.`);
}

/** @throws USAGE */
export function scheduleOf(flags: Flags): Schedule {
  const { search, shard, from } = flags;
  const named = (['node', 'home', 'dir', 'shard', 'referendum'] as const).find((name) => flags[name] !== undefined);
  const forRunning = named ?? (flags.metrics.length > 0 ? 'metrics' : undefined);
  if (from === undefined && forRunning !== undefined)
    throw usageError(`--${forRunning} is for a running network, and needs --from, the key that pays the fees`);
  if (from !== undefined && search && flags.rate === undefined)
    throw usageError('--search on a running network needs --rate, the highest rate to try, which limits the cost');
  if ((shard === undefined) !== (flags.startAt === undefined))
    throw usageError('--shard and --start-at go together, so that all shards start at one time');
  const shards = shard?.count ?? 1;
  const rate = (flags.rate ?? (search ? DEFAULTS.searchRate : DEFAULTS.rate)) / shards;
  return {
    name: basename(resolve(flags.out)),
    rate,
    seconds: flags.seconds ?? (search ? DEFAULTS.searchSeconds : DEFAULTS.seconds),
    warmUpSeconds: flags.warmUp ?? (from === undefined ? DEFAULTS.warmUp : DEFAULTS.runningWarmUp),
    startAtMs: flags.startAt,
    settings: {
      mix: flags.mix,
      seed: flags.seed,
      send: flags.send,
      accounts: flags.accounts === undefined ? accountsFor(rate) : Math.max(2, Math.ceil(flags.accounts / shards)),
      is_search: search,
      max_p99_ms: flags.maxP99 ?? (search ? DEFAULTS.searchP99Ms : null),
      min_rate: flags.minRate === undefined ? null : flags.minRate / shards,
      shards: shard === undefined ? null : { indexes: [shard.index], count: shards },
    },
  };
}
