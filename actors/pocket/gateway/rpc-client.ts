import { outlineJson } from '#actors/pocket/relay/wire/json-outline.ts';
import { formatRpcCall, parseRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { decodeText, isObject } from '#actors/pocket/relay/wire/json-text.ts';
import type { HttpHeader } from '#chain/relays/relay.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { VIA } from './core/client-request.ts';
import type { MinBlock } from './core/rpc/block-number.ts';
import { JSON_HEADERS, memberText } from './core/rpc/rpc-exchange.ts';
import { GATEWAY_ERRORS, gatewayError } from './errors.ts';
import type { CallContext, CallHandler } from './relay-call.ts';

const HEADERS = [...JSON_HEADERS, VIA];
/** The code of a service's own error. Its `data.error` is the JSON-RPC error. The code never reaches a client. */
export const SERVICE_ERROR = 'SERVICE_ERROR';
/** A read of several calls starts over this often, after these errors. */
const MAX_READ_TRIES = 3;
const BACKEND_FAILURES: ReadonlySet<string> = new Set([
  SERVICE_ERROR,
  'GATEWAY_NO_ANSWER',
  'GATEWAY_SERVICER_UNKNOWN',
  'GATEWAY_BLOCK_UNAVAILABLE',
  'GATEWAY_EVENTS_LOST',
]);

/** Returns a client for any good backend, if possible not one of these servicers. */
export type Connect = (avoided: readonly string[]) => RpcClient;

/** Runs a read of several calls at one backend, and starts over at another if that one fails in between. */
export async function readAtOneBackend<T>(connect: Connect, read: (rpc: RpcClient) => Promise<T>): Promise<T> {
  for (const avoided: string[] = []; ;) {
    const rpc = connect(avoided);
    try {
      return await read(rpc);
    } catch (error) {
      const mayHelp = BACKEND_FAILURES.has(toErrorRecord(error).code) && rpc.servicer !== undefined;
      if (!mayHelp || avoided.push(rpc.servicer!) === MAX_READ_TRIES) throw error;
    }
  }
}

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
  /** The owners of all servicers that answered, and whether all their results are final. */
  readonly owners = new Set<string | undefined>();
  isFinal = true;
  readonly #handler: CallHandler;
  readonly #context: CallContext;
  readonly #options: RpcClientOptions;

  constructor(handler: CallHandler, context: CallContext, options: RpcClientOptions = {}) {
    this.servicer = context.servicer;
    this.#handler = handler;
    this.#context = context;
    this.#options = options;
  }

  /** Returns the call's result, or the outline of a large one. @throws SERVICE_ERROR, and the errors of `Dispatcher.relay` */
  async call(method: string, params: readonly unknown[]): Promise<unknown> {
    return (await this.#send(method, params)).result;
  }

  /** Returns the source text of the call's result. @throws as `call` does */
  async callForText(method: string, params: readonly unknown[], minBlock?: MinBlock): Promise<string> {
    return memberText((await this.#send(method, params, minBlock)).text, 'result') ?? 'null';
  }

  async #send(
    method: string,
    params: readonly unknown[],
    minBlock?: MinBlock,
  ): Promise<{ text: string; result: unknown }> {
    const { path = '/', headers = HEADERS, isPinned = true } = this.#options;
    const body = Buffer.from(formatRpcCall(method, params));
    const { response, servicer, answers, stream } = await this.#handler.relay({
      ...this.#context,
      minBlock,
      request: parseRequest({ method: 'POST', path, headers, body }),
      [isPinned ? 'servicer' : 'preferred']: this.servicer,
    });
    stream?.destroy();
    this.servicer = servicer;
    this.#context.reserve?.(response.body.length);
    const text = decodeText(response.body);
    const json = outlineJson(text);
    if (isObject(json) && json.error) throw new CodedError(SERVICE_ERROR, `${method} failed.`, { error: json.error });
    const [answer] = answers?.values() ?? [];
    this.owners.add(answer?.owner);
    this.isFinal &&= answer?.isFinal === true;
    if (isObject(json) && json.result !== undefined) return { text, result: json.result };
    if (response.status === 413)
      throw new CodedError('GATEWAY_ANSWER_TOO_LARGE', GATEWAY_ERRORS.GATEWAY_ANSWER_TOO_LARGE, {
        isBackendsLimit: true,
      });
    throw gatewayError('GATEWAY_NO_ANSWER', `The response to ${method} has status ${response.status} and no result.`);
  }
}
