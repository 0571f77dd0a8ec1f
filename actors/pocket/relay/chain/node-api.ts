import { readFileSync } from 'node:fs';
import { Connection } from '#api/client/connection.ts';
import type { PageOptions } from '#api/client/paging.ts';
import type { Transport } from '#api/client/transport.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { HttpClient } from '#runtime/io/http/client.ts';

/** Large enough for a session with a thousand servicers or a page of claims. */
const MAX_ANSWER_BYTES = 16 * 2 ** 20;
const CONNECTIONS = 4;
const TIMEOUT_MS = 10_000;
/** They take 0.6 s together. Every role also repeats its work at the next block. */
const RETRIES = 3;

/** For a query at a committed height. A node that lacks the block is behind, which says nothing about the state. */
export const PINNED: PageOptions = { isBehind: (result) => hasCode(result, 'BLOCK_NOT_FOUND'), maxPages: 1_000 };

export type Caller = Pick<Connection, 'call'>;

/** Where to find a node's API: its URLs, or else the file to which the node writes its URL when it starts listening. */
export interface NodeLocation {
  readonly url: string | readonly string[];
  readonly address_file: string;
}

/** A Connection over the actors' HTTP client, whose HTTP_* codes replace NODE_UNREACHABLE and NODE_TIMEOUT. */
export class NodeApi extends Connection {
  readonly close: () => Promise<void>;

  constructor({ url, address_file }: NodeLocation) {
    const clients = new Map<string, HttpClient>();
    let isClosed = false;
    const closeClients = async (): Promise<void> => {
      const closing = [...clients.values()].map((client) => client.close());
      clients.clear();
      await Promise.all(closing);
    };
    const transport: Transport = async ({ url: target, method, headers, body, signal, maxBytes }) => {
      if (isClosed) throw new CodedError('ABORTED', 'The connection to the node was closed.');
      const { origin, pathname, search } = new URL(target);
      if (!clients.has(origin)) {
        // A restarted node may use another port.
        if (url.length === 0) void closeClients();
        clients.set(origin, new HttpClient(origin, { connections: CONNECTIONS, maxBytes: MAX_ANSWER_BYTES }));
      }
      const response = await clients.get(origin)!.call({
        method,
        path: pathname + search,
        headers: Object.entries(headers).flat(),
        body: body === null ? null : Buffer.from(body),
        timeoutMs: TIMEOUT_MS,
        signal,
        maxBytes,
      });
      return { ...response, body: [response.body] };
    };
    const urls = url.length > 0 ? url : () => readAddress(address_file);
    // The transport's timeout comes first, because its error tells whether the request was sent.
    super(urls, { transport, retries: RETRIES, timeoutMs: 2 * TIMEOUT_MS, maxBytes: MAX_ANSWER_BYTES });
    this.close = () => {
      isClosed = true;
      return closeClients();
    };
  }
}

/** Converts a response. The route's schema checks only types, and the node may be untrusted. @throws NODE_ANSWER */
export function convertAnswer<T>(what: string, convert: () => T): T {
  try {
    return convert();
  } catch (cause) {
    throw new CodedError('NODE_ANSWER', `The node's response has malformed values in its ${what}.`, {}, { cause });
  }
}

function readAddress(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    throw new CodedError('HTTP_UNREACHABLE', `The node is not listening yet: ${file} does not exist.`, { file });
  }
}
