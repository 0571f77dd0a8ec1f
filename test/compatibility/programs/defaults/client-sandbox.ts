/** Runs a client in virtual time, and decides what its requests get. It replaces `fetch` and the process's clocks. */
import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import type { Transport, TransportRequest, TransportResponse } from '#sdk/client.ts';

/** A call that takes longer is taken to have no limit. */
const MAX_VIRTUAL_MS = 1_800_000;

export class ClientSandbox {
  /** Responds to every request, whatever its host. */
  respond: Transport = (request) => this.askNode(request);
  readonly #nodeUrl: string;
  readonly #responses = new Map<string, Promise<TransportResponse>>();
  #clock = new VirtualClock();
  #realRequests = 0;

  constructor(nodeUrl: string) {
    this.#nodeUrl = nodeUrl;
    const now = (): number => this.#clock.now();
    Object.assign(Date, { now });
    Object.assign(performance, { now });
    Object.assign(Math, { random: () => 0.5 });
    Object.assign(globalThis, {
      setTimeout: (callback: () => void, delayMs = 0) => this.#clock.after(delayMs, callback),
      clearTimeout: (cancel?: () => void) => cancel?.(),
      fetch: async (url: string, init: object) => toResponse(await this.respond({ ...init, url } as TransportRequest)),
    });
  }

  /** The response of the real node. A request that is repeated gets the first response, so the chain stands still. */
  askNode({ url, method, headers, body }: TransportRequest): Promise<TransportResponse> {
    const { pathname, search } = new URL(url);
    const key = `${pathname}${search} ${body}`;
    const send = async (): Promise<TransportResponse> => {
      this.#realRequests++;
      const outgoing = httpRequest(this.#nodeUrl + pathname + search, { method, headers, agent: false }).end(body);
      const [response] = await once(outgoing, 'response');
      const bytes = await buffer(response);
      this.#realRequests--;
      return { status: response.statusCode, headers: response.headers, body: [bytes] };
    };
    if (!this.#responses.has(key)) this.#responses.set(key, send());
    return this.#responses.get(key)!;
  }

  /** Starts the time at 0, and advances it whenever the work waits only for a timer. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    this.#clock = new VirtualClock();
    let isDone = false;
    const result = work().finally(() => (isDone = true));
    result.catch(() => undefined);
    for (await nextTurn(); !isDone; await nextTurn()) {
      if (this.#clock.now() > MAX_VIRTUAL_MS) throw new Error(`The call has not ended after ${MAX_VIRTUAL_MS} ms.`);
      if (this.#realRequests === 0) this.#clock.step();
    }
    return result;
  }
}

function toResponse({ status, headers, body }: TransportResponse): Response {
  const chunks = (body as Iterable<Uint8Array>)[Symbol.iterator]();
  const pull = (controller: ReadableStreamDefaultController): void => {
    const { done, value } = chunks.next();
    if (done) controller.close();
    else controller.enqueue(value);
  };
  const stream = new ReadableStream({ pull }, { highWaterMark: 0 });
  return new Response(stream, { status, headers: headers as Record<string, string> });
}
