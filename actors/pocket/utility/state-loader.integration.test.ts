import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { DELEGATORS_PER_STEP } from '#chain/state/delegation/delegator.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signedPart, signTransaction } from '#chain/transactions/transaction.ts';
import type { RealLedger } from '#test/support/real-ledger.ts';
import { prepareTransaction } from './core/ledger/prepared-transaction.ts';
import { ledgerRules, rulesAt } from './core/ledger/rules.ts';
import { readForTrial } from './core/reads/views.ts';
import { loadState } from './state-loader.ts';
import { testDatabase } from './testing/database.ts';
import { genesisText, NETWORK, SHORT_SESSIONS, send, signMessage, stakedEntry, testKeys } from './testing/fixtures.ts';
import { A, ALICE, BOB, delegateOf, holderGenesis, POKT, profileOf, withdrawOf } from './testing/holders.ts';
import { ibcGenesis } from './testing/ibc/ibc-chain.ts';
import { claimOf, serve } from './testing/relays.ts';

const STAKE = 15_000_000_000n;
const [validator, app, servicer] = testKeys(1, 2, 3);
/** Claims go into blocks 11 to 15, and proofs into blocks 17 to 21. Every claim needs a proof. */
const GENESIS = genesisText([validator], [[servicer, STAKE]], {
  relays_from_height: 0,
  applications: [stakedEntry(app, STAKE)],
  servicers: [stakedEntry(servicer, STAKE)],
  params: { ...SHORT_SESSIONS, proof_requirement_threshold: '1' },
});
const database = await testDatabase();

/** Calls `afterRead` between each reply to `read` and its use. Returns the heights read, with null for a refusal. */
function watchReads(t: TestContext, { peer }: RealLedger, afterRead?: () => Promise<unknown>): (bigint | null)[] {
  const { ask } = peer;
  const heights: (bigint | null)[] = [];
  let isNested = false;
  t.mock.method(peer, 'ask', async (type: 'read', body: never) => {
    if (type !== 'read' || isNested) return ask(type, body);
    const at = heights.push(null) - 1;
    const reply = await ask(type, body);
    heights[at] = reply.height;
    isNested = true;
    await afterRead?.();
    isNested = false;
    return reply;
  });
  return heights;
}

/** At height 1. Its mempool hears of no later commit, so only the loader can notice one. */
async function startHolders(schema: string): Promise<RealLedger> {
  const node = await database.startLedger(schema, holderGenesis());
  await node.trySubmit(signMessage(profileOf(A), A));
  await node.decide();
  node.deliversEvents = false;
  return node;
}

test('the pages of a view are of one block, or the view is refused', async (t) => {
  const node = await startHolders('pages');
  const genesis = parseGenesis(holderGenesis());
  const rules = rulesAt(ledgerRules(genesis), genesis.params, 2n);
  const otherDelegators = Array.from({ length: DELEGATORS_PER_STEP }, (_, n) => ({
    address: new Uint8Array(20).fill(n),
  }));
  const transactions = [...otherDelegators, ALICE].map((one) =>
    prepareTransaction(signMessage(withdrawOf(one, A, BOB), BOB)),
  );
  const load = (at: Uint8Array | null) => loadState(node.peer, at, readForTrial(transactions, { rules, height: 2n }));
  await node.trySubmit(signMessage(delegateOf(ALICE, A, POKT), ALICE));
  const { commit } = await node.propose();
  const staged = await load(commit.blockHash);
  assert.equal(staged.view.stakes!.delegators.found.length, 1);

  const heights = watchReads(t, node, () => node.peer.ask('commit', commit));
  await assert.rejects(
    load(null),
    { code: 'PARENT_UNKNOWN' },
    "the second page would have a position that the first's pool lacks",
  );
  assert.deepEqual((await load(null)).view, staged.view);
  assert.deepEqual(heights, [1n, null, 2n, 2n]);
});

test('admission starts again if a commit comes between the tip and its forecast', async (t) => {
  const node = await startHolders('once');
  const heights = watchReads(t, node, async () => heights.length === 1 && node.decide());
  const [result] = await node.trySubmit(signMessage(delegateOf(ALICE, A, POKT), ALICE));
  assert.equal(result!.code, 0, result!.message);
  assert.deepEqual(heights, [1n, null, 2n, 2n]);
});

test('if a commit follows every read, what needs one read succeeds, and the rest gives up', async (t) => {
  const node = await startHolders('always');
  const heights = watchReads(t, node, () => node.decide());
  const delegation = signMessage(delegateOf(ALICE, A, POKT), ALICE);
  assert.equal((await node.dryRun(signedPart(delegation))).height, 1n);
  assert.equal((await node.trySubmit(send(ALICE, BOB.address, 1n, 'a')))[0]!.code, 0);
  assert.deepEqual(heights, [1n, 2n]);
  await assert.rejects(node.trySubmit(delegation), { code: 'INTAKE_FULL' });
});

test('a block of plain transfers makes one read, also with IBC', async (t) => {
  const node = await database.startLedger('plain', ibcGenesis(NETWORK));
  await node.trySubmit(send(app, servicer.address, 1n, 'a'), send(servicer, validator.address, 1n, 'b'));
  const heights = watchReads(t, node);
  assert.equal((await node.decide()).length, 2);
  assert.deepEqual(heights, [0n]);
});

test('a proof is admitted although the mempool has not learned of the block that opens its window', async () => {
  const node = await database.startLedger('proofs', GENESIS);
  const accept = async (message: Message, validUntilHeight: bigint): Promise<void> => {
    const { bytes } = signTransaction({ message, nonce: '1', networkId: NETWORK, validUntilHeight }, servicer.seed);
    const [result] = await node.trySubmit(bytes);
    assert.equal(result!.code, 0, result!.message);
  };
  const seat = { application: app.address, service: '0001' };
  const { id: sessionId } = await node.peer.ask('session', { ...seat, height: 0n });
  const served = serve({ ...seat, sessionHeight: 0n, sessionId }, { servicer, gateway: app }, Array(20).fill(1n));
  for (let height = 1; height <= 15; height++) {
    await node.decide();
    if (height === 10) await accept(claimOf(served, servicer), 15n);
  }
  node.deliversEvents = false;
  await node.decide();
  const { blockHash } = await node.peer.ask('tip', {});
  await accept(served.prove(blockHash, servicer), 21n);
});
