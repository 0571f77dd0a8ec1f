import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { Registry } from 'prom-client';
import { headerOf } from '#actors/byron/chain/block.ts';
import { blob, list, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { slotStartMs } from '#actors/byron/chain/slots.ts';
import { alter } from '#actors/byron/chain/testing/alter.ts';
import { mainBlock } from '#actors/byron/chain/testing/fixtures.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { replay } from '#actors/byron/ledger/core/replay.ts';
import { loadState, saveState } from '#actors/byron/ledger/core/state-json.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { MempoolAdmission } from './mempool-admission.ts';
import { storageMetrics } from './metrics.ts';
import { openChain } from './testing/chains.ts';
import {
  type Case,
  chainOf,
  DEVIATING,
  GENESIS_TAG,
  genesis,
  LONG_AMOUNT,
  transfer,
  VALID,
} from './testing/reference-cases.ts';

/** Clocks at which the block of a case is recent, and historical. */
const [SOON, LATER] = [500n, 9_000n].map((slot) => new VirtualClock(slotStartMs(genesis, slot))) as [
  VirtualClock,
  VirtualClock,
];

/** Opens a database, offers it each batch, and returns the codes of the refusals and the last slot. */
async function offer(directory: string, clock: VirtualClock, ...batches: Uint8Array[][]): Promise<unknown[]> {
  const chain = await openChain(directory, { genesis, clock });
  const codes: string[] = [];
  for (const batch of batches) {
    const { refused } = await chain.add(batch);
    if (refused) codes.push(refused.code);
  }
  await chain.close();
  return [...codes, chain.tip?.slot];
}

function databaseWith(blocks: readonly Uint8Array[]): string {
  const directory = temporaryDirectory();
  for (const bytes of blocks) {
    const file = join(directory, `immutable/0000${headerOf(bytes).epoch}.chunk`);
    mkdirSync(dirname(file), { recursive: true });
    appendFileSync(file, bytes);
  }
  return directory;
}

/** The last item of a case enters the mempool neither from a client nor from a rolled-back block. */
async function assertNotAdmitted(one: Case): Promise<void> {
  const { transactions = [], certificates = [], proposal, votes = [] } = one;
  const kinds = [
    transactions.map(({ bytes, witnesses }) => record(bytes, witnesses)),
    certificates,
    proposal ? [proposal] : [],
    votes,
  ];
  const items = kinds.flatMap((all, kind) => all.map((bytes) => ({ kind, bytes })));
  const ledger = new Ledger(genesis);
  const admission = new MempoolAdmission({
    genesis,
    draft: ledger.draft(0n),
    clock: SOON,
    metrics: storageMetrics(new Registry()),
  });
  admission.follow(ledger.draft(0n), chainOf(one));
  assert.equal(admission.mempool.count, 0);
  assert.notEqual((await admission.submit(items, false)).at(-1)?.code, '');
}

for (const [name, one] of Object.entries(VALID))
  test(`valid in a block, but never forged: ${name}`, async () => {
    assert.equal(replay(new Ledger(genesis), chainOf(one)), 3);
    assert.deepEqual(await offer(temporaryDirectory(), LATER, ...chainOf(one).map((bytes) => [bytes])), [1_000n]);
    await assertNotAdmitted(one);
  });

for (const [code, cases] of Object.entries(DEVIATING))
  for (const [name, one] of Object.entries(cases))
    test(`refused when new, and tolerated in history: ${name}`, async () => {
      const blocks = chainOf(one);
      assert.throws(() => replay(new Ledger(genesis), blocks), { code, message: /^Object 2/ });
      await assertNotAdmitted(one);
      const directory = temporaryDirectory();
      assert.deepEqual(await offer(directory, SOON, blocks), [code, 0n]);
      assert.deepEqual(await offer(directory, LATER, [blocks[1]], blocks), ['BYRON_UNCONFIRMED', 1_000n]);
      assert.deepEqual(await offer(directory, SOON), [1_000n]);
      assert.deepEqual(await offer(databaseWith(blocks), SOON), [1_000n]);
    });

test('an output with two ids is spent once, also after the state is restored', () => {
  const saved = new Ledger(genesis);
  replay(saved, chainOf({ transactions: [LONG_AMOUNT] }));
  const ledger = new Ledger(genesis, loadState(saveState(saved), genesis));
  const spend = (...ids: Uint8Array[]): Uint8Array[] => [
    mainBlock({
      previous: saved.state.tip!.hash,
      slot: 1_001n,
      number: 3n,
      transactions: ids.map((id) => transfer(1n, id)),
    }).bytes,
  ];
  const tolerate = (): void => undefined;
  assert.throws(() => replay(ledger, spend(LONG_AMOUNT.hash)), { message: /shortest form/ });
  assert.throws(() => replay(ledger, spend(transfer().hash, LONG_AMOUNT.hash), 0, tolerate), { message: /is spent/ });
  replay(ledger, spend(LONG_AMOUNT.hash), 0, tolerate);
  assert.equal(ledger.lovelace, 1n);
});

test('a peer cannot make a historical block unreadable by altering what no proof covers', async () => {
  const [first, block, next] = chainOf({});
  const altered = [
    alter(block, { '1.2': uint(0) }),
    alter(block, { '1.1.1.1': Uint8Array.of(0xc1, 0x81, 0) }),
    alter(block, { 0: Uint8Array.of(0x18, 1) }),
  ];
  const batches = [...altered, block].map((bytes) => [first, bytes, next]);
  assert.deepEqual(await offer(temporaryDirectory(), LATER, ...batches), [
    ...altered.map(() => 'BYRON_MALFORMED'),
    1_000n,
  ]);
});

test('an oversized copy of a block does not displace the real one at the next start', async () => {
  const blocks = chainOf({ boundary: {} });
  const oversized = alter(blocks[1], { '1.1': list(blob(new Uint8Array(2_000_000))) });
  const directory = temporaryDirectory();
  assert.deepEqual(await offer(directory, LATER, [blocks[0], oversized], blocks), ['BYRON_SIZE', 1_000n]);
  assert.deepEqual(await offer(directory, LATER), [1_000n]);
});

test('the first block may have any magic, and with the tag Genesis any epoch', async () => {
  const first = alter(chainOf({})[0], { '1.0.0': uint(1), '1.0.3.0': uint(2) });
  const directory = temporaryDirectory();
  assert.deepEqual(await offer(directory, LATER, [first], [alter(first, { '1.0.4': GENESIS_TAG })]), [
    'BYRON_BOUNDARY',
    1_000n,
  ]);
  assert.deepEqual(await offer(directory, LATER), [1_000n]);
});
