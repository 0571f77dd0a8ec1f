import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Message } from '#chain/transactions/messages.ts';
import { testDatabase } from './testing/database.ts';
import {
  changeOf,
  genesisText,
  SHORT_SESSIONS,
  send,
  signMessage,
  type TestKey,
  testKey,
  upgradeOf,
} from './testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  batchMessageOf,
  delegateOf,
  executionOf,
  holderGenesis,
  POKT,
  profileOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  voteOf,
  withdrawOf,
} from './testing/holders.ts';

const [VALIDATOR, OWNER] = [testKey(1), testKey(2)];
const UPGRADE_HEIGHT = 10n;
const genesis = genesisText([VALIDATOR], [[OWNER, 10n ** 15n]], {
  protocol_version: 3,
  params: { ...SHORT_SESSIONS, acl_owner: OWNER.hex },
});

const database = await testDatabase();
const signed = (message: Message) => signMessage(message, OWNER, { validUntilHeight: 15n });
const change = (name: string, value: number) => signed(changeOf(name, value, OWNER));
const toNewAccount = (n: number): Uint8Array =>
  send(OWNER, testKey(10 + n).address, 1n, String(n), { validUntilHeight: 15n });

test('kept rules equal fresh ones across forks, parameter changes, an upgrade and a rising price of growth', async () => {
  const start = (schema: string) => database.startLedger(schema, genesis);
  const [proposer, rival, follower, syncing] = [await start('a'), await start('b'), await start('c'), await start('d')];

  const state = () => proposer.persistence.ask.params({ at: null });
  const upgrade = signed(upgradeOf(4, UPGRADE_HEIGHT, OWNER));
  const blocks = [await proposer.advance([change('message_send_fee', 7), upgrade])];
  const fork = [await rival.advance([change('message_send_fee', 9)])];
  while (blocks.length < UPGRADE_HEIGHT) {
    blocks.push(await proposer.advance([toNewAccount(blocks.length)]));
    fork.push(await rival.advance([toNewAccount(fork.length)]));
  }
  assert.deepEqual(await proposer.balances(OWNER).then(([left]) => (10n ** 15n - left!) % 1_000n), 9n * (7n + 1n));
  assert.equal(new Map((await state()).params).get('protocol_version'), '4');
  blocks.push(await proposer.advance([change('max_state_bytes', (await state()).stateBytes + 4_000)]));
  const costs = new Set<bigint>();
  for (let n = 0; n < 3; n++) {
    const [before] = await proposer.balances(OWNER);
    blocks.push(await proposer.advance([1, 2, 3, 4].map((index) => toNewAccount(10 * (n + 1) + index))));
    costs.add(before! - (await proposer.balances(OWNER))[0]!);
  }
  assert.ok(costs.size > 1, 'the price rises while no parameter changes');

  // Persistence refuses a block whose state differs from the proposer's.
  for (const [index, block] of fork.entries()) for (const one of [block, blocks[index]!]) await follower.execute(one);
  for (const block of blocks.slice(fork.length)) await follower.execute(block);
  assert.equal(await syncing.executeRun(blocks), blocks.length);
  // The first block of a run requests its parameters.
  for (const block of blocks) assert.equal(await syncing.executeRun([block]), 1);
});

test('proposers and syncing nodes read all that delegations, a tally and an execution need', async () => {
  const owned = holderGenesis({ acl_owner: REFERENDUM.hex, referendum_delay_blocks: '0' }, { tx_window_blocks: 30 });
  const [proposer, syncing] = [await database.startLedger('e', owned), await database.startLedger('f', owned)];
  const by = (key: TestKey, message: Message) => signMessage(message, key, { validUntilHeight: 30n });
  const changes = [changeOf('message_send_fee', 7, REFERENDUM)];
  const moves = [delegateOf(ALICE, A, 100_000n * POKT), voteOf(ALICE, 1n, 'yes'), redelegateOf(ALICE, A, B)];
  const blocks = [
    await proposer.advance([by(A, profileOf(A)), by(B, profileOf(B))]),
    await proposer.advance([by(BOB, submitOf(BOB, changes)), by(ALICE, batchMessageOf(ALICE, moves))]),
  ];
  const [alice, bob] = await proposer.balances(ALICE, BOB);
  while (blocks.length < 22) blocks.push(await proposer.advance([]));
  blocks.push(await proposer.advance([by(B, executionOf(B, 1n, changes)), by(B, withdrawOf(ALICE, A, B))]));

  assert.deepEqual(await proposer.balances(ALICE, BOB), [alice! + 5_000n * POKT, bob! + POKT, 125_000n * POKT]);
  assert.equal(new Map((await proposer.persistence.ask.params({ at: null })).params).get('message_send_fee'), '7');
  assert.equal(await syncing.executeRun(blocks), blocks.length);
});
