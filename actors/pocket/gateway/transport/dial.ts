import type { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import {
  CLOSE_REASONS_HEADER,
  MAX_ANSWER_HEADER,
  MAX_FRAME_BYTES,
  RELAYS_PATH,
  SUBPROTOCOL,
} from '#actors/pocket/relay/wire/frames.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { type AddressGuard, openSocket } from '#runtime/io/http/connector.ts';
import { CHANNEL_OPTIONS } from '#runtime/io/http/frame-channel.ts';
import type { TransportOptions } from './options.ts';

/** A servicer or proxy that does not answer the upgrade within this time is reached with POST. */
const HANDSHAKE_TIMEOUT_MS = 3_000;

/**
 * Opens the WebSocket of a servicer. Returns `refused` if the server does not accept one, and `reset` if it closed the
 * connection instead of answering, as a server does that is dying or full.
 * @param adopt called as soon as the socket is open, before it can emit an event
 * @throws HTTP_UNREACHABLE, HTTP_ADDRESS_BLOCKED
 */
export async function dialServicer<T>(
  url: URL,
  { guard, config }: Pick<TransportOptions, 'guard' | 'config'>,
  adopt: (webSocket: WebSocket, socket: Duplex) => T,
): Promise<T | 'refused' | 'reset'> {
  const socket = await connect(url, guard);
  return new Promise((resolve) => {
    const webSocket = new WebSocket(url.origin + url.pathname.replace(/\/+$/, '') + RELAYS_PATH, SUBPROTOCOL, {
      ...CHANNEL_OPTIONS,
      maxPayload: MAX_FRAME_BYTES,
      followRedirects: false,
      headers: { [MAX_ANSWER_HEADER]: String(config.max_answer_bytes), [CLOSE_REASONS_HEADER]: '1' },
      // The handshake uses the connection that the guard has allowed, and opens no other.
      createConnection: (() => socket) as never,
    });
    const giveUp = (error?: Error): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(hasCode(error, 'ECONNRESET') || hasCode(error, 'EPIPE') ? 'reset' : 'refused');
    };
    const timer = setTimeout(giveUp, HANDSHAKE_TIMEOUT_MS);
    webSocket.on('error', giveUp);
    webSocket.once('open', () => {
      clearTimeout(timer);
      resolve(adopt(webSocket.off('error', giveUp), socket));
    });
  });
}

async function connect(url: URL, guard: AddressGuard): Promise<Duplex> {
  try {
    return await openSocket(url, { guard });
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    throw new CodedError(code === 'HTTP_ADDRESS_BLOCKED' ? code : 'HTTP_UNREACHABLE', message, { cause: code });
  }
}
