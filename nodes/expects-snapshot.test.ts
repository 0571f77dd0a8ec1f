import assert from 'node:assert/strict';
import { test } from 'node:test';
import { address, testGenesis, VALIDATOR } from '#actors/pocket/persistence/testing/harness.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { nodeConfigSchema } from '#config/schema.ts';
import { expectsSnapshot, LARGE_STATE_FILE_BYTES } from './expects-snapshot.ts';

test('a snapshot is expected only for a large state, on a chain that can be long without this node', () => {
  const small = parseGenesis(testGenesis());
  const expects = ({ bytes = LARGE_STATE_FILE_BYTES, blocks = 2_001, key = 1 as number | null, config = {} }) =>
    expectsSnapshot({ ...small, stateFile: { sha256: '', bytes } }, nodeConfigSchema.parse({ version: 1, ...config }), {
      address: key === null ? null : toHex(address(key)),
      nowMs: Number(small.genesisTime_ms) + blocks * small.blockInterval_ms,
    });
  assert.deepEqual([expects({}), expects({ key: null })], [true, true]);
  for (const change of [
    { bytes: LARGE_STATE_FILE_BYTES - 1 },
    { blocks: 2_000 },
    { key: VALIDATOR },
    { config: { database: { start_from: 'genesis' } } },
    { config: { consensus: { snapshot_threshold_blocks: 0 } } },
  ]) {
    assert.equal(expects(change), false, JSON.stringify(change));
  }
});
