import type { Signal } from './abort.ts';

export interface TransportRequest {
  readonly url: string;
  readonly method: 'GET' | 'POST';
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | string | null;
  /** Must end the request, and the reading of its response. */
  readonly signal: Signal;
  /** This request's own limit for its response, for a transport that buffers. */
  readonly maxBytes?: number | undefined;
}

export interface TransportResponse {
  readonly status: number;
  /** By lower-case name. Without them, the client cannot tell a node that is behind or on another network. */
  readonly headers?: Readonly<Record<string, string | readonly string[] | undefined>> | undefined;
  /** The library reads it to its end, or leaves the loop, which must release the connection. */
  readonly body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** Sends one HTTP request, and follows no redirect. The library adds timeouts, size limits and error codes. */
export type Transport = (request: TransportRequest) => Promise<TransportResponse>;

export const fetchTransport: Transport = async ({ url, method, headers, body, signal }) => {
  const response = await fetch(url, { method, headers, body: body as BodyInit | null, signal, redirect: 'manual' });
  const received: Record<string, string> = {};
  response.headers.forEach((value, name) => {
    received[name] = value;
  });
  return { status: response.status, headers: received, body: response.body === null ? [] : chunksOf(response.body) };
};

/** Safari's streams are not iterable. */
async function* chunksOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}

/** Reads a whole body. Null if it is longer than `maxBytes`. */
export async function readBody({ body }: TransportResponse, maxBytes: number): Promise<Uint8Array | null> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > maxBytes) return null;
    chunks.push(chunk);
  }
  const whole = new Uint8Array(bytes);
  let offset = 0;
  for (const chunk of chunks) {
    whole.set(chunk, offset);
    offset += chunk.length;
  }
  return whole;
}

export function headerOf({ headers }: TransportResponse, name: string): string | undefined {
  return headers?.[name]?.toString();
}

/** One URL, several in order of preference, or a function that returns the current ones before every request. */
export type NodeUrls = string | readonly string[] | (() => string | readonly string[]);

/** What a response says about the node that gave it. A proxy or a `transport` may drop all of it. */
export interface NodePosition {
  readonly network?: string | undefined;
  readonly height?: number | undefined;
  readonly paramsHeight?: number | undefined;
  readonly isSyncing?: boolean | undefined;
}

/** What the responses so far have shown of the chain. */
export interface ObservedChain {
  /** The network that was configured, or else the one that the nodes name. */
  readonly network: string | undefined;
  readonly height: number;
  /** The time since a node reported that height. Infinity if none has, or if it was syncing. */
  readonly heightAgeMs: number;
  /** The latest block that changed a parameter, if a node has named one. */
  readonly paramsHeight?: number | undefined;
  /** How often the client has followed a node to a lower height or another network. */
  readonly resets: number;
}
