import { createHash } from 'node:crypto';
import type { Payment } from '#cli/lists/payments.ts';

/** Decides what is left to pay. Payments are known by their content, so neither a file's name nor its order matters. */

/** One transaction of a run. */
export interface Attempt {
  /** `pending` may be committed or not. `failed` has paid nobody, and never will. */
  state: 'pending' | 'committed' | 'failed';
  readonly payments: readonly Payment[];
  readonly signer: string;
  readonly nonce: string;
  /** The heights of the blocks that can contain it. */
  readonly firstHeight: bigint;
  readonly lastHeight: bigint;
  /** Unknown for a transaction that is signed elsewhere, until it is in a block. */
  hash?: string | undefined;
  /** While it is pending, hex: the transaction if it has a hash, else the bytes to sign. */
  bytes?: string | undefined;
  /** The ID of the group's proposal that it made, if that was not executed at once. */
  proposal?: number | undefined;
}

/** A run as the journal has it. */
export interface RecordedRun {
  readonly name: string;
  /** Of its last record. */
  readonly time: Date;
  /** The length of its list. Older journals lack it. */
  readonly rowCount?: number | undefined;
  readonly attempts: readonly Attempt[];
  /** As in `Run`. Older journals lack it. */
  readonly accepted?: readonly string[] | undefined;
}

interface Progress {
  /** The transaction that has paid a row, or still can. */
  readonly attemptOf: ReadonlyMap<Payment, Attempt>;
  readonly unpaid: readonly Payment[];
  /** Payments of such transactions that the file no longer has. */
  readonly unlisted: readonly Payment[];
}

/** Begins the nonce of every transaction of a run. */
export const NONCE_MARK = 'run-';

const keyOf = ({ to, amount, memo }: Payment): string => `${to} ${amount} ${memo}`;
const digest = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

export function defaultRunName(payments: readonly Payment[]): string {
  return digest(payments.map(keyOf).sort().join('\n'));
}

/** Lets a machine without the journal recognise the transactions of a run. */
export function noncePrefix(payer: string, run: string): string {
  return `${NONCE_MARK}${digest(`${payer} ${run}`)}-`;
}

/** Equal rows count separately: of two, one may be paid. */
export function progressOf(payments: readonly Payment[], attempts: readonly Attempt[]): Progress {
  const rows = new Map(payments.map((row): [string, Payment[]] => [keyOf(row), []]));
  for (const row of [...payments].reverse()) rows.get(keyOf(row))!.push(row);
  const attemptOf = new Map<Payment, Attempt>();
  const unlisted: Payment[] = [];
  for (const attempt of attempts.filter(({ state }) => state !== 'failed')) {
    for (const payment of attempt.payments) {
      const row = rows.get(keyOf(payment))?.pop();
      if (row === undefined) unlisted.push(payment);
      else attemptOf.set(row, attempt);
    }
  }
  return { attemptOf, unpaid: payments.filter((row) => !attemptOf.has(row)), unlisted };
}

/** The payments of each transaction. A memo belongs to a transaction, so a row that has one travels alone. */
export function splitIntoTransactions(payments: readonly Payment[], batchSize: number): Payment[][] {
  const plain = payments.filter(({ memo }) => memo === '');
  const batches = Array.from({ length: Math.ceil(plain.length / batchSize) }, (_, index) =>
    plain.slice(index * batchSize, (index + 1) * batchSize),
  );
  return [...batches, ...payments.filter(({ memo }) => memo !== '').map((row) => [row])];
}
