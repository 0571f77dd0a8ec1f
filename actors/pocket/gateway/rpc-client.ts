import { CodedError } from '../../../runtime/errors.ts';
import type { HttpHeader } from '../chain/relays/relay.ts';
import { parseRequest } from '../relay-wire/json-rpc.ts';
import { decodeText, isObject, parseJson } from '../relay-wire/json-text.ts';
import { VIA } from './core/client-request.ts';
import { JSON_HEADERS, memberText } from './core/rpc/rpc-exchange.ts';
import { gatewayError } from './errors.ts';
import type { CallContext, CallHandler } from './relay-call.ts';

const HEADERS = [...JSON_HEADERS, VIA];
/** The code of a service's own error. Its `data.error` is the JSON-RPC error. The code never reaches a client. */
export const SERVICE_ERROR = 'SERVICE_ERROR';

export interface RpcClientOptions {
  readonly path?: string;
  readonly headers?: readonly HttpHeader[];
  /** By default, all calls go to the servicer that answered the first one, so that they see one view of the chain. */
  readonly isPinned?: boolean;
}

/** Makes the gateway's own JSON-RPC calls, which the application pays for. */
export class RpcClient {
  /** The servicer that answered last. */
  servicer: string | undefined;
  /** The owners of all servicers that answered. */
  readonly owners = new Set<string | undefined>();
  readonly #handler: CallHandler;
  readonly #context: CallContext;
  readonly #options: RpcClientOptions;

  constructor(handler: CallHandler, context: CallContext, options: RpcClientOptions = {}) {
    this.servicer = context.servicer;
    this.#handler = handler;
    this.#context = context;
    this.#options = options;
  }

  /** True if the chain tracker, and not the caller, selects the first servicer. */
  get isGuided(): boolean {
    return this.#context.servicer === undefined;
  }

  /** Returns the call's result. @throws SERVICE_ERROR, and the errors of `Dispatcher.relay` */
  async call(method: string, params: readonly unknown[]): Promise<unknown> {
    return (await this.#send(method, params)).result;
  }

  /** Returns the source text of the call's result. @throws as `call` does */
  async callForText(method: string, params: readonly unknown[]): Promise<string> {
    return memberText((await this.#send(method, params)).text, 'result') ?? 'null';
  }

  async #send(method: string, params: readonly unknown[]): Promise<{ text: string; result: unknown }> {
    const { path = '/', headers = HEADERS, isPinned = true } = this.#options;
    const body = Buffer.from(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }));
    const { response, servicer, owner, stream } = await this.#handler.relay({
      ...this.#context,
      request: parseRequest({ method: 'POST', path, headers, body }),
      [isPinned ? 'servicer' : 'preferred']: this.servicer,
    });
    stream?.destroy();
    this.servicer = servicer;
    this.owners.add(owner);
    const text = decodeText(response.body);
    const json = parseJson(text);
    if (isObject(json) && isObject(json.error))
      throw new CodedError(SERVICE_ERROR, `${method} failed.`, { error: json.error });
    if (isObject(json) && json.result !== undefined) return { text, result: json.result };
    if (response.status === 413) throw gatewayError('GATEWAY_ANSWER_TOO_LARGE');
    throw gatewayError('GATEWAY_NO_ANSWER', `The response to ${method} has status ${response.status} and no result.`);
  }
}
