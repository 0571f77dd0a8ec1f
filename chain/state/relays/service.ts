import { sha3_256 } from '#wasm/hash/hash.ts';
import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { formatAmount, parseAmount } from '../../encoding/amounts.ts';
import {
  decodeCanonical,
  defineFormat,
  encodeCanonical,
  ensure,
  isUint64,
  nullIfEmpty,
} from '../../encoding/canonical.ts';
import { equalBytes } from '../../encoding/hex.ts';
import { HASH_BYTES, MAX_VALUE_BYTES } from '../../encoding/sizes.ts';
import { hasControlCharacter, SERVICE_ID } from '../../encoding/text.ts';
import { ServiceSchema, ServiceTermSchema, type ServiceTerm as WireTerm } from '../../gen/state_pb.ts';
import { copyPrices, DEFAULT_PRICES, findPricesProblem, type Prices } from '../../pricing/price.ts';

const MAX_NAME_CHARACTERS = 64;
export const SERVICE_NAME_FIX = `a service name is 1 to ${MAX_NAME_CHARACTERS} characters, without control characters`;

/** The prices and the difficulty that apply to a session. */
export interface ServiceSettings extends Prices {
  /** 32 bytes: a relay counts if its digest is below it. Null if every relay counts. */
  readonly target: Uint8Array | null;
}

/** A service's earlier settings, kept for open sessions after it has changed. */
interface ServiceTerm extends ServiceSettings {
  /** The start height of the last session that this term applies to. */
  readonly until: bigint;
}

/** A service that someone has added, or one without an owner for which relays were paid recently. */
export interface Service {
  /** Four letters or digits. */
  readonly id: string;
  /** Empty if it has no owner. */
  readonly name: string;
  /** 20 bytes, or null if nobody has added the service. */
  readonly owner: Uint8Array | null;
  /** The settings of the next session. */
  readonly now: ServiceSettings;
  /** By ascending session. */
  readonly terms: readonly ServiceTerm[];
  /** The moving average of the relays paid per session. */
  readonly average: bigint;
  /** uPOKT paid since the session began. From protocol version 4 on, counted at this session's price. */
  readonly paid: bigint;
}

const SERVICE = defineFormat(ServiceSchema, 'service', 'STATE', MAX_VALUE_BYTES);

/** What applies to an ID that is not in the state: one unit per call, every relay counts, and no owner. */
export function defaultService(id: string): Service {
  return { id, name: '', owner: null, now: { ...DEFAULT_PRICES, target: null }, terms: [], average: 0n, paid: 0n };
}

/** The service's settings at the start of a session. @param session the session's start height */
export function settingsAt(service: Service, session: bigint): ServiceSettings {
  return service.terms.find(({ until }) => until >= session) ?? service.now;
}

export function isSameSettings(a: ServiceSettings, b: ServiceSettings): boolean {
  const encode = (settings: ServiceSettings): Uint8Array => encodeCanonical(ServiceTermSchema, writeSettings(settings));
  return equalBytes(encode(a), encode(b));
}

/** True if the first block of the next session must update the service. All others are left alone. */
export function needsRetarget({ owner, now, paid }: Service): boolean {
  return paid > 0n || now.target !== null || owner === null;
}

export function isServiceName(name: string): boolean {
  // Protobuf decoders drop a leading byte order mark, so such a name would not be read back.
  return (
    /^[^\ufeff]/.test(name) &&
    [...name].length <= MAX_NAME_CHARACTERS &&
    !hasControlCharacter(name) &&
    name.isWellFormed()
  );
}

/** The key of a service in its trie. */
export function serviceKey(id: string): Uint8Array {
  return sha3_256(new TextEncoder().encode(id));
}

/** The value of a service in its trie. @throws STATE_MALFORMED, AMOUNT_INVALID */
export function encodeService(service: Service): Uint8Array {
  check(service);
  const { id, name, owner, now, terms, average, paid } = service;
  return encodeCanonical(ServiceSchema, {
    id,
    name,
    average,
    owner: owner ?? new Uint8Array(),
    now: writeSettings(now),
    terms: terms.map((term) => ({ until: term.until, ...writeSettings(term) })),
    paid: formatAmount(paid),
  });
}

/** Reads what encodeService wrote. @throws STATE_*, AMOUNT_INVALID */
export function decodeService(bytes: Uint8Array): Service {
  const { id, name, owner, now, terms, average, paid } = decodeCanonical(SERVICE, bytes);
  ensure(now?.until === 0n, 'STATE', 'now', 'must be set, without a height');
  const service = {
    id,
    name,
    average,
    owner: nullIfEmpty(owner),
    now: readSettings(now),
    terms: terms.map((term) => ({ until: term.until, ...readSettings(term) })),
    paid: parseAmount(paid),
  };
  check(service);
  return service;
}

function writeSettings(settings: ServiceSettings) {
  return { ...copyPrices(settings), target: settings.target ?? new Uint8Array() };
}

function readSettings(wire: WireTerm): ServiceSettings {
  return { ...copyPrices(wire), target: nullIfEmpty(wire.target) };
}

function check({ id, name, owner, now, terms, average }: Service): void {
  ensure(SERVICE_ID.test(id), 'STATE', 'id', 'must be four letters or digits');
  ensure(owner === null ? name === '' : isServiceName(name), 'STATE', 'name', SERVICE_NAME_FIX);
  ensure(owner === null || owner.length === ADDRESS_BYTES, 'STATE', 'owner', 'must be 20 bytes or empty');
  ensure(isUint64(average), 'STATE', 'average', 'must be from 0 to 2^64 - 1');
  const isSorted = terms.every(({ until }, i) => isUint64(until) && (i === 0 || terms[i - 1]!.until < until));
  ensure(isSorted, 'STATE', 'terms', 'must be sorted by session');
  for (const { target, ...prices } of [now, ...terms]) {
    const problem = findPricesProblem(prices);
    ensure(problem === null, 'STATE', 'prices', problem ?? '');
    const isTarget = target === null || (target.length === HASH_BYTES && target.some((byte) => byte !== 0));
    ensure(isTarget, 'STATE', 'target', 'must be a positive number of 32 bytes, or empty');
  }
}
