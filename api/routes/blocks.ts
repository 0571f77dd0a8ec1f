import * as z from 'zod';
import {
  continued,
  cursorFields,
  hashField,
  heightField,
  hex,
  integer,
  pageFields,
  prunedBelow,
  queryHeight,
  sortField,
} from './fields.ts';
import { defineRoute } from './route.ts';

/** Blocks per page. Each lists its signers: 40 KB for a thousand validators. */
const MAX_BLOCKS_PER_PAGE = 100;
/** Heights of one tx_hashes request. */
export const MAX_HASH_BLOCKS = 200;

const quorumCert = z
  .object({
    height: integer('Height of the certified block.'),
    round: z.int(),
    step: z.string(),
    block: hex('Hash of the block.'),
    threshold_sig: z.object({
      signatures: z.array(
        z.object({ signature: hex('64 bytes.'), address: hex('Signer.') }).meta({ title: 'VoteSignature' }),
      ),
    }),
    transactions: z.array(z.string()).describe('Always empty: a certificate names the block by its hash.'),
  })
  .meta({ title: 'QuorumCert' });
export type QuorumCert = z.infer<typeof quorumCert>;

const block = z
  .object({
    block: z
      .object({
        block_header: z
          .object({
            height: integer('Height.'),
            network_id: z.string(),
            state_hash: hex('State hash after the block.'),
            prev_state_hash: hex('State hash before the block.'),
            proposer_addr: hex('Proposer.'),
            quorum_cert: quorumCert
              .nullable()
              .describe('Commit certificate of the parent block; null at heights 0 and 1.'),
            timestamp: z.string().describe('RFC 3339, milliseconds.'),
            state_tree_hashes: z.record(z.string(), z.string()).describe('Root of each state tree, hex.'),
            val_set_hash: hex('Hash of the validator set at this height.'),
            next_val_set_hash: hex('Hash of the validator set at the next height.'),
            version: z.int().describe('Version of the block format. Extension of V1.'),
            parent_hash: hex('Hash of the parent. Extension of V1.'),
            body_root: hex('Merkle root of the transactions. Extension of V1.'),
            block_hash: hex('Hash of this header. Extension of V1.'),
            beacon: hex('Random value that seeds sessions and proof draws. From header version 2.').optional(),
            beacon_proof: hex("The proposer's VRF proof of the beacon. From header version 2.").optional(),
            prev_beacon: hex("The parent's beacon, or its hash if it has none. From header version 2.").optional(),
            late_voters: z
              .array(hex('20 bytes.'))
              .optional()
              .describe(
                'Validators whose COMMIT votes for the grandparent the header carries. From protocol version 4.',
              ),
          })
          .meta({ title: 'BlockHeader' }),
        transactions: z.array(z.string()).describe('Canonical bytes of the transactions, hex.'),
      })
      .meta({ title: 'Block' }),
    commit_cert: quorumCert
      .nullable()
      .describe(
        'The certificate with which this node committed the block; null for genesis. It may omit late votes: the `quorum_cert` of the next block determines missed blocks. Extension of V1.',
      ),
  })
  .describe('A committed block.')
  .meta({ title: 'CommittedBlock' });
export type Block = z.infer<typeof block>;

export const getBlock = defineRoute({
  operationId: 'getBlock',
  method: 'POST',
  path: '/v1/query/block',
  summary: 'Get a block by height or hash.',
  request: z
    .strictObject({
      height: heightField,
      hash: hashField('Block hash. Use instead of `height`. Extension of V1.').optional(),
    })
    .refine(({ height, hash }) => height === 0n || hash === undefined, {
      error: 'set either height or hash, not both',
      path: ['hash'],
    }),
  response: block,
});

const blockSummary = z
  .object({
    height: integer('Height.'),
    hash: hex('Hash of the block.'),
    timestamp_ms: integer('Time of the block, ms since the epoch.'),
    proposer: hex('Proposer address; empty for genesis.'),
    transactions: z.int().nullable().describe('Number of transactions. Null if the node has only the header.'),
    size_bytes: z.int().nullable().describe('Null if the node has only the header.'),
    round: z.int().describe('Round in which the block was decided. Above 0 if an earlier round failed.'),
    signers: z
      .array(hex('20 bytes.'))
      .describe(
        'Validators that signed the block, according to the certificate in the next header. A late vote in that header counts too. For the latest block: the first quorum that this node received.',
      ),
    missed: z
      .array(hex('20 bytes.'))
      .nullable()
      .describe('Members of the validator set that did not sign the block. Null until the next block is committed.'),
  })
  .meta({ title: 'BlockSummary' });
export type BlockSummary = z.infer<typeof blockSummary>;

export const listBlocks = defineRoute({
  operationId: 'listBlocks',
  method: 'POST',
  path: '/v1/query/blocks',
  summary: 'List block summaries with their signers. Extension of V1.',
  request: z.strictObject({
    page: pageFields.page,
    per_page: z.int().min(1).max(MAX_BLOCKS_PER_PAGE).default(30).describe('Items per page.'),
    sort: sortField,
    ...cursorFields,
  }),
  response: z
    .object({ blocks: z.array(blockSummary), total_blocks: z.int(), pruned_below: prunedBelow, ...continued })
    .describe('Committed blocks. Extension of V1.'),
});

/** Both parameters are required, so others can be ignored, such as an API key that a proxy passes on. */
export const listTxHashes = defineRoute({
  operationId: 'listTxHashes',
  method: 'GET',
  path: '/v1/query/tx_hashes',
  summary: 'List block, state and transaction hashes for a range of heights. Extension of V1.',
  request: z
    .object({ from: queryHeight('First height.'), to: queryHeight('Last height.') })
    .refine((range) => range.from <= range.to && range.to - range.from < BigInt(MAX_HASH_BLOCKS), {
      error: `from must not exceed to, and at most ${MAX_HASH_BLOCKS} heights can be requested at once`,
      path: ['to'],
    }),
  response: z
    .array(
      z
        .object({
          height: integer('Height.'),
          block_hash: hex('Hash of the block.'),
          beacon: hex('Beacon of the block. From header version 2.').optional(),
          state_hash: hex('State hash after the block.'),
          timestamp_ms: integer('Time of the block, ms since the epoch.'),
          hashes: z.array(z.string()).describe('Transactions in order, hex.'),
        })
        .meta({ title: 'BlockHashes' }),
    )
    .describe(
      'Committed heights in the range. The list ends early if the response would be too large. Extension of V1.',
    ),
});

export type BlockHashes = z.infer<typeof listTxHashes.response>[number];
