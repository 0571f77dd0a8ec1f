import { parseServiceUrl } from '#actors/pocket/gateway/core/service-url.ts';
import { RELAYS_PATH } from '#actors/pocket/relay/wire/frames.ts';
import { filterResponseHeaders, findRequestProblem } from '#actors/pocket/relay/wire/http-policy.ts';
import { type Abortable, Deadline } from '#api/client/abort.ts';
import { checkTimeout } from '#api/client/errors.ts';
import { fetchTransport, readBody, type Transport } from '#api/client/transport.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { countComputeUnits } from '#chain/pricing/price.ts';
import { batchSignBytes, verifyBatch } from '#chain/relays/batch-signature.ts';
import {
  ANSWER,
  decodeHttpResponse,
  decodeRelayAnswers,
  encodeHttpRequest,
  encodeRelayBatch,
  encodeRelayMeta,
  encodeRelayResult,
  type HttpHeader,
  type HttpRequest,
  type HttpResponse,
  NONCE_BYTES,
} from '#chain/relays/relay.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { isPublicAddress } from '#runtime/formats/ip-address.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { type Hex, toBytes } from './arguments.ts';
import type { QueryClient } from './queries/query-client.ts';
import type { Actor, Session } from './queries/types.ts';
import { addressOfKey, type Signer } from './signer.ts';

/** The limits that a gateway has by default. */
export const RELAY_TIMEOUT_MS = 30_000;
export const MAX_ANSWER_BYTES = 64 * 2 ** 20;
const MAX_COMPUTE_UNITS = 10_000;
/** Each request carries one batch. */
const BATCH_ID = 1n;

/** An HTTP request for the backend of a service. */
export interface RelayRequest {
  /** The service ID: four letters or digits. */
  readonly service: string;
  /** Default: POST if there is a body, otherwise GET. */
  readonly method?: string | undefined;
  /** Includes the query. Default: `/`. */
  readonly path?: string | undefined;
  /** Default: `content-type: application/json` if there is a body. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | undefined;
}

export interface RelayOptions extends Abortable {
  /** The application that pays, if the signer is a gateway that it has delegated to. Default: the signer. */
  readonly application?: Hex | undefined;
  /** Default: a random servicer of the session. */
  readonly servicer?: Hex | undefined;
  /** A session from `session()`, which saves a request to the node. */
  readonly session?: Session | undefined;
  /** The time for the servicer's response. Default: 30 s. */
  readonly timeoutMs?: number | undefined;
  /** The most that the request may cost, at the owner's prices as the node reports them. Default: 10,000. */
  readonly maxComputeUnits?: bigint | number | undefined;
  /** Allows a servicer at a private IP address or `localhost`. Default: only if the node has such an address. */
  readonly allowPrivate?: boolean | undefined;
  /** Sends the request to the servicer. Default: `fetch`. */
  readonly transport?: Transport | undefined;
}

/** The backend's response, which the servicer has signed. */
export interface RelayResponse {
  /** The servicer's address. */
  readonly servicer: string;
  readonly sessionHeight: bigint;
  readonly status: number;
  readonly headers: readonly HttpHeader[];
  readonly body: Uint8Array;
  /** The body as UTF-8. */
  text(): string;
}

/**
 * Sends one relay to a servicer and verifies its signature. It never retries, because the backend may have executed the
 * request.
 * @throws RELAY_REFUSED, whose `data.reason` is the code of the cause; RELAY_SERVICER_UNKNOWN; RELAY_PRICE_TOO_HIGH;
 * the errors of `session`
 */
export async function sendRelay(
  node: QueryClient,
  signer: Signer,
  { service, ...fields }: RelayRequest,
  options: RelayOptions = {},
): Promise<RelayResponse> {
  const request = buildRequest(fields);
  const timeoutMs = checkTimeout('timeoutMs', options.timeoutMs ?? RELAY_TIMEOUT_MS);
  const application = options.application ?? addressOfKey(signer.publicKey);
  const session = options.session ?? (await node.session(application, service, { signal: options.signal }));
  const wanted = options.servicer === undefined ? null : await node.resolveAddress(options.servicer, options);
  const servicer = chooseServicer(session, wanted);
  const computeUnits = priceOf(request, session, options.maxComputeUnits);
  const { batch, meta } = await signRelay(signer, { session, service, servicer }, request, computeUnits);
  try {
    const allowPrivate = options.allowPrivate ?? node.url.split(', ').every((one) => isPrivate(new URL(one)));
    const answer = await post(targetOf(servicer, allowPrivate), batch, timeoutMs, options);
    const { status, headers, body } = verifyAnswer(answer, meta, servicer);
    return {
      servicer: servicer.address,
      sessionHeight: session.sessionHeight,
      status,
      headers: filterResponseHeaders(headers),
      body,
      text: () => new TextDecoder().decode(body),
    };
  } catch (cause) {
    if (hasCode(cause, 'ABORTED')) throw cause;
    const { code: reason, message } = toErrorRecord(cause);
    const problem = `The relay to ${servicer.address} at ${servicer.serviceUrl} failed: ${reason}`;
    const data = { reason, problem, servicer: servicer.address };
    throw new CodedError('RELAY_REFUSED', `${problem}. ${message}`, data, { cause });
  }
}

/** @throws ARGUMENT_INVALID for a request that servicers reject */
export function buildRequest({ method, path = '/', headers, body }: Omit<RelayRequest, 'service'>): HttpRequest {
  const named = headers ?? (body === undefined ? {} : { 'content-type': 'application/json' });
  const request = {
    method: method || (body === undefined ? 'GET' : 'POST'),
    path,
    headers: Object.entries(named).map(([name, value]) => ({ name: name.toLowerCase(), value })),
    body: body instanceof Uint8Array ? body : new TextEncoder().encode(body),
  };
  const isBodyValid = body === undefined || typeof body === 'string' || body instanceof Uint8Array;
  const problem = isBodyValid ? findRequestProblem(request) : 'body must be a string or a Uint8Array';
  if (problem !== null) throw new CodedError('ARGUMENT_INVALID', problem);
  return request;
}

function chooseServicer({ servicers }: Session, address: string | null): Actor {
  const candidates = servicers.filter((one) => address === null || one.address === address);
  const servicer = candidates[Math.floor(Math.random() * candidates.length)];
  if (servicer !== undefined) return servicer;
  const known = servicers.map((one) => one.address).join(', ');
  throw new CodedError('RELAY_SERVICER_UNKNOWN', `That servicer is not in the session. Use one of: ${known}`);
}

function priceOf({ body }: HttpRequest, { service }: Session, limit: bigint | number = MAX_COMPUTE_UNITS): bigint {
  const computeUnits = countComputeUnits(body, service);
  if (computeUnits <= limit) return computeUnits;
  const message = `The relay costs ${computeUnits} compute units, and the limit is ${limit}. To pay that, raise maxComputeUnits.`;
  throw new CodedError('RELAY_PRICE_TOO_HIGH', message, { computeUnits });
}

/** Returns the encoded RelayBatch, and the RelayMeta that its signature covers. */
async function signRelay(
  signer: Signer,
  { session, service, servicer }: { session: Session; service: string; servicer: Actor },
  request: HttpRequest,
  computeUnits: bigint,
): Promise<{ batch: Uint8Array; meta: Uint8Array }> {
  const payload = encodeHttpRequest(request);
  const nonce = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
  const parties = { servicer: fromHex(servicer.address), signer: signer.publicKey };
  const sessionId = fromHex(session.sessionId);
  const meta = encodeRelayMeta({ ...parties, sessionId, computeUnits, payloadHash: sha256(payload), nonce });
  const bytes = batchSignBytes('request', [meta]);
  const signature = await signer.sign(bytes, { kind: 'relay', service, request, computeUnits });
  const batch = encodeRelayBatch({
    ...parties,
    id: BATCH_ID,
    application: fromHex(session.application.address),
    service,
    sessionHeight: session.sessionHeight,
    signature: toBytes('the signature', signature),
    relays: [{ computeUnits, nonce, payload }],
  });
  return { batch, meta };
}

/** Anyone can stake any URL, so a public network must not lead the caller into its own network. */
function targetOf({ serviceUrl }: Actor, allowPrivate: boolean): string {
  const url = parseServiceUrl(serviceUrl);
  if (url === null) throw new CodedError('HTTP_UNREACHABLE', 'Its URL is invalid.');
  if (!allowPrivate && isPrivate(url))
    throw new CodedError('HTTP_ADDRESS_BLOCKED', 'Its address is not public. If you trust it, set allowPrivate.');
  return url.origin + url.pathname.replace(/\/+$/, '') + RELAYS_PATH;
}

/** Checks only the URL: `fetch` does not tell which address a name resolves to. */
function isPrivate({ hostname }: URL): boolean {
  const host = hostname.replace(/^\[|\]$|\.$/g, '');
  if (/^[\d.]+$|:/.test(host)) return !isPublicAddress(host);
  return /^[^.]+$|\.(?:localhost|local|internal|svc)$/.test(host);
}

/** It sets no header, so that a browser sends no preflight request. */
async function post(url: string, body: Uint8Array, timeoutMs: number, options: RelayOptions): Promise<Uint8Array> {
  const { transport = fetchTransport } = options;
  const deadline = new Deadline(options.signal);
  const { signal } = deadline;
  try {
    deadline.start(timeoutMs, () => new CodedError('HTTP_TIMEOUT', `No response within ${timeoutMs} ms.`));
    const response = await transport({ url, method: 'POST', headers: {}, body, signal });
    const answer = await readBody(response, MAX_ANSWER_BYTES);
    if (answer !== null) return answer;
    throw new CodedError('RELAY_ANSWER_TOO_LARGE', `The response exceeds ${MAX_ANSWER_BYTES} bytes.`);
  } catch (error) {
    if (signal.aborted) throw signal.reason;
    if (error instanceof CodedError) throw error;
    throw new CodedError('HTTP_BROKEN', 'The connection failed.', {}, { cause: error });
  } finally {
    deadline.release();
  }
}

function verifyAnswer(bytes: Uint8Array, meta: Uint8Array, { publicKey }: Actor): HttpResponse {
  const { answers, signature, error } = decodeRelayAnswers(bytes);
  if (error !== '') {
    const [, code = 'RELAY_REFUSED', message = ''] = /^([A-Z_]{1,64}): ?(.{0,500})/.exec(error) ?? [];
    throw new CodedError(code, message);
  }
  const { code, payload } = answers[0]!;
  const result = encodeRelayResult({ requestHash: sha256(meta), code, payloadHash: sha256(payload) });
  if (!verifyBatch('response', fromHex(publicKey), [result], signature))
    throw new CodedError('RELAY_ANSWER_INVALID', 'The servicer did not sign this response.');
  if (code === ANSWER.SERVED) return decodeHttpResponse(payload);
  const [name = 'REFUSED'] = Object.entries(ANSWER).find(([, known]) => known === code) ?? [];
  throw new CodedError(
    `RELAY_${name}`,
    code === ANSWER.BACKEND_TIMEOUT || code === ANSWER.ANSWER_TOO_LARGE
      ? "The response exceeded the servicer's limits. The backend may have executed the request."
      : 'The servicer did not serve it.',
  );
}
