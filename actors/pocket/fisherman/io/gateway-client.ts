import type { Session, SessionServicer } from '#actors/pocket/relay/chain/session-api.ts';
import { decodeText, isObject, parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { decodeCountedRelay, verifyRecord } from '#chain/relays/counted-relay.ts';
import { decodeRelayMeta } from '#chain/relays/relay.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type HttpCallResult, HttpClient } from '#runtime/io/http/client.ts';
import type { GatewayEntry } from '../config.ts';
import type { Reply } from '../core/round.ts';
import type { SampleRequest } from '../core/samplers.ts';

/** A round asks all servicers at once, and a wait for a connection would count as their latency. */
const CONNECTIONS = 1_024;
const MAX_ANSWER_BYTES = 2 ** 20;
/** The failures of GATEWAY_NO_ANSWER that are the servicer's, unlike a session change or a spent allowance. */
const SERVICER_FAILURES: ReadonlySet<string> = new Set([
  'HTTP_UNREACHABLE',
  'HTTP_TIMEOUT',
  'HTTP_BROKEN',
  'RELAY_ANSWER_INVALID',
  'RELAY_BUSY',
  'RELAY_BACKEND_DOWN',
  'RELAY_BACKEND_TIMEOUT',
]);

const OTHER_SESSION = 'the gateway is in another session';
/** The reasons of an `unknown` reply that follow from a session change, which each process sees at its own time. */
export const SESSION_CHANGE_REASONS: ReadonlySet<string> = new Set([
  OTHER_SESSION,
  'GATEWAY_SERVICER_UNKNOWN',
  'GATEWAY_NO_SESSION',
  'RELAY_SESSION_OVER',
  'RELAY_SESSION_UNKNOWN',
]);

export interface SampleTarget {
  readonly session: Session;
  readonly service: string;
  readonly servicer: SessionServicer;
}

/** Sends requests to single servicers through an application's gateway. */
export class GatewayClient {
  readonly #http: HttpClient;
  readonly #apiKey: string;
  readonly #clock: Clock;

  constructor({ url, api_key }: GatewayEntry, clock: Clock) {
    this.#http = new HttpClient(url, { connections: CONNECTIONS, maxBytes: MAX_ANSWER_BYTES });
    this.#apiKey = api_key;
    this.#clock = clock;
  }

  /** Never rejects. */
  async ask(target: SampleTarget, { path, body }: SampleRequest, timeoutMs: number): Promise<Reply> {
    const begunMs = this.#clock.monotonicMs();
    try {
      const response = await this.#http.call({
        method: body === null ? 'GET' : 'POST',
        path: `/v1/${target.service}${path}`,
        headers: [
          'relay-servicer',
          toHex(target.servicer.address),
          ...(this.#apiKey === '' ? [] : ['x-api-key', this.#apiKey]),
          ...(body === null ? [] : ['content-type', 'application/json']),
        ],
        body: body === null ? null : Buffer.from(body),
        timeoutMs,
      });
      const latencyMs = this.#clock.monotonicMs() - begunMs;
      const header = response.headers['relay-record'];
      if (typeof header !== 'string') return readFailure(response);
      const record = Buffer.from(header, 'base64');
      const { sessionId } = decodeRelayMeta(decodeCountedRelay(record).meta);
      requireProvable(record, sessionId, target);
      if (!equalBytes(sessionId, target.session.session_id)) return { kind: 'unknown', reason: OTHER_SESSION };
      return { kind: 'answered', status: response.status, text: decodeText(response.body), record, latencyMs };
    } catch (error) {
      return { kind: 'unknown', reason: toErrorRecord(error).code };
    }
  }

  close(): Promise<void> {
    return this.#http.close();
  }
}

/**
 * Checks a record as the chain checks a proof for that session: an invalid one would get the fisherman fined.
 * @throws RELAY_*
 */
function requireProvable(record: Uint8Array, sessionId: Uint8Array, { session, servicer }: SampleTarget): void {
  verifyRecord(record, {
    sessionId,
    servicer: servicer.public_key,
    signers: [session.application.address, ...session.application.gateways],
    minUnits: 1n,
    target: null,
    secret: new Uint8Array(),
  });
}

/** A response without a record comes from the gateway itself, or from a proxy in front of it. */
function readFailure({ status, body }: HttpCallResult): Reply {
  const json = parseJson(decodeText(body));
  const { code, message } = isObject(json) ? json : { code: undefined, message: undefined };
  if (typeof code !== 'string' || !/^GATEWAY_[A-Z_]{1,40}$/.test(code)) {
    return { kind: 'unknown', reason: `status ${status} without relay-record` };
  }
  const failure = code === 'GATEWAY_NO_ANSWER' ? /Last failure: ([A-Z_]{1,40})/.exec(`${message}`)?.[1] : undefined;
  return SERVICER_FAILURES.has(failure ?? '') ? { kind: 'unanswered' } : { kind: 'unknown', reason: failure ?? code };
}
