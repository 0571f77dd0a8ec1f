import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Registry } from 'prom-client';
import type * as z from 'zod';
import { gatewayConfigSchema } from '#actors/pocket/gateway/config.ts';
import gateway from '#actors/pocket/gateway/index.ts';
import { writeLocalServicers } from '#actors/pocket/gateway/io/local-servicers.ts';
import miner from '#actors/pocket/miner/index.ts';
import { backendSchema } from '#actors/pocket/relay/backend/config.ts';
import { servicerConfigSchema } from '#actors/pocket/servicer/config.ts';
import servicer from '#actors/pocket/servicer/index.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { createKey } from '#keys/keystore.ts';
import type { Behaviour } from '#runtime/actor/actor.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { startActor } from '../start-actor.ts';
import { type Fixture, startBackend } from './fixture.ts';
import { StandInNode, type TestKey, testKey } from './relay-node.ts';

const OWN_SERVICERS = ['1', '2', '3'].map((digit) => digit.repeat(40));

/** A running servicer with its miner. */
export interface TestServicer {
  readonly key: TestKey;
  readonly url: string;
  /** The directory of its relay logs. */
  readonly logs: string;
  stop(): Promise<void>;
}

export type GatewayInput = z.input<typeof gatewayConfigSchema>;

type BackendInput = z.input<typeof backendSchema>;

export interface TestGateway {
  readonly url: string;
  readonly home: string;
  readonly metrics: Registry;
  stop(): Promise<void>;
  /** Replaces the configuration, as SIGHUP does. */
  reload(config: GatewayInput, urls?: readonly BackendInput[]): Promise<void>;
}

/** A stub node, backends, servicers and gateways in this thread. All listen on loopback until `stop`. */
export class RelayWorld implements Fixture {
  readonly node: StandInNode;
  readonly directory = temporaryDirectory();
  readonly #cleanUps: (() => unknown)[] = [];
  readonly #staked = new Set<number>();

  private constructor(node: StandInNode) {
    this.node = node;
    this.defer(() => node.stop());
  }

  /** @param t the test at whose end it stops */
  static async start(t?: TestContext): Promise<RelayWorld> {
    const world = new RelayWorld(await StandInNode.start());
    t?.after(() => world.stop());
    return world;
  }

  /** The hex address of the node's application. */
  get application(): string {
    return toHex(this.node.application.address);
  }

  backend(answer: RequestListener): Promise<string> {
    return startBackend(this, answer);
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
    this.defer(stop);
    return { key, url, logs, stop };
  }

  /** Starts a gateway for the node's application, and returns its URL. */
  async gateway(config: GatewayInput = {}): Promise<string> {
    return (await this.startGateway(config)).url;
  }

  /** Starts the gateway of `gateway local` in front of these URLs. */
  localGateway(urls: readonly BackendInput[], config: GatewayInput = {}): Promise<TestGateway> {
    const home = mkdtempSync(join(this.directory, 'gateway-'));
    writeLocalServicers(join(home, 'own'), {
      version: 1,
      spare: {},
      own: { service: '0021', servicers: OWN_SERVICERS },
    });
    return this.startGateway(config, home, urls);
  }

  /** @param home the home of a stopped gateway, to restart it */
  async startGateway(
    config: GatewayInput = {},
    home = mkdtempSync(join(this.directory, 'gateway-')),
    ownUrls: readonly BackendInput[] = [],
  ): Promise<TestGateway> {
    const [keys, addressFile] = [join(home, 'keys'), join(home, 'url')];
    if (!existsSync(keys)) await createKey(keys, { seed: this.node.delegate.seed, unencrypted: true });
    const applications = [{ address: this.application }];
    const toStart = (input: GatewayInput, urls = ownUrls) => ({
      gateway: gatewayConfigSchema.parse({ port: 0, node_url: this.node.url, applications, ...input }),
      nodeAddressFile: '',
      keys,
      addressFile,
      usage: join(home, 'usage'),
      localServicersFile: join(home, 'own'),
      chainFile: join(home, 'chain'),
      backends: Object.fromEntries(urls.map((one, i) => [`0021/${OWN_SERVICERS[i]}`, backendSchema.parse(one)])),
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
    this.defer(stop);
    return {
      home,
      metrics,
      stop,
      url: readFileSync(addressFile, 'utf8').trim(),
      reload: async (next, urls) => running.reconfigure?.(toStart(next, urls)),
    };
  }

  /** Adds a clean-up. `stop` runs the last one first. */
  defer(cleanUp: () => unknown): void {
    this.#cleanUps.unshift(cleanUp);
  }

  async stop(): Promise<void> {
    for (const cleanUp of this.#cleanUps) await cleanUp();
  }
}
