import type { IncomingMessage, ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { RelayWorld, type TestServicer } from '#test/support/relays/relay-world.ts';
import { LogChain, type TestCall } from './log-chain.ts';

/** A request that has reached a backend. */
export interface BackendRequest {
  /** 0 to 2, or 3 for the backend that no servicer uses. */
  readonly backend: number;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly body: string;
  /** The first call of a JSON-RPC body. */
  readonly call: TestCall | undefined;
  /** Answers from the chain. Any other method returns the number of the backend. */
  answer(behind?: number): void;
}

export interface RpcReply {
  readonly status: number;
  readonly headers: Headers;
  // biome-ignore lint/suspicious/noExplicitAny: tests read whatever they expect
  readonly json: any;
}

/** Three real servicers whose backends a test can change at any time. */
export class ThreeServicers {
  readonly world: RelayWorld;
  readonly chain = new LogChain(1_000);
  readonly servicers: TestServicer[] = [];
  readonly backendUrls: string[] = [];
  received: BackendRequest[] = [];
  handle: (request: BackendRequest) => unknown = ({ answer }) => answer();

  private constructor(world: RelayWorld) {
    this.world = world;
  }

  static async start(t?: TestContext): Promise<ThreeServicers> {
    const three = new ThreeServicers(await RelayWorld.start(t));
    for (const backend of [0, 1, 2, 3]) {
      const url = await three.world.backend((request, response) => void three.#serve(backend, request, response));
      three.backendUrls.push(url);
      const services = { '0021': { url, max_answer_bytes: 100_000, backend_batch: 1 } };
      if (backend < 3) three.servicers.push(await three.world.servicer(backend + 1, url, { services }));
    }
    return three;
  }

  get addresses(): string[] {
    return this.servicers.map(({ key }) => toHex(key.address));
  }

  /** Sets the behaviour of the backends, and forgets what they have received. */
  reset(handle: ThreeServicers['handle'] = ({ answer }) => answer()): void {
    this.handle = handle;
    this.received = [];
  }

  async #serve(backend: number, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await text(request);
    const json: TestCall | TestCall[] | undefined = /^[[{]/.test(body) ? JSON.parse(body) : undefined;
    const calls = [json ?? []].flat();
    const answer = (behind = 0): void => {
      const answers = calls
        .filter(({ id }) => id !== undefined)
        .map((call) => ({ jsonrpc: '2.0', id: call.id, ...(this.chain.answer(call, behind) ?? { result: backend }) }));
      response
        .setHeader('content-type', 'application/json')
        .end(JSON.stringify(Array.isArray(json) ? answers : answers[0]));
    };
    const received = { backend, request, response, body, call: calls[0], answer };
    this.received.push(received);
    await this.handle(received);
  }
}

export async function post(url: string, body: unknown, init: RequestInit = {}): Promise<RpcReply> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body), ...init });
  const received = await response.text();
  return {
    status: response.status,
    headers: response.headers,
    json: /^[[{]/.test(received) ? JSON.parse(received) : received,
  };
}

/** The body of a gateway's `/v1/ready`, with the HTTP status. @param suffix selects one service, as in `/0021` */
export async function readReadiness(gateway: string, suffix = '') {
  const response = await fetch(`${gateway}/v1/ready${suffix}`);
  return { status: response.status, ...JSON.parse(await response.text()) };
}

export function callOf(method: string, params: unknown[] = [], id: unknown = 7): TestCall & { jsonrpc: string } {
  return { jsonrpc: '2.0', id, method, params };
}
