import { formatRpcCall, parseRequest, type RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import type { JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { CodedError } from '#runtime/errors.ts';
import { isTag, type NamedBlock, type Tag } from '../core/rpc/methods.ts';
import type { Answer, CallContext, CallHandler, RelayCall, RelayResult } from '../relay-call.ts';
import { findSubject } from '../tracker/core/requirement.ts';

/**
 * Finds the cause of an unknown error of `eth_getLogs`. If another owner refuses the range's first block too, it is
 * neither the backend nor the range's length. That one call is also the second opinion, so a mistake costs two.
 */
export class MistakeCheck {
  readonly #handler: CallHandler;
  readonly #call: RelayCall;
  /** The answer for the first block, if it was requested as the second opinion. */
  #opinion: Answer | undefined;

  constructor(handler: CallHandler, call: RelayCall) {
    this.#handler = handler;
    this.#call = call;
  }

  /** Sends the client's request. */
  relay(): Promise<RelayResult> {
    const call = this.#call;
    if (call.request.rpc.isBatch) return this.#handler.relay(call);
    return this.#handler.relay({ ...call, confirmError: (owner) => this.#confirm(owner) });
  }

  /** True if splitting the call's range would not help. */
  async isMistake(one: RpcCall, { outcome, servicer }: Answer): Promise<boolean> {
    return outcome === 'unknown' && isRefusal(this.#opinion ?? (await this.#fetchFirstBlock(one, { servicer })));
  }

  async #confirm(owner: string): Promise<boolean> {
    const one = this.#call.request.rpc.calls[0]!;
    const { first, block } = findSubject(one, '/');
    if (first === undefined || !mayFollow(first, block)) return false;
    this.#opinion ??= await this.#fetchFirstBlock(one, { avoided: [owner] });
    return isRefusal(this.#opinion) && this.#opinion?.owner !== owner;
  }

  async #fetchFirstBlock(one: RpcCall, choice: Pick<CallContext, 'servicer' | 'avoided'>): Promise<Answer | undefined> {
    const [filter, ...rest] = one.params as JsonObject[];
    const params = [{ ...filter, toBlock: filter?.fromBlock }, ...rest];
    const body = Buffer.from(formatRpcCall(one.method, params));
    const call = { ...this.#call, ...choice, request: parseRequest({ ...this.#call.request, body }) };
    try {
      const { answers, stream } = await this.#handler.relay({ ...call, confirmError: async () => true });
      stream?.destroy();
      return answers?.values().next().value;
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      return undefined;
    }
  }
}

/** False unless the range may have several blocks. */
export function mayFollow(from: NamedBlock, to: NamedBlock | undefined): to is bigint | Tag {
  if (typeof to !== 'bigint') return isTag(to) && to !== from;
  return typeof from !== 'bigint' || from < to;
}

function isRefusal(answer: Answer | undefined): boolean {
  return answer?.outcome === 'unknown' || answer?.outcome === 'invalid';
}
