import * as z from 'zod';

/** An integer of any size: bigint in the code, a JSON integer on the wire. */
export const integer = (what: string) =>
  z
    .custom<bigint | number>((value) => typeof value === 'bigint' || Number.isInteger(value))
    .meta({ type: 'integer', format: 'int64', description: what });

export const hex = (what: string) => z.string().describe(`${what} Hex.`);
const amount = z.string().describe('uPOKT, base 10.');
const paged = {
  page: z.int().describe('The page asked for.'),
  total_pages: z.int().describe('Number of pages.'),
};

export const errorAnswer = z
  .strictObject({
    code: z.string().describe('Stable code, see errors.md.'),
    message: z.string().describe('What is wrong and what to do.'),
  })
  .describe('Error.');

const syncState = z
  .enum(['unsynced', 'sync_mode', 'pacemaker', 'synced', 'unknown'])
  .describe(
    'unsynced: it is not known what the node lacks, or nobody gives it. sync_mode: it fetches what others have decided. Then pacemaker, of a validator that takes part, or synced, of any other node, which follows. unknown: consensus does not answer.',
  );

export const healthAnswer = z
  .strictObject({
    live: z.boolean().describe('Always true: the node answers.'),
    ready: z
      .boolean()
      .describe(
        'True if the node follows the chain and serves every route; false, too, after a minute without a peer or a block.',
      ),
    degraded: z
      .boolean()
      .describe(
        'True if a part of the node does not run or does not answer, too few validators are connected, nothing is signed, or no block comes.',
      ),
    reasons: z
      .array(z.string())
      .describe(
        'Why it is not ready or is degraded: `part: CODE`, `part: CODE: what to do`, or `actor: STATE CODE` with the code of its death.',
      ),
    height: integer('Latest committed height; -1 while the database is away.'),
    block_time: z.string().describe('Time of that block, RFC 3339; empty while the database is away.'),
    peers: z.int().describe('Connected peers; -1 while the network is restarting.'),
    syncing: z
      .boolean()
      .describe(
        'False only if the node is known to be in sync. True while it fetches blocks, and while `sync_state` is `unknown`.',
      ),
    sync_state: syncState,
  })
  .describe('State of the node.');

export const consensusStateAnswer = z
  .strictObject({
    height: integer('Height being decided.'),
    round: z.int(),
    step: z.int().describe('1 NEWROUND, 2 PREPARE, 3 PRECOMMIT, 4 COMMIT, 5 DECIDE.'),
    sync: z
      .strictObject({
        state: syncState,
        target: integer('Highest height that is known to be decided.'),
        rate_blocks_per_s: z.number().describe('Blocks committed per second of late.'),
        eta_s: z
          .number()
          .nullable()
          .describe('Seconds until the target; 0: reached; null: nothing moves, or the target is not known.'),
        peers: z.int().describe('Peers that blocks can be asked of.'),
        snapshot: integer('Height of the snapshot that is being taken.').nullable(),
      })
      .describe('How far the node is with what others have decided. Extension of V1.'),
  })
  .describe('Where consensus stands.');

const peer = z.strictObject({
  peer_id: z.string(),
  address: hex('Validator address proven by the peer, else empty.'),
  multiaddr: z.string(),
  connected: z.boolean(),
  direction: z.string(),
  addresses: z.array(z.string()).describe('Multiaddrs at which it says it can be dialled.'),
});
export const peersAnswer = z
  .strictObject({ self: peer, peers: z.array(peer) })
  .describe('This node and the peers it knows. Extension of V1.');

export const heightAnswer = z.strictObject({ height: integer('Latest committed height.') }).describe('Height.');

export const submitAnswer = z
  .strictObject({
    code: z.int().describe('0 accepted and durable, 35 already in the mempool, 95 already committed, else refused.'),
    hash: hex('SHA3-256 of the transaction.'),
    message: z.string().describe('Reason of a refusal; empty at 0.'),
  })
  .describe('What became of the transaction.');
export const submitBatchAnswer = z
  .strictObject({ results: z.array(submitAnswer).describe('In the order of the request.') })
  .describe('What became of each transaction. Extension of V1.');

const coin = z.strictObject({ amount, denom: z.literal('upokt') });
export const accountAnswer = z
  .strictObject({ address: hex('20 bytes.'), coins: z.array(coin) })
  .describe('The account; an address that never received anything has 0.');
export const balanceAnswer = z.strictObject({ balance: integer('uPOKT.') }).describe('Balance as an exact integer.');

const pool = z.strictObject({ address: hex('20 bytes.'), name: z.string(), amount, denom: z.literal('upokt') });
export const supplyAnswer = z
  .strictObject({
    pools: z.array(pool),
    total: coin.describe('Sum of the pools, as in V1.'),
    accounts: coin.describe('Sum of all accounts. Extension of V1.'),
  })
  .describe('Where the tokens are.');

const param = z.strictObject({ parameter_name: z.string(), parameter_value: z.string() });
export const paramAnswer = param
  .extend({ height: integer('Of its last change. Extension of V1.') })
  .describe('A governance parameter.');
export const supportedChainsAnswer = z
  .strictObject({ supported_chains: z.array(z.string()) })
  .describe('Ids of the relay chains that are served.');
export const paramsAnswer = z.array(param).describe('Every governance parameter, by name.');

const quorumCert = z.strictObject({
  height: integer('Height that it decided.'),
  round: z.int(),
  step: z.string(),
  block: hex('Hash of the block.'),
  threshold_sig: z.strictObject({
    signatures: z.array(z.strictObject({ signature: hex('64 bytes.'), address: hex('Signer.') })),
  }),
  transactions: z.array(z.string()).describe('Always empty: a certificate names the block by its hash.'),
});

export const blockAnswer = z
  .strictObject({
    block: z.strictObject({
      block_header: z.strictObject({
        height: integer('Height.'),
        network_id: z.string(),
        state_hash: hex('State after the block.'),
        prev_state_hash: hex('State before it.'),
        proposer_addr: hex('Proposer.'),
        quorum_cert: quorumCert.nullable().describe('What decided the parent; null at heights 0 and 1.'),
        timestamp: z.string().describe('RFC 3339, milliseconds.'),
        state_tree_hashes: z.record(z.string(), z.string()).describe('Root of each state tree, hex.'),
        val_set_hash: hex('Validators of this height.'),
        next_val_set_hash: hex('Validators of the next height.'),
        version: z.int().describe('Version of the block format. Extension of V1.'),
        parent_hash: hex('Hash of the parent. Extension of V1.'),
        body_root: hex('Merkle root of the transactions. Extension of V1.'),
        block_hash: hex('Hash of this header. Extension of V1.'),
      }),
      transactions: z.array(z.string()).describe('Canonical bytes of the transactions, hex.'),
    }),
    commit_cert: quorumCert.nullable().describe('What decided this block; null for genesis. Extension of V1.'),
  })
  .describe('A committed block.');

const blockLine = z.strictObject({
  height: integer('Height.'),
  hash: hex('Hash of the block.'),
  timestamp_ms: integer('Time of the block, ms since the epoch.'),
  proposer: hex('Proposer; of genesis empty.'),
  transactions: z.int().nullable().describe('Their number; null where only the header is here.'),
  size_bytes: z.int().nullable().describe('Null where only the header is here.'),
  round: z.int().describe('In which it was decided: above 0 where a leader did not manage.'),
  signers: z
    .array(hex('20 bytes.'))
    .describe(
      'Validators that signed the block, according to the certificate in the next header. For the latest block: the first quorum that this node received.',
    ),
  missed: z
    .array(hex('20 bytes.'))
    .nullable()
    .describe('Members of the validator set that did not sign the block. Null until the next block is committed.'),
});
export const blocksAnswer = z
  .strictObject({ blocks: z.array(blockLine), total_blocks: z.int(), ...paged })
  .describe('Committed blocks. Extension of V1.');

const balanceLine = z.strictObject({ height: integer('From this height on.'), amount });
export const balancesAnswer = z
  .strictObject({
    balances: z.array(balanceLine),
    total_balances: z.int().describe('At most 10000 are paged through.'),
    ...paged,
  })
  .describe('Balances, the latest first. Extension of V1.');

const actorType = z.string().describe('application, servicer, fisherman or validator.');
const chains = z.array(z.string()).describe('Ids of relay chains.');
const ofSend = z.strictObject({ from_addr: hex('Payer.'), to_addr: hex('Receiver.'), ...coin.shape });
const stakeFields = { actor_type: actorType, chains, service_url: z.string(), signer: hex('Payer.'), ...coin.shape };
const ofStake = z.strictObject({
  public_key: hex('Of the operator, 32 bytes.'),
  output_address: hex('Who gets the stake back.'),
  ...stakeFields,
});
const ofEditStake = z.strictObject({ address: hex('The actor.'), ...stakeFields });
const onActor = z.strictObject({ actor_type: actorType, address: hex('The actor.'), signer: hex('Payer.') });
const onGateway = z.strictObject({
  application: hex('The application.'),
  gateway: hex('Who may sign relays for it, or no longer.'),
  signer: hex('Payer.'),
});
const ofClaim = z.strictObject({
  servicer: hex('Who has served.'),
  application: hex('Who was served.'),
  service: z.string().describe('Relay chain.'),
  session_height: integer('First block of the session.'),
  root: hex('Of a claim: 48 bytes, the root of the trie of its relays.').optional(),
  record: hex('Of a proof: the relay that was drawn.').optional(),
  signer: hex('Payer.'),
});
const statement = z.strictObject({
  block: hex('Hash of the block.'),
  justify_hash: hex('SHA-256 of the certificate that a proposal carried, else empty.'),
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
const message = z
  .union([ofSend, ofStake, ofEditStake, onActor, onGateway, ofClaim, ofEvidence])
  .describe(
    'By message_type: MessageSend; MessageStake; MessageEditStake; MessageUnstake, MessagePause, MessageUnpause; MessageDelegate, MessageUndelegate; MessageClaim, MessageProof; MessageDoubleSign.',
  );

const transaction = z.strictObject({
  hash: hex('SHA3-256 of the transaction.'),
  height: integer('Height, 0 while unconfirmed.'),
  index: z.int().describe('Place in the block.'),
  txMsg: z
    .strictObject({
      fee: coin,
      message,
      nonce: z.string(),
      signature: z.strictObject({ public_key: hex('32 bytes.'), signature: hex('64 bytes.') }),
      network_id: z.string().describe('Extension of V1.'),
      valid_until_height: integer('Last height that may hold it. Extension of V1.'),
    })
    .describe('The decoded transaction.'),
});
export const txAnswer = z
  .strictObject({
    height: integer('Height.'),
    index: z.int().describe('Place in the block.'),
    result_code: z.int().describe('0, or the code with which it failed (its fee was kept).'),
    signer_addr: hex('Signer.'),
    recipient_addr: hex('Receiver of a payment, offender of evidence, else empty.'),
    message_type: z.string().describe('Full protobuf name.'),
    error: z.string().describe('Reason of a failure, else empty. Extension of V1.'),
    tx: transaction,
  })
  .describe('A committed transaction.');
export const blockTxsAnswer = z
  .strictObject({ transactions: z.array(txAnswer), total_txs: z.int(), ...paged })
  .describe('Transactions of a block.');
export const accountTxsAnswer = z
  .strictObject({ txs: z.array(txAnswer), total_txs: z.int().describe('At most 10000 are paged through.'), ...paged })
  .describe('Committed transactions, the latest first.');
export const unconfirmedTxsAnswer = z
  .strictObject({ transactions: z.array(transaction), total_txs: z.int(), ...paged })
  .describe('Transactions in the mempool.');

const actor = z.strictObject({
  address: hex('20 bytes.'),
  actor_type: actorType,
  public_key: hex('32 bytes.'),
  chains,
  service_url: z.string(),
  staked_amount: amount,
  paused_height: integer('Since when it is paused; -1: it is not.'),
  unstaking_height: integer('When its stake is paid out; -1: it is not leaving.'),
  output_addr: hex('Who gets the stake back.'),
  missed_blocks: integer('Blocks in a row that it did not sign. Extension of V1.'),
  punished_height: integer('Height of the last offence that it was punished for, else 0. Extension of V1.'),
  gateways: z
    .array(hex('20 bytes.'))
    .optional()
    .describe('Of an application: who may sign relays for it. Extension of V1.'),
});
export const actorAnswer = actor.describe('A staked actor.');
/** @param plural as the earlier implementation names the list */
export const actorsAnswer = (plural: string) =>
  z
    .strictObject({ [plural]: z.array(actor), [`total_${plural}`]: z.int(), ...paged })
    .describe('Actors, whatever their status, by address.');

export const sessionAnswer = z
  .strictObject({
    session_id: hex('32 bytes.'),
    session_number: integer('Counts from 0.'),
    session_height: integer('First block.'),
    num_session_blocks: integer('How many blocks it has.'),
    chain: z.string().describe('Relay chain.'),
    geozone: z.string().describe('Always empty in this version.'),
    application: actor,
    servicers: z.array(actor).describe('Who serves the application.'),
    fishermen: z.array(actor),
  })
  .describe('A session. Chains, stakes and gateways are those with which it began.');

const claim = z.strictObject({
  servicer: hex('Who has served.'),
  application: hex('Who was served.'),
  service: z.string().describe('Relay chain.'),
  session_height: integer('First block of the session.'),
  root: hex('48 bytes: root of the trie of the relays, sum of their compute units, their number.'),
  amount,
  proved: z.boolean(),
  settle_height: integer('At the end of this block it is paid, or not.'),
});
export const claimsAnswer = z
  .strictObject({ claims: z.array(claim), total_claims: z.int(), ...paged })
  .describe('Claims that are not settled, those first that are settled first. Extension of V1.');

export const hashesAnswer = z
  .array(
    z.strictObject({
      height: integer('Height.'),
      block_hash: hex('Hash of the block.'),
      state_hash: hex('State after it.'),
      timestamp_ms: integer('Time of the block, ms since the epoch.'),
      hashes: z.array(z.string()).describe('Transactions in order, hex.'),
    }),
  )
  .describe('Committed heights of the range; it ends early where the answer would grow too large. Extension of V1.');

export type HealthAnswer = z.infer<typeof healthAnswer>;
export type BlockAnswer = z.infer<typeof blockAnswer>;
export type BlockLineAnswer = z.infer<typeof blockLine>;
export type BalanceAnswer = z.infer<typeof balanceLine>;
export type TxAnswer = z.infer<typeof txAnswer>;
export type MessageAnswer = z.infer<typeof message>;
export type ActorAnswer = z.infer<typeof actor>;
export type SessionAnswer = z.infer<typeof sessionAnswer>;
export type ClaimAnswer = z.infer<typeof claim>;
export type TransactionAnswer = z.infer<typeof transaction>;
export type QuorumCertAnswer = z.infer<typeof quorumCert>;
export type HashesAnswer = z.infer<typeof hashesAnswer>;
