/** The text of docs/reference/sql.md, in its order. Columns, parameters and types come from the database. */

type View = readonly [summary: string, notesByColumn?: Readonly<Record<string, string>>];

const EMPTY = 'Empty if there is none';
const NULL = 'Null if there is none';
const BODY = 'Null if only the header is stored';
const BLOCK_TIME = 'The time of the block';

export const VIEWS: Readonly<Record<string, View>> = {
  v_blocks: [
    'The committed blocks.',
    {
      transactions: `Their number. ${BODY}`,
      size_bytes: BODY,
      header: 'Canonical bytes',
      commit_qc: 'Canonical bytes. Null for genesis',
      beacon: 'Null before protocol version 2',
    },
  ],
  v_transactions: [
    'The committed transactions, including failed ones.',
    {
      index: 'The position in the block, from 0',
      code: '0 on success',
      signer: 'Empty for evidence',
      recipient: EMPTY,
      bytes: 'Canonical protobuf',
      memo: EMPTY,
      max_fee: NULL,
      amount: 'Of a `utility.MessageSend`, even if it failed. Null for other messages',
      fee: 'What the signer paid, without the price of state growth',
      time: BLOCK_TIME,
    },
  ],
  v_messages: [
    'The decoded message of each transaction.',
    {
      message:
        'Has the field names of the `.proto` files. Bytes are hex. A message inside another one is ' +
        '`{"type": …, "value": …}`. The states and headers of IBC clients stay encoded',
    },
  ],
  v_batch_messages: [
    'The messages of each `utility.MessageBatch` transaction. Filter it like `v_transactions`. A batch that a group proposes is only in `v_messages`.',
    {
      message_index: 'The position in the batch, from 0',
      code: 'Of the whole batch. Unless it is 0, no message had an effect',
      memo: 'Of the whole batch',
      message: 'As in `v_messages`',
    },
  ],
  v_account_transactions: [
    'Each transaction once for each of its parties: the signer, the recipient, and whom a batch, a group or a referendum has paid. Filter it by `address`. ' +
      'The other columns are those of `v_transactions`.',
  ],
  v_balance_changes: [
    'Everything that changed a balance of uPOKT. The amounts of an address add up to its balance. Filter it by `address`, or by `reason` and `time`. ' +
      "A delegator's rewards raise the value of its shares, so they appear only with a withdrawal, as part of `undelegation`.",
    {
      index: 'Of the transaction. Null if the block itself caused the change',
      hash: 'Of the transaction, or null',
      reason: 'See [Reasons](#reasons)',
      amount: 'Negative for a debit',
      counterparty: EMPTY,
      detail: EMPTY,
      burned: 'The stake that a slash destroyed. Otherwise 0',
    },
  ],
  v_balance_history: ['The balance of an account after each block that changed it. Filter it by `address`.'],
  v_accounts: ['The current balances.'],
  v_pools: ['The current balances of the pools.'],
  v_actors: [
    'The staked actors.',
    {
      actor_type: '`application`, `servicer`, `fisherman`, `validator` or `gateway`',
      chains: 'Its services',
      paused_height: '-1 if it is not paused',
      unstaking_height: '-1 if it is not unstaking',
    },
  ],
  v_validators: [
    'The staked validators, and their place in the next block.',
    {
      staked_amount: 'Its own stake',
      total_stake: 'With the delegated amount that counts in this epoch',
      voting_power: '0 if it is paused, unstaking, or too small for a full set',
      paused_height: '-1 if it is not paused',
      unstaking_height: '-1 if it is not unstaking',
      missed_blocks_limit: 'At this many `missed_blocks` it is slashed and paused',
      leader_weight: 'In this epoch. Null before protocol version 5',
      next_leader_weight: 'In the next epoch. Null before protocol version 5',
      leads_from: 'The first coming height at which it has turns, if nothing changes. Null without voting power',
      slashed_until: 'The last height at which a slash for evidence bars raising its stake. Null if none does',
      name: 'Null without a profile, like the next two. The validator chose this text: it is neither verified nor unique',
      commission: 'In the next block, in basis points',
      pending_commission: 'A rise that applies from `pending_commission_height` on. Null if there is none',
      delegated_tokens: 'In its bond now, with rewards. `total_stake` follows at the end of an epoch',
      delegators: 'The accounts that have shares or unbonding entries with it',
    },
  ],
  v_epochs: [
    'The epochs as they began, from protocol version 5 on. They are indexed by `height`. An upgraded chain has no row for epoch 0.',
    {
      first_height: 'Null for the first epoch of a node that was pruned or started from a snapshot',
      seed: 'Empty in epoch 0',
      leaders: 'A list of `{address, weight}`, like the next two columns',
      height: 'The block before `first_height`, which wrote it',
    },
  ],
  v_bonds: [
    "The tokens that are delegated to a validator, after each block that changed its bond. Filter it by `validator` and `height`. A bond's removal is a row of zeros.",
    {
      tokens: 'Rewards raise them and slashes lower them. A share is worth `tokens / shares`',
      slashes: 'The heights of its slashes for evidence',
      votes:
        "A list of `{id, option, yes, no, abstain}`: the validator's vote, and the shares whose owners chose each option",
    },
  ],
  v_delegations: [
    'What each account has with each validator now. It is indexed by `delegator` and by `validator`.',
    {
      value: 'Of the shares, with rewards',
      unbonding: 'The sum of `payout` in `v_unbondings`',
      withdrawable: 'What a withdrawal in the next block pays',
      retired: 'True if the validator was paid out. Everything can then be withdrawn',
      entries: 'Its rows of `v_unbondings`',
      height: "The last change of the delegator's record",
    },
  ],
  v_unbondings: [
    'The undelegated tokens that are not withdrawn yet. Filter it by `delegator` or `validator`.',
    {
      at_risk: 'The part of `amount` that a slash for evidence burns',
      release_height: 'It can be withdrawn in the blocks after this one',
      payout: '`amount`, less `at_risk` if it is `slashed`',
      withdrawable: 'True if the next block can pay it',
    },
  ],
  v_referenda: [
    'The referenda, including ended ones. Pruning keeps them. A node that started from a snapshot lacks those that were closed before it.',
    {
      status:
        '`voting`, then `no_quorum` (the deposit is burned), `rejected` or `passed`. A passed one with messages becomes `executed` or `expired`',
      is_open: 'True while it is voted on or waits for its execution',
      messages: 'A list of `{"type": …, "value": …}`, as in `v_messages`. Empty for a poll',
      validator_end_height: "The last block for a validator's vote",
      end_height: "The last block for a delegator's vote, which ends with the tally",
      executable_height: 'It can be executed from this block to `last_height`',
      quorum: 'In percent, like `threshold`',
      yes: 'The stake behind this option. During the vote, it is counted as if the vote ended now',
      total: 'All stake that can vote',
      closed_height: 'Null while it is open',
      record: 'Canonical bytes of its last value in the trie',
    },
  ],
  v_referendum_votes: [
    'Every vote that was cast, also in a batch or by a group. It is indexed by `id`, `voter` and `validator`. Pruning deletes the votes of a referendum with the block of its tally, and a snapshot has none.',
    {
      validator: "Whom `voter` voted for. Empty for a delegator's vote",
      option: '`yes`, `no` or `abstain`',
      hash: 'Of the transaction. Null if its block is pruned',
      is_latest:
        'False if a later vote replaced it. Its weight is the stake at the tally, and it lapses if the voter withdraws everything',
    },
  ],
  v_sessions: ['The sessions whose claims are not all settled.', { proof_seed: 'Empty until its proofs are drawn' }],
  v_claims: ['The claims that are not settled. They are indexed by `servicer` and by `application`.'],
  v_services: ['The services.', { owner: EMPTY, target: 'Empty if every relay counts' }],
  v_reports: ['The reports that are not settled. They are indexed by `fisherman` and by `servicer`.'],
  v_report_cards: ['The report card of each servicer for each service.'],
  v_groups: ['The groups.', { stored_proposals: 'Their IDs, including expired ones' }],
  v_proposals: ['The open proposals of groups.', { executable_height: 'Null below the threshold' }],
  v_params: ['The current parameters.'],
  v_param_history: ['Every value that a parameter has had.'],
  v_state_size: [
    'The size of the state after each block, from protocol version 4 on.',
    { byte_price: 'In the next block' },
  ],
  v_protocol: ['The protocol version, and the pending upgrade.', { upgrade_version: NULL, upgrade_height: NULL }],
  v_features: ['The features.', { switch_height: 'Null if no switch is pending' }],
  v_ibc_clients: [
    'The IBC clients.',
    {
      chain_id: 'Whatever the creator of the client wrote',
      status: '`active`, `expired`, `frozen` or `replaced`, at the time of the last block',
      substitute: NULL,
    },
  ],
  v_ibc_connections: ['The IBC connections.', { state: '`INIT`, `TRYOPEN` or `OPEN`' }],
  v_ibc_channels: [
    'The IBC channels.',
    { client_id: 'The one in use, after substitutes', open_packets: 'Their number' },
  ],
  v_ibc_packets: ['The sent packets that are neither acknowledged nor timed out.'],
  v_ibc_transfers: [
    'The IBC transfers that this chain has sent or received, with their states. It lacks outgoing ones that ended in pruned blocks. Prefer `ibc_transfer` for one packet.',
    {
      direction: '`out` or `in`',
      address: 'The sender or receiver on this chain. Null if that is no address',
      state: '`pending`, `delivered`, `refused`, `timed_out`, or `unknown` if the node cannot tell how it ended',
      reason: 'Why it was refused. Otherwise empty',
      refunded: 'True if this chain has returned the tokens',
      overdue: 'Pending, although the last block is later than its timeout',
      amount: "Null, like the packet's other fields, if its data is invalid or pruned",
      sent_height: 'Null for `in`, or if the block is pruned',
      settled_height: 'Of the receipt, acknowledgement or timeout. Null while pending, or if the block is pruned',
    },
  ],
  v_ibc_escrows: ['The tokens that are locked for each channel.'],
  v_denoms: ['The IBC vouchers.'],
  v_vouchers: ['The current balances of vouchers.'],
  v_voucher_changes: [
    "Every change of a voucher's balance. Those of an account add up to its balance. Prefer `voucher_changes_from` for one account.",
    {
      ordinal: 'Orders the changes of a block',
      reason:
        '`transfer`, `ibc_send`, `ibc_receive`, `ibc_refund`, `opening_balance`, or `unrecorded` for the net change in a block that the node executed before 2.0.0',
      detail: 'The channel',
      memo: "The packet's. Null without one",
    },
  ],
  v_ibc_state: [
    'The current raw entries of IBC. Conditions on `tree` and on a range of `key` use the index.',
    { tree: '`ibc` or `token`' },
  ],
  v_extent: [
    'The heights that this node has.',
    {
      state_from: 'The lowest height with a stored state. 0: all',
      blocks_from: 'The lowest height with a full block. 0: all',
      latest: 'The last block',
    },
  ],
  v_retention: [
    'The columns of `v_extent`, and why the first blocks are missing.',
    {
      pruned: 'True if the first blocks were deleted or never fetched',
      from_snapshot: 'True if the chain begins at a restored snapshot',
    },
  ],
  v_sql_rows: [
    'The progress of `database.sql_rows`.',
    {
      state: '`off`, `filling`, or `ready` once the views use the rows',
      height: 'The last block that has its rows. Null while it is off',
      latest: 'The last block',
    },
  ],
};

/** The reasons that the view adds to those of the ledger. */
export const DERIVED_REASONS = {
  opening_balance:
    'The balance in the first stored state: that of genesis, of a snapshot, or where pruning has stopped',
  unrecorded: 'In a block that release 0.5 or earlier executed: the sum of all changes except transfers and their fees',
} as const;

const atHeight = (view: string) => `As \`${view}\`, at a height`;

export const FUNCTIONS: Readonly<Record<string, string>> = {
  address_hex:
    'The lower-case hex form of a Bech32 or hex address. Null for the empty text, and `ADDRESS_INVALID` for any other',
  address_bech32: "The same for the Bech32 form, with the network's prefix",
  block_by_hash: 'One block',
  transaction_by_hash: 'One transaction, found by index on every node',
  transaction_at: 'One transaction, without unpacking its whole block',
  transactions_of: 'The transactions that an account sent or received, oldest first',
  latest_of: 'The positions of its latest transactions. Fast even for a long history',
  latest_before: 'The same, before a position: the next page of a history',
  latest_transactions: "The positions of the chain's latest transactions",
  transaction_count: 'The number of transactions, up to a limit',
  created_ids:
    'The IBC clients, connections, channels and packets that a transaction created, or its group events, referendum and payees',
  hashes_like: 'The transactions and blocks whose hash begins with 8 or more hex digits, and ends with the suffix',
  ibc_transfer: 'One row of `v_ibc_transfers`, found by index',
  voucher_changes_before: "An account's rows of `v_voucher_changes` before a position, newest first",
  voucher_changes_from: "An account's rows of `v_voucher_changes` from a position on, oldest first",
  accounts_at: atHeight('v_accounts'),
  account_at: 'One balance at a height, found by index on every node',
  balances_of: "An account's balance after each block that changed it, oldest first",
  latest_balances_of: 'The same, newest first, up to a height. Fast even for a long history',
  pools_at: atHeight('v_pools'),
  actors_at: atHeight('v_actors'),
  actor_at: 'One actor. `kind` is its type',
  actors_of: 'The actors of one type, ordered by address',
  validators_at: 'The validators at a height, and their place in the block after it',
  epoch_at: 'The epoch of the block after a height. No row before protocol version 5',
  bond_at: 'One bond at a height',
  delegations_of: 'The delegations of one account at a height, ordered by validator',
  delegations_to:
    'The delegations to one validator at a height, ordered by delegator. For a page, add a limit, and pass the last delegator as `after`',
  referenda_at: atHeight('v_referenda'),
  referendum_validators:
    "Each staked validator's own vote, and what it and its delegators add to the tally. No rows unless the vote is open after that height",
  actor_count: 'The number of actors of one type',
  params_at: atHeight('v_params'),
  fees_at: 'The message fees, and `ibc_fee_per_byte`, that the block of that height charges',
  sessions_at: atHeight('v_sessions'),
  claims_at: atHeight('v_claims'),
  claim_count: 'The number of open claims',
  services_at: atHeight('v_services'),
  service_at: 'One service',
  reports_at: atHeight('v_reports'),
  report_cards_at: atHeight('v_report_cards'),
  report_cards_of: 'The report cards of one servicer',
  groups_at: atHeight('v_groups'),
  group_at: 'One group',
  proposals_of: 'The open proposals of one group',
  proposal_events:
    "A group's history. `event` is `proposal`, `approval`, `revocation`, `execution`, `cancellation` or `expiry`",
  vouchers_of: 'The vouchers of one account, ordered by denom. `after` skips up to that denom',
  require_state: 'True, or an error if the state of that height is pruned or not there yet. For your own queries',
  require_block: 'The same, for the full block of that height',
};
