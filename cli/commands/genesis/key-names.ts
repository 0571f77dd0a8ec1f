import { withoutName } from '../../client/address.ts';
import type { TargetFlags } from '../../client/resolve-node.ts';

const KEYWORDS = ['referendum', 'keep'];

/** Replaces the names of keys by their addresses in `A,B`, `THRESHOLD/A,B` or `A=AMOUNT`. */
export async function withoutNames(text: string, flags: TargetFlags): Promise<string> {
  const [, before = '', list = '', after = ''] = /^([^/]*\/)?([^=]*)(.*)$/s.exec(text)!;
  const items = list.split(',').map((item) => (KEYWORDS.includes(item) ? item : withoutName(item.trim(), flags)));
  return before + (await Promise.all(items)).join(',') + after;
}

/** The flags, with `withoutNames` applied to these options. */
export async function withAddresses<Key extends string, Flags extends Partial<Record<Key, string>>>(
  flags: Flags,
  options: readonly Key[],
  target: TargetFlags,
): Promise<Flags> {
  const given = options.filter((key) => flags[key] !== undefined);
  const entries = await Promise.all(given.map(async (key) => [key, await withoutNames(flags[key]!, target)]));
  return { ...flags, ...Object.fromEntries(entries) };
}
