export interface TableLayout {
  readonly name: string;
  /** Without generated ones. */
  readonly columns: string[];
}

/**
 * The columns that each migration adds to a table, or null if it drops the table. The catalog cannot tell the node's
 * tables from an operator's, and a backup is verified without a server. A test compares this list with the catalog.
 */
const CHANGES: Readonly<Record<number, Readonly<Record<string, string | null>>>> = {
  1: {
    account: 'address height amount',
    actor:
      'actor_type address height public_key chains service_url staked_amount paused_height unstaking_height output_address',
    block: 'height hash header state_hash parent_hash proposer timestamp_ms commit_qc transactions size_bytes',
    flag: 'name height value enabled',
    genesis: 'id hash json',
    journal: 'id hash bytes',
    param: 'name height value',
    pool: 'address height amount',
    proposal: 'hash parent height block outcome staged_at',
    tx: 'height index hash replay_key valid_until_height code error signer recipient message_type bytes',
  },
  2: { actor: 'missed_blocks punished_height removed' },
  3: { beginning: 'id height voters', remembered: 'replay_key hash valid_until_height bytes' },
  7: { actor: 'terms gateways', state_value: 'tree key height value facts gone_height' },
  12: { block: 'beacon' },
  13: { actor: 'geo_zone revenue_shares' },
  15: {
    block_page: 'height lasts_until page kind items block data',
    checkpoint: 'height accounts is_ready ordinal',
    checkpoint_page: 'height first data',
    index_page: 'segment first data',
    index_segment: 'id level state first_height last_height written_from transactions sources progress',
  },
  16: { account: null, tx: null },
  17: {
    beginning: 'pruned',
    remembered_page: 'lasts_until valid_until_heights transactions',
    validator_change: 'height header commit_qc validators',
  },
  19: {
    ibc_checkpoint: 'height validators_hash next_validators_hash signed_header',
    ibc_validator_set: 'hash validators',
  },
  20: { ibc_key: 'tree key', ibc_value: 'tree key height value facts' },
  21: { incoming_validator_change: 'height header commit_qc validators', joining: 'id until_height' },
  22: { block: 'state_bytes' },
  26: {
    address: 'address',
    address_queue: 'id addresses',
    balance_change: 'height timestamp_ms index ordinal address reason amount counterparty detail burned',
    reason_start: 'id first_height',
  },
  27: {
    account_row: 'address amount height',
    sql_rows: 'id state transactions_height accounts_height',
    tx_row:
      'height time valid_until_height index code hash signer recipient payee message_type error memo max_fee amount fee',
  },
  29: { index_tail: 'height transactions addresses balances block data' },
  30: {
    payee_row: 'height index address',
    position_key: 'height validator delegator',
    referendum_result: 'height id status tally',
    referendum_vote: 'height id index ordinal voter validator option',
  },
  31: { balance_change: 'packet' },
  32: { account_total: 'height amount', address_queue: 'progress' },
  33: {
    packet_event:
      'height timestamp_ms index ordinal hash direction channel_id sequence state reason timeout_ns address sender receiver memo denom path amount',
    transfer_start: 'id first_height',
    voucher_change:
      'height timestamp_ms index ordinal hash address denom amount reason counterparty detail foreign_address memo',
  },
};

/** The tables of a schema version, without the two that describe the schema: `migration` and `definitions`. */
export function tableLayoutsAt(version: number): TableLayout[] {
  const tables = new Map<string, string[]>();
  for (let step = 1; step <= version; step++) {
    for (const [name, added] of Object.entries(CHANGES[step] ?? {})) {
      if (added === null) tables.delete(name);
      else tables.set(name, [...(tables.get(name) ?? []), ...added.split(' ')]);
    }
  }
  return [...tables.keys()].sort().map((name) => ({ name, columns: tables.get(name)! }));
}
