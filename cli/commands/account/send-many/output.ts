import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { formatTokens } from '#api/text/amounts.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { decodeSignBytes } from '#chain/transactions/transaction.ts';
import { readDates } from '#cli/client/text/dates.ts';
import { readAddressFormat } from '#cli/client/text/display.ts';
import { formatColumns, quoted } from '#cli/terminal/columns.ts';
import { note, print, printJson } from '#cli/terminal/terminal.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { toTransactionFile } from '#sdk/client/transactions/transaction-file.ts';
import { type Attempt, progressOf } from './plan.ts';
import type { Run } from './run.ts';

/** Prints every row with its state. */
export async function printRun(
  { client, name, payer, payments, attempts, recorded, journal, costs }: Run,
  json: boolean,
): Promise<void> {
  const formatAddress = await readAddressFormat(client);
  const { attemptOf } = progressOf(payments, attempts);
  const earlier = new Set(recorded?.attempts);
  const rows = payments.map((payment) => {
    const attempt = attemptOf.get(payment);
    const { hash, proposal } = attempt ?? {};
    const state = stateOf(attempt);
    const isEarlier = attempt?.state === 'committed' && earlier.has(attempt);
    return { ...payment, amount: String(payment.amount), state, earlier: isEarlier, hash, proposal };
  });
  const cells = rows.map(({ line, to, amount, state, earlier: isEarlier, hash = '-', proposal, memo }) => [
    line,
    formatAddress(to),
    formatTokens(amount),
    `${state}${isEarlier ? ' earlier' : ''}${proposal === undefined ? '' : ` (${proposal})`}`,
    hash,
    memo && quoted(memo),
  ]);
  const cost = costs.every((one) => one !== undefined) ? costs.reduce((sum, one) => sum + one, 0n) : undefined;
  if (json)
    printJson({ run: name, from: payer, journal: journal.pathOf(name), cost: cost?.toString(), payments: rows });
  else print(formatColumns([['line', 'to', 'amount', 'state', 'transaction', 'memo'], ...cells], [1, 3, 4, 5]));
  if (cost) note(`these transactions cost ${formatTokens(cost)}`);
}

function stateOf(attempt: Attempt | undefined): string {
  if (attempt === undefined) return 'unpaid';
  if (attempt.state === 'pending') return attempt.hash === undefined ? 'generated' : 'pending';
  return attempt.proposal === undefined ? 'paid' : 'proposed';
}

/** Writes the transactions that await a signature. A repeated command writes the same ones. */
export async function writeUnsigned({ client, name, attempts }: Run, directory: string): Promise<void> {
  const formatHeight = await readDates(client);
  mkdirSync(directory, { recursive: true });
  for (const [index, attempt] of attempts.entries()) {
    if (stateOf(attempt) !== 'generated') continue;
    const path = join(directory, `${name}-${index + 1}.json`);
    const file = toTransactionFile(decodeSignBytes(fromHex(attempt.bytes!)));
    writeFileAtomically(path, `${JSON.stringify(file, null, 2)}\n`);
    note(
      `run \`potoroo tx sign\` and \`potoroo tx broadcast\` on ${path} before height ${formatHeight(attempt.lastHeight)}`,
    );
  }
}
