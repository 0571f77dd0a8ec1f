import { CodedError } from '../../../../runtime/errors.ts';
import { filterRequestHeaders, findRequestProblem, normalizeHeaderName } from '../../chain/relays/http-policy.ts';
import { decodeHttpRequest, encodeHttpRequest, type HttpHeader } from '../../chain/relays/relay.ts';
import { gatewayError } from '../errors.ts';

/** Captures the service ID and the path to relay. A request target may also be a whole URL (RFC 9112, section 3.2.2). */
const ROUTE = /^(?:https?:\/\/[^/?]*)?\/v1\/([0-9A-Za-z]{4})(?=[/?]|$)([^?]*)(?:\?(.*))?$/;
const KEY_PARAMETER = 'api_key=';
/**
 * Headers that the gateway itself acts on: the API key, compression, CORS and the `relay-` family. A servicer must not be able to
 * tell a request with `relay-servicer` from any other.
 */
const GATEWAY_HEADER = /^(?:x-api-key|accept-encoding|content-encoding|origin|access-control-.*|relay-.*)$/;
/** RFC 9110, section 7.6.3. */
export const VIA: HttpHeader = { name: 'via', value: '1.1 potoroo' };
const EMPTY = new Uint8Array();

/** The parts of Node's IncomingMessage that are read here. */
export interface IncomingHead {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly rawHeaders: readonly string[];
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/** The head of a client's request or WebSocket handshake. */
export interface ClientHead {
  readonly service: string;
  /** The API key from a header or the URL. */
  readonly key: string | undefined;
  /** The API key from the URL. */
  readonly urlKey: string | undefined;
  /** The address in the `relay-servicer` header. */
  readonly servicer: string | undefined;
  /** What is relayed. It contains no API key. */
  readonly method: string;
  readonly path: string;
  readonly headers: readonly HttpHeader[];
}

/** @throws GATEWAY_ROUTE_UNKNOWN; GATEWAY_REQUEST_INVALID or RELAY_MALFORMED for a request that a servicer would reject */
export function readClientHead(incoming: IncomingHead): ClientHead {
  const [, service, rest, query] = ROUTE.exec(incoming.url ?? '') ?? [];
  if (service === undefined) throw gatewayError('GATEWAY_ROUTE_UNKNOWN');
  const parameters = query?.split('&') ?? [];
  const urlKey = parameters.find((pair) => pair.startsWith(KEY_PARAMETER))?.slice(KEY_PARAMETER.length);
  const kept = parameters.filter((pair) => !pair.startsWith(KEY_PARAMETER));
  const path = (rest || '/') + (kept.length > 0 ? `?${kept.join('&')}` : '');
  const request = { method: incoming.method ?? 'GET', path, headers: relayedHeaders(incoming.rawHeaders) };
  const problem = findRequestProblem(request);
  if (problem !== null) throw new CodedError('GATEWAY_REQUEST_INVALID', problem);
  decodeHttpRequest(encodeHttpRequest({ ...request, body: EMPTY }));
  return { ...request, service, urlKey, key: headerKey(incoming) ?? urlKey, servicer: pinnedServicer(incoming) };
}

function relayedHeaders(rawHeaders: readonly string[]): HttpHeader[] {
  const headers: HttpHeader[] = [];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const [name, value] = [rawHeaders[i]!.toLowerCase(), rawHeaders[i + 1]!];
    const leaksKey = name === 'referer' && value.includes(KEY_PARAMETER);
    if (!leaksKey && !GATEWAY_HEADER.test(normalizeHeaderName(name))) headers.push({ name, value });
  }
  return [...filterRequestHeaders(headers), VIA];
}

function headerKey({ headers }: IncomingHead): string | undefined {
  const own = headers['x-api-key'];
  return typeof own === 'string' ? own : /^Bearer +(\S+)$/i.exec(String(headers.authorization))?.[1];
}

function pinnedServicer({ headers }: IncomingHead): string | undefined {
  const value = headers['relay-servicer'];
  if (value === undefined) return undefined;
  const address = /^(?:0x)?([0-9a-f]{40})$/.exec(String(value).toLowerCase())?.[1];
  if (address !== undefined) return address;
  throw new CodedError('GATEWAY_REQUEST_INVALID', 'The relay-servicer header must be an address of 40 hex digits.');
}
