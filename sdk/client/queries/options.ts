import type { RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import type { Hex } from '../arguments.ts';

export interface QueryOptions extends RequestOptions {
  /** Queries the state after this block. Default, and 0: the latest. */
  readonly height?: bigint | number | undefined;
}

export interface ClaimsOptions extends QueryOptions {
  readonly servicer?: Hex | undefined;
  readonly application?: Hex | undefined;
}

export interface GroupsOptions extends QueryOptions {
  /** Lists only the groups of this member. */
  readonly member?: Hex | undefined;
}

export interface HistoryOptions extends RequestOptions {
  /** Ends without an error where the node's history ends, if it was pruned or started from a snapshot. */
  readonly allowPruned?: boolean | undefined;
}
