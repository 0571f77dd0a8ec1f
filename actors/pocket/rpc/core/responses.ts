import * as z from 'zod';
import {
  actorOptionsSchema,
  measurementsSchema,
  pricesSchema,
  reportIdSchema,
  revenueSharesSchema,
  serviceSettingsSchema,
} from '../../chain/state/record-schema.ts';
import { governanceMessages } from './governance.ts';
import { groupMessages } from './group-responses.ts';
import { ibcMessages } from './ibc/messages.ts';
import { stateSize } from './state-size.ts';

/** An integer of any size: bigint in the code, a JSON integer on the wire. */
export const integer = (what: string) =>
  z
    .custom<bigint | number>((value) => typeof value === 'bigint' || Number.isInteger(value))
    .meta({ type: 'integer', format: 'int64', description: what });

export const hex = (what: string) => z.string().describe(`${what} Hex.`);
const amount = z.string().describe('uPOKT, base 10.');
export const paged = {
  page: z.int().describe('The requested page.'),
  total_pages: z.int().describe('Number of pages.'),
};

const nextCursor = z
  .string()
  .optional()
  .describe('In the history of an account: send it as `cursor` to get the next page. Absent on the last page.');

export const errorResponse = z
  .strictObject({
    code: z.string().describe('Stable code, see errors.md.'),
    message: z.string().describe('The problem and how to fix it.'),
  })
  .describe('Error.');

const syncState = z
  .enum(['unsynced', 'sync_mode', 'pacemaker', 'synced', 'unknown'])
  .describe(
    'unsynced: the target height is unknown, or no peer serves the missing blocks. sync_mode: downloading blocks. pacemaker: a synced validator that takes part in consensus. synced: any other synced node. unknown: consensus is not responding.',
  );

const standbyStatus = z.strictObject({
  address: z.string().describe('Host and port.'),
  state: z
    .enum(['serving', 'lagging', 'unreachable', 'diverged', 'unknown'])
    .describe(
      'serving: it is up to date and answers queries. diverged: it holds another chain. unknown: not checked yet.',
    ),
  height: integer('Its latest block when it last responded, up to the latest of this node.').nullable(),
  lag_blocks: integer('Committed blocks above that height, at the last check.').nullable(),
  lag_seconds: z.number().describe('Time since it was last up to date; 0 while it is.'),
  error: z.string().describe('The error code if it is unreachable; else empty.'),
});
export type StandbyStatus = z.infer<typeof standbyStatus>;

export const healthResponse = z
  .strictObject({
    live: z.boolean().describe('Always true.'),
    ready: z
      .boolean()
      .describe(
        'True if the node is synced and serves every route. Becomes false after a minute without a peer or a new block.',
      ),
    degraded: z
      .boolean()
      .describe(
        'True if an actor is down or unresponsive, too few validators are connected, the validator cannot sign, no blocks are committed, a database standby is unusable, the clock is wrong, accepted transactions are not committed, or an upgrade is needed.',
      ),
    reasons: z
      .array(z.string())
      .describe(
        'Why the node is degraded or not ready: `part: CODE`, `part: CODE: what to do`, or `actor: STATE CODE` with the code of its last crash.',
      ),
    warnings: z
      .array(z.string())
      .optional()
      .describe('Risks in the configuration of the network. They do not make the node degraded.'),
    height: integer('Latest committed height; -1 while the database is unavailable.'),
    block_time: z.string().describe('Time of that block, RFC 3339; empty while the database is unavailable.'),
    peers: z.int().describe('Connected peers; -1 while the p2p actor is restarting.'),
    syncing: z
      .boolean()
      .describe(
        'False only if the node is known to be in sync. True while it fetches blocks, and while `sync_state` is `unknown`.',
      ),
    sync_state: syncState,
    protocol_version: z
      .int()
      .optional()
      .describe('Protocol version of the latest block; absent while persistence is busy.'),
    network_id: z.string().optional().describe('The ID of the network.'),
    address_prefix: z.string().optional().describe('The prefix of its Bech32 addresses.'),
    params_hash: z.string().optional().describe('Changes whenever a parameter does; absent while persistence is busy.'),
    state_size: stateSize,
    standbys: z.array(standbyStatus).optional().describe('The hosts of database.read_url; absent if it is not set.'),
  })
  .describe('Node health.');

export const consensusStateResponse = z
  .strictObject({
    height: integer('Height being decided.'),
    round: z.int(),
    step: z.int().describe('1 NEWROUND, 2 PREPARE, 3 PRECOMMIT, 4 COMMIT, 5 DECIDE.'),
    sync: z
      .strictObject({
        state: syncState,
        target: integer('Highest height that is known to be decided.'),
        rate_blocks_per_s: z.number().describe('Recent rate of committed blocks per second.'),
        eta_s: z
          .number()
          .nullable()
          .describe(
            'Estimated seconds to reach the target. 0 if reached; null if there is no progress or no known target.',
          ),
        peers: z.int().describe('Peers that can serve blocks.'),
        snapshot: integer('Height of the snapshot being downloaded.').nullable(),
      })
      .describe('Sync progress. Extension of V1.'),
  })
  .describe('Consensus state.');

const peer = z.strictObject({
  peer_id: z.string(),
  address: hex('Validator address proven by the peer, or empty.'),
  multiaddr: z.string(),
  connected: z.boolean(),
  direction: z.string(),
  addresses: z.array(z.string()).describe('Multiaddrs that the peer advertises.'),
});
export const peersResponse = z
  .strictObject({ self: peer, peers: z.array(peer) })
  .describe('This node and the peers it knows. Extension of V1.');

export const heightResponse = z.strictObject({ height: integer('Latest committed height.') }).describe('Height.');

export const retentionResponse = z
  .strictObject({
    pruned: z
      .boolean()
      .describe('True if this node lacks the first blocks, because it deleted them or never fetched them.'),
    from_snapshot: z
      .boolean()
      .optional()
      .describe('Present and true if its history begins at a snapshot that it restored.'),
    state_from: integer('Lowest height whose state can be queried. 0: all.'),
    blocks_from: integer('Lowest height whose block and transactions can be queried. 0: all.'),
    latest: integer('Latest committed height.'),
  })
  .describe('The heights that this node has. Extension of V1.');

/** Present only on a node that lacks the first blocks. */
const prunedBelow = integer('This node lacks the blocks below this height, so the list is incomplete.').optional();

export const submitResponse = z
  .strictObject({
    code: z
      .int()
      .describe(
        '0: accepted and durable. 35: already in the mempool. 95: already committed. Any other code: rejected.',
      ),
    hash: hex('SHA3-256 of the transaction.'),
    message: z.string().describe('Reason for the rejection. Empty if the code is 0.'),
  })
  .describe('Result of the submission.');
export const submitBatchResponse = z
  .strictObject({ results: z.array(submitResponse).describe('In the order of the request.') })
  .describe('Result for each transaction. Extension of V1.');

const coin = z.strictObject({ amount, denom: z.literal('upokt') });
export const accountResponse = z
  .strictObject({ address: hex('20 bytes.'), coins: z.array(coin) })
  .describe('An account. An address that never received funds has a balance of 0.');
export const balanceResponse = z.strictObject({ balance: integer('uPOKT.') }).describe('Balance as an exact integer.');

const pool = z.strictObject({ address: hex('20 bytes.'), name: z.string(), amount, denom: z.literal('upokt') });
export const supplyResponse = z
  .strictObject({
    pools: z.array(pool),
    total: coin.describe('Sum of the pools, as in V1.'),
    accounts: coin.describe('Sum of all accounts. Extension of V1.'),
  })
  .describe('Token supply.');

const param = z.strictObject({ parameter_name: z.string(), parameter_value: z.string() });
export const paramResponse = param
  .extend({ height: integer('Height of the last change. Extension of V1.') })
  .describe('A governance parameter.');
export const supportedChainsResponse = z
  .strictObject({ supported_chains: z.array(z.string()) })
  .describe('IDs of the relay chains that have a servicer.');
export const paramsResponse = z.array(param).describe('Every governance parameter, by name.');

const quorumCert = z.strictObject({
  height: integer('Height of the certified block.'),
  round: z.int(),
  step: z.string(),
  block: hex('Hash of the block.'),
  threshold_sig: z.strictObject({
    signatures: z.array(z.strictObject({ signature: hex('64 bytes.'), address: hex('Signer.') })),
  }),
  transactions: z.array(z.string()).describe('Always empty: a certificate names the block by its hash.'),
});

export const blockResponse = z
  .strictObject({
    block: z.strictObject({
      block_header: z.strictObject({
        height: integer('Height.'),
        network_id: z.string(),
        state_hash: hex('State hash after the block.'),
        prev_state_hash: hex('State hash before the block.'),
        proposer_addr: hex('Proposer.'),
        quorum_cert: quorumCert.nullable().describe('Commit certificate of the parent block; null at heights 0 and 1.'),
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
          .describe('Validators whose COMMIT votes for the grandparent the header carries. From protocol version 4.'),
      }),
      transactions: z.array(z.string()).describe('Canonical bytes of the transactions, hex.'),
    }),
    commit_cert: quorumCert
      .nullable()
      .describe(
        'The certificate with which this node committed the block; null for genesis. It may omit late votes: the `quorum_cert` of the next block determines missed blocks. Extension of V1.',
      ),
  })
  .describe('A committed block.');

const blockLine = z.strictObject({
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
});
export const blocksResponse = z
  .strictObject({ blocks: z.array(blockLine), total_blocks: z.int(), pruned_below: prunedBelow, ...paged })
  .describe('Committed blocks. Extension of V1.');

const balanceLine = z.strictObject({ height: integer('Height from which this balance applies.'), amount });
export const balancesResponse = z
  .strictObject({
    balances: z.array(balanceLine),
    total_balances: z.int().describe('Capped at 10000.'),
    next_cursor: nextCursor,
    pruned_below: prunedBelow,
    ...paged,
  })
  .describe('Balances, newest first. Extension of V1.');

const actorType = z.string().describe('application, servicer, fisherman, validator or gateway.');
const chains = z.array(z.string()).describe('Relay chain IDs.');
const ofSend = z.strictObject({ from_addr: hex('Sender.'), to_addr: hex('Recipient.'), ...coin.shape });
const stakeFields = {
  actor_type: actorType,
  chains,
  service_url: z.string(),
  signer: hex('Signer, who pays the fee.'),
  ...coin.shape,
  geo_zone: actorOptionsSchema.shape.geo_zone,
};
const ofStake = z.strictObject({
  public_key: hex('Public key of the operator, 32 bytes.'),
  output_address: hex('Address that receives the stake after unstaking.'),
  ...stakeFields,
});
const ofEditStake = z.strictObject({ address: hex('The actor.'), ...stakeFields });
const onActor = z.strictObject({
  actor_type: actorType,
  address: hex('The actor.'),
  signer: hex('Signer, who pays the fee.'),
});
const onGateway = z.strictObject({
  application: hex('The application.'),
  gateway: hex('Gateway that gains or loses the right to sign relays for the application.'),
  signer: hex('Signer, who pays the fee.'),
});
const ofClaim = z.strictObject({
  servicer: hex('Servicer address.'),
  application: hex('Application address.'),
  service: z.string().describe('Relay chain.'),
  session_height: integer('First block of the session.'),
  root: hex('Claims only: root of the relay trie, 48 bytes.').optional(),
  record: hex('Proofs only: the sampled relay.').optional(),
  signer: hex('Signer, who pays the fee.'),
});
const signer = hex('Signer, who pays the fee.');
const ofService = z.strictObject({ id: z.string(), name: z.string(), ...pricesSchema.shape, signer });
const ofShares = z.strictObject({ servicer: hex('Servicer address.'), revenue_shares: revenueSharesSchema, signer });
const ofReport = reportIdSchema.extend({ ...measurementsSchema.shape, signer });
const ofReportProof = reportIdSchema.extend({ record: hex('The selected sample.'), signer });
const statement = z.strictObject({
  block: hex('Hash of the block.'),
  justify_hash: hex('SHA-256 of the certificate that a proposal carried, or empty.'),
  signature: hex('64 bytes.'),
});
const ofEvidence = z.strictObject({
  address: hex('The validator.'),
  type: z.string().describe('PROPOSE or VOTE.'),
  height: integer('Height of the offence.'),
  round: z.int(),
  step: z.string(),
  first: statement,
  second: statement,
});
const ofFalseCheckpoint = z.strictObject({
  address: hex('The validator.'),
  height: integer('The height that it signed.'),
  round: z.int(),
  header_hash: hex('Hash of the CometBFT header that it signed.'),
  signature: hex('64 bytes.'),
});
const message = z
  .union([
    ofSend,
    ofStake,
    ofEditStake,
    onActor,
    onGateway,
    ofClaim,
    ofService,
    ofShares,
    ofReport,
    ofReportProof,
    ofEvidence,
    ofFalseCheckpoint,
    ...governanceMessages,
    ...ibcMessages,
    ...groupMessages,
  ])
  .describe(
    'By message_type: MessageSend; MessageStake; MessageEditStake; MessageUnstake, MessagePause, MessageUnpause; MessageDelegate, MessageUndelegate; MessageClaim, MessageProof; MessageService; MessageRevenueShare; MessageReport; MessageReportProof; MessageDoubleSign; MessageFalseCheckpoint; MessageChangeParameter; MessageUpgrade; MessageFeature; MessageDaoTreasury; MessageIbc; MessageTransfer; MessageVoucherSend; MessageRateLimit; MessageGroupCreate; MessageGroupUpdate; MessageGroupPropose, MessageGroupApprove, MessageGroupRevoke, MessageGroupExecute.',
  );

const transaction = z.strictObject({
  hash: hex('SHA3-256 of the transaction.'),
  height: integer('Height, 0 while unconfirmed.'),
  index: z.int().describe('Index in the block.'),
  txMsg: z
    .strictObject({
      fee: coin,
      message,
      nonce: z.string(),
      signature: z.strictObject({ public_key: hex('32 bytes.'), signature: hex('64 bytes.') }),
      network_id: z.string().describe('Extension of V1.'),
      valid_until_height: integer('Last height at which it can be committed. Extension of V1.'),
      memo: z.string().optional().describe('Text from the signer. Absent if there is none. Extension of V1.'),
      max_fee: coin
        .optional()
        .describe(
          'The most that the signer pays, state growth included. Absent if there is no limit. Extension of V1.',
        ),
    })
    .describe('The decoded transaction.'),
});
export const txResponse = z
  .strictObject({
    height: integer('Height.'),
    index: z.int().describe('Index in the block.'),
    timestamp_ms: integer('Time of its block, in milliseconds since 1970. Extension of V1.'),
    result_code: z.int().describe('0 on success, otherwise the error code. A failed transaction still pays its fee.'),
    signer_addr: hex('Signer.'),
    recipient_addr: hex(
      'Recipient of a transfer, the offender named by evidence, or the group of a group message. Otherwise empty.',
    ),
    message_type: z.string().describe('Full protobuf name.'),
    error: z.string().describe('Error message. Empty on success. Extension of V1.'),
    created: z
      .array(z.string())
      .optional()
      .describe(
        'The IDs of the IBC clients, connections and channels that it created, or `channel/sequence` of the packet that it sent. A group message lists its events, such as `proposal-3`, `approval-3` and `execution-3`. Extension of V1.',
      ),
    tx: transaction,
  })
  .describe('A committed transaction.');
export const blockTxsResponse = z
  .strictObject({ transactions: z.array(txResponse), total_txs: z.int(), ...paged })
  .describe('Transactions of a block.');
export const accountTxsResponse = z
  .strictObject({
    txs: z.array(txResponse),
    total_txs: z.int().describe('Capped at 10000.'),
    next_cursor: nextCursor,
    pruned_below: prunedBelow,
    ...paged,
  })
  .describe('Committed transactions, newest first.');
export const unconfirmedTxsResponse = z
  .strictObject({ transactions: z.array(transaction), total_txs: z.int(), ...paged })
  .describe('Transactions in the mempool.');

const actor = z.strictObject({
  address: hex('20 bytes.'),
  actor_type: actorType,
  public_key: hex('32 bytes.'),
  chains,
  service_url: z.string(),
  staked_amount: amount,
  paused_height: integer('Height at which the actor was paused; -1 if it is not paused.'),
  unstaking_height: integer('Height at which the stake is returned; -1 if the actor is not unstaking.'),
  output_addr: hex('Address that receives the stake after unstaking.'),
  missed_blocks: integer('Consecutive blocks that the validator did not sign. Extension of V1.'),
  punished_height: integer('Height of the last offence for which it was slashed, or 0. Extension of V1.'),
  gateways: z
    .array(hex('20 bytes.'))
    .optional()
    .describe('Applications only: gateways that may sign its relays. Extension of V1.'),
  ...actorOptionsSchema.shape,
});
export const actorResponse = actor.describe('A staked actor.');
/** @param plural the name of the list in V1 */
export const actorsResponse = (plural: string) =>
  z
    .strictObject({ [plural]: z.array(actor), [`total_${plural}`]: z.int(), ...paged })
    .describe('Actors of any status, sorted by address.');

export const sessionResponse = z
  .strictObject({
    session_id: hex('32 bytes.'),
    session_number: integer('Session number, starting at 0.'),
    session_height: integer('First block.'),
    num_session_blocks: integer('Session length in blocks.'),
    chain: z.string().describe('Relay chain.'),
    geozone: z.string().describe('Geo zone of the application, or empty.'),
    service: serviceSettingsSchema.describe('Prices and difficulty in this session. Extension of V1.'),
    application: actor,
    servicers: z.array(actor).describe('Servicers assigned to the application.'),
    fishermen: z.array(actor),
  })
  .describe('A session. Chains, stakes, gateways and zones are as of its first block.');

const claim = z.strictObject({
  servicer: hex('Servicer address.'),
  application: hex('Application address.'),
  service: z.string().describe('Relay chain.'),
  session_height: integer('First block of the session.'),
  root: hex('48 bytes: root hash of the relay trie, total compute units, and number of relays.'),
  amount,
  proved: z.boolean(),
  settle_height: integer('The claim is settled at the end of this block.'),
});
export const claimsResponse = z
  .strictObject({ claims: z.array(claim), total_claims: z.int(), ...paged })
  .describe('Open claims, in order of settlement. Extension of V1.');

export const hashesResponse = z
  .array(
    z.strictObject({
      height: integer('Height.'),
      block_hash: hex('Hash of the block.'),
      beacon: hex('Beacon of the block. From header version 2.').optional(),
      state_hash: hex('State hash after the block.'),
      timestamp_ms: integer('Time of the block, ms since the epoch.'),
      hashes: z.array(z.string()).describe('Transactions in order, hex.'),
    }),
  )
  .describe('Committed heights in the range. The list ends early if the response would be too large. Extension of V1.');

export type HealthResponse = z.infer<typeof healthResponse>;
export type BlockResponse = z.infer<typeof blockResponse>;
export type BlockLineResponse = z.infer<typeof blockLine>;
export type BalanceResponse = z.infer<typeof balanceLine>;
export type TxResponse = z.infer<typeof txResponse>;
export type ActorResponse = z.infer<typeof actor>;
export type SessionResponse = z.infer<typeof sessionResponse>;
export type ClaimResponse = z.infer<typeof claim>;
export type TransactionResponse = z.infer<typeof transaction>;
export type QuorumCertResponse = z.infer<typeof quorumCert>;
export type HashesResponse = z.infer<typeof hashesResponse>;
