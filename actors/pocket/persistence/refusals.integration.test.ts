import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proveBeacon } from '#chain/blocks/beacon.ts';
import { decodeHeader, encodeHeader, type Header } from '#chain/blocks/block.ts';
import { commit, pay } from './testing/fixtures.ts';
import { advance, draft, qcOf, seedOf, VALIDATOR } from './testing/harness.ts';
import { suiteDatabases } from './testing/suite.ts';

const databases = await suiteDatabases();
const OTHER_HASH = new Uint8Array(32).fill(9);

test('a block is not staged with a false beacon, tree root or late vote, or without its receipts', async () => {
  const { ask } = await databases.startActor({ schema: 'stage' });
  const tip = await ask.tip({});
  const beaconBy = (signer: number, previous: Uint8Array) => ({
    previous,
    proof: proveBeacon(seedOf(signer), { networkId: 'test', height: 1n, previous }),
  });
  const block = draft(tip, { payments: [pay(2, 5n)], beacon: beaconBy(VALIDATOR, tip.blockHash) });
  await assert.rejects(ask.stage({ ...block, receipts: [] }), { code: 'HEADER_INVALID', message: /receipt/ });
  const header = decodeHeader((await ask.stage(block)).header);
  const cases: [string, RegExp, Partial<Header>][] = [
    ['HEADER_INVALID', /prev_beacon/, { beacon: beaconBy(VALIDATOR, OTHER_HASH) }],
    ['HEADER_INVALID', /beacon_proof/, { beacon: beaconBy(1, tip.blockHash) }],
    ['HEADER_INVALID', /late votes/, { quorumCertificate: qcOf(OTHER_HASH), lateVotes: qcOf(OTHER_HASH) }],
    ['HEADER_INVALID', /valSetHash/, { valSetHash: OTHER_HASH }],
    ['HEADER_INVALID', /nextValSetHash/, { nextValSetHash: OTHER_HASH }],
    [
      'STATE_HASH_MISMATCH',
      /claims/,
      { stateTreeHashes: header.stateTreeHashes.with(0, { name: 'account', root: OTHER_HASH }) },
    ],
  ];
  for (const [code, message, change] of cases) {
    await assert.rejects(ask.stage({ ...block, header: encodeHeader({ ...header, ...change }) }), { code, message });
  }
});

test('a rival of a committed block is not staged, and no block above the halt height is committed', async () => {
  const actor = await databases.startActor({ schema: 'halt', haltHeight: 1 });
  const rival = draft(await actor.ask.tip({}), { payments: [pay(2, 5n)] });
  const { header } = await actor.ask.stage(rival);
  const tip = await advance(actor);
  await assert.rejects(actor.ask.stage({ ...rival, header }), { code: 'PARENT_UNKNOWN' });
  await assert.rejects(commit(actor, await actor.ask.stage(draft(tip)), 2n), { code: 'HALT_HEIGHT_REACHED' });
});

test('a commit fails if the database has another block at its height, or blocks above it', async () => {
  const actor = await databases.startActor({ schema: 'conflict' });
  const sql = databases.connect('conflict');
  const staged = await actor.ask.stage(draft(await actor.ask.tip({})));
  for (const [height, code] of [
    [1, 'COMMIT_CONFLICT'],
    [2, 'DATABASE_DIVERGED'],
  ] as const) {
    await sql`
      insert into block select other.*
      from block, jsonb_populate_record(block, ${sql.json({ height, hash: `${height}`.repeat(32) })}) as other
      where block.height = 0`;
    await assert.rejects(commit(actor, staged), { code });
  }
});
