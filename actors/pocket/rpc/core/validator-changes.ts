import * as z from 'zod';
import { decodeHeader } from '../../chain/blocks/block.ts';
import { decodeValidatorSet } from '../../chain/consensus/validators.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { stateProofJsonSchema } from '../../chain/state/proofs/state-proof-schema.ts';
import type { StoredHeader } from '../../persistence/protocol.ts';
import { hex, integer } from './responses.ts';

const change = z.strictObject({
  height: integer('Height of the header. The new set decides the blocks above it.'),
  header: hex('Canonical bytes of the header.'),
  commit_qc: hex('Canonical bytes of its commit certificate, which the previous set signed.'),
  next_validators: stateProofJsonSchema.shape.validators.describe('The new validator set, ordered by address.'),
});

export const validatorChangesResponse = z
  .strictObject({
    changes: z.array(change),
    next: integer('`from` for the next page, or null after the last change.').nullable(),
  })
  .describe('Headers that change the validator set, in order. Extension of V1.');

export function renderValidatorChange({ header, commitQc, validators }: StoredHeader): z.infer<typeof change> {
  return {
    height: decodeHeader(header).height,
    header: toHex(header),
    commit_qc: toHex(commitQc),
    next_validators: decodeValidatorSet(validators).list.map(({ address, publicKey, power }) => ({
      address: toHex(address),
      public_key: toHex(publicKey),
      power: power.toString(),
    })),
  };
}
