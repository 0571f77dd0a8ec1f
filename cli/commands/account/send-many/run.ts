import { setTimeout as sleep } from 'node:timers/promises';
import { formatTokens } from '#api/text/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MAX_PROPOSALS_PER_MEMBER } from '#chain/state/groups/group.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { RESULT_MEMPOOL_FULL, RESULT_SENDER_LIMIT } from '#chain/transactions/submission-codes.ts';
import { signedBytes, type UnsignedTransaction } from '#chain/transactions/transaction.ts';
import type { SignTransaction } from '#cli/client/review/sign.ts';
import type { Sending } from '#cli/client/submit.ts';
import { noteWithDates } from '#cli/client/text/dates.ts';
import type { Payment } from '#cli/lists/payments.ts';
import { progressNotes } from '#cli/terminal/terminal.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { CommittedTransaction } from '#sdk/client/queries/types.ts';
import { checkSucceeded } from '#sdk/client/transactions/await-commit.ts';
import { commitTransaction } from '#sdk/client/transactions/broadcast.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { type PrepareOptions, prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import { RecentChain } from '#sdk/client/transactions/recent-chain.ts';
import { decodeTransaction } from '#sdk/client/transactions/sign.ts';
import type { Journal } from './journal.ts';
import { findRecent, recordOutcome, settleGenerated, settleSigned } from './outcomes.ts';
import { type Attempt, noncePrefix, progressOf, type RecordedRun } from './plan.ts';

/** Transactions that are under way together. A round takes about two blocks. */
export const ROUND_TRANSACTIONS = 32;
/** A node that has no room for a whole round takes the rest after a few blocks. */
const ROOM_RETRIES = 60;
const ROOM_RETRY_MS = 1_000;

export interface Planned {
  readonly payments: readonly Payment[];
  /** Null for no limit. */
  readonly maxFee: bigint | null;
}

/** A transaction that has passed the review. */
export interface Reviewed extends Planned {
  readonly sign: SignTransaction;
}

/**
 * Pays each row of a list once, however often it is interrupted.
 * Invariant: a transaction is in the journal before it leaves this process, and its rows go into another one only after
 * it has failed.
 */
export interface Run extends Sending {
  readonly name: string;
  readonly networkId: string;
  /** The group, else the sender. */
  readonly payer: string;
  readonly payments: readonly Payment[];
  readonly journal: Journal;
  readonly attempts: Attempt[];
  /** The allowances for the hazards of rows that the user has accepted in this run. */
  readonly accepted: Set<string>;
  /** What earlier commands have left. Null for a new run. */
  readonly recorded: RecordedRun | null;
  /** The uPOKT that each transaction of this command has cost in its block. Undefined if the node does not tell. */
  readonly costs: (bigint | undefined)[];
}

/** Notices a journal that is missing or out of date, as on another machine. @throws PAYMENTS_REPEATED */
export async function refuseUnrecorded({ client, sender, payer, name, attempts, journal }: Run): Promise<void> {
  const known = new Set(attempts.map(({ nonce }) => nonce));
  const prefix = noncePrefix(payer, name);
  const found = await findRecent(client, sender.address, (nonce) => nonce.startsWith(prefix) && !known.has(nonce));
  if (found === null) return;
  throw new CodedError(
    'PAYMENTS_REPEATED',
    `transaction ${found.hash} belongs to run ${name}, but is not in ${journal.pathOf(name)}. To continue the run, pass its --journal. To pay every row again, pass --run with a new name`,
  );
}

/** Finds the outcome of what an earlier command left pending. @throws PAYMENTS_CHANGED, TX_NOT_COMMITTED */
export async function resume(run: Run): Promise<void> {
  const { client, networkId, payments, attempts } = run;
  const pending = attempts.filter(({ state }) => state === 'pending');
  const signed = pending.filter(({ hash }) => hash !== undefined);
  const generated = pending.filter(({ hash }) => hash === undefined);
  for (const address of new Set(generated.map(({ signer }) => signer))) {
    const ofSigner = generated.filter(({ signer }) => signer === address);
    await settleGenerated(client, networkId, ofSigner);
  }
  if (signed.length > 0)
    await noteWithDates(
      client,
      `waiting for earlier transactions, at most until height ${signed.at(-1)!.lastHeight} …`,
    );
  const isWanted = run.key !== null && progressOf(payments, attempts).unlisted.length === 0;
  await Promise.all(signed.map((attempt) => settleSigned(client, networkId, attempt, isWanted)));
  // The file has not been accepted as the run's list yet.
  if (pending.length > 0) await run.journal.write(run.name, { ...run.recorded, attempts });
  const [unlisted] = progressOf(payments, attempts).unlisted;
  if (unlisted === undefined) return;
  throw new CodedError(
    'PAYMENTS_CHANGED',
    `run ${run.name} has a payment of ${formatTokens(unlisted.amount)} to ${unlisted.to} (then line ${unlisted.line}) that the file now lacks. Put the row back as it was`,
  );
}

/** Signs and submits the transactions. It stops after a round in which one fails. @throws PAYMENTS_INCOMPLETE */
export async function pay(run: Run, transactions: readonly Reviewed[], options: PrepareOptions): Promise<void> {
  // A run is also finished once its unpaid rows have been taken off the list.
  if (transactions.length === 0 && (run.recorded?.rowCount ?? 0) > run.payments.length) await save(run);
  const size = run.group === null ? ROUND_TRANSACTIONS : 1;
  const progress = progressNotes();
  for (let done = 0; done < transactions.length; done += size) {
    progress(`${done} of ${transactions.length} transactions are committed`);
    await requireRoomForProposal(run);
    const round = await addAttempts(run, transactions.slice(done, done + size), options);
    const problems = await Promise.all(round.map((attempt) => submit(run, attempt)));
    await save(run);
    const problem = problems.find((one) => one !== null);
    if (problem !== undefined) throw incomplete(problem);
  }
}

/** Builds transactions, signs them if there is a key, and records them. */
export async function addAttempts(
  run: Run,
  transactions: readonly Reviewed[],
  options: PrepareOptions,
): Promise<Attempt[]> {
  const { client, key } = run;
  const firstHeight = (await client.height()) + 1n;
  const added: Attempt[] = [];
  for (const { payments, maxFee, sign } of transactions) {
    const unsigned = await prepareUnsigned(run, payments, { ...options, maxFee });
    const signed = key && (await sign(unsigned, key));
    added.push({
      state: 'pending',
      payments,
      signer: run.sender.address,
      nonce: unsigned.nonce,
      firstHeight,
      lastHeight: unsigned.validUntilHeight,
      hash: signed?.hash,
      bytes: toHex(signed?.bytes ?? signedBytes(unsigned)),
    });
  }
  run.attempts.push(...added);
  await save(run);
  return added;
}

export async function prepareUnsigned(
  run: Run,
  payments: readonly Payment[],
  options: PrepareOptions,
): Promise<UnsignedTransaction> {
  const terms = { ...options, networkId: run.networkId, memo: payments[0]!.memo };
  const prepared = await prepareTransaction(run.client, messageOf(run, payments), terms, RecentChain.of(run.client));
  return { ...prepared, nonce: noncePrefix(run.payer, run.name) + prepared.nonce };
}

export function messageOf({ payer, group, sender }: Run, payments: readonly Payment[]): Message {
  const transfers = payments.map(({ to, amount }) => messages.send({ from: payer, to, amount }));
  const message = transfers.length === 1 ? transfers[0]! : messages.batch({ signer: payer, messages: transfers });
  return group === null ? message : messages.propose({ message, signer: sender.address });
}

export function incomplete(problem: string): CodedError {
  const fix = 'To continue, run the same command again. It pays no row twice';
  return new CodedError('PAYMENTS_INCOMPLETE', `${problem.replace(/\.$/, '')}. ${fix}`);
}

/** A refused transaction stays pending: the node has seen its signature. @returns why it has not paid, or null */
async function submit(run: Run, attempt: Attempt): Promise<string | null> {
  try {
    const committed = await commitWhenRoom(run, attempt);
    run.costs.push(committed.cost?.total);
    recordOutcome(attempt, committed);
    checkSucceeded(committed);
    return null;
  } catch (error) {
    if (hasCode(error, 'TX_EXPIRED')) recordOutcome(attempt, null);
    const { code, message } = toErrorRecord(error);
    return `the transaction that begins with line ${attempt.payments[0]!.line} ended in ${code}: ${message}`;
  }
}

async function commitWhenRoom({ client }: Run, attempt: Attempt): Promise<CommittedTransaction> {
  for (let retries = 0; ; retries++) {
    try {
      return await commitTransaction(client, decodeTransaction(attempt.bytes!), {}, true);
    } catch (error) {
      const code = error instanceof CodedError && error.code === 'TX_REFUSED' ? error.data.code : null;
      if ((code !== RESULT_MEMPOOL_FULL && code !== RESULT_SENDER_LIMIT) || retries === ROOM_RETRIES) throw error;
    }
    await sleep(ROOM_RETRY_MS);
  }
}

async function requireRoomForProposal({ client, group, sender }: Run): Promise<void> {
  const open = group === null ? [] : await client.proposals(group);
  if (open.filter(({ proposer }) => proposer === sender.address).length < MAX_PROPOSALS_PER_MEMBER) return;
  throw incomplete(`a member can have ${MAX_PROPOSALS_PER_MEMBER} open proposals. Have the group execute them`);
}

function save({ journal, name, payments, attempts, accepted }: Run): Promise<void> {
  return journal.write(name, { rowCount: payments.length, attempts, accepted: [...accepted] });
}
