import type { ParsedRequest, Reserve, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import type { Account } from './accounts/account.ts';
import type { MinBlock } from './core/rpc/block-number.ts';
import type { Outcome } from './tracker/core/summary.ts';
import type { RelaySuccess } from './transport/types.ts';

/** Who pays for a request, when it ends, and which servicers may get it. */
export interface CallContext {
  /** The paying application, 40 hex digits. */
  readonly application: string;
  /** The account that the relays are charged to. By default, the gateway's own. */
  readonly account?: Account | undefined;
  readonly service: string;
  /** See `ClientHead`. Without it, a request goes to any servicer. */
  readonly clientId?: string | undefined;
  /** Cancels the try in progress, and prevents further ones. */
  readonly signal?: AbortSignal | undefined;
  /** Counts the answers that a layer collects for a client's request. @throws SERVER_FULL */
  readonly reserve?: Reserve | undefined;
  /** The monotonic time by which all tries end. The default is the service's `timeout_ms` from now. */
  readonly untilMs?: number | undefined;
  /** If set, only the servicer with this address is asked. */
  readonly servicer?: string | undefined;
  /** True if the client chose the servicer. It gets the relay's record, and the servicer's score does not change. */
  readonly isClientsChoice?: boolean | undefined;
  /** The address of the servicer to use if it is as good as any. */
  readonly preferred?: string | undefined;
  /** Servicers or owners to use only if no other is in the same state. */
  readonly avoided?: readonly string[] | undefined;
  /** True for a probe. Its answer goes to the tracker, and no client sees it. */
  readonly isProbe?: boolean | undefined;
  /** True for a probe that is a copy of a client's read, and tests whether a servicer has recovered. */
  readonly isTrial?: boolean | undefined;
  /** For a part of a read of several calls: the block that the whole read requires. */
  readonly minBlock?: MinBlock | undefined;
  /** If true, the call may share a relay that is under way, but gets no cached answer. */
  readonly skipsCache?: boolean | undefined;
}

export interface RelayCall extends CallContext {
  readonly request: ParsedRequest;
  /** For a single call whose first answer is an unknown error from this owner. True replaces the second opinion. */
  readonly confirmError?: (owner: string) => Promise<boolean>;
}

/** The value of the `relay-cache` header. `partial` is a batch whose calls differ. */
export type CacheStatus = 'hit' | 'coalesced' | 'miss' | 'partial' | 'bypass';

/** The verified response to one call. */
export interface Answer {
  readonly text: string;
  readonly outcome: Outcome;
  readonly servicer: string;
  /** The servicer's output address. Undefined if the answer has parts from several owners. */
  readonly owner?: string | undefined;
  /** True if it cannot change. Otherwise it may be cached only within `epoch`, if that is set. */
  readonly isFinal?: boolean;
  readonly epoch?: number | undefined;
  /** The highest block that it shows: null for none, and undefined if its number is unknown. */
  readonly height?: bigint | null | undefined;
}

export interface RelayResult extends RelaySuccess {
  /** The address of the servicer that responded, or `fallback`. */
  readonly servicer: string;
  /** In the order of the calls. Undefined if the response cannot be taken apart. */
  readonly answers?: ReadonlyMap<RpcCall, Answer>;
  readonly cacheStatus?: CacheStatus;
}

/** The dispatcher, or one of the layers in front of it. */
export interface CallHandler {
  relay(call: RelayCall): Promise<RelayResult>;
}
