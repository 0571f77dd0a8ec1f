import { addAbortSignal, type Readable } from 'node:stream';
import { fromHex, toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { findRequestProblem } from '../../actors/pocket/chain/relays/http-policy.ts';
import { countComputeUnits } from '../../actors/pocket/chain/relays/price.ts';
import { encodeHttpRequest, type HttpRequest, type HttpResponse } from '../../actors/pocket/chain/relays/relay.ts';
import { gatewayConfigSchema } from '../../actors/pocket/gateway/config.ts';
import { BatchSender, type RelayOutcome, type Route } from '../../actors/pocket/gateway/io/batch-sender.ts';
import { TargetPolicy } from '../../actors/pocket/gateway/io/target-policy.ts';
import type { LoadedKey } from '../../actors/pocket/keys/keystore.ts';
import { fetchSession, type Session, type SessionServicer } from '../../actors/pocket/node-api/session-api.ts';
import { systemClock } from '../../runtime/clock.ts';
import { CodedError, toErrorRecord } from '../../runtime/errors.ts';
import { BodyBuffer } from '../../runtime/http/body-buffer.ts';
import { parseAddressRule } from '../../runtime/http/ip-address.ts';
import { systemRandom } from '../../runtime/random.ts';
import { parseAddressArgument } from '../client/resolve-node.ts';
import { usageError } from '../terminal/terminal.ts';
import { querySession, withNodeApi } from './fetch-session.ts';

/** The request, the servicer that receives it, and the application that pays. */
export interface SendRelayOptions {
  /** URL of the node to query for the session. */
  readonly url: string;
  /** Defaults to the key's address. */
  readonly application?: string;
  /** Defaults to the first servicer in the session. */
  readonly servicer?: string;
  /** If empty: POST when there is data, otherwise GET. */
  readonly method: string;
  readonly path: string;
  readonly data?: string;
  /** Non-public servicer addresses that may be used on a public network. */
  readonly allowPrivate?: readonly string[];
}

export interface SendRelayResult {
  /** The servicer's address, 40 hex digits. */
  readonly servicer: string;
  readonly session_height: bigint;
  readonly status: number;
  readonly took_ms: number;
  readonly body: string;
}

/** Sends one relay and verifies the response. @throws USAGE, RELAY_SERVICER_UNKNOWN, RELAY_REFUSED, and the node's errors */
export async function sendRelay(key: LoadedKey, service: string, options: SendRelayOptions): Promise<SendRelayResult> {
  const request = buildRequest(options);
  const invalid = options.allowPrivate?.find((entry) => parseAddressRule(entry) === null);
  if (invalid !== undefined)
    throw usageError(`--allow-private ${invalid}: use an IP address, address:port or a CIDR range.`);
  const application =
    options.application === undefined ? key.address : toHex(parseAddressArgument(options.application));
  const session = await querySession(options.url, application, service);
  const servicer = servicerOf(session, options.servicer);
  const begunMs = performance.now();
  const signer = { publicKey: fromHex(key.publicKey), seed: key.seed };
  const outcome = await send({ session, service, servicer, signer }, request, options);
  if (!('response' in outcome)) throw relayFailure(servicer, outcome.reason);
  const { response } = outcome;
  return {
    ...{ servicer: toHex(servicer.address), session_height: session.session_height, status: response.status },
    ...{ took_ms: Math.round(performance.now() - begunMs), body: Buffer.from(response.body).toString() },
  };
}

/** @throws USAGE, RELAY_SERVICER_UNKNOWN */
function servicerOf({ servicers }: Session, wanted: string | undefined): SessionServicer {
  const address = wanted === undefined ? null : toHex(parseAddressArgument(wanted));
  const servicer = servicers.find((one) => address === null || toHex(one.address) === address);
  if (servicer !== undefined) return servicer;
  const known = servicers.map((one) => toHex(one.address)).join(', ');
  throw new CodedError('RELAY_SERVICER_UNKNOWN', `That servicer is not in the session. Use one of: ${known}`);
}

/** @throws USAGE for a request that servicers reject */
function buildRequest({ method, path, data }: SendRelayOptions): HttpRequest {
  const headers = data === undefined ? [] : [{ name: 'content-type', value: 'application/json' }];
  const request = {
    method: method || (data === undefined ? 'GET' : 'POST'),
    path,
    headers,
    body: Buffer.from(data ?? ''),
  };
  const problem = findRequestProblem(request);
  if (problem !== null) throw usageError(problem);
  return request;
}

function send(route: Route, request: HttpRequest, { url, allowPrivate = [] }: SendRelayOptions): Promise<RelayOutcome> {
  return withNodeApi(url, async (api) => {
    const targets = new TargetPolicy({ api, clock: systemClock, allowList: allowPrivate });
    const config = gatewayConfigSchema.parse({});
    const sender = new BatchSender({
      ...{ config, random: systemRandom, guard: (address, port) => targets.isAllowed(address, port) },
      sessions: { current: (application, service) => fetchSession(api, application, service, 0n) },
    });
    try {
      const units = countComputeUnits(request.body, route.session.prices);
      const outcome = await sender.send(route, encodeHttpRequest(request), units, { timeoutMs: config.try_timeout_ms });
      if (!('response' in outcome) || outcome.stream === undefined) return outcome;
      const stream = addAbortSignal(AbortSignal.timeout(config.timeout_ms), outcome.stream);
      return await readStream(outcome.response, stream, config.max_answer_bytes);
    } finally {
      await sender.close();
    }
  });
}

/** The command prints one result, so it waits for the end of a streamed response. */
async function readStream(response: HttpResponse, stream: Readable, maxBytes: number): Promise<RelayOutcome> {
  const body = new BodyBuffer();
  let bytes = 0;
  try {
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > maxBytes) return { reason: 'RELAY_ANSWER_TOO_LARGE', mayBeDone: true };
      body.add(chunk);
    }
  } catch (error) {
    const { code } = toErrorRecord(error);
    return { reason: code === 'ABORT_ERR' ? 'HTTP_TIMEOUT' : code, mayBeDone: true };
  }
  return { response: { ...response, body: body.bytes() } };
}

function relayFailure({ address, service_url }: SessionServicer, reason: string): CodedError {
  const hint =
    reason === 'HTTP_ADDRESS_BLOCKED' ? '. Its address is not public. If you trust it, pass --allow-private.' : '';
  return new CodedError('RELAY_REFUSED', `The relay to ${toHex(address)} at ${service_url} failed: ${reason}${hint}`);
}
