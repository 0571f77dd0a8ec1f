import { join } from 'node:path';
import { InvalidArgumentError, Option } from 'commander';
import { hasRule } from '#chain/governance/versions.ts';
import { MAX_BATCH_MESSAGES } from '#chain/transactions/rows/batch.ts';
import { nodeAddressPrefix } from '#cli/client/address.ts';
import { listNamedKeys } from '#cli/client/find-key.ts';
import { groupMemoError, readGroup } from '#cli/client/propose.ts';
import { defaultHome } from '#cli/client/resolve-node.ts';
import { prepareOptionsOf, type SubmitFlags, withSender, withSubmit } from '#cli/client/submit.ts';
import { Command } from '#cli/command.ts';
import type { DecimalMark } from '#cli/lists/amount.ts';
import { type ListedPayment, MAX_PAYMENTS, type Payment, parsePayments } from '#cli/lists/payments.ts';
import { invalidPayments, readTableText } from '#cli/lists/table.ts';
import { confirmSigning, note, usageError } from '#cli/terminal/terminal.ts';
import { CodedError } from '#runtime/errors.ts';
import { fetchNetworkId } from '#sdk/client/transactions/prepare.ts';
import { quoteAll, reviewCost } from './cost.ts';
import { Journal } from './journal.ts';
import { printRun, writeUnsigned } from './output.ts';
import { defaultRunName, progressOf, splitIntoTransactions } from './plan.ts';
import { alreadyPaid, formatRunTime, reviewRepeats, reviewRows } from './review.ts';
import { addAttempts, incomplete, pay, type Reviewed, type Run, refuseUnrecorded, resume } from './run.ts';

/** The most rows with the longest memos, as UTF-16, with room for other columns. */
const MAX_FILE_BYTES = 16 * 2 ** 20;

interface Flags extends SubmitFlags {
  decimalMark?: DecimalMark;
  encoding?: string;
  run?: string;
  journal?: string;
  outputDir?: string;
  yes: boolean;
}

export function sendManyCommand(): Command {
  const decimalMark = new Option('--decimal-mark <mark>', 'how to read amounts such as 1,000 and 1.000');
  return withSubmit(new Command('send-many').addOption(new Option('--memo <text>').hideHelp()))
    .description('Pay every row of a CSV file once. After an interruption, run the same command again')
    .argument('<from>', 'key name, address, or path of a key file')
    .argument('<csv>', `file with up to ${MAX_PAYMENTS} rows, and the columns address, amount and optionally memo`)
    .addOption(decimalMark.choices(['point', 'comma']))
    .option('--encoding <name>', 'for memos that are neither UTF-8 nor UTF-16, such as windows-1252', parseEncoding)
    .option('--run <name>', 'continue this run, or start it (default: a digest of the payments)', parseRunName)
    .option('--journal <directory>', 'where runs are recorded (default: payments in $POTOROO_HOME or ~/.potoroo)')
    .option('--output-dir <directory>', 'where --generate-only writes the unsigned transactions')
    .option('--yes', 'do not ask for confirmation', false)
    .notes(`An address may be a key's name. An amount needs a unit: its own, as in 1.5pokt, or that of its
column, as in "amount (POKT)". The command always waits for the commits.
--max-fee applies to each transaction, which has up to ${MAX_BATCH_MESSAGES} payments. Here its default is the cost that the command shows.
That includes new accounts, and any rise of their price that the list causes. If something else raises a price, the
run stops, and the next command shows the new sum.

The file:
  The columns are address (or to, recipient), amount, and optionally memo (or tag), whose outer spaces are dropped.
  A column unit (or denom, currency, token, asset) can give each row's unit; IBC vouchers cannot be sent.
  Other columns are ignored, unless one looks like a memo. So are empty rows and a title above the header. Any other
  row that is not a payment, such as a total, is refused with its line, and nothing is signed.
  Commas, semicolons, tabs or | separate the cells. 1,234.5 and 1.234,5 and 1 234,5 are the same amount.

Resuming:
  Rows are signed again only once their transaction has failed in a block or has expired. The node must still
  have the blocks since then. A list is compared with the last 100 runs: it is refused if it shares rows with an
  unfinished one, or has no --run and shares rows with any. Without its journal, a run is noticed
  only among the signer's last 1000 transactions, and is then refused.

Offline keys and groups:
  --generate-only writes a file for each transaction. Run it again to see which rows are paid, and to replace
  the transactions that have failed or expired.
  With --group, each transaction is a proposal, and rows cannot have memos. A member can have four open proposals,
  so a list stops after 256 rows until they are executed. Rows stay "proposed" in the journal. If a proposal is
  cancelled or expires, pay its rows from a new file, in a new run.`)
    .examples(
      'potoroo account send-many alice payouts.csv --dry-run',
      'potoroo account send-many alice payouts.csv --run payroll-march',
      'potoroo account send-many ADDRESS payouts.csv --generate-only --output-dir unsigned',
    )
    .action(sendMany);
}

async function sendMany(from: string, file: string, flags: Flags): Promise<void> {
  if (flags.memo !== undefined) throw usageError('give each row its memo in a column named "memo"');
  if (Boolean(flags.generateOnly) !== (flags.outputDir !== undefined))
    throw usageError('--generate-only and --output-dir must be used together');
  const listed = await readPayments(file, flags);
  const payments = listed.map(({ line, to, amount, memo }) => ({ line, to, amount, memo }));
  await withSender(from, flags, async (sending) => {
    const networkId = await fetchNetworkId(sending.client);
    if (networkId !== (flags.networkId ?? networkId))
      throw usageError(`the node belongs to the network ${networkId}, not ${flags.networkId}`);
    const payer = sending.group ?? sending.sender.address;
    const name = flags.run ?? defaultRunName(payments);
    // Not in --home or beside the file: another node or a copy of the file must find the same journal.
    const journal = await Journal.open(flags.journal ?? join(defaultHome(), 'payments'), networkId, payer);
    try {
      const recorded = journal.read(name);
      const [attempts, accepted] = [[...(recorded?.attempts ?? [])], new Set(recorded?.accepted)];
      await advance(
        { ...sending, name, networkId, payer, payments, journal, recorded, attempts, accepted, costs: [] },
        listed,
        flags,
      );
    } finally {
      journal.close();
    }
  });
}

async function readPayments(name: string, flags: Flags): Promise<ListedPayment[]> {
  const text = readTableText({ name, code: 'PAYMENTS_INVALID', maxBytes: MAX_FILE_BYTES }, flags.encoding);
  const names = new Map((await listNamedKeys(flags)).map((key) => [key.name, key.address]));
  const notation = { names, prefix: await nodeAddressPrefix(flags), decimalMark: flags.decimalMark };
  const { payments, ignoredColumns } = parsePayments(text, notation);
  if (ignoredColumns.length > 0) note(`these columns are ignored: ${ignoredColumns.join(', ')}`);
  return payments;
}

async function advance(run: Run, listed: readonly ListedPayment[], flags: Flags): Promise<void> {
  const wasPending = run.attempts.some(({ state }) => state === 'pending');
  await resume(run);
  const { unpaid } = progressOf(run.payments, run.attempts);
  const transactions = await planTransactions(run, unpaid);
  let planned: readonly Reviewed[] = [];
  if (unpaid.length > 0) {
    const lines = new Set(unpaid.map(({ line }) => line));
    planned = await review(
      run,
      transactions,
      listed.filter(({ line }) => lines.has(line)),
      flags,
    );
    await confirmSigning('Sign these payments?', flags);
  } else {
    const { time } = run.recorded!;
    if (flags.run === undefined && !wasPending) throw alreadyPaid(run, time);
    note(
      `no new payment: run ${run.name} of ${formatRunTime(time)} has every row. To pay them again, pass --run with a new name`,
    );
  }
  try {
    if (!flags.dryRun) await send(run, planned, flags);
  } finally {
    await printRun(run, flags.json);
  }
}

/** Shows what the rows cost, and refuses their hazards. @throws the code of a hazard, INSUFFICIENT_FUNDS */
async function review(
  run: Run,
  transactions: readonly Payment[][],
  rows: readonly ListedPayment[],
  flags: Flags,
): Promise<Reviewed[]> {
  // A list that was paid before may lack funds for that reason, and the advice to fund it would do harm.
  await reviewRepeats(run, flags.run !== undefined, flags);
  await refuseUnrecorded(run);
  const quotes = await quoteAll(run, transactions, flags);
  const balanceAfter = await reviewCost(run, quotes);
  const sign = await reviewRows(run, quotes, { rows, balanceAfter }, flags);
  return quotes.map((quote) => ({ ...quote, sign }));
}

async function send(run: Run, transactions: readonly Reviewed[], flags: Flags): Promise<void> {
  if (flags.outputDir !== undefined) {
    await addAttempts(run, transactions, prepareOptionsOf(flags));
    return writeUnsigned(run, flags.outputDir);
  }
  await pay(run, transactions, prepareOptionsOf(flags));
  const generated = run.attempts.findLast(({ state }) => state === 'pending');
  if (generated !== undefined)
    throw incomplete(`broadcast the files of --generate-only, or let them expire at height ${generated.lastHeight}`);
}

async function planTransactions({ client, group, sender }: Run, unpaid: readonly Payment[]): Promise<Payment[][]> {
  const { protocolVersion } = await client.governance();
  if (group !== null && !(await readGroup(client, group)).members.includes(sender.address))
    throw new CodedError('NOT_MEMBER', `${sender.address} is not a member of the group ${group}`);
  const line = unpaid.find(({ memo }) => memo !== '')?.line;
  if (line !== undefined && group !== null) throw invalidPayments(`line ${line}: ${groupMemoError().message}`);
  if (line !== undefined && !hasRule(protocolVersion, 'memoAndMaxFee'))
    throw invalidPayments(`line ${line}: a memo needs protocol version 4, which this network does not have yet`);
  return splitIntoTransactions(unpaid, hasRule(protocolVersion, 'batches') ? MAX_BATCH_MESSAGES : 1);
}

/** Lower case, because the name is also that of a file. */
function parseRunName(text: string): string {
  if (/^\w[\w.-]{0,63}$/.test(text)) return text.toLowerCase();
  throw new InvalidArgumentError('Expected up to 64 letters, digits, dots, hyphens and underscores.');
}

function parseEncoding(text: string): string {
  try {
    return new TextDecoder(text).encoding;
  } catch {
    throw new InvalidArgumentError('Expected an encoding such as windows-1252, macintosh or shift_jis.');
  }
}
