import { partOf } from '../cluster/table.ts';
import { sumByName } from '../cluster/threads.ts';

/** Adds up the figures of V8's helper threads, and those of PostgreSQL's processes. */
export function sumByPart(threads: Readonly<Record<string, number>>): Record<string, number> {
  return sumByName(Object.entries(threads).map(([thread, value]) => [partOf(thread), value]));
}
