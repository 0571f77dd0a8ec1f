import { filterRequestHeaders, normalizeHeaderName } from '#actors/pocket/relay/wire/http-policy.ts';
import { words } from '#actors/pocket/relay/wire/name-patterns.ts';
import type { HttpHeader } from '#chain/relays/relay.ts';

/** Decides which of a client's headers a servicer sees. All names here are normalized. */

/**
 * Headers that the gateway itself acts on: the API key, compression, CORS and the `relay-` family. A servicer must not
 * be able to tell a request with `relay-servicer` from any other.
 */
const GATEWAY_HEADER = /^(?:x-api-key|accept-encoding|content-encoding|origin|access-control-.*|relay-.*)$/;

/**
 * The starts of the names under which front proxies pass a credential or a user's identity. Names are not guessed from
 * words such as `token`, because services need headers such as `x-algo-api-token`.
 */
const PROXY_PREFIXES = words(`
  cf-access- cf-client-cert cf-cert- fastly-key x-vercel-
  x-amz-security-token x-amzn-oidc- x-amzn-mtls- x-amzn-ava- x-origin-verify
  x-goog-iap- x-goog-authenticated- x-serverless-authorization x-apigateway-api- x-endpoint-api-
  x-ms-token- x-ms-client-principal x-arr- x-azure-fdid ocp-apim-
  x-auth- x-authenticated- x-authentik- x-pomerium- x-vouch- x-webauth- oidc-
  x-access-token x-id-token x-refresh-token x-userinfo x-jwt-assertion
  remote-user remote-groups remote-name remote-email x-remote-user x-remote-group
  tailscale- teleport- ngrok-auth- x-consumer- x-credential- x-rapidapi-
  ssl-client- x-ssl- client-cert x-client-cert
`);
const PROXY_HEADER = new RegExp(`^(?:${PROXY_PREFIXES.join('|')})`);

/** A backend cannot read a body or select a subprotocol without these. */
const ESSENTIAL_HEADERS: ReadonlySet<string> = new Set(['content-type', 'sec-websocket-protocol']);

/**
 * @param key the client's API key. A header that contains it is dropped.
 * @param allowed the service's `allowed_headers`. It replaces the list of front proxies' headers.
 */
export function forwardedHeaders(
  rawHeaders: readonly string[],
  key: string | undefined,
  allowed: readonly string[] | undefined,
): HttpHeader[] {
  const headers: HttpHeader[] = [];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const [name, value] = [rawHeaders[i]!.toLowerCase(), rawHeaders[i + 1]!];
    const normalized = normalizeHeaderName(name);
    const hasKey = (name === 'referer' && value.includes('api_key=')) || (key !== undefined && value.includes(key));
    const isWanted =
      allowed === undefined ? !PROXY_HEADER.test(normalized) : ESSENTIAL_HEADERS.has(name) || allowed.includes(name);
    // `filterRequestHeaders` reads `connection`, and then drops it.
    if (name === 'connection' || (isWanted && !hasKey && !GATEWAY_HEADER.test(normalized)))
      headers.push({ name, value });
  }
  return filterRequestHeaders(headers);
}
