import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LedgerNode } from '../../../../test/support/ledger-node.ts';
import type { Message } from '../../chain/transactions/messages.ts';
import { signTransaction } from '../../chain/transactions/transaction.ts';
import { testDatabases } from '../../persistence/testing/databases.ts';
import { genesisText, NETWORK, SHORT_SESSIONS, stakedEntry, testKeys } from '../testing/fixtures.ts';
import { claimOf, serve } from '../testing/relays.ts';

const STAKE = 15_000_000_000n;
const [validator, app, servicer] = testKeys(1, 2, 3);
/** Claims go into blocks 11 to 15, and proofs into blocks 17 to 21. Every claim needs a proof. */
const GENESIS = genesisText([validator], [[servicer, STAKE]], {
  relays_from_height: 0,
  applications: [stakedEntry(app, STAKE)],
  servicers: [stakedEntry(servicer, STAKE)],
  params: { ...SHORT_SESSIONS, proof_requirement_threshold: '1' },
});

test('a proof is admitted although the mempool has not learned of the block that opens its window', async (t) => {
  const databases = await testDatabases();
  const node = await LedgerNode.start(databases, 'potoroo', GENESIS);
  t.after(() => node.stop().then(() => databases.stop()));
  const accept = async (message: Message, validUntilHeight: bigint): Promise<void> => {
    const { bytes } = signTransaction({ message, nonce: '1', networkId: NETWORK, validUntilHeight }, servicer.seed);
    const [result] = await node.submit(bytes);
    assert.equal(result!.code, 0, result!.message);
  };
  const seat = { application: app.address, service: '0001' };
  const { id: sessionId } = await node.persistence.ask('session', { ...seat, height: 0n });
  const served = serve({ ...seat, sessionHeight: 0n, sessionId }, { servicer, gateway: app }, Array(20).fill(1n));
  for (let height = 1; height <= 15; height++) {
    await node.decide();
    if (height === 10) await accept(claimOf(served, servicer), 15n);
  }
  node.deliversEvents = false;
  await node.decide();
  const { blockHash } = await node.persistence.ask('tip', {});
  await accept(served.prove(blockHash, servicer), 21n);
});
