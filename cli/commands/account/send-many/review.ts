import { normalizeHex } from '#chain/encoding/hex.ts';
import { readHazards } from '#cli/client/review/read-hazards.ts';
import type { PlacedHazard } from '#cli/client/review/refuse-hazards.ts';
import type { SubmitFlags } from '#cli/client/submit.ts';
import type { ListedPayment, Payment } from '#cli/lists/payments.ts';
import { quoted } from '#cli/terminal/columns.ts';
import { note } from '#cli/terminal/terminal.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Hazard } from '#sdk/client/review/types.ts';
import { progressOf } from './plan.ts';
import { findRepeats, type Repeat } from './repeats.ts';
import { messageOf, type Planned, type Run } from './run.ts';

/** Finds the hazards of the rows that a command is about to pay, each with its line. */

const REPEAT_STATES = {
  unfinished: 'which is unfinished',
  overtaking: 'which has paid since this run began',
  finished: 'which is finished',
} as const;

export function formatRunTime(time: Date): string {
  return `${time.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/** A finished run is no hazard for a list with a name of its own, which is how a payment is repeated. It gets a note. */
export function reviewRepeats(run: Run, isNamed: boolean): PlacedHazard[] {
  const { payments, attempts, journal } = run;
  const { unpaid } = progressOf(payments, attempts);
  return findRepeats({ payments, unpaid, attempts }, journal.otherRuns(run.name)).flatMap((repeat) => {
    if (!isNamed || repeat.kind !== 'finished') return hazardsOfRepeat(repeat);
    const { name, time, rows } = repeat;
    note(`run ${name} paid ${rows.length} of these rows on ${formatRunTime(time)}. This run pays them again`);
    return [];
  });
}

function hazardsOfRepeat({ name, time, rows, kind }: Repeat): PlacedHazard[] {
  const problem = `the same recipient and amount are in run ${name} of ${formatRunTime(time)}, ${REPEAT_STATES[kind]}`;
  const again = kind === 'finished' ? '. To pay every row, pass --run with a new name' : '';
  const remedy = `To pay only what that run has not paid, pass --run ${name}${again}`;
  return rows.map(({ line }) => ({ code: 'PAYMENTS_REPEATED', problem, remedy, place: `line ${line}` }));
}

/** Without a name, a new payment of the same list cannot be told from a repeated command. */
export function alreadyPaid({ name }: Run, time: Date): CodedError {
  return new CodedError(
    'PAYMENTS_ALREADY_PAID',
    `nothing was paid, because run ${name} completed this list on ${formatRunTime(time)}. To pay it again, pass --run with a new name. To see that run, pass --run ${name}`,
  );
}

export function findIgnoredMemos(rows: readonly ListedPayment[]): PlacedHazard[] {
  return rows.flatMap(({ line, ignoredMemoTitle: title }): PlacedHazard | [] => {
    if (title === undefined) return [];
    const problem = `the column ${quoted(title)} looks like a memo, but is not sent. An exchange could not credit the payment`;
    const remedy = 'Name the column "memo" to send it, or remove it';
    return { code: 'PAYMENTS_MEMO_IGNORED', problem, remedy, place: `line ${line}` };
  });
}

/** The review that every command makes. @param balanceAfter the least that the sender keeps */
export async function readMessageHazards(
  run: Run,
  transactions: readonly Planned[],
  { rows, balanceAfter }: { rows: readonly ListedPayment[]; balanceAfter: bigint },
  flags: SubmitFlags,
): Promise<PlacedHazard[]> {
  const messages = transactions.map(({ payments }) => messageOf(run, payments));
  const typedAddresses = rows.flatMap(({ typedHex }) => typedHex ?? []);
  return withLines(await readHazards(run.client, messages, { typedAddresses, balanceAfter }, flags), rows);
}

function withLines(hazards: readonly Hazard[], rows: readonly Payment[]): PlacedHazard[] {
  const linesOf = new Map(rows.map(({ to }): [string, number[]] => [to, []]));
  for (const { to, line } of rows) linesOf.get(to)!.push(line);
  return hazards.flatMap((hazard) => {
    const lines = linesOf.get(normalizeHex(hazard.address ?? ''));
    return lines?.map((line): PlacedHazard => ({ ...hazard, place: `line ${line}` })) ?? hazard;
  });
}
