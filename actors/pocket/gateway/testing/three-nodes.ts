import { once } from 'node:events';
import type { TestContext } from 'node:test';
import { WebSocket } from 'ws';
import type * as z from 'zod';
import { toHex } from '#chain/encoding/hex.ts';
import { seededRandom } from '#runtime/random.ts';
import { until } from '#test/support/command.ts';
import { type GatewayInput, RelayWorld } from '#test/support/relays/relay-world.ts';
import type { ServiceReport } from '../core/readiness-report.ts';
import type { serviceConfigSchema } from '../service-config.ts';
import { ChainNode } from './chain-node.ts';
import { ForkingChain } from './forking-chain.ts';
import type { TestCall } from './log-chain.ts';
import { callOf, post, type RpcReply, readReadiness } from './three-servicers.ts';

export const SEED = BigInt(process.env.SEED ?? 1);

export interface ServiceClient {
  readonly url: string;
  call(method: string, ...params: unknown[]): Promise<RpcReply>;
  /** The entries of `/v1/ready`, in the order of the nodes. */
  servicers(): Promise<ServiceReport['servicers'][string][]>;
}

/** Three real servicers, each with its own node of one chain. */
export class ThreeNodes {
  readonly world: RelayWorld;
  readonly random = seededRandom(SEED);
  readonly chain = new ForkingChain(this.random, 200);
  readonly nodes: ChainNode[] = [];
  readonly addresses: string[] = [];

  private constructor(world: RelayWorld) {
    this.world = world;
  }

  static async start(t?: TestContext, { count = 3, limits = {} } = {}): Promise<ThreeNodes> {
    const three = new ThreeNodes(await RelayWorld.start(t));
    for (let number = 1; number <= count; number++) {
      const node = await new ChainNode().start(three.world);
      const services = { '0021': { url: node.url, backend_batch: 1, ...limits } };
      three.nodes.push(node);
      three.addresses.push(toHex((await three.world.servicer(number, node.url, { services })).key.address));
    }
    three.reset();
    return three;
  }

  /** What all nodes have received over HTTP. */
  calls(method?: string): TestCall[] {
    return this.nodes.flatMap(({ calls }) => calls).filter((call) => (method ?? call.method) === call.method);
  }

  reset(): void {
    for (const node of this.nodes) node.reset();
    this.follow();
  }

  /** @param lags by node */
  follow(lags: readonly number[] = []): void {
    for (const [i, node] of this.nodes.entries()) node.follow(this.chain, lags[i]);
  }

  /** Starts a gateway that knows nothing about the servicers yet. */
  async gateway(service: z.input<typeof serviceConfigSchema> = {}, config: GatewayInput = {}): Promise<ServiceClient> {
    const gateway = await this.world.startGateway({ ...config, services: { '0021': service } });
    const url = `${gateway.url}/v1/0021`;
    return {
      url,
      call: (method, ...params) => post(url, callOf(method, params)),
      servicers: async () => {
        const { services } = await readReadiness(gateway.url, '/0021');
        return this.addresses.map((address) => services['0021'].servicers[address]);
      },
    };
  }
}

/** A client with one subscription. `texts` has the source text of its notifications. */
export async function subscribe(t: TestContext, url: string, ...params: unknown[]) {
  const socket = new WebSocket(url);
  t.after(() => socket.terminate());
  const texts: string[] = [];
  socket.on('message', (data) => texts.push(String(data)));
  await once(socket, 'open');
  socket.send(JSON.stringify(callOf('eth_subscribe', params)));
  await until('the subscription', () => texts.length > 0);
  const answer = texts.shift()!;
  if (!answer.includes('"result"')) throw new Error(answer);
  return { socket, texts, events: () => texts.map((text) => JSON.parse(text).params.result) };
}
