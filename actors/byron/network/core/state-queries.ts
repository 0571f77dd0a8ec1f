import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { list, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { protocolViolation } from '#actors/byron/peering/peer-errors.ts';
import type { LedgerView } from '#actors/byron/storage/protocol.ts';
import { toHex } from '#wasm/bytes.ts';
import { encodePoint, isOrigin } from './protocols/point.ts';
import { eraMismatch } from './protocols/transaction-encoding.ts';

const DAY_MS = 86_400_000;
const PICOSECONDS_PER_MS = 1_000_000_000n;
const NULL = Uint8Array.of(0xf6);
const UPDATE_STATE_QUERY = '00';
/** The N2C version that added the genesis window. Clients require the exact number of era parameters. */
const GENESIS_WINDOW_VERSION = 16;
/** Enough of an unknown query to identify it in the log. */
const SHOWN_BYTES = 32;

/** The time parameters of the genesis file. */
export interface SlotConfig {
  readonly startMs: number;
  readonly slotMs: number;
  /** The security parameter. An epoch has 10k slots. */
  readonly k: number;
}

/**
 * Answers a local state query. Byron has no balance query, so wallets follow the chain.
 * @param version the negotiated N2C version
 * @throws PEER_PROTOCOL for an unknown query, because the mini-protocol has no message to refuse one
 */
export function answerQuery(query: Uint8Array, view: LedgerView, calendar: SlotConfig, version: number): Uint8Array {
  const reader = new CborReader(query);
  const length = reader.array();
  const kind = reader.small();
  if (length === 1 && kind === 1) return systemStart(calendar);
  if (length === 1 && kind === 2)
    return isOrigin(view.point) ? record(uint(0)) : record(uint(1), uint(view.blockNumber));
  if (length === 1 && kind === 3) return encodePoint(view.point);
  const result = length === 2 && kind === 0 ? answerBlockQuery(reader, view, calendar, version) : undefined;
  if (result !== undefined) return result;
  throw protocolViolation(
    `a state query that the Byron era does not support: ${toHex(query.subarray(0, SHOWN_BYTES))}`,
  );
}

/** Returns undefined for an unknown query. */
function answerBlockQuery(
  reader: CborReader,
  view: LedgerView,
  calendar: SlotConfig,
  version: number,
): Uint8Array | undefined {
  reader.array();
  const kind = reader.small();
  reader.array();
  const value = reader.small();
  // [0, [era, query]]: a ledger query, which is answered only in the current era.
  if (kind === 0 && value > 0) return eraMismatch({ era: value });
  if (kind === 0 && toHex(reader.value()) === UPDATE_STATE_QUERY) return record(view.updateState);
  // [1, [0], era]: the start of an era, which is empty if it has not begun.
  if (kind === 1 && value === 0) return reader.small() === 0 ? record(byronStart()) : record();
  // [2, [0]]: the era history. [2, [1]]: the current era.
  if (kind === 2 && value === 0) return eraHistory(calendar, version);
  if (kind === 2 && value === 1) return uint(0);
  return undefined;
}

/** Relative time, slot and epoch. */
function byronStart(): Uint8Array {
  return record(uint(0), uint(0), uint(0));
}

/** Year, day of the year, and time of the day. */
function systemStart({ startMs }: SlotConfig): Uint8Array {
  const year = new Date(startMs).getUTCFullYear();
  const day = Math.floor((startMs - Date.UTC(year, 0)) / DAY_MS) + 1;
  return record(uint(year), uint(day), uint(BigInt(startMs % DAY_MS) * PICOSECONDS_PER_MS));
}

/** A single unbounded era: its start, epoch size, slot length, safe zone and genesis window. */
function eraHistory({ slotMs, k }: SlotConfig, version: number): Uint8Array {
  const safeZone = record(uint(0), uint(2 * k), record(uint(0)));
  const genesisWindow = version < GENESIS_WINDOW_VERSION ? [] : [uint(2 * k)];
  return list(record(byronStart(), NULL, record(uint(10 * k), uint(slotMs), safeZone, ...genesisWindow)));
}
