import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { create } from '@bufbuild/protobuf';
import { commitResult, validatorsResult } from '#actors/pocket/ibc-relayer/core/cosmos/comet-json.ts';
import { decodeCanonical } from '#chain/encoding/canonical.ts';
import { compareBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { CommitmentProofSchema } from '#chain/gen/ibc/ics23_pb.ts';
import { ClientStateSchema, HeaderSchema } from '#chain/gen/ibc/tendermint_pb.ts';
import { IAVL_SPEC, SMT_SPEC, TENDERMINT_SPEC } from '#chain/ibc/ics23/specs.ts';
import { provenRoot } from '#chain/ibc/ics23/verify.ts';
import { fromNs, NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { consensusStateOf, verifyUpdate } from '#chain/ibc/tendermint/verify-header.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { PUBLIC_DATA } from '#test/support/public-data.ts';

/** The public vectors are not part of the project. */
const { directory, skip } = PUBLIC_DATA.ibc;

/** The light client vectors are in the JSON of tendermint-rs. These are CometBFT's spellings of its null values. */
const EMPTY: Record<string, unknown> = {
  last_block_id: { hash: '', parts: { total: 0, hash: '' } },
  timestamp: '0001-01-01T00:00:00Z',
  signatures: [],
  validator_address: '',
};

function readVectors(path: string) {
  const names = listDirectory(join(directory, path)).filter((name) => name.endsWith('.json'));
  return names.map((name) => {
    const text = readFileSync(join(directory, path, name), 'utf8').replaceAll('"part_set_header"', '"parts"');
    return { name, ...JSON.parse(text, (key, value) => value ?? EMPTY[key] ?? null) };
  });
}

/** A vector lists its validators in any order. */
function setOf({ validators }: { validators: unknown[] | null }) {
  const parsed = validators?.length ? validatorsResult.parse({ validators, total: '0' }).validators : [];
  return {
    validators: parsed.sort((a, b) => Number(b.votingPower - a.votingPower) || compareBytes(a.address, b.address)),
  };
}

describe('public IBC vectors', { skip }, () => {
  for (const [name, spec] of Object.entries({ iavl: IAVL_SPEC, tendermint: TENDERMINT_SPEC, smt: SMT_SPEC })) {
    it(`of ICS-23 lead to their roots: ${name}`, () => {
      const vectors = readVectors(`ics23/${name}`);
      assert.equal(vectors.length, 6);
      for (const { key, value, proof, root } of vectors) {
        const format = { schema: CommitmentProofSchema, name, prefix: 'PROOF', maxBytes: 65_536 } as const;
        const decoded = decodeCanonical(format, fromHex(proof));
        assert.equal(toHex(provenRoot(spec, decoded, fromHex(key), value ? fromHex(value) : null)), root);
      }
    });
  }

  it("of CometBFT's light client get their verdicts", () => {
    let steps = 0;
    for (const { name, initial, input } of readVectors('tendermint-light')) {
      const client = create(ClientStateSchema, {
        chainId: 'test-chain',
        trustLevel: { numerator: 1n, denominator: 3n },
        trustingPeriod: fromNs(BigInt(initial.trusting_period)),
        maxClockDrift: fromNs(1n),
      });
      let trusted = initial;
      for (const { block, now, verdict } of input) {
        const { header } = commitResult.parse(trusted);
        const update = create(HeaderSchema, {
          signedHeader: commitResult.parse(block),
          validatorSet: setOf(block.validator_set),
          trustedHeight: { revisionHeight: header.height },
          trustedValidators: setOf(trusted.next_validator_set),
        });
        let result = 'SUCCESS';
        try {
          verifyUpdate(client, consensusStateOf(header), update, BigInt(Date.parse(now)) * NS_PER_MS);
          trusted = block;
        } catch (error) {
          if (!isInvalidData(error)) throw error;
          result = error.code === 'IBC_NOT_ENOUGH_TRUST' ? 'NOT_ENOUGH_TRUST' : 'INVALID';
        }
        assert.equal(result, verdict, name);
        steps++;
      }
    }
    assert.equal(steps, 96);
  });
});
