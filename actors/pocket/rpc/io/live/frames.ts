import type { LiveEvent } from '#api/routes/events.ts';
import type { Serializable } from '../../core/json.ts';
import { toJson } from '../../core/json.ts';

/** The transport of events: WebSocket frames or server-sent events. */
export type Transport = 'ws' | 'sse';

/** The first byte of an unfragmented WebSocket text frame. */
const WHOLE_TEXT = 0x81;
/** Lengths from this value up are encoded in two extra bytes, or in eight if two are not enough. */
const SHORT = 126;
const MEDIUM = 127;

/** Encodes an event. Server frames are not masked, so all clients can share the same bytes. */
export function encodeEvent(transport: Transport, event: Serializable<LiveEvent>): Buffer {
  const json = toJson(event);
  if (transport === 'sse') {
    const id = event.event === 'block' ? idLine(event.height) : '';
    return Buffer.from(`${id}event: ${event.event}\ndata: ${json}\n\n`);
  }
  const text = Buffer.from(json);
  return Buffer.concat([headOf(text.length), text]);
}

/** Sets the height at which an EventSource resumes, without dispatching an event. */
export function encodeEventId(height: bigint | number): Buffer {
  return Buffer.from(`${idLine(height)}\n`);
}

function idLine(height: bigint | number): string {
  return `id: ${height}\n`;
}

function headOf(length: number): Buffer {
  if (length < SHORT) return Buffer.from([WHOLE_TEXT, length]);
  const head = Buffer.alloc(length < 1 << 16 ? 4 : 10);
  head[0] = WHOLE_TEXT;
  head[1] = head.length === 4 ? SHORT : MEDIUM;
  if (head.length === 4) head.writeUInt16BE(length, 2);
  else head.writeBigUInt64BE(BigInt(length), 2);
  return head;
}
