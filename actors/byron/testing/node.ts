import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type Logger, pino } from 'pino';
import { genesisText } from '#actors/byron/chain/testing/fixtures.ts';
import type { LegacyConfig } from '#actors/byron/legacy/config.ts';
import legacy from '#actors/byron/legacy/index.ts';
import { networkConfigSchema } from '#actors/byron/network/config.ts';
import network from '#actors/byron/network/index.ts';
import { type NetworkProtocol, networkProtocol } from '#actors/byron/network/protocol.ts';
import storage from '#actors/byron/storage/index.ts';
import { type StorageProtocol, storageProtocol } from '#actors/byron/storage/protocol.ts';
import type { TraceName } from '#actors/byron/traces.ts';
import { type ActorDefinition, defineActor, type Peer } from '#runtime/actor/actor.ts';
import { declaredPeers } from '#runtime/actor/control.ts';
import { ActorHost } from '#runtime/actor/host.ts';
import { createMeters } from '#runtime/actor/vitals/node-meters.ts';
import { type Clock, systemClock } from '#runtime/clock.ts';
import { defineProtocol, type Protocol } from '#runtime/messaging/protocol.ts';
import { plainScheduler } from '#runtime/messaging/scheduler.ts';
import { systemRandom } from '#runtime/random.ts';
import { bindPair } from '#runtime/testing/single-thread.ts';
import { until } from '#test/support/command.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';

export interface TestNodeOptions {
  /** Ports of the local nodes to dial. */
  readonly peers: readonly number[];
  /** 0 picks a free port. */
  readonly port: number;
  readonly genesis: string;
  /** The blocks that the node starts with. */
  readonly blocks: readonly Uint8Array[];
  readonly traces: readonly TraceName[];
  /** The path of the socket for local clients. */
  readonly socket: string;
  /** Makes the node a proxy. */
  readonly legacy: Partial<LegacyConfig>;
}

/** A node's storage and network actors, running on this thread in real time, on 127.0.0.1. */
export interface TestNode {
  readonly port: number;
  /** Where a proxy listens for old nodes. */
  readonly legacyPort: number;
  readonly socket: string;
  readonly storage: Peer<StorageProtocol>;
  readonly network: Peer<NetworkProtocol>;
  /** The warnings and traces so far. */
  readonly logged: readonly Readonly<Record<string, unknown>>[];
  /** The value of a metric of the network or legacy actor. */
  counted(metric: string, labels: Readonly<Record<string, string>>): Promise<number>;
  stop(): Promise<void>;
}

const schedule = (task: () => void): void => void setImmediate(task);

export async function startNode(options: Partial<TestNodeOptions> = {}): Promise<TestNode> {
  const { peers = [], port = 0, genesis = genesisText(), blocks = [], traces = [] } = options;
  const directory = mkdtempSync(join(tmpdir(), 'byron-'));
  const topologyFile = join(directory, 'topology.json');
  const accessPoints = peers.map((port) => ({ address: '127.0.0.1', port }));
  writeFileSync(topologyFile, JSON.stringify({ localRoots: [{ accessPoints }] }));
  const socket = options.socket ?? join(directory, 'node.socket');
  const config = networkConfigSchema.parse({ port, socket, topology_file: topologyFile, retry_ms: 100 });

  const logged: Record<string, unknown>[] = [];
  const write = (line: string): void => {
    logged.push(JSON.parse(line));
    if (process.env.LOG) process.stdout.write(line);
  };
  const log = pino({ level: process.env.LOG ?? 'warn' }, { write });

  const clock = stoppableClock();
  const shared = { log, clock };
  const requester = new Requester();
  const chain = hosted(storage, { database: join(directory, 'db'), genesis, signatureShare: 0.22, traces }, shared);
  const peering = hosted(network, { network: config, genesis, traces }, shared);
  const test = hosted(requester.definition, {}, shared);
  const addressFile = join(directory, 'legacy.url');
  const defaults = { listen: { host: '127.0.0.1', port: 0 }, peers: [], firstBlock: undefined, maxConnections: 64 };
  const proxy =
    options.legacy && hosted(legacy, { ...defaults, retryMs: 100, addressFile, genesis, ...options.legacy }, shared);
  const members = [chain, peering, ...(proxy ? [proxy] : []), test];
  for (const { host } of members) await host.start();
  const pairs = [
    bindPair(chain, peering, schedule),
    bindPair(chain, test, schedule),
    bindPair(peering, test, schedule),
    proxy ? bindPair(chain, proxy, schedule) : [],
  ];
  await Promise.all(pairs.flat());
  await chain.host.ready();
  await requester.storage.ask('add', { blocks: [...blocks] });
  await peering.host.ready();
  await proxy?.host.ready();

  const { listen } = await requester.network.ask('peers', {});
  return {
    port: Number(listen.split(':').at(-1)),
    legacyPort: proxy ? Number(new URL(readFileSync(addressFile, 'utf8')).port) : 0,
    socket,
    logged,
    storage: requester.storage,
    network: requester.network,
    async counted(metric, labels) {
      const found = peering.host.registry.getSingleMetric(metric) ?? proxy?.host.registry.getSingleMetric(metric);
      const { values = [] } = (await found?.get()) ?? {};
      const isMeant = (has: Partial<Record<string, string | number>>): boolean =>
        Object.entries(labels).every(([name, value]) => has[name] === value);
      return values.filter((one) => isMeant(one.labels)).reduce((sum, { value }) => sum + value, 0);
    },
    async stop() {
      for (const { host } of members.toReversed()) await host.stop();
      clock.stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** Starts a node that stops when the test ends. */
export async function startNodeFor(t: TestContext, options: Partial<TestNodeOptions> = {}): Promise<TestNode> {
  const node = await startNode(options);
  t.after(() => node.stop());
  return node;
}

/** Waits until this block is the node's tip. */
export async function reaches({ storage }: TestNode, { hash }: { hash: Uint8Array }): Promise<void> {
  await until(`the tip ${toHex(hash)}`, async () => equalBytes((await storage.ask('tips', {})).tip.point.hash, hash));
}

/** A real actor's timers end with its thread. Here they would keep the test process alive. */
function stoppableClock(): Clock & { stop(): void } {
  const cancels = new Set<() => void>();
  let isStopped = false;
  return {
    ...systemClock,
    after(delayMs, callback) {
      const cancel = systemClock.after(delayMs, callback);
      if (isStopped) cancel();
      cancels.add(cancel);
      return cancel;
    },
    stop() {
      isStopped = true;
      for (const cancel of cancels) cancel();
    },
  };
}

/** Stands in for the rest of a node, so that a test can send its requests. */
class Requester {
  storage!: Peer<StorageProtocol>;
  network!: Peer<NetworkProtocol>;
  readonly definition = defineActor({
    protocol: defineProtocol('asker', {}),
    uses: [storageProtocol, networkProtocol],
    listens: [],
    start: ({ peer }) => {
      this.storage = peer(storageProtocol);
      this.network = peer(networkProtocol);
      return { tell: {}, ask: {}, stop: () => undefined };
    },
  });
}

function hosted<P extends Protocol, C>(
  definition: ActorDefinition<P, C>,
  config: C,
  { log, clock }: { log: Logger; clock: Clock },
) {
  const any = definition as unknown as ActorDefinition<Protocol, unknown>;
  const { name } = definition.protocol;
  const environment = {
    name,
    incarnation: 1,
    config,
    clock,
    random: systemRandom,
    scheduler: plainScheduler(schedule),
    log: log.child({ name }),
    createMeters,
    fail: (error: unknown) => {
      throw error;
    },
  };
  return { name, peers: declaredPeers(any), incarnation: 1, host: new ActorHost(any, environment) };
}
