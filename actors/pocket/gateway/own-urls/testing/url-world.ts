/** The checks of `gateway local` with simulated nodes, in virtual time. */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { backendSchema } from '#actors/pocket/relay/backend/config.ts';
import { seededRandom } from '#runtime/random.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { gatewayConfigSchema } from '../../config.ts';
import { Settings } from '../../core/settings.ts';
import { gatewayMetrics } from '../../metrics.ts';
import { examine } from '../core/check.ts';
import { type Ask, type Failure, readReply } from '../core/reply.ts';
import type { UrlClient } from '../io/url-client.ts';
import { OwnUrls } from '../own-urls.ts';

export const SERVICE = '0021';
const REFUSED: Failure = { state: 'down', cause: 'ECONNREFUSED', isUnreachable: true };
const BLOCK_MS = { ethereum: 12_000, cometbft: 1_000, solana: 400, bitcoin: 600_000, unknown: 1_000 };

export interface SimulatedNode {
  kind: keyof typeof BLOCK_MS;
  name?: string;
  /** At time 0. */
  height?: number;
  /** From this height on, its blocks are not those of other nodes. */
  forkHeight?: number;
  allowed?: readonly string[];
  isSyncing?: boolean;
  isDown?: boolean;
  /** If set, it responds with status 429. */
  retryAfter?: string | undefined;
}

function respond(node: SimulatedNode, height: number, method: string, params: unknown): unknown {
  const { kind, name, forkHeight = Infinity, isSyncing = false } = node;
  const hash = (at: number): string | null =>
    at > height
      ? null
      : createHash('sha256')
          .update(`${at} ${at >= forkHeight && forkHeight}`)
          .digest('hex');
  const asked = Number(Object.values(params as object)[0]);
  const results: Record<string, () => unknown> = {
    'ethereum eth_chainId': () => name ?? '0x1',
    'ethereum eth_blockNumber': () => `0x${height.toString(16)}`,
    'ethereum eth_syncing': () => isSyncing && {},
    'ethereum eth_getBlockByNumber': () => ({ hash: hash(asked) }),
    'cometbft status': () => ({
      node_info: { network: name ?? 'hub-4' },
      sync_info: { latest_block_height: String(height), catching_up: isSyncing },
    }),
    'cometbft blockchain': () => ({ block_metas: [{ block_id: { hash: hash(asked) } }] }),
    'solana getGenesisHash': () => name ?? '5'.repeat(44),
    'solana getSlot': () => height,
    'solana getHealth': () => 'ok',
    'bitcoin getblockchaininfo': () => ({ chain: name ?? 'main', blocks: height, initialblockdownload: isSyncing }),
    'bitcoin getblockcount': () => height,
    'bitcoin getblockhash': () => hash(asked),
  };
  return results[`${kind} ${method}`]?.();
}

export class UrlWorld {
  readonly clock = new VirtualClock();
  readonly nodes: SimulatedNode[];
  readonly servicers: string[];
  /** The calls of the checks, for each node. */
  readonly calls: string[][];
  readonly #chainFile = join(temporaryDirectory(), 'chain.json');
  urls!: OwnUrls;

  constructor(...nodes: SimulatedNode[]) {
    this.nodes = nodes;
    this.servicers = nodes.map((_, i) => String(i).repeat(40));
    this.calls = nodes.map(() => []);
  }

  /** Starts the checks, or restarts them with the same chain record. */
  async start(): Promise<this> {
    await this.urls?.stop();
    const { clock, servicers } = this;
    const options = {
      clock,
      servicers,
      service: SERVICE,
      chainFile: this.#chainFile,
      settings: new Settings(gatewayConfigSchema.parse({})),
      metrics: gatewayMetrics(new Registry()),
      random: seededRandom(1n),
      log: pino({ level: 'silent' }),
    };
    this.urls = new OwnUrls(options, ({ url }) => this.#connect(Number(url.at(-1))));
    const ignore = (): undefined => undefined;
    const picker = { readmit: ignore, noteChainId: ignore, forgetHeights: ignore, isFailing: () => false };
    const backends = servicers.map((one, i) => [`${SERVICE}/${one}`, backendSchema.parse({ url: `http://node/${i}` })]);
    this.urls.configure(picker, Object.fromEntries(backends));
    await this.advance(0);
    return this;
  }

  /** The nodes that get calls. */
  get admitted(): number[] {
    return this.servicers.flatMap((servicer, i) => (this.urls.isWithheld(SERVICE, servicer) ? [] : i));
  }

  heightOf(index: number): number {
    const { kind, height = 900_000 } = this.nodes[index]!;
    return height + Math.floor(this.clock.monotonicMs() / BLOCK_MS[kind]);
  }

  advance(durationMs: number): Promise<void> {
    return this.clock.advance(durationMs, () => new Promise((resolve) => setImmediate(resolve)));
  }

  /** Each second, a client calls every node that gets calls. */
  async serve(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      void this.urls.awaitRecovery(SERVICE);
      for (const i of this.admitted) {
        this.urls.noteCall(SERVICE, this.servicers[i]!, !this.nodes[i]!.isDown);
        if (this.nodes[i]!.kind === 'ethereum')
          this.urls.noteHeight(SERVICE, this.servicers[i]!, BigInt(this.heightOf(i)));
      }
      await this.advance(1_000);
    }
  }

  /** The number of calls that each node gets from the checks meanwhile. */
  async count(task: () => Promise<unknown>): Promise<number[]> {
    const before = this.calls.map(({ length }) => length);
    await task();
    return this.calls.map(({ length }, i) => length - before[i]!);
  }

  #connect(index: number): UrlClient {
    const ask: Ask = async (method, params) => {
      const node = this.nodes[index]!;
      if (node.isDown) return REFUSED;
      this.calls[index]!.push(method);
      if (node.retryAfter !== undefined) return readReply(method, 429, Buffer.alloc(0), node.retryAfter);
      if (node.allowed?.includes(method) === false) return readReply(method, 403, Buffer.alloc(0));
      const result = respond(node, this.heightOf(index), method, params);
      const body = { id: 1, ...(result === undefined ? { error: { code: -32_601 } } : { result }) };
      return readReply(method, 200, Buffer.from(JSON.stringify(body)));
    };
    return {
      ask,
      latencyMs: 1,
      checkSocket: (protocols) => examine(ask, protocols, ['name']),
      connect: async () => (this.nodes[index]!.isDown ? REFUSED : undefined),
      close: async () => undefined,
    };
  }
}
