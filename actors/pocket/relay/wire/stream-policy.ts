import { parseRpcBody } from './json-rpc.ts';
import { decodeText, parseJson } from './json-text.ts';
import { INTERVAL_BYTES } from './stream-intervals.ts';

/**
 * Decides which responses are streamed. A whole response is better where it is possible: it costs one relay, and the
 * gateway can verify, repeat and cache it. docs/reference/gateway.md#streams has the rules.
 */

const STREAM_TYPE =
  /^\s*(?:text\/event-stream|application\/(?:(?:x-)?(?:ndjson|jsonl|jsonlines)|json-seq|stream\+json))\s*(?:;|$)/i;
/** The time that a large response has to finish. As a stream it would cost more than one relay. */
const BULK_WAIT_MS = 2_000;

/** A response of unknown length that has not ended soon after its head. */
interface OpenResponse {
  readonly status: number;
  readonly openMs: number;
  readonly receivedBytes: number;
  readonly body: { bytes(): Uint8Array };
}

/** The options of an HTTP call whose response may be a stream. The request is parsed only if the response is slow. */
export function streamPolicyFor(request: { readonly method: string; readonly body: Uint8Array | null }): {
  isStream?: typeof hasStreamType;
  becomesStream?: (response: OpenResponse) => boolean;
} {
  if (request.method === 'HEAD') return {};
  let isRpc: boolean | undefined;
  return {
    isStream: hasStreamType,
    becomesStream: ({ status, openMs, receivedBytes, body }) => {
      if (!canStream(status)) return false;
      const isSmall = receivedBytes < INTERVAL_BYTES;
      isRpc ??= isJsonRpc(request.body);
      // Nodes send long answers in chunks, and may pause between them. Only a second value shows a stream.
      if (isRpc) return isSmall && hasSecondValue(decodeText(body.bytes()));
      return isSmall || openMs >= BULK_WAIT_MS;
    },
  };
}

function isJsonRpc(body: Uint8Array | null): boolean {
  return body !== null && parseRpcBody(body).form === 'json-rpc';
}

function hasStreamType(status: number, headers: { readonly 'content-type'?: string | undefined }): boolean {
  return canStream(status) && STREAM_TYPE.test(String(headers['content-type']));
}

function canStream(status: number): boolean {
  return status < 300 && status !== 204;
}

/** @param text without surrounding whitespace */
function hasSecondValue(text: string): boolean {
  const end = text.indexOf('\n');
  return end > 0 && parseJson(text.slice(0, end)) !== undefined;
}
