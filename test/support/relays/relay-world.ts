import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Registry } from 'prom-client';
import type * as z from 'zod';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { gatewayConfigSchema } from '../../../actors/pocket/gateway/config.ts';
import gateway from '../../../actors/pocket/gateway/index.ts';
import { createKey } from '../../../actors/pocket/keys/keystore.ts';
import miner from '../../../actors/pocket/miner/index.ts';
import { servicerConfigSchema } from '../../../actors/pocket/servicer/config.ts';
import servicer from '../../../actors/pocket/servicer/index.ts';
import type { Behaviour } from '../../../runtime/actor/actor.ts';
import { closeHttp, listenHttp } from '../../../runtime/http/listen.ts';
import type { Protocol } from '../../../runtime/messaging/protocol.ts';
import { startActor } from '../start-actor.ts';
import { StandInNode, type TestKey, testKey } from './relay-node.ts';

/** A running servicer with its miner. */
export interface TestServicer {
  readonly key: TestKey;
  readonly url: string;
  /** The directory of its relay logs. */
  readonly logs: string;
  stop(): Promise<void>;
}

type GatewayInput = z.input<typeof gatewayConfigSchema>;

export interface TestGateway {
  readonly url: string;
  readonly home: string;
  readonly metrics: Registry;
  stop(): Promise<void>;
  /** Replaces the configuration, as SIGHUP does. */
  reload(config: GatewayInput): Promise<void>;
}

/** A stub node, backends, servicers and gateways in this thread. All listen on loopback until `stop`. */
export class RelayWorld {
  readonly node: StandInNode;
  readonly directory = mkdtempSync(join(tmpdir(), 'potoroo-relays-'));
  readonly #staked = new Set<number>();
  readonly #ends: (() => Promise<unknown>)[] = [];

  private constructor(node: StandInNode) {
    this.node = node;
    this.#ends.push(() => node.stop());
  }

  static async start(): Promise<RelayWorld> {
    return new RelayWorld(await StandInNode.start());
  }

  /** Starts a backend with this handler, and returns its URL. */
  async backend(answer: RequestListener): Promise<string> {
    const server: Server = createServer(answer);
    this.#ends.push(() => closeHttp(server));
    return listenHttp(server, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
  }

  /** A servicer for service 0021. A second one with the same number is another relayer of the same key. */
  async servicer(
    number: number,
    backend: string,
    config: z.input<typeof servicerConfigSchema> = {},
  ): Promise<TestServicer> {
    const key = testKey(number);
    const home = mkdtempSync(join(this.directory, `servicer-${number}-`));
    const keys = join(home, 'keys');
    await createKey(keys, { seed: key.seed, unencrypted: true });
    const section = servicerConfigSchema.parse({
      port: 0,
      node_url: this.node.url,
      // The stand-in node makes a block only when a test says so.
      max_chain_age_ms: 3_600_000,
      services: { '0021': { url: backend } },
      ...config,
    });
    const common = { keys, nodeAddressFile: '', isBesideNode: false };
    const logs = join(home, 'relays');
    const mining = await startActor(miner, { ...section, ...common, logs });
    const addressFile = join(home, 'url');
    const serving = await startActor(
      servicer,
      { servicer: section, ...common, addressFile },
      { miner: mining as unknown as Behaviour<Protocol> },
    );
    const url = readFileSync(addressFile, 'utf8').trim();
    if (!this.#staked.has(number)) this.node.stakeServicer(key, url);
    this.#staked.add(number);
    let isStopped = false;
    const stop = async (): Promise<void> => {
      if (isStopped) return;
      isStopped = true;
      await serving.stop();
      await mining.stop();
    };
    this.#ends.push(stop);
    return { key, url, logs, stop };
  }

  /** Starts a gateway for the node's application, and returns its URL. */
  async gateway(config: GatewayInput = {}): Promise<string> {
    return (await this.startGateway(config)).url;
  }

  /** @param home the home of a stopped gateway, to restart it */
  async startGateway(
    config: GatewayInput = {},
    home = mkdtempSync(join(this.directory, 'gateway-')),
  ): Promise<TestGateway> {
    const [keys, addressFile] = [join(home, 'keys'), join(home, 'url')];
    if (!existsSync(keys)) await createKey(keys, { seed: this.node.delegate.seed, unencrypted: true });
    const applications = [{ address: toHex(this.node.application.address) }];
    const toStart = (input: GatewayInput) => ({
      gateway: gatewayConfigSchema.parse({ port: 0, node_url: this.node.url, applications, ...input }),
      nodeAddressFile: '',
      keys,
      addressFile,
      usage: join(home, 'usage'),
      isBesideNode: false,
    });
    const metrics = new Registry();
    const running = await startActor(
      { ...gateway, start: (context) => gateway.start({ ...context, metrics }) },
      toStart(config),
    );
    let stopped: Promise<void> | undefined;
    const stop = async (): Promise<void> => {
      stopped ??= Promise.resolve(running.stop());
      await stopped;
    };
    this.ending(stop);
    return {
      home,
      metrics,
      stop,
      url: readFileSync(addressFile, 'utf8').trim(),
      reload: async (next) => running.reconfigure?.(toStart(next)),
    };
  }

  /** Registers a cleanup that `stop` runs. */
  ending(end: () => Promise<unknown>): void {
    this.#ends.push(end);
  }

  async stop(): Promise<void> {
    for (const end of this.#ends.reverse()) await end();
    rmSync(this.directory, { recursive: true, force: true });
  }
}
