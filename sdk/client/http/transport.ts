import type { Signal } from './abort.ts';

export interface TransportRequest {
  readonly url: string;
  readonly method: 'GET' | 'POST';
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array | string | null;
  /** Must end the request, and the reading of its response. */
  readonly signal: Signal;
}

export interface TransportResponse {
  readonly status: number;
  /** The library reads it to its end, or leaves the loop, which must release the connection. */
  readonly body: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** Sends one HTTP request, and follows no redirect. The library adds timeouts, size limits and error codes. */
export type Transport = (request: TransportRequest) => Promise<TransportResponse>;

export const fetchTransport: Transport = async ({ url, method, headers, body, signal }) => {
  const response = await fetch(url, { method, headers, body: body as BodyInit | null, signal, redirect: 'manual' });
  return { status: response.status, body: response.body === null ? [] : chunksOf(response.body) };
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
  return Buffer.concat(chunks);
}
