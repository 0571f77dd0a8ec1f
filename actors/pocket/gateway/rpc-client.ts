import { CodedError } from '../../../runtime/errors.ts';
import { type ParsedRequest, parseRequest } from '../chain/json-rpc/json-rpc.ts';
import { decodeText, isObject, parseJson } from '../chain/json-rpc/json-text.ts';
import type { Account } from './accounts/account.ts';
import { VIA } from './core/client-request.ts';
import { gatewayError } from './errors.ts';
import type { RelaySuccess } from './transport/types.ts';

const HEADERS = [{ name: 'content-type', value: 'application/json' }, VIA];
/** The code of an error that the service returned. Its `data.error` is the JSON-RPC error. It never reaches a client as such. */
export const SERVICE_ERROR = 'SERVICE_ERROR';

/** Who pays for the calls, and when they end. See `RelayCall`. */
interface RpcContext {
  readonly application: string;
  readonly account?: Account | undefined;
  readonly service: string;
  readonly untilMs: number;
  readonly signal?: AbortSignal | undefined;
  readonly servicer?: string | undefined;
}

/** The part of the relayer that is needed here. The relayer itself makes such calls, for its probes. */
export interface RpcRelayer {
  relay(call: RpcContext & { readonly request: ParsedRequest }): Promise<RelaySuccess & { readonly servicer: string }>;
}

/**
 * Makes the gateway's own JSON-RPC calls, which the application pays for. All calls go to the servicer that answered the first one,
 * so that they see one view of the chain.
 */
export class RpcClient {
  /** The servicer that gets the calls, once it is known. */
  servicer: string | undefined;
  readonly #relayer: RpcRelayer;
  readonly #context: RpcContext;
  readonly #path: string;

  constructor(relayer: RpcRelayer, context: RpcContext, path = '/') {
    this.servicer = context.servicer;
    this.#relayer = relayer;
    this.#context = context;
    this.#path = path;
  }

  /** Returns the call's result. @throws SERVICE_ERROR, and the errors of `Relayer.relay` */
  async call(method: string, params: readonly unknown[]): Promise<unknown> {
    const body = Buffer.from(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }));
    const request = parseRequest({ method: 'POST', path: this.#path, headers: HEADERS, body });
    const { response, servicer, stream } = await this.#relayer.relay({
      ...this.#context,
      request,
      servicer: this.servicer,
    });
    stream?.destroy();
    this.servicer = servicer;
    const json = parseJson(decodeText(response.body));
    if (isObject(json) && isObject(json.error))
      throw new CodedError(SERVICE_ERROR, `${method} failed.`, { error: json.error });
    if (isObject(json) && json.result !== undefined) return json.result;
    throw gatewayError('GATEWAY_NO_ANSWER', `The response to ${method} has status ${response.status} and no result.`);
  }
}
