import type { Abortable } from '#api/client/abort.ts';
import type { RequestOptions } from '#api/client/connection.ts';
import { checkArgument } from '#api/client/errors.ts';
import type { Hex } from '../arguments.ts';
import type { ChainEvent, ReferendumStatus } from './types.ts';

export interface QueryOptions extends RequestOptions {
  /** Queries the state after this block. Heights begin at 1. Default: the latest. */
  readonly height?: bigint | number | undefined;
}

export interface ClaimsOptions extends QueryOptions {
  /** Only the claims of this servicer. */
  readonly servicer?: Hex | undefined;
  /** Only the claims for this application. */
  readonly application?: Hex | undefined;
}

export interface GroupsOptions extends QueryOptions {
  /** Lists only the groups of this member. */
  readonly member?: Hex | undefined;
}

/** Set `delegator`, `validator` or both. */
export interface DelegationsOptions extends QueryOptions {
  /** The account that has delegated. Set this, `validator` or both. */
  readonly delegator?: Hex | undefined;
  /** The validator that holds the delegations. */
  readonly validator?: Hex | undefined;
}

export interface ReferendaOptions extends QueryOptions {
  /** `open` selects those that await their tally or execution. */
  readonly status?: ReferendumStatus | 'open' | undefined;
  /** Accepts a list without the referenda that had ended before the snapshot from which the node started. */
  readonly allowPruned?: boolean | undefined;
}

export interface HistoryOptions extends RequestOptions {
  /** Only items that are older than this `historyCursor`. It continues a history that was read in part. */
  readonly before?: string | undefined;
  /** Only items that are newer than this `historyCursor`. It reads what was added since. */
  readonly after?: string | undefined;
  /** Ends without an error where the node's history ends, if it was pruned or started from a snapshot. */
  readonly allowPruned?: boolean | undefined;
}

export interface BalanceChangesOptions extends RequestOptions {
  /** Only this account. Its list begins with its balance in the genesis. */
  readonly address?: Hex | undefined;
  /** Only this block. Heights begin at 1. */
  readonly height?: bigint | number | undefined;
  /** The first block. */
  readonly fromHeight?: bigint | number | undefined;
  /** The last block, from 1. Default: the latest block when the first page is read. */
  readonly toHeight?: bigint | number | undefined;
  /** Only blocks at or after this time, in ms since 1970. */
  readonly fromTimeMs?: number | undefined;
  /** Only blocks before this time. The chain must have reached it. */
  readonly toTimeMs?: number | undefined;
  /** Only changes with this reason, such as `transfer`. */
  readonly reason?: string | undefined;
  /** Only changes by transactions of this message type, such as `MessageSend`. */
  readonly type?: string | undefined;
  /** Only credits, or only debits. */
  readonly direction?: 'in' | 'out' | undefined;
  /** Default: `asc`, oldest first. */
  readonly sort?: 'asc' | 'desc' | undefined;
  /** Continues after the change with this cursor. */
  readonly cursor?: string | undefined;
  /** If no URL has the earliest blocks, one `opening_balance` stands for them. */
  readonly allowPruned?: boolean | undefined;
}

export interface SubscribeOptions<Name extends ChainEvent['event']> extends Abortable {
  /** Any of `block`, `transaction`, `balance_change`, `validators` and `consensus`. */
  readonly events: readonly Name[];
  /** The first height, in the past or the future. Default: the next one. */
  readonly from?: bigint | number | undefined;
  /** Only balance changes after the one with this cursor. It also sets the default of `from`. */
  readonly cursor?: string | undefined;
  /** Only the transactions and balance changes of these accounts. */
  readonly address?: Hex | readonly Hex[] | undefined;
  /** Only transactions with this signer, or with a payment from this account, such as a group. */
  readonly sender?: Hex | undefined;
  /** Only transactions with this recipient or payee. */
  readonly recipient?: Hex | undefined;
  /** Only transactions of this message type, such as `MessageSend`. */
  readonly type?: string | undefined;
  /** How long to keep trying while no node responds. Default: two minutes. */
  readonly maxOutageMs?: number | undefined;
}

/** Converts a height to the JSON number that the API takes. */
export function toJsonHeight(name: string, height: bigint | number): number {
  const isNumeric = typeof height === 'bigint' || typeof height === 'number';
  checkArgument(isNumeric && Number.isSafeInteger(Number(height)) && height >= 0, name, 'a whole number, 0 or more');
  return Number(height);
}

/** The field of a request. Without it, a node answers for the latest block. */
export function atHeight({ height }: QueryOptions = {}): { height: number | undefined } {
  return { height: height === undefined || height === null ? undefined : toJsonHeight('height', height) };
}

/** For a method that takes no height. A program without types would otherwise mistake the latest answer for an old one. */
export function refuseHeight(options: object = {}): void {
  checkArgument(((options as QueryOptions).height ?? null) === null, 'height', 'left out: this method takes none');
}
