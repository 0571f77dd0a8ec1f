import { decodeUint64, encodeUint64 } from '#chain/encoding/bigint.ts';
import { ID_KINDS, type IdKind } from '#chain/ibc/paths.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import type { IbcOverlay } from './overlay.ts';

/** What the handler of an IBC transaction works on. */
export interface IbcContext extends Pick<BlockState, 'rules' | 'height' | 'accounts' | 'pools' | 'undoLog'> {
  readonly store: IbcOverlay;
  /** The time of the block. */
  readonly nowNs: bigint;
  /** The IDs that the transaction has created so far, for its receipt. */
  readonly created: string[];
}

export function ibcContextOf({ rules, height, accounts, pools, undoLog, ibc, timestamp_ms }: BlockState): IbcContext {
  return { rules, height, accounts, pools, undoLog, store: ibc!, nowNs: timestamp_ms * NS_PER_MS, created: [] };
}

/** Assigns the next ID of a client, connection or channel. */
export function createId({ store, created }: IbcContext, kind: IdKind): string {
  const { prefix, counterKey } = ID_KINDS[kind];
  const counter = store.ibc.get(counterKey);
  const number = counter === null ? 0n : decodeUint64(counter);
  store.ibc.set(counterKey, encodeUint64(number + 1n));
  created.push(prefix + number);
  return prefix + number;
}

/** The stored value of a client, connection or channel. @throws IBC_UNKNOWN */
export function requireStored({ store }: IbcContext, key: string, what: string): Uint8Array {
  const value = store.ibc.get(key);
  if (value === null)
    throw new CodedError('IBC_UNKNOWN', `There is no ${what}. List them with \`potoroo ibc status\`.`);
  return value;
}

/**
 * The other chain can answer a handshake step only after it was committed here, so this refuses no honest message. It
 * ensures that every end in use leads to its client in the parent's state, which reads.ts relies on.
 * @throws IBC_STATE
 */
export function requireCommitted({ store }: IbcContext, key: string, id: string): void {
  if (store.ibc.getBefore(key) !== null) return;
  throw new CodedError('IBC_STATE', `${id} was created in this block. Its handshake can continue in the next one.`);
}

/** The states of connections and channels, which have the same numbers. */
const STATE_NAMES = ['UNINITIALIZED', 'INIT', 'TRYOPEN', 'OPEN'];

/** @throws IBC_STATE */
export function requireState(what: string, state: number, expected: number): void {
  if (state === expected) return;
  throw new CodedError('IBC_STATE', `${what} must be ${STATE_NAMES[expected]}, but is ${STATE_NAMES[state] ?? state}.`);
}

/** @throws IBC_UNSUPPORTED */
export function requireSupported(isSupported: boolean, what: string): asserts isSupported {
  if (!isSupported) throw new CodedError('IBC_UNSUPPORTED', `Potoroo supports only ${what}.`);
}
