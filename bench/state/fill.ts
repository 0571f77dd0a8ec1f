/** A process that fills a home's database with accounts. It stages blocks directly, as transfers would take an hour. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { draft, qcOf, seedOf, silent, startActor, VALIDATOR } from '#actors/pocket/persistence/testing/harness.ts';
import { proveBeacon } from '#chain/blocks/beacon.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import { homeLayout } from '#config/home-layout.ts';
import { startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';

const [home, bytes, blocks] = process.argv.slice(2) as [string, string, string];
const server = await startEmbedded({ home, log: silent });
const genesis = readFileSync(homeLayout(home).genesis, 'utf8');
const actor = await startActor(server.url, { genesis, timeoutMs: 300_000 });
for (let left = Number(blocks); left > 0; left--) {
  const tip = await actor.ask.tip({});
  const { stateBytes } = await actor.ask.params({ at: null });
  const count = Math.floor((Number(bytes) - stateBytes) / ENTRY_BYTES / left);
  const random = randomBytes(count * ADDRESS_BYTES);
  const accounts = Array.from({ length: count }, (_, index) => ({
    address: random.subarray(index * ADDRESS_BYTES, (index + 1) * ADDRESS_BYTES),
    amount: 1_000_000n,
  }));
  const [height, previous] = [tip.height + 1n, tip.beacon ?? tip.blockHash];
  const beacon = { previous, proof: proveBeacon(seedOf(VALIDATOR), { networkId: 'test', height, previous }) };
  const block = draft(tip, { beacon, time: BigInt(Date.now()) });
  const { blockHash } = await actor.ask.stage({ ...block, changes: { ...block.changes, accounts }, skipsSave: true });
  await actor.ask.commit({ blockHash, commitQc: qcOf(blockHash, height) });
}
await actor.stop();
await server.stop();
