import type { Effects } from '#api/routes/transactions/effects.ts';
import type { CommittedTx } from '#api/routes/transactions/transactions.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeDelegator, type Position } from '#chain/state/delegation/delegator.ts';
import { messageTypes } from '#chain/transactions/message-codecs.ts';
import { type Change, renderCause, transferChanges } from '../../core/balance-changes/entries.ts';
import type { Serializable } from '../../core/json.ts';
import { type Fees, type IndexedTransaction, renderIndexed } from '../../core/render.ts';
import { addedEntries, type Exit, exitsOf, type PositionChange, renderUnbonding } from '../../core/unbondings.ts';
import type { Database } from '../database.ts';
import { transferQueries } from './ibc-transfers.ts';
import { type TransactionRow, toIndexedTransaction, transactionColumns } from './transactions.ts';

/** The types of the transactions that may take tokens out of a delegation. */
const EXIT_TYPES = messageTypes((row) => row.kind === 'delegation' || row.runsCarried === true);

/** The transactions of one delegator in one block that are searched for its other undelegations. */
const MAX_NEIGHBOURS = 32;

type Rendered = Serializable<CommittedTx>;
type Unbondings = Serializable<Effects>['unbondings'];

interface PositionRow {
  readonly before: Uint8Array | null;
  readonly after: Uint8Array | null;
  readonly tokens: string;
  readonly shares: string;
  readonly percentage: string;
}

/** The SQL for what transactions have moved. A page takes three statements, and one more for each crowded position. */
export function effectQueries(database: Pick<Database, 'query'>) {
  /** The recorded changes of each transaction. Undefined in a block whose release recorded none. */
  async function recordedChanges(transactions: readonly IndexedTransaction[]): Promise<(Change[] | undefined)[]> {
    const list = JSON.stringify(transactions.map(({ height, index }) => ({ height: String(height), index })));
    const rows = await database.query(
      'tx_changes',
      (sql) => sql<{ changes: string | null }[]>`
      select case when t.height >= (select first_height from reason_start) then (
        select coalesce(json_agg(c order by c.ordinal), '[]')::text from (
          select ordinal, address, reason, amount::text, counterparty, detail, burned::text, packet
          from balance_change b where b.height = t.height and b.index = t.index) c) end as changes
      from rows from (json_to_recordset(${list}::text::json) as (height bigint, index integer)) with ordinality t
      where require_block(t.height) order by ordinality`,
    );
    return rows.map(({ changes }) => (changes === null ? undefined : JSON.parse(changes)));
  }

  /** The position of each exit, before and after its block. */
  async function positionChanges(exits: readonly Exit[]): Promise<PositionChange[]> {
    if (exits.length === 0) return [];
    const list = JSON.stringify(exits.map((one) => ({ ...one, height: String(one.height), amount: undefined })));
    const rows = await database.query(
      'tx_positions',
      (sql) => sql<PositionRow[]>`
      select (select value from value_at('delegator', decode(e.delegator, 'hex'), e.height - 1)) as before,
        (select value from value_at('delegator', decode(e.delegator, 'hex'), e.height)) as after,
        coalesce(b.tokens, 0)::text as tokens, coalesce(b.shares, 0)::text as shares,
        (select value from params_at(e.height - 1) where name = 'double_sign_burn_percentage') as percentage
      from rows from (json_to_recordset(${list}::text::json) as (height bigint, delegator text, validator text)) with ordinality e
      left join lateral (select * from bond_at(e.validator, e.height - 1) offset 0) b on true
      where require_block(e.height) order by ordinality`,
    );
    return rows.map((row, n) => ({
      before: findPosition(row.before, exits[n]!),
      after: findPosition(row.after, exits[n]!),
      bond: { tokens: BigInt(row.tokens), shares: BigInt(row.shares) },
      riskPercentage: BigInt(row.percentage),
    }));
  }

  /** All exits of a delegator in a block. Those of a group are in its history too. */
  async function exitsInBlock({ height, delegator }: Exit): Promise<Exit[]> {
    const rows = await database.query(
      'delegator_txs',
      (sql) => sql<TransactionRow[]>`
      select t.* from index_positions_from(decode(${`01${delegator}`}, 'hex'), 0, ${height}, 0, ${height}, ${MAX_NEIGHBOURS}) p
      cross join lateral (
        select ${transactionColumns(sql)} from transaction_at(p.height, p.slot)
        where message_type in ${sql(EXIT_TYPES)} offset 0) t
      where require_block(${height}) order by t.index`,
    );
    return rows.map(toIndexedTransaction).flatMap(exitsOf);
  }

  async function unbondings(transactions: readonly IndexedTransaction[]): Promise<Unbondings[]> {
    const byTransaction = transactions.map(exitsOf);
    const listed = byTransaction.flat();
    const changes = await positionChanges(listed);
    const searched = new Map<string, Exit[]>();
    const found = new Map<Exit, Unbondings[number]>();
    for (const [n, exit] of listed.entries()) {
      const entries = addedEntries(changes[n]!, exit.height);
      let peers = atSamePosition(listed, exit);
      // The others are not on this page.
      if (peers.length < entries.length) {
        const key = `${exit.height} ${exit.delegator}`;
        if (!searched.has(key)) searched.set(key, await exitsInBlock(exit));
        peers = atSamePosition(searched.get(key)!, exit);
      }
      const entry = entries[peers.filter((one) => (one.index - exit.index || one.message - exit.message) < 0).length];
      if (entry && peers.length === entries.length) found.set(exit, renderUnbonding(exit, entry, changes[n]!));
    }
    return byTransaction.map((exits) => exits.flatMap((exit) => found.get(exit) ?? []));
  }

  return {
    /** @throws HEIGHT_PRUNED */
    async renderTransactions(
      rows: readonly (IndexedTransaction & { readonly fees: Fees })[],
      withEffects = false,
    ): Promise<Rendered[]> {
      const rendered = rows.map((row) => renderIndexed(row, row.fees));
      if (!withEffects || rows.length === 0) return rendered;
      const [recorded, unbonded] = [await recordedChanges(rows), await unbondings(rows)];
      const transfers = await transferQueries(database).ofTransactions(rendered);
      return rendered.map((one, n) => {
        const changes = withTransfer(one, recorded[n]);
        const effects = { ...(changes && { balance_changes: changes.map(renderCause) }), unbondings: unbonded[n]! };
        return { ...one, effects: { ...effects, ...(transfers[n]!.length > 0 && { transfers: transfers[n] }) } };
      });
    },
  };
}

function findPosition(delegator: Uint8Array | null, exit: Exit): Position | undefined {
  if (delegator === null) return undefined;
  return decodeDelegator(delegator).positions.find(({ validator }) => toHex(validator) === exit.validator);
}

function atSamePosition(exits: readonly Exit[], { height, delegator, validator }: Exit): Exit[] {
  return exits.filter((one) => one.height === height && one.delegator === delegator && one.validator === validator);
}

/** Adds the fee and the amount of a MessageSend, which no release records. */
function withTransfer(transaction: Rendered, recorded: Change[] | undefined): Change[] | undefined {
  if (transaction.message_type !== 'utility.MessageSend') return recorded;
  const { height, index, timestamp_ms, result_code, signer_addr, recipient_addr, tx } = transaction;
  const derived = transferChanges({
    height: BigInt(height),
    index: Number(index),
    timestamp_ms: BigInt(timestamp_ms),
    code: Number(result_code),
    signer: signer_addr,
    recipient: recipient_addr,
    amount: (tx.txMsg.message as { amount: string }).amount,
    fee: tx.txMsg.fee.amount,
  });
  return [...derived, ...(recorded ?? [])];
}
