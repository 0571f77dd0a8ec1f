import { findRequestProblem } from '#actors/pocket/relay/wire/http-policy.ts';
import { ensureRequestHead, type HttpHeader } from '#chain/relays/relay.ts';
import { CodedError } from '#runtime/errors.ts';
import { gatewayError } from '../errors.ts';
import { forwardedHeaders } from './forwarded-headers.ts';
import type { Settings } from './settings.ts';

/** Captures the service ID and the path to relay. The target may also be a whole URL (RFC 9112, section 3.2.2). */
const ROUTE = /^(?:https?:\/\/[^/?]*)?\/v1\/([0-9A-Za-z]{4})(?=[/?]|$)([^?]*)(?:\?(.*))?$/;
const KEY_PARAMETER = 'api_key=';
const MAX_USER_LENGTH = 128;
/** RFC 9110, section 7.6.3. */
export const VIA: HttpHeader = { name: 'via', value: '1.1 potoroo' };

/** The parts of Node's IncomingMessage that are read here. */
export interface IncomingHead {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly rawHeaders: readonly string[];
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly socket?: { readonly remoteAddress?: string | undefined };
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
  /** Tells the clients of a service apart, for routing only. It contains the API key, so it must not be logged. */
  readonly clientId: string;
  /** What is relayed. It contains no API key. */
  readonly method: string;
  readonly path: string;
  readonly headers: readonly HttpHeader[];
}

/** @throws GATEWAY_ROUTE_UNKNOWN; GATEWAY_REQUEST_INVALID or RELAY_MALFORMED if a servicer would reject the request */
export function readClientHead(incoming: IncomingHead, settings: Settings): ClientHead {
  const [, service, rest, query] = ROUTE.exec(incoming.url ?? '') ?? [];
  if (service === undefined) throw gatewayError('GATEWAY_ROUTE_UNKNOWN');
  const parameters = query?.split('&') ?? [];
  const urlKey = parameters.find((pair) => pair.startsWith(KEY_PARAMETER))?.slice(KEY_PARAMETER.length);
  const kept = parameters.filter((pair) => !pair.startsWith(KEY_PARAMETER));
  const path = (rest || '/') + (kept.length > 0 ? `?${kept.join('&')}` : '');
  // The client libraries of language models always send a key, also where none is needed.
  const key = (settings.hasKeys ? headerKey(incoming) : undefined) ?? urlKey ?? loginKey(incoming, settings);
  const headers = [...forwardedHeaders(incoming.rawHeaders, key, settings.service(service).allowed_headers), VIA];
  const head = {
    method: incoming.method ?? 'GET',
    path,
    headers,
    service,
    urlKey,
    key,
    servicer: pinnedServicer(incoming),
    clientId: `${service} ${key} ${findUser(incoming)}`,
  };
  const problem = findRequestProblem(head);
  if (problem !== null) throw new CodedError('GATEWAY_REQUEST_INVALID', problem);
  ensureRequestHead(head);
  return head;
}

/** Tells the users of one API key apart. These headers can be forged, so they must grant nothing. */
function findUser({ headers, socket }: IncomingHead): string | undefined {
  const named = headers['relay-client'];
  if (named !== undefined) return String(named).slice(0, MAX_USER_LENGTH);
  const forwarded = headers['x-forwarded-for'] ?? headers['x-real-ip'];
  if (forwarded === undefined) return socket?.remoteAddress;
  const [first = ''] = String(forwarded).slice(0, MAX_USER_LENGTH).split(',', 1);
  // Some proxies add the port, which changes with each connection.
  return first.trim().replace(/(?<=\.\d+|\]):\d+$/, '');
}

function headerKey({ headers }: IncomingHead): string | undefined {
  const own = headers['x-api-key'];
  return typeof own === 'string' ? own : /^Bearer +(\S+)$/i.exec(String(headers.authorization))?.[1];
}

/**
 * The password of basic authentication. Bitcoin clients and front proxies send a login even where no key is needed, so
 * one that is not a key is ignored.
 */
function loginKey({ headers }: IncomingHead, settings: Settings): string | undefined {
  const encoded = /^Basic +(\S+)$/i.exec(String(headers.authorization))?.[1];
  if (encoded === undefined) return undefined;
  const login = Buffer.from(encoded, 'base64').toString('latin1');
  const key = login.slice(login.indexOf(':') + 1);
  return settings.client(key) === undefined ? undefined : key;
}

function pinnedServicer({ headers }: IncomingHead): string | undefined {
  const value = headers['relay-servicer'];
  if (value === undefined) return undefined;
  const address = /^(?:0x)?([0-9a-f]{40})$/.exec(String(value).toLowerCase())?.[1];
  if (address !== undefined) return address;
  throw new CodedError('GATEWAY_REQUEST_INVALID', 'The relay-servicer header must be an address of 40 hex digits.');
}
