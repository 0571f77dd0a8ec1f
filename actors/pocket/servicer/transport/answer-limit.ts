import type { IncomingMessage } from 'node:http';
import { MAX_ANSWER_HEADER } from '#actors/pocket/relay/wire/frames.ts';

/** Gateways that do not state a limit accept 64 MiB by default, including up to 4 KiB of framing. */
const DEFAULT_BYTES = 64 * 2 ** 20 - 4_096;
const MAX_BYTES = 256 * 2 ** 20;

/** The size that a gateway accepts for one answer on a WebSocket, or for all answers of a POST request. */
export function readAnswerLimit({ headers }: IncomingMessage): number {
  const stated = Number(headers[MAX_ANSWER_HEADER]);
  return stated > 0 ? Math.min(stated, MAX_BYTES) : DEFAULT_BYTES;
}
