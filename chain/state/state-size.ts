import { LARGEST_STATE_BYTES } from '../encoding/sizes.ts';
import { type Params, protocolVersion } from '../governance/protocol-state.ts';
import { hasRule } from '../governance/versions.ts';
import type { Actor, Term } from './actor.ts';
import type { Delegator } from './delegation/delegator.ts';
import { locatePositions } from './delegation/outline.ts';
import { RECORD_KINDS, type RecordTree, type RecordTypes } from './records.ts';
import { encodeService, type Service } from './relays/service.ts';

/**
 * `state_bytes`: the memory that a node needs for the entries that stay until someone removes them. From protocol
 * version 4 on, these sizes decide which messages succeed, so changing one needs a new version.
 */

/** A trie leaf and its branch (168 bytes), and a slot in an index. The size of an account or a lasting replay key. */
export const ENTRY_BYTES = 256;
/** An amount has fewer digits than this, so a balance keeps its size when it changes. */
const IBC_VALUE_STEP_BYTES = 64;
/** Pruning cannot remove an open packet from the database or snapshots, so a large one counts a quarter of its size. */
const STORED_STEP_BYTES = 1_024;
/** An open packet keeps this free for its refund, and the client update that proves its acknowledgement or timeout. */
const SETTLEMENT_BYTES = 1_024;
/** A decoded actor without its lists, and its slots in the indexes by height. */
const ACTOR_BYTES = 2_048;
/** A byte array on the JavaScript heap, or a small object with its arrays. */
const OBJECT_BYTES = 256;
const SERVICE_ID_BYTES = 64;
/** A decoded record takes this much, plus a multiple of its encoding. */
const RECORD_BYTES = 1_024;
const RECORD_EXPANSION = 8;
/** Fixed, because slashes, votes and unbonding entries add to these records and cannot be refused. */
export const BOND_BYTES = 4_096;
export const PROFILE_BYTES = 1_024;
export const DELEGATOR_BYTES = 256;
export const POSITION_BYTES = 512;
/** The default windows keep this many sessions open. */
const RESERVED_TERMS = 4;

const MAX_STATE_BYTES = 'max_state_bytes';
const STATE_BYTE_PRICE = 'state_byte_price';
/** The price doubles in this many steps between half of the limit and the limit. */
const PRICE_STEPS = 16n;

/** Execution never reads the values of these keys, so only their trie and the database hold them. */
const UNREAD_IBC_KEY = /^(?:receipts|acks|packet)\//;

export function isIbcValueInMemory(key: string): boolean {
  return !UNREAD_IBC_KEY.test(key);
}

/** Like the functions below, it returns 0 for an absent entry. */
export function ibcEntryBytes(key: string, value: Uint8Array | null | undefined): number {
  if (!value) return 0;
  if (!isIbcValueInMemory(key)) return ENTRY_BYTES * (1 + Math.floor(value.length / STORED_STEP_BYTES));
  const reserve = key.startsWith('commitments/') ? SETTLEMENT_BYTES : 0;
  return ENTRY_BYTES + key.length + IBC_VALUE_STEP_BYTES * Math.ceil(value.length / IBC_VALUE_STEP_BYTES) + reserve;
}

/** Amounts and heights do not count, so pausing, unstaking and adding to a stake are never growth. */
export function actorBytes(actor: Actor | undefined): number {
  if (actor === undefined) return 0;
  return ACTOR_BYTES + 2 * actor.serviceUrl.length + withTermRoom([actor, ...actor.terms].map(listBytes));
}

/**
 * An actor or service keeps a copy of its values for each open session in which it changed. Copies are made at the end
 * of a block and cannot be refused, so the room for them counts from the start.
 * @param sizes of the current values and of each term
 */
function withTermRoom(sizes: readonly number[]): number {
  return Math.max(
    (1 + RESERVED_TERMS) * Math.max(...sizes),
    sizes.reduce((sum, size) => sum + size),
  );
}

function listBytes({ chains, gateways, revenueShares = [] }: Omit<Term, 'until' | 'stake'>): number {
  return OBJECT_BYTES * (1 + gateways.length + 2 * revenueShares.length) + SERVICE_ID_BYTES * chains.length;
}

/** Claims, reports and referenda do not count, because they expire and have quotas. Nor does the one epoch. */
export function recordBytes<T extends RecordTree>(tree: T, record: RecordTypes[T] | null | undefined): number {
  const kind = RECORD_KINDS[tree];
  if (!record || kind.goneHeight !== undefined || tree === 'epoch' || tree === 'referendum') return 0;
  if (tree === 'bond') return BOND_BYTES;
  if (tree === 'profile') return PROFILE_BYTES;
  if (tree === 'delegator') return DELEGATOR_BYTES + POSITION_BYTES * (record as Delegator).positions.length;
  const encoded = tree === 'service' ? serviceBytes(record as Service) : kind.encode(record).length;
  return RECORD_BYTES + RECORD_EXPANSION * encoded;
}

export function encodedDelegatorBytes(encoded: Uint8Array | null | undefined): number {
  return encoded ? DELEGATOR_BYTES + POSITION_BYTES * locatePositions(encoded).length : 0;
}

function serviceBytes(service: Service): number {
  return withTermRoom(
    [service.now, ...service.terms].map((now) => encodeService({ ...service, now, terms: [] }).length),
  );
}

/** What it costs to grow a state. */
export interface StateSpace {
  readonly maxBytes: number;
  readonly stateBytes: number;
  /** The room below the limit. */
  readonly freeBytes: number;
  /** True above half of the limit. */
  readonly isScarce: boolean;
  /** uPOKT for each byte that a message adds. */
  readonly bytePrice: bigint;
}

/** Null before protocol version 4. @param stateBytes the size of the state before the block that `params` apply to */
export function stateSpaceOf(params: Params, stateBytes: number): StateSpace | null {
  if (!hasRule(protocolVersion(params), 'boundedState')) return null;
  const maxBytes = Number(params.get(MAX_STATE_BYTES));
  const isScarce = 2 * stateBytes > maxBytes;
  const step = (PRICE_STEPS * BigInt(2 * Math.min(stateBytes, maxBytes - 1) - maxBytes)) / BigInt(maxBytes);
  const bytePrice = isScarce ? BigInt(params.get(STATE_BYTE_PRICE)!) << step : 0n;
  return { maxBytes, stateBytes, freeBytes: Math.max(0, maxBytes - stateBytes), isScarce, bytePrice };
}

/** At the switch to version 4, raises the new limit to four times the state, so that growth stays free at first. */
export function withInitialLimit(activated: Params, stateBytes: number): Params {
  const needed = Math.min(4 * stateBytes, LARGEST_STATE_BYTES);
  const isTooLow = Number(activated.get(MAX_STATE_BYTES) ?? needed) < needed;
  return isTooLow ? new Map(activated).set(MAX_STATE_BYTES, String(needed)) : activated;
}
