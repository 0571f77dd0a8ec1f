import { normalizeHex } from '#chain/encoding/hex.ts';
import type { PlacedHazard } from '#cli/client/review/findings.ts';
import { refuseHazards } from '#cli/client/review/refuse-hazards.ts';
import { reviewMessages, type SignTransaction } from '#cli/client/review/sign.ts';
import type { SubmitFlags } from '#cli/client/submit.ts';
import type { ListedPayment } from '#cli/lists/payments.ts';
import { quoted } from '#cli/terminal/columns.ts';
import { note } from '#cli/terminal/terminal.ts';
import { CodedError } from '#runtime/errors.ts';
import { allowanceFor } from '#sdk/client/review/allowance.ts';
import type { Quote } from './cost.ts';
import { progressOf } from './plan.ts';
import { findRepeats, type Repeat } from './repeats.ts';
import { type RowPlacer, rowPlacer } from './row-hazards.ts';
import { messageOf, type Run } from './run.ts';

/** Refuses the hazards of the rows that a command is about to pay, each with its line. */

const REPEAT_STATES = {
  unfinished: 'which is unfinished',
  overtaking: 'which has paid since this run began',
  finished: 'which is finished',
} as const;

export function formatRunTime(time: Date): string {
  return `${time.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/**
 * A finished run is no hazard for a list with a name of its own, which is how a payment is repeated. It gets a note.
 * @throws PAYMENTS_REPEATED
 */
export async function reviewRepeats(run: Run, isNamed: boolean, flags: SubmitFlags): Promise<void> {
  const { payments, attempts, journal } = run;
  const { unpaid } = progressOf(payments, attempts);
  const inRow = rowPlacer(payments);
  const hazards = findRepeats({ payments, unpaid, attempts }, journal.otherRuns(run.name)).flatMap((repeat) => {
    if (!isNamed || repeat.kind !== 'finished') return hazardsOfRepeat(repeat, inRow);
    const { name, time, rows } = repeat;
    note(`run ${name} paid ${rows.length} of these rows on ${formatRunTime(time)}. This run pays them again`);
    return [];
  });
  await refuseHazards(hazards, withAccepted(run, flags), await run.client.addressPrefix());
  accept(run, hazards);
}

function hazardsOfRepeat({ name, time, rows, kind }: Repeat, inRow: RowPlacer): PlacedHazard[] {
  const problem = `the same recipient and amount are in run ${name} of ${formatRunTime(time)}, ${REPEAT_STATES[kind]}`;
  const again = kind === 'finished' ? '. To pay every row, pass --run with a new name' : '';
  const remedy = `To pay only what that run has not paid, pass --run ${name}${again}`;
  return rows.map((row) => inRow({ code: 'PAYMENTS_REPEATED', problem, remedy }, row, `${kind}-run-${name}`));
}

/** Without a name, a new payment of the same list cannot be told from a repeated command. */
export function alreadyPaid({ name }: Run, time: Date): CodedError {
  return new CodedError(
    'PAYMENTS_ALREADY_PAID',
    `nothing was paid, because run ${name} completed this list on ${formatRunTime(time)}. To pay it again, pass --run with a new name. To see that run, pass --run ${name}`,
  );
}

/**
 * The review that every command makes, and that of the file.
 * @param rows the unpaid ones
 * @param balanceAfter the least that the sender keeps
 * @throws as refuseHazards
 */
export async function reviewRows(
  run: Run,
  quotes: readonly Quote[],
  { rows, balanceAfter }: { rows: readonly ListedPayment[]; balanceAfter: bigint },
  flags: SubmitFlags,
): Promise<SignTransaction> {
  const messages = quotes.map(({ payments }) => messageOf(run, payments));
  const typedAddresses = rows.flatMap(({ typedHex }) => typedHex ?? []);
  const inRow = rowPlacer(run.payments);
  const known = { typedAddresses, balanceAfter, isFromFile: true };
  let found: PlacedHazard[] = [];
  const sign = await reviewMessages(run.client, messages, known, withAccepted(run, flags), (hazards) => {
    found = [
      ...findIgnoredMemos(rows, inRow),
      ...withRows(hazards, rows, inRow),
      ...quotes.flatMap((quote) => quote.hazards.flatMap((hazard) => quote.payments.map((row) => inRow(hazard, row)))),
    ];
    return found;
  });
  accept(run, found);
  return sign;
}

/** Rows that are paid have no hazard any more, so the allowance for a whole set would not cover the rest of it. */
function withAccepted({ accepted }: Run, flags: SubmitFlags): SubmitFlags {
  return { ...flags, allow: [...(flags.allow ?? []), ...accepted] };
}

/** A failure and a low balance depend on the moment, and so are reviewed again. */
function accept({ accepted }: Run, hazards: readonly PlacedHazard[]): void {
  for (const hazard of hazards) if (/^(?:ADDRESS|PAYMENTS)_/.test(hazard.code)) accepted.add(allowanceFor(hazard));
}

function findIgnoredMemos(rows: readonly ListedPayment[], inRow: RowPlacer): PlacedHazard[] {
  return rows.flatMap((row) => {
    const title = row.ignoredMemoTitle;
    if (title === undefined) return [];
    const problem = `the column ${quoted(title)} looks like a memo, but is not sent. An exchange could not credit the payment`;
    const remedy = 'Put its values in a column named "memo" to send them, or remove it';
    return inRow({ code: 'PAYMENTS_MEMO_IGNORED', problem, remedy }, row, title.replaceAll(' ', '-'));
  });
}

function withRows(hazards: readonly PlacedHazard[], rows: readonly ListedPayment[], inRow: RowPlacer): PlacedHazard[] {
  const rowsOf = new Map(rows.map(({ to }): [string, ListedPayment[]] => [to, []]));
  for (const row of rows) rowsOf.get(row.to)!.push(row);
  return hazards.flatMap((hazard) => {
    const hex = normalizeHex(hazard.address ?? '');
    // A row that has the same address with a checksum is not in doubt.
    const isOfSpelling = hazard.code === 'ADDRESS_UNKNOWN' || hazard.address !== hex;
    const affected = rowsOf.get(hex)?.filter(({ typedHex }) => !isOfSpelling || typedHex !== undefined) ?? [];
    return affected.length === 0 ? hazard : affected.map((row) => inRow(hazard, row));
  });
}
