import { TargetPolicy } from '#actors/pocket/gateway/io/target-policy.ts';
import type { Transport } from '#api/client/transport.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import { systemClock } from '#runtime/clock.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { parseAddressRule } from '#runtime/formats/ip-address.ts';
import { HttpClient } from '#runtime/io/http/client.ts';
import { buildRequest, MAX_ANSWER_BYTES, RELAY_TIMEOUT_MS, sendRelay } from '#sdk/client/relay.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { signerOf } from '../client/sender.ts';
import { parseServiceId } from '../client/service-id.ts';
import { usageError } from '../terminal/terminal.ts';

/** The request, the servicer that receives it, and the application that pays. */
export interface SendRelayOptions {
  /** URL of the node to query for the session. */
  readonly url: string;
  /** Refuses a node of any other network. */
  readonly networkId?: string | undefined;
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

/** Sends one relay and verifies the response. @throws USAGE, RELAY_*, and the node's errors */
export async function relayOnce(key: LoadedKey, service: string, options: SendRelayOptions): Promise<SendRelayResult> {
  const { url, method, path, data, allowPrivate = [] } = options;
  checkOptions(service, options);
  using node = new NodeClient(url, { networkId: options.networkId });
  try {
    const session = await node.session(options.application ?? key.address, service);
    const transport = guardedTransport(new TargetPolicy({ api: node, clock: systemClock, allowList: allowPrivate }));
    const servicer = options.servicer ?? session.servicers[0]?.address;
    const begunMs = performance.now();
    const request = { service, method, path, body: data };
    // The transport checks the resolved address, which the library cannot.
    const response = await sendRelay(node, signerOf(key), request, {
      session,
      servicer,
      transport,
      allowPrivate: true,
      maxComputeUnits: Number.POSITIVE_INFINITY,
    });
    return {
      servicer: response.servicer,
      session_height: response.sessionHeight,
      status: response.status,
      took_ms: Math.round(performance.now() - begunMs),
      body: response.text(),
    };
  } catch (error) {
    throw withCommandAdvice(error);
  }
}

/** @throws USAGE */
function checkOptions(service: string, { method, path, data, allowPrivate }: SendRelayOptions): void {
  try {
    buildRequest({ method, path, body: data });
  } catch (error) {
    throw usageError(toErrorRecord(error).message);
  }
  const invalid = allowPrivate?.find((entry) => parseAddressRule(entry) === null);
  if (invalid !== undefined)
    throw usageError(`--allow-private ${invalid}: use an IP address, address:port or a CIDR range.`);
  parseServiceId(service);
}

/** Connects only to the addresses that a gateway would. */
function guardedTransport(targets: TargetPolicy): Transport {
  return async ({ url, method, body, signal }) => {
    const guard = (address: string, port: number): Promise<boolean> => targets.isAllowed(address, port);
    const client = new HttpClient(url, { connections: 1, maxBytes: MAX_ANSWER_BYTES, guard });
    try {
      const call = { method, path: '/', headers: [], body: body as Uint8Array, timeoutMs: RELAY_TIMEOUT_MS, signal };
      const answer = await client.call(call);
      return { status: answer.status, body: [answer.body] };
    } finally {
      await client.close();
    }
  };
}

function withCommandAdvice(error: unknown): unknown {
  if (!hasCode(error, 'RELAY_REFUSED')) return error;
  const { problem, reason } = (error as CodedError).data;
  if (reason !== 'HTTP_ADDRESS_BLOCKED') return error;
  return new CodedError(
    'RELAY_REFUSED',
    `${problem}. Its address is not public. If you trust it, pass --allow-private.`,
  );
}
