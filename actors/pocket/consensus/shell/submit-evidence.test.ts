import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pino } from 'pino';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { testGenesis } from '#actors/pocket/persistence/testing/harness.ts';
import type { UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { MESSAGE_VOTE, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { splitByteList } from '#chain/encoding/byte-list.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Evidence, Statement } from '#chain/transactions/evidence.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { toArrays } from '#wasm/slices.ts';
import { submitEvidence } from './submit-evidence.ts';

const genesis = parseGenesis(testGenesis());
const statement = (block: number): Statement => ({
  type: MESSAGE_VOTE,
  height: 7n,
  round: 0,
  step: STEP_COMMIT,
  justifyHash: new Uint8Array(),
  blockHash: new Uint8Array(32).fill(block),
  signature: new Uint8Array(64),
});
const evidence: Evidence = { first: statement(1), second: statement(2), address: new Uint8Array(20) };

/** Submits evidence to a ledger that fails with these codes, then succeeds. @returns its requests */
async function asked(codes: string[], heights = 1_000): Promise<number> {
  const clock = new VirtualClock();
  let asks = 0;
  const ask = async (_type: string, { transactions }: { transactions: Uint8Array }) => {
    assert.equal(
      decodeTransaction(toArrays(splitByteList(transactions))[0]!).message.type,
      'utility.MessageDoubleSign',
    );
    const code = codes[asks++];
    if (code !== undefined) throw new CodedError(code, 'not now');
    return { hashes: new Uint8Array(32), refusals: [] };
  };
  const utility = { ask } as unknown as Peer<UtilityProtocol>;
  const persistence = { ask: async () => ({ params: [...genesis.params] }) } as unknown as Peer<PersistenceProtocol>;
  let ended = false;
  const context = {
    genesis,
    utility,
    persistence,
    clock,
    log: pino({ level: 'silent' }),
    isWanted: () => asks < heights,
  };
  const done = submitEvidence(evidence, context).then(() => {
    ended = true;
  });
  while (!ended) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.step();
  }
  await done;
  return asks;
}

test('evidence is resubmitted while the ledger is busy or unavailable, until it expires', async () => {
  assert.equal(await asked([]), 1);
  assert.equal(await asked(['ACTOR_RESTARTED', 'INTAKE_FULL', 'JOURNAL_FULL', 'DATABASE_UNREACHABLE']), 5);
  assert.equal(await asked(Array(20).fill('INTAKE_FULL'), 3), 3);
  assert.equal(await asked(['SUBMIT_TOO_MANY']), 1, 'what does not pass is not repeated');
});
