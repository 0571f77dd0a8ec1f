import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { genesisText, SHORT_SESSIONS, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { approve, execute, policyOf, propose, revoke, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseStateProof } from '#chain/proofs/parse-state-proof.ts';
import { signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { pruneAll, type RealLedger } from '#test/support/real-ledger.ts';
import { assertCursorsWork } from './testing/cursors.ts';
import { signedBy, startLedgerApi, tipHashOf } from './testing/ledger-api.ts';
import { refused } from './testing/node.ts';

const KEYS = [1, 2, 3, 4].map(testKey);
const [VALIDATOR, ALICE, BOB, CAROL] = KEYS as [TestKey, TestKey, TestKey, TestKey];
const PAYEE = testKey(9);
const COUNCIL = new TestGroup(ALICE, policyOf([ALICE, BOB, CAROL], 2, 2n));
const WALLET = new TestGroup(ALICE, policyOf([ALICE, BOB], 2));
const GENESIS = genesisText(
  [VALIDATOR],
  KEYS.map((key) => [key, 10n ** 9n]),
  { protocol_version: 4, groups: [COUNCIL.entry], params: { ...SHORT_SESSIONS, acl_owner: COUNCIL.hex } },
);

const PAYMENT = WALLET.send(PAYEE.address, 700n);
const CHANGE = COUNCIL.change('message_send_fee', '7');
const UPDATE = COUNCIL.update(policyOf([ALICE, BOB], 2));
/** The messages by height. The wallet's proposal 1 never reaches the state, and its third expires after height 13. */
const BLOCKS: Readonly<Record<number, Message[]>> = {
  1: [WALLET.creation, { type: 'utility.MessageSend', from: BOB.address, to: WALLET.address, amount: 1_000n }],
  2: [propose(ALICE, PAYMENT), revoke(ALICE, 1n, PAYMENT), propose(ALICE, PAYMENT)],
  3: [propose(BOB, PAYMENT), propose(CAROL, CHANGE)],
  4: [propose(ALICE, UPDATE)],
  5: [approve(BOB, 2n, UPDATE)],
  7: [approve(BOB, 2n, PAYMENT)],
  8: [execute(ALICE, 2n, UPDATE), approve(ALICE, 3n, PAYMENT)],
  15: [propose(ALICE, PAYMENT)],
};

const api = await startLedgerApi(GENESIS);
const { node, post } = api;
after(() => api.stop());

function signed(message: Message, index: number, height: number): Uint8Array {
  const key = KEYS.find(({ hex }) => hex === toHex(signerOf(message)!))!;
  return signedBy(key, message, height, String(index));
}

test('groups and proposals reach the API and SQL, and survive a restart, a snapshot, a rollback and pruning', async () => {
  const blocks: Uint8Array[] = [];
  let joined: RealLedger | undefined;
  for (let height = 1; height <= 15; height++) {
    blocks.push(await api.ledger.advance(BLOCKS[height]?.map((message, index) => signed(message, index, height))));
    if (height !== 7) continue;
    joined = await api.startLedger('joined');
    await joined.restoreFrom(api.ledger, 6n);
    await api.restart();
  }

  const open = async (group: TestGroup, height: number) =>
    (await post('query/proposals', { group: group.hex, height })).proposals.map(({ id }: { id: number }) => id);
  const ofWallet = await Promise.all([1, 6, 12, 13, 15].map((height) => open(WALLET, height)));
  assert.deepEqual(ofWallet, [[], [2, 3], [3], [], [4]]);
  assert.deepEqual([await open(COUNCIL, 7), await open(COUNCIL, 8)], [[1, 2], []]);
  const { approvals, executable_height, last_height, message } = await post('query/proposal', {
    group: COUNCIL.hex,
    id: 2,
    height: 5,
  });
  assert.deepEqual([approvals.length, executable_height, last_height, message.members.length], [2, 7, 16, 2]);
  const summaries = (request: object) => post('query/group_summaries', { height: 12, per_page: 1, ...request });
  const first = await summaries({});
  const second = await summaries({ cursor: first.next_cursor });
  assert.deepEqual(
    [first.groups[0].address, second.groups[0].address, second.next_cursor],
    [...[COUNCIL.hex, WALLET.hex].sort(), undefined],
  );
  const proposals = [{ id: 3, message_type: PAYMENT.type, approvals: 1, executable_height: null, last_height: 13 }];
  assert.deepEqual(await summaries({ has_proposals: true }), {
    groups: [{ address: WALLET.hex, members: 2, threshold: 2, balance: '300', proposals }],
  });
  assert.deepEqual(await summaries({ has_proposals: true, height: 13 }), { groups: [] });
  await assertCursorsWork(node, 'groups', 'groups');
  const ofCarol = async (height: number) => (await post('query/groups', { member: CAROL.hex, height })).total_groups;
  assert.deepEqual([await ofCarol(7), await ofCarol(8), (await post('query/groups', {})).total_groups], [1, 0, 2]);
  for (const [path, body, code] of [
    ['group', { address: ALICE.hex }, 'GROUP_UNKNOWN'],
    ['proposal', { group: WALLET.hex, id: 2 }, 'PROPOSAL_UNKNOWN'],
    ['proposal', { group: WALLET.hex, id: 0 }, 'INVALID_REQUEST'],
  ] as const) {
    assert.equal((await node.query(path, body)).code, code);
  }
  assert.deepEqual(
    (await post('proof/group', { address: WALLET.hex })).decoded,
    await post('query/group', { address: WALLET.hex }),
  );
  const isProven = async (id: number) =>
    parseStateProof(await post('proof/proposal', { group: WALLET.hex, id })).value !== null;
  assert.deepEqual([await isProven(3), await isProven(4)], [false, true]);

  const [paid, ...others] = (await post('query/account_txs', { address: PAYEE.hex })).txs;
  assert.deepEqual(
    [others, paid.signer_addr, paid.recipient_addr, paid.created, paid.tx.txMsg.message.message.amount],
    [[], BOB.hex, WALLET.hex, ['approval-2', 'execution-2', `payee-${PAYEE.hex}`], '700'],
  );
  const sql = connect(api.databaseUrl, 'potoroo');
  const [views] = await sql`
    select (select string_agg(event || proposal, ' ') from proposal_events(${WALLET.hex})) as events,
      (select sum(cardinality(members))::int from v_groups) as members, (select string_agg(message_type, ' ') from v_proposals) as open`;
  await sql.end();
  const events = 'proposal1 revocation1 cancellation1 proposal2 proposal3 approval2 execution2 proposal4 expiry3';
  assert.deepEqual({ ...views }, { events, members: 4, open: 'utility.MessageSend' });

  const expected = await tipHashOf(api.ledger);
  // The node that joined reads groups and proposals from staged blocks.
  let staged = '';
  for (const block of blocks.slice(6)) staged = toHex((await joined!.execute(block)).blockHash);
  assert.equal(staged, expected);
  await api.restart(11n);
  for (const block of blocks.slice(-11)) await api.ledger.follow(block);
  assert.equal(await tipHashOf(api.ledger), expected);

  // Proposal 4 is older than the first block that is left, and expires after the rollback.
  while (blocks.length < 36) blocks.push(await api.ledger.advance());
  await api.restart(14n, async () => assert.ok((await pruneAll(api.databaseUrl, 'potoroo', GENESIS)) > 16n));
  assert.deepEqual(await open(WALLET, 22), [4]);
  for (const block of blocks.slice(-14)) await api.ledger.follow(block);
  assert.deepEqual([await open(WALLET, 36), (await post('query/groups', {})).total_groups], [[], 2]);
  assert.deepEqual((await node.get('/v1/query/top_accounts')).body.accounts.slice(-2), [
    { address: PAYEE.hex, amount: '700' },
    { address: WALLET.hex, amount: '300' },
  ]);
  const { blocks_from } = (await node.get('/v1/query/retention')).body;
  assert.equal((await post('query/activity', { minutes: 43_200 })).periods[0].blocks, 36 - blocks_from);
});

test("every address field takes Bech32 with the network's prefix, and responses stay hex", async () => {
  const bech32 = toBech32(ALICE.hex, 'test');
  assert.deepEqual(await post('query/address', { address: bech32.toUpperCase() }), { address: ALICE.hex, bech32 });
  assert.equal((await node.get('/v1/health')).body.address_prefix, 'test');
  for (const [path, field] of [
    ['account', 'address'],
    ['groups', 'member'],
    ['claims', 'servicers'],
  ] as const) {
    const ask = (text: string) =>
      node.post(`/v1/query/${path}`, { [field]: field === 'servicers' ? [BOB.hex, text] : text });
    const [given, expected] = [await ask(bech32), await ask(ALICE.hex)];
    assert.deepEqual([given.status, given.body], [200, expected.body]);
    refused(await ask(toBech32(ALICE.hex, 'poto')), 400, 'ADDRESS_INVALID');
  }
  const { body } = await node.get(`/v1/subscribe?sender=${bech32}&recipient=${bech32.slice(0, -1)}`);
  assert.match(body.message, /^recipient: the address has 42 characters/);
});
