import * as z from 'zod';
import { MAX_VALIDATORS } from '../consensus/validators.ts';
import { delegatorSchema, profileSchema } from '../state/delegation/delegation-schema.ts';
import { groupSchema, proposalSchema } from '../state/groups/group-schema.ts';
import {
  actorOptionsSchema,
  bondSchema,
  epochSchema,
  reportCardsSchema,
  reportSchema,
  serviceSchema,
} from '../state/record-schema.ts';
import { referendumIndexSchema, referendumSchema } from '../state/referenda/referendum-schema.ts';
import { ACTOR_KINDS, PROVABLE_TREES } from '../state/state-values.ts';

const hex = (what: string) =>
  z
    .string()
    .regex(/^(?:[0-9a-f]{2})*$/, 'must be lower-case hex')
    .describe(`${what} Hex.`);
const hexOf = (bytes: number, what: string) => hex(what).length(bytes * 2, `must be ${bytes * 2} hex digits`);
const amount = z
  .string()
  .regex(/^(?:0|[1-9]\d{0,38})$/, 'must be a whole number')
  .describe('uPOKT, base 10.');
const height = (what: string) => z.int().min(-1).describe(what);

const accountJson = z
  .strictObject({ address: hexOf(20, 'Account address.'), amount })
  .describe('A value of the account tree.')
  .meta({ title: 'AccountRecord' });
const actorJson = z
  .strictObject({
    address: hexOf(20, 'Actor address.'),
    actor_type: z.enum(ACTOR_KINDS.map(({ name }) => name)),
    public_key: hexOf(32, 'Public key.'),
    chains: z.array(z.string()).describe('Relay chains that it serves or uses.'),
    service_url: z.string(),
    staked_amount: amount,
    paused_height: height('Height at which it was paused, or -1.'),
    unstaking_height: height('Height at which its stake is paid out, or -1 if it is not unstaking.'),
    output_addr: hexOf(20, 'Address that receives the stake after unstaking.'),
    missed_blocks: height('Consecutive blocks that a validator has missed.'),
    punished_height: height('Height of the latest offence that it was slashed for, or 0.'),
    gateways: z
      .array(hexOf(20, 'Gateway address.'))
      .optional()
      .describe('Gateways that the application has delegated to.'),
    terms: z
      .array(
        z.strictObject({
          until: height('Start height of the last session that this term applies to.'),
          chains: z.array(z.string()),
          staked_amount: amount,
          gateways: z.array(hexOf(20, 'Gateway address.')),
          ...actorOptionsSchema.shape,
        }),
      )
      .optional()
      .describe('Its earlier services, stake and gateways, for sessions that are still open.'),
    ...actorOptionsSchema.shape,
  })
  .describe('A value of the app, servicer, fish, val or gateway tree.')
  .meta({ title: 'ActorRecord' });
const paramJson = z
  .strictObject({
    parameter_name: z.string(),
    parameter_value: z.string(),
    height: height('Height of the last change.'),
  })
  .describe('A value of the params tree.')
  .meta({ title: 'ParamRecord' });

const sessionJson = z
  .strictObject({
    session_height: height('Start height.'),
    session_number: height('Number of the session.'),
    num_session_blocks: height('Length in blocks.'),
    seed: hexOf(32, 'Hash of the block before it.'),
    proof_seed: hex('Hash of the block before its proof window; empty until then.'),
  })
  .describe('A value of the session tree.')
  .meta({ title: 'SessionRecord' });
const claimJson = z
  .strictObject({
    servicer: hexOf(20, 'Servicer address.'),
    application: hexOf(20, 'Application address.'),
    service: z.string().describe('Relay chain.'),
    session_height: height('First block of the session.'),
    root: hexOf(48, 'Root of the sum trie of the relays.'),
    amount,
    proved: z.boolean(),
    settle_height: height('The claim is settled at the end of this block.'),
  })
  .describe('A value of the claim tree.')
  .meta({ title: 'ClaimRecord' });

/**
 * A state proof as it is served and saved to files. Verifying it needs only a root of trust. Its type is declared
 * separately, so that the light client's types depend on no other package.
 */
export const stateProofJsonSchema = z
  .strictObject({
    format: z.literal('potoroo-state-proof/1').describe('Document format.'),
    network_id: z.string().describe('Network ID in the header.'),
    height: height('Height of the header.'),
    block_hash: hexOf(32, 'SHA-256 of the header.'),
    state_hash: hexOf(32, 'State hash in the header.'),
    tree: z.enum(PROVABLE_TREES).describe('The state trie.'),
    key: z
      .string()
      .min(1)
      .max(256)
      .describe('An address (40 hex digits), a parameter name, "current" for the epoch, or another trie key in hex.'),
    value: hex('Canonical bytes of the value.').nullable().describe('Null if the key is absent.'),
    decoded: z
      .union([
        accountJson,
        actorJson,
        paramJson,
        sessionJson,
        claimJson,
        serviceSchema,
        reportSchema,
        reportCardsSchema,
        groupSchema,
        proposalSchema,
        epochSchema,
        bondSchema,
        profileSchema,
        delegatorSchema,
        referendumSchema,
        referendumIndexSchema,
      ])
      .nullable()
      .describe('The decoded value.'),
    proof: hex('Path from the value to the trie root, as canonical bytes of core.TrieProof.'),
    header: hex('Canonical bytes of the header.'),
    commit_qc: hex('Canonical bytes of the commit certificate; empty for genesis.'),
    validators: z
      .array(
        z
          .strictObject({
            address: hexOf(20, 'Validator address.'),
            public_key: hexOf(32, 'Public key.'),
            power: amount.describe('Voting power, base 10.'),
          })
          .meta({ title: 'ProofValidator' }),
      )
      .min(1)
      .max(MAX_VALIDATORS)
      .describe('The validator set of the block, ordered by address.'),
  })
  .describe('A value of the state, or its absence, with its proof.')
  .meta({ title: 'StateProof' });
