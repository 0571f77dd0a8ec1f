import { HEIGHT_HEADER, NETWORK_HEADER } from '../../routes/route.ts';
import { fetchTransport, readBody, type Transport, type TransportRequest } from '../transport.ts';

/** A response. Undefined drops the connection. */
export type Scripted =
  | undefined
  | {
      readonly status?: number;
      readonly headers?: Record<string, string>;
      readonly json?: unknown;
      /** The body, in place of `json`. */
      readonly parts?: Iterable<string> | AsyncIterable<string>;
      /** True if the body stays open after its parts. */
      readonly hangs?: boolean;
    };

export interface ScriptedRequest extends Pick<TransportRequest, 'headers' | 'signal'> {
  readonly url: URL;
  readonly body: Record<string, unknown> | null;
}

/** A transport that opens no socket. */
export function scriptedTransport(respond: (request: ScriptedRequest) => Scripted): Transport {
  return async ({ url, body, headers, signal }) => {
    const response = respond({ url: new URL(url), body: JSON.parse(String(body)), headers, signal });
    if (response === undefined) throw new Error('socket hang up');
    const { status = 200, json, parts = [JSON.stringify(json)], hangs } = response;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for await (const part of parts) yield Buffer.from(part);
      if (hangs && !signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
      signal.throwIfAborted();
    }
    return { status, headers: response.headers, body: chunks() };
  };
}

/** The response of /v1/query/height from a node of this version. */
export function atHeight(height: number, network = 'test'): Scripted & object {
  return { headers: { [HEIGHT_HEADER]: String(height), [NETWORK_HEADER]: network }, json: { height } };
}

/** Real requests, as through a proxy that edits the JSON responses of one path. */
export function fetchTransportWith<Json>(path: string, edit: (json: Json) => Json): Transport {
  return async (request) => {
    const response = await fetchTransport(request);
    if (!request.url.endsWith(path)) return response;
    const json = JSON.parse(Buffer.from((await readBody(response, Number.POSITIVE_INFINITY))!).toString());
    return { ...response, body: [Buffer.from(JSON.stringify(edit(json)))] };
  };
}
