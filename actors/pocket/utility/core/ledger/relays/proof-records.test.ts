import assert from 'node:assert/strict';
import { test } from 'node:test';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { ServiceChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { SERVICERS } from '#actors/pocket/utility/testing/service-network.ts';
import { decodeCountedRelay, encodeCountedRelay } from '#chain/relays/counted-relay.ts';
import type { MessageProof } from '#chain/transactions/messages.ts';
import { RecordBatch } from './proof-records.ts';
import { RelayOverlay } from './relay-overlay.ts';
import { validateSubmission } from './submissions.ts';

function forged(proof: MessageProof, side: 'request' | 'response'): MessageProof {
  const record = decodeCountedRelay(proof.record);
  record[side].signature[32]! ^= 1;
  return { ...proof, record: encodeCountedRelay(record) };
}

test('a proof has the same result after a batch with forgeries as alone, also on a branch with other seeds', () => {
  const chain = new ServiceChain();
  const served = SERVICERS.map((key) => chain.served(key, Array<bigint>(8).fill(1n)));
  chain.to(10n).do(...SERVICERS.map((key, n) => claimOf(served[n]!, key)));
  chain.to(16n);
  const proofs = SERVICERS.map((key, n) => served[n]!.prove(chain.proofSeed(0n), key) as MessageProof);
  const view = chain.execute({ transactions: proofs.map((one) => chain.signed(one)) }).view.relays!;
  const messages = proofs.flatMap((one) => [
    forged(one, 'request'),
    one,
    { ...one, record: Uint8Array.of(1) },
    forged(one, 'response'),
  ]);
  const kept = messages.map((one) => chain.signed(one));
  const seed = new Uint8Array(32);
  const otherSession = { ...view, sessions: view.sessions.map((one) => ({ ...one, seed })) };

  for (const branch of [view, { ...view, beacon: seed }, otherSession, view]) {
    const relays = new RelayOverlay(branch, chain.rules.relays!, 17n);
    const resultOf = (prepared: (typeof kept)[number]): boolean | string => {
      try {
        return validateSubmission(relays, prepared, 17n).proved;
      } catch (error) {
        return String(error);
      }
    };
    const batch = new RecordBatch(relays);
    for (const prepared of kept) batch.add(prepared);
    batch.verify();
    const alone = messages.map((one) => resultOf(chain.signed(one)));
    assert.deepEqual(kept.map(resultOf), alone);
    assert.equal(alone.filter((one) => one === true).length === proofs.length, branch === view);
  }
});
