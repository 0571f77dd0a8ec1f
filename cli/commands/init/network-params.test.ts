import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ledgerRules } from '#actors/pocket/utility/core/ledger/rules.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { genesisActor } from '#config/devnet.ts';
import { networkParams, RECOMMENDED_STAKE } from '#config/network-params.ts';
import { slashWarning } from '../../client/slash-warning.ts';

const KEY = '3b6a27bcceb6a42d62a3a8d02a6f0d73653215771de243a63ac048a18b59da29';
const genesis = parseGenesis(
  JSON.stringify({
    genesis_time: '2026-01-01T00:00:00Z',
    chain_id: 'example',
    relays_from_height: 0,
    params: networkParams(1),
    validators: [genesisActor(KEY, 'node.example.org:42069', String(RECOMMENDED_STAKE))],
  }),
);

test('the ledger accepts the parameters of a new network, and their periods hold at the fastest block rate', () => {
  const { maximumMissedBlocks, maxEvidenceAge, staking, relays, txWindowBlocks } = ledgerRules(genesis);
  const hours = (blocks: bigint): number => Number(blocks) / 7_200;
  assert.ok(hours(maximumMissedBlocks) >= 6 && maxEvidenceAge === 1_000_000n);
  for (const { maxPauseBlocks, unstakingBlocks } of staking.values()) {
    assert.ok(hours(maxPauseBlocks) >= 7 * 24 && unstakingBlocks > maxEvidenceAge);
  }
  for (const window of [relays!.offsets.claimClose, relays!.offsets.proofClose]) {
    assert.ok(hours(window) * 60 >= 5 && window < txWindowBlocks);
  }
});

test('a stake that one slash would unstake gets a warning, with an amount that is safe', () => {
  assert.equal(slashWarning(RECOMMENDED_STAKE, genesis.params), null);
  const [, safe] = /at least (\d+)/.exec(slashWarning(15_000_000_000n, genesis.params)!)!;
  assert.equal(slashWarning(BigInt(safe!), genesis.params), null);
  assert.notEqual(slashWarning(BigInt(safe!) - 10n, genesis.params), null);
});
