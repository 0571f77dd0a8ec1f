/** Signed transactions that are in no block yet, and can still be executed. */

import type { Connection } from '#api/client/connection.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { type DecodedTx, listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import type { TypedMessageJson } from '#chain/transactions/message-codecs.ts';
import { orNull } from '#runtime/errors.ts';

export interface Waiting {
  readonly hash: string;
  /** Undefined for a message in the mempool that the page's wallet does not sign. */
  readonly type: TypedMessageJson['type'] | undefined;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly memo: string;
  /** The last block that can contain it. */
  readonly lastHeight: number;
}

/** Each is one that the holder has stopped waiting for. The oldest gives way. */
const MAX_REMEMBERED = 20;

/** The mempool's list names no types. The first of these whose fields a message has is its type. */
const TYPES_BY_FIELDS: readonly (readonly [TypedMessageJson['type'], ...string[]])[] = [
  ['utility.MessageSend', 'from_addr', 'to_addr', 'amount'],
  ['utility.MessageStakeRedelegate', 'validator', 'all', 'destination'],
  ['utility.MessageStakeUndelegate', 'validator', 'all'],
  ['utility.MessageStakeDelegate', 'validator', 'amount'],
  ['utility.MessageStakeWithdraw', 'validator', 'delegator'],
  ['utility.MessageReferendumVote', 'id', 'option'],
];

const keyOf = (networkId: string): string => `potoroo signed ${networkId}`;

/**
 * Those that this browser has signed without seeing their outcome. They may have been committed since. The mempool
 * does not replace this list: it can be too long to read, and another node can have what this one has refused.
 */
export function readRemembered(networkId: string): Waiting[] {
  try {
    return JSON.parse(localStorage.getItem(keyOf(networkId)) ?? '[]') as Waiting[];
  } catch {
    return [];
  }
}

/** Replaces what is remembered under a hash. @param waiting null once its outcome is known */
export function remember(networkId: string, hash: string, waiting: Waiting | null): void {
  const others = readRemembered(networkId).filter((one) => one.hash !== hash);
  try {
    localStorage.setItem(keyOf(networkId), JSON.stringify(others.concat(waiting ?? []).slice(-MAX_REMEMBERED)));
  } catch {
    // A full storage must not stop a transaction that the outbox already has.
  }
}

/** The oldest transactions of the node's mempool, at most `maxPages` thousand. */
export async function* readMempool(node: Pick<Connection, 'call'>, maxPages: number): AsyncGenerator<Waiting> {
  for (let page = 1; page <= maxPages; page++) {
    const request = { page, per_page: MAX_PER_PAGE };
    // A block can shorten the list between two pages.
    const listed = await orNull(node.call(listUnconfirmedTxs, request), 'PAGE_NOT_FOUND');
    yield* (listed?.transactions ?? []).map(toWaiting);
    if (listed === null || page >= listed.total_pages) return;
  }
}

function toWaiting({ hash, txMsg: { message, memo = '', valid_until_height } }: DecodedTx): Waiting {
  const fields: Waiting['fields'] = message;
  const [type] = TYPES_BY_FIELDS.find(([, ...names]) => names.every((name) => name in fields)) ?? [];
  return { hash, type, fields, memo, lastHeight: valid_until_height };
}

/** Whether it does what a message would do again. Two different memos tell payments apart, but a missing one does not. */
export function isRepeatedBy(waiting: Waiting, { type, fields }: TypedMessageJson, memo: string): boolean {
  if (waiting.type !== type || (memo !== '' && waiting.memo !== '' && memo !== waiting.memo)) return false;
  const textOf = (some: object): string => JSON.stringify(Object.entries(some).sort());
  return textOf(waiting.fields) === textOf(fields);
}

/** Whether it adds to its signer's delegation to a validator. */
export function isDelegatingTo({ type, fields }: Waiting, validator: string): boolean {
  if (type === 'utility.MessageStakeRedelegate') return fields.destination === validator;
  return type === 'utility.MessageStakeDelegate' && fields.validator === validator;
}
