/**
 * Restores a snapshot, for tests that kill it: `restorer.js URL SCHEMA SNAPSHOTS SOURCE HEIGHT GENESIS`. SOURCE is the
 * snapshot directory of the node that made it. It prints a line after each step.
 */
import { readFileSync } from 'node:fs';
import { SnapshotStore } from '../io/snapshots/snapshot-store.ts';
import { startActor } from './harness.ts';

type Arguments = [string, string, string, string, string, string];

const [url, schema, snapshots, source, height, genesisFile] = process.argv.slice(2) as Arguments;
const store = new SnapshotStore(source);
await store.open();
const genesis = readFileSync(genesisFile, 'utf8');
const actor = await startActor(url, { schema, snapshots, genesis, timeoutMs: 60_000 });
const manifest = await store.manifest(BigInt(height));
if (manifest === null) throw new Error(`no snapshot of height ${height}`);
const { missing } = await actor.ask.restoreBegin({ manifest });
console.log('begun');
for (const index of missing) {
  const chunk = await store.chunk(BigInt(height), index);
  if (chunk === null) throw new Error(`no chunk ${index}`);
  await actor.ask.restoreChunk({ index, chunk });
  console.log(`chunk ${index}`);
}
console.log('ending');
await actor.ask.restoreEnd({});
console.log('ended');
await actor.stop();
