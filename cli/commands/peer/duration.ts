import { InvalidArgumentError } from 'commander';
import { LONGEST_BAN_MS } from '#actors/pocket/p2p/core/peer-control.ts';

const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Parses a duration such as `24h` or `1h30m` into milliseconds. The longest ban also bounds other durations. */
export function parseDuration(argument: string): number {
  const text = argument.trim().toLowerCase();
  const parts = /^(?:\d{1,9}[smhd])+$/.test(text) ? [...text.matchAll(/(\d+)(\w)/g)] : [];
  const durationMs = parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MS[unit!]!, 0);
  if (durationMs > 0 && durationMs <= LONGEST_BAN_MS) return durationMs;
  const days = LONGEST_BAN_MS / UNIT_MS.d!;
  throw new InvalidArgumentError(`Expected a duration from 1s to ${days}d, such as 90s, 30m, 12h or 7d.`);
}
