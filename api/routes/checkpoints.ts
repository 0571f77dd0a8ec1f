import * as z from 'zod';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { blockHeight, hex, integer, optionalHeight } from './fields.ts';
import { defineRoute } from './route.ts';

/** Routes from which a relayer updates another chain's client of this one, and to which it reports a forged header. */

/** The signed header or the set of MAX_VALIDATORS has about 110,000 bytes. */
const MAX_PROTOBUF_BYTES = 262_144;

const protobuf = (what: string) =>
  z
    .string()
    .max(2 + 2 * MAX_PROTOBUF_BYTES)
    .regex(/^(?:0[xX])?[0-9a-fA-F]+$/, 'must be hex')
    .overwrite(normalizeHex)
    .refine((text) => text.length % 2 === 0, 'must be hex with an even number of digits')
    .describe(`${what} Hex.`);

export const checkpoint = z
  .object({
    height: integer('Height of the block.'),
    chain_id: z.string().describe('The network ID.'),
    time: z.string().describe('Time of the block, ISO 8601.'),
    block_hash: hex('Hash of the block.'),
    app_hash: hex('The state hash after the block.'),
    header_hash: hex('Hash of the CometBFT header.'),
    validators_hash: hex("CometBFT's hash of the validators of this height."),
    next_validators_hash: hex("CometBFT's hash of the validators of the next height."),
    signed_header: hex('tendermint.types.SignedHeader, in protobuf.'),
  })
  .meta({ title: 'Checkpoint' });
export type Checkpoint = z.infer<typeof checkpoint>;

export const getCheckpoint = defineRoute({
  operationId: 'getCheckpoint',
  method: 'POST',
  path: '/v1/ibc/checkpoint',
  summary: 'Get the checkpoint of a height: its block as a signed CometBFT header. Extension of V1.',
  request: z.strictObject({
    height: optionalHeight('Default: the newest complete checkpoint.'),
  }),
  response: checkpoint,
});

export const getCheckpointValidators = defineRoute({
  operationId: 'getCheckpointValidators',
  method: 'POST',
  path: '/v1/ibc/validators',
  summary: "Get the validator set of a height in CometBFT's form. Extension of V1.",
  request: z.strictObject({
    height: blockHeight('At most the next height.'),
  }),
  response: z.object({
    height: integer('The requested height.'),
    hash: hex("CometBFT's hash of the set."),
    validator_set: hex('tendermint.types.ValidatorSet, in protobuf.'),
    validators: z
      .array(
        z
          .object({
            address: hex('20 bytes.'),
            public_key: hex('Ed25519, 32 bytes.'),
            voting_power: z.string().describe("Scaled down to CometBFT's limit. Base 10."),
          })
          .meta({ title: 'CheckpointValidator' }),
      )
      .describe('By falling power, then by address.'),
  }),
});

export const submitEvidence = defineRoute({
  operationId: 'submitEvidence',
  method: 'POST',
  path: '/v1/ibc/evidence',
  summary: 'Report a false checkpoint, so that its signers are slashed. It needs no key or fee. Extension of V1.',
  request: z.strictObject({
    signed_header: protobuf('A false tendermint.types.SignedHeader with the chain ID of this network.'),
    validator_set: protobuf(
      "The header's tendermint.types.ValidatorSet. Its keys identify the signers if the commit has wrong addresses.",
    ).optional(),
  }),
  response: z.object({
    height: integer('The height that the signatures name.'),
    results: z
      .array(
        z
          .object({
            address: hex('The accused validator.'),
            hash: hex('Hash of the evidence transaction.'),
            code: z.int().describe('0 if the mempool accepted it. Otherwise a result code, see errors.md.'),
            message: z.string().describe('Why it was refused. Empty for code 0.'),
          })
          .meta({ title: 'EvidenceResult' }),
      )
      .describe('One for each vote in the commit; two if the commit and the validator set name different signers.'),
  }),
});
