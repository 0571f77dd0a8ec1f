import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ChainState } from '#actors/pocket/persistence/core/chain-state.ts';
import { HeldValues } from '#actors/pocket/persistence/held-values.ts';
import { seedOf } from '#actors/pocket/persistence/testing/harness.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { compareBytes, toHex } from '#chain/encoding/hex.ts';
import { encodeDelegator, MAX_ENTRIES, MAX_POSITIONS } from '#chain/state/delegation/delegator.ts';
import type { RealLedger } from '#test/support/real-ledger.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { BlockSpace } from './core/ledger/block-space.ts';
import { DelegatorOverlay } from './core/ledger/overlays/delegator-overlay.ts';
import { NO_KEYS } from './core/reads/read-state.ts';
import { testDatabase } from './testing/database.ts';
import { genesisText, SHORT_SESSIONS, signMessage } from './testing/fixtures.ts';
import { batchMessageOf, delegateOf, POKT, profileOf, withdrawOf } from './testing/holders.ts';

/** Their records take two pages to read, and two parts to stage. */
const HOLDERS = Array.from({ length: 300 }, (_, n) => {
  const seed = seedOf(1 + n);
  const publicKey = publicKeyOf(seed);
  const address = addressOf(publicKey);
  return { seed, publicKey, address, hex: toHex(address) };
});
const VALIDATOR = HOLDERS[0]!;
const GENESIS = genesisText(
  [VALIDATOR],
  HOLDERS.map((key) => [key, 10n ** 12n]),
  { protocol_version: 5, max_block_bytes: 1_000_000, params: SHORT_SESSIONS },
);
const database = await testDatabase();

/** It would take 31,500 undelegations to build such records. */
function largeDelegators(): ReturnType<DelegatorOverlay['changes']> {
  const entries = Array(MAX_ENTRIES).fill({ amount: 10n ** 30n, atRisk: 10n ** 30n, slashes: 0, release: 1_000n });
  const validators = HOLDERS.slice(1, MAX_POSITIONS).map(({ address }) => address);
  const positions = validators.sort(compareBytes).map((validator) => ({ validator, shares: 0n, entries }));
  return HOLDERS.map(({ address }) => ({
    tree: 'delegator',
    key: address,
    value: encodeDelegator({ address, positions, votes: [] }),
  }));
}

async function read({ peer }: RealLedger) {
  const stakes = { validators: [VALIDATOR.hex], delegators: HOLDERS.map(({ hex }) => hex), referenda: [], block: null };
  const reply = await peer.ask('read', { ...NO_KEYS, at: null, stakes });
  return { stakes: reply.stakes!, stateBytes: reply.stateBytes };
}

test('a proposer ignores the budget of weight, and names hundreds of large delegators', async (t) => {
  const leader = await database.startLedger('leader', GENESIS);
  let replica = await database.startLedger('replica', GENESIS);
  const restart = async (): Promise<void> => {
    await database.stop(replica);
    replica = await database.startLedger('replica', GENESIS);
  };
  t.mock.method(BlockSpace.prototype, 'take', () => undefined);
  t.mock.method(DelegatorOverlay.prototype, 'changes', largeDelegators, { times: 2 });
  await leader.trySubmit(signMessage(profileOf(VALIDATOR), VALIDATOR));
  await leader.decide(replica);

  const withdrawals = HOLDERS.slice(0, 64).map((key) => ({ ...withdrawOf(key, VALIDATOR), signer: VALIDATOR.address }));
  await leader.trySubmit(signMessage(batchMessageOf(VALIDATOR, withdrawals), VALIDATOR));
  const decode = t.mock.method(DelegatorOverlay.prototype, 'decode');
  assert.equal((await leader.decide(replica)).length, 1);
  assert.equal(decode.mock.callCount(), 2, 'each node decodes only the delegator at which the batch fails');
  decode.mock.restore();

  await leader.trySubmit(...HOLDERS.map((key) => signMessage(delegateOf(key, VALIDATOR, POKT), key)));
  const lost = t.mock.method(HeldValues.prototype, 'hold', () => 'of an earlier incarnation');
  await assert.rejects(leader.decide(), { code: 'BLOCK_NOT_STAGED' });
  lost.mock.restore();

  const inSteps = t.mock.method(ChainState.prototype, 'executeInSteps');
  const decision = await leader.propose(replica);
  assert.equal(inSteps.mock.callCount(), 2);
  // A start reads the saved proposal, and hashes it at once.
  await restart();
  for (const node of [leader, replica]) await node.peer.ask('commit', decision.commit);
  await restart();
  const state = await read(leader);
  assert.equal(state.stakes.bonds.found[0]!.positions, HOLDERS.length);
  assert.deepEqual(await read(replica), state);
});
