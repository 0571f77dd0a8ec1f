import type { DescMessage, MessageInitShape } from '@bufbuild/protobuf';
import { sharedBytes } from './shared-bytes.ts';
import { type WireField, type WireLayout, wireLayout } from './wire-layout.ts';

/** Thrown and caught here only, so it needs no stack. */
const GIVE_UP = Symbol('not written');

/** Longer messages are blocks and snapshots: the general encoder writes them. */
const ROOM_BYTES = 65_536;
const room = new Uint8Array(ROOM_BYTES);

/** The largest integer that a number holds exactly. */
const MAX_EXACT = BigInt(Number.MAX_SAFE_INTEGER);
/** The only negative number in use: a height that an actor does not have. */
const MINUS_ONE = Uint8Array.of(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1);

/**
 * Writes the canonical encoding many times faster than the general encoder. Returns null for what that encoder must
 * handle or reject: long messages, non-ASCII strings, fields outside WireKind, and values out of range.
 */
export function writeCanonical<D extends DescMessage>(schema: D, init: MessageInitShape<D>): Uint8Array | null {
  const layout = wireLayout(schema);
  if (!layout) return null;
  try {
    const start = writeMessage(layout, init as Readonly<Record<string, unknown>>, ROOM_BYTES);
    return copyFrom(start);
  } catch (error) {
    if (error === GIVE_UP) return null;
    throw error;
  }
}

function copyFrom(start: number): Uint8Array {
  const copy = sharedBytes(ROOM_BYTES - start);
  copy.set(room.subarray(start));
  return copy;
}

/**
 * Writes backwards, because a length precedes the data that it measures. Each function writes data that ends at `end`
 * and returns its start.
 */
function writeMessage(layout: WireLayout, message: Readonly<Record<string, unknown>>, end: number): number {
  let at = end;
  for (let i = layout.fields.length - 1; i >= 0; i--) {
    const field = layout.fields[i]!;
    const value = field.oneof === null ? message[field.name] : caseOf(message[field.oneof], field.name);
    if (value === undefined || value === null) continue;
    if (!field.isList) {
      if (!isDefault(value)) at = writeField(field, value, at);
    } else if (Array.isArray(value)) {
      for (let j = value.length - 1; j >= 0; j--) at = writeField(field, value[j], at);
    } else {
      throw GIVE_UP;
    }
  }
  return at;
}

/** The value of a `oneof` if it has this case. */
function caseOf(oneof: unknown, name: string): unknown {
  const chosen = oneof as { readonly case?: string; readonly value?: unknown } | undefined;
  return chosen?.case === name ? chosen.value : undefined;
}

function isDefault(value: unknown): boolean {
  if (typeof value === 'object') return value instanceof Uint8Array && value.length === 0;
  return value === 0 || value === 0n || value === '' || value === false;
}

function writeField(field: WireField, value: unknown, end: number): number {
  const at = writeValue(field, value, end) - 1;
  if (at < 0) throw GIVE_UP;
  room[at] = field.tag;
  return at;
}

function writeValue({ kind, layout }: WireField, value: unknown, end: number): number {
  switch (kind) {
    case 'bool':
      if (value !== true) throw GIVE_UP;
      return writeNumber(1, 1, end);
    case 'uint32':
    case 'int32':
      if (typeof value !== 'number' || !Number.isInteger(value)) throw GIVE_UP;
      return writeNumber(value, kind === 'int32' ? 0x7fff_ffff : 0xffff_ffff, end);
    case 'uint64':
    case 'int64':
      if (kind === 'int64' && value === -1n) return writeBytes(MINUS_ONE, end);
      if (typeof value !== 'bigint' || value > MAX_EXACT) throw GIVE_UP;
      return writeNumber(Number(value), Number.MAX_SAFE_INTEGER, end);
    case 'message':
      if (typeof value !== 'object' || layout === null) throw GIVE_UP;
      return writeLength(writeMessage(layout, value as Readonly<Record<string, unknown>>, end), end);
    case 'string':
      if (typeof value !== 'string') throw GIVE_UP;
      return writeLength(writeText(value, end), end);
    case 'bytes':
      if (!(value instanceof Uint8Array)) throw GIVE_UP;
      return writeLength(writeBytes(value, end), end);
  }
}

function writeBytes(bytes: Uint8Array, end: number): number {
  const at = end - bytes.length;
  if (at < 0) throw GIVE_UP;
  room.set(bytes, at);
  return at;
}

function writeText(text: string, end: number): number {
  const at = end - text.length;
  if (at < 0) throw GIVE_UP;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) throw GIVE_UP;
    room[at + i] = code;
  }
  return at;
}

/** Writes the length of the range from `start` to `end` in front of it. */
function writeLength(start: number, end: number): number {
  return writeNumber(end - start, ROOM_BYTES, start);
}

/** Seven bits a byte, the lowest first. */
function writeNumber(value: number, max: number, end: number): number {
  if (value < 0 || value > max) throw GIVE_UP;
  let at = end - 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) at--;
  if (at < 0) throw GIVE_UP;
  let rest = value;
  for (let i = at; i < end - 1; i++) {
    room[i] = (rest % 128) | 0x80;
    rest = Math.floor(rest / 128);
  }
  room[end - 1] = rest;
  return at;
}
