import { CborReader } from '../../chain/cbor-reader.ts';
import { list, record, uint } from '../../chain/cbor-writer.ts';
import type { Tip } from '../../storage/protocol.ts';
import { protocolViolation } from './peer-errors.ts';
import { encodePoint, isOrigin } from './protocols/point.ts';
import { eraMismatch } from './protocols/transaction-encoding.ts';

const DAY_MS = 86_400_000;
const PICOSECONDS_PER_MS = 1_000_000_000n;
const NULL = Uint8Array.of(0xf6);

/** The time parameters of the genesis file. */
export interface SlotConfig {
  readonly startMs: number;
  readonly slotMs: number;
  /** The security parameter. An epoch has 10k slots. */
  readonly k: number;
}

/** Answers a local state query. Byron has no balance query, so wallets follow the chain. @throws PEER_PROTOCOL */
export function answerQuery(query: Uint8Array, tip: Tip, calendar: SlotConfig): Uint8Array {
  const reader = new CborReader(query);
  const length = reader.array();
  const kind = reader.small();
  if (length === 1 && kind === 1) return systemStart(calendar);
  if (length === 1 && kind === 2) return isOrigin(tip.point) ? record(uint(0)) : record(uint(1), uint(tip.blockNumber));
  if (length === 1 && kind === 3) return encodePoint(tip.point);
  if (length === 2 && kind === 0) return answerBlockQuery(reader, calendar);
  throw unknown();
}

/** A ledger query, possibly for another era, or a hard fork query. */
function answerBlockQuery(reader: CborReader, calendar: SlotConfig): Uint8Array {
  reader.record(2);
  const kind = reader.small();
  reader.array();
  const value = reader.small();
  if (kind === 0 && value > 0) return eraMismatch({ era: value });
  if (kind === 2 && value === 0) return eraHistory(calendar);
  if (kind === 2 && value === 1) return uint(0);
  throw unknown();
}

/** Year, day of the year, and time of the day. */
function systemStart({ startMs }: SlotConfig): Uint8Array {
  const year = new Date(startMs).getUTCFullYear();
  const day = Math.floor((startMs - Date.UTC(year, 0)) / DAY_MS) + 1;
  return record(uint(year), uint(day), uint(BigInt(startMs % DAY_MS) * PICOSECONDS_PER_MS));
}

/** A single unbounded era: its start, epoch size, slot length and safe zone. */
function eraHistory({ slotMs, k }: SlotConfig): Uint8Array {
  const begin = record(uint(0), uint(0), uint(0));
  const certain = record(uint(0), uint(2 * k), record(uint(0)));
  const parameters = record(uint(10 * k), uint(slotMs), certain, uint(2 * k));
  return list(record(begin, NULL, parameters));
}

function unknown(): Error {
  return protocolViolation('a query that the Byron era does not support');
}
