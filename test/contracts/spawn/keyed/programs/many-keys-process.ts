/**
 * Visits many keys once each, and a thousand active ones as often in all. It prints ten samples of its memory.
 * Arguments: the file, the number of keys, their length, and `idleMs`.
 */
import assert from 'node:assert/strict';
import { PATIENT, spawnKeyed } from '../library.ts';
import { measureHeap, type default as Visitor } from './visitor.ts';

export interface Sample {
  readonly keys: number;
  readonly mainBytes: number;
  readonly threadBytes: number;
  readonly residentBytes: number;
}

const ACTIVE_KEYS = 1_000;
const SAMPLES = 10;

const [keys, keyLength, idleMs] = process.argv.slice(3).map(Number) as [number, number, number];
const options = { ...PATIENT, file: process.argv[2]!, flush: false, idleMs };
await using visitors = await spawnKeyed<Visitor>(import.meta.resolve('./visitor.ts'), options);
const visit = (key: string): Promise<number> => visitors.for(key.padEnd(keyLength)).visit();

for (let round = 1; round <= keys / ACTIVE_KEYS; round++) {
  const visitTwo = async (_: unknown, at: number): Promise<void> =>
    assert.deepEqual(await Promise.all([visit(`${round} ${at}`), visit(`active ${at}`)]), [1, round]);
  await Promise.all(Array.from({ length: ACTIVE_KEYS }, visitTwo));
  if ((round * ACTIVE_KEYS) % (keys / SAMPLES) !== 0) continue;
  const threadBytes = await visitors.for('probe').measure();
  const [mainBytes, residentBytes] = [measureHeap(), process.memoryUsage.rss()];
  console.log(JSON.stringify({ keys: round * ACTIVE_KEYS, mainBytes, threadBytes, residentBytes } satisfies Sample));
}
assert.equal(await visit('1 0'), 2);
