import { readFileSync } from 'node:fs';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { homeLayout } from '#config/home-layout.ts';

const KINDS = {
  transfers: 'utility.MessageSend',
  batches: 'utility.MessageBatch',
  delegations: 'utility.MessageStakeDelegate',
  claims: 'utility.MessageClaim',
  proofs: 'utility.MessageProof',
};

interface Count {
  /** These two cover the whole chain. */
  readonly succeeded: number;
  readonly failed: number;
  readonly in_window: number;
}

export type Counts = Readonly<Record<keyof typeof KINDS, Count>>;

/** Counts the transactions in a validator's database. The window has the heights above `after`, up to `last`. */
export async function countTransactions(home: string, after: number, last: number): Promise<Counts> {
  const { psql_url } = JSON.parse(readFileSync(homeLayout(home).nodeFile, 'utf8')) as { psql_url: string };
  const sql = connect(psql_url.split('?')[0]!);
  try {
    const rows = await sql<(Count & { message_type: string })[]>`
      select message_type,
        count(*) filter (where code = 0)::int as succeeded,
        count(*) filter (where code <> 0)::int as failed,
        count(*) filter (where height > ${after} and height <= ${last})::int as in_window
      from v_transactions group by message_type`;
    const byType = new Map(rows.map(({ message_type, ...count }) => [message_type, count]));
    const none: Count = { succeeded: 0, failed: 0, in_window: 0 };
    return Object.fromEntries(Object.entries(KINDS).map(([kind, type]) => [kind, byType.get(type) ?? none])) as Counts;
  } finally {
    await sql.end();
  }
}
