import type { Range } from './wide-area.ts';

export const MAX_JOBS = 256;

/** An invalid command line. */
export class UsageError extends Error {}

/** `7` or `4..10`. */
export function range(option: string, text: string, [least, most]: Range): Range {
  const match = /^(\d+)(?:\.\.(\d+))?$/.exec(text);
  const [from, to] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
  if (!match || from > to || from < least || to > most) {
    throw new UsageError(`${option} takes a number or A..B from ${least} to ${most}, not "${text}"`);
  }
  return [from, to];
}

export function oneOf<T extends string>(option: string, name: string, known: readonly T[]): T {
  const found = known.find((one) => one === name);
  if (found === undefined) throw new UsageError(`${option} does not know "${name}"; it knows ${known.join(', ')}`);
  return found;
}
