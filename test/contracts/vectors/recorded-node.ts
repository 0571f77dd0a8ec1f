import { globSync, readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

interface Call {
  readonly id?: unknown;
  readonly method: string;
  readonly params?: readonly unknown[];
}

interface Block {
  readonly number: string;
  readonly hash: string;
  readonly transactions: readonly (string | { readonly hash: string })[];
}

/** A request and its response, as source texts. */
export interface RecordedExchange {
  readonly file: string;
  readonly request: string;
  readonly response: string;
}

const TAGS: readonly unknown[] = ['latest', 'safe', 'finalized'];
const NOT_RECORDED = { error: { code: -32_000, message: 'the recording has no such call' } };

/** Reads the `.io` files below a directory. A line with `>>` is a request, and one with `<<` its response. */
export function readExchanges(directory: string): RecordedExchange[] {
  const files = globSync('**/*.io', { cwd: directory });
  return files.sort().flatMap((file) => {
    const lines = readFileSync(join(directory, file), 'utf8').split('\n');
    const find = (mark: string) => lines.filter((line) => line.startsWith(mark)).map((line) => line.slice(mark.length));
    const responses = find('<< ');
    return find('>> ').map((request, i) => ({ file, request, response: responses[i]! }));
  });
}

/**
 * An Ethereum node that replays a recording, in which every tag names the head. It also answers the calls that mean the
 * same as a recorded one, because a gateway replaces tags and asks for blocks by itself.
 */
export class RecordedNode {
  /** The calls that got an error because the recording lacks them. */
  readonly unrecorded: string[] = [];
  readonly #responses = new Map<string, object>();
  readonly #head: string;

  constructor(exchanges: readonly RecordedExchange[]) {
    const parsed = exchanges.map(({ request, response }) => ({
      call: JSON.parse(request) as Call,
      response: JSON.parse(response),
    }));
    this.#head = parsed.find(({ call }) => call.method === 'eth_blockNumber')!.response.result;
    for (const { call, response } of parsed) {
      if (/^eth_getBlockBy/.test(call.method) && response.result) this.#addBlock(response.result);
    }
    for (const { call, response } of parsed) this.#responses.set(this.#keyOf(call), response);
  }

  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const json: Call | Call[] = JSON.parse((await text(request).catch(() => '')) || '[]');
    const answer = Array.isArray(json) ? json.map((call) => this.#answer(call)) : this.#answer(json);
    response.setHeader('content-type', 'application/json').end(JSON.stringify(answer));
  }

  #answer(call: Call): object {
    const key = this.#keyOf(call);
    if (!this.#responses.has(key)) this.unrecorded.push(key);
    return { jsonrpc: '2.0', ...(this.#responses.get(key) ?? NOT_RECORDED), id: call.id };
  }

  #addBlock(block: Block): void {
    const result = {
      ...block,
      transactions: block.transactions.map((one) => (typeof one === 'string' ? one : one.hash)),
    };
    this.#responses.set(this.#keyOf({ method: 'eth_getBlockByNumber', params: [block.number, false] }), { result });
    this.#responses.set(this.#keyOf({ method: 'eth_getBlockByHash', params: [block.hash, false] }), { result });
  }

  /** A tag, the head's number and an omitted last block give the same key. */
  #keyOf({ method, params = [] }: Call): string {
    const named = params.map((one) => (TAGS.includes(one) ? this.#head : one));
    return JSON.stringify([method, named.length > 1 && named.at(-1) === this.#head ? named.slice(0, -1) : named]);
  }
}
