import { setTimeout as sleep } from 'node:timers/promises';
import { broadcastTxCommit } from '#api/routes/transactions/broadcast.ts';
import { BlockFollower } from '#local-network/load/block-follower.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { Connection, type Response } from './connection.ts';
import { Tally } from './tally.ts';
import type { Driver } from './window.ts';
import type { Workload } from './workload.ts';

/** The wallets connect over this time, so that no listen queue overflows. */
const RAMP_MS = 2_000;
/** After a pause, they are connected already. */
const RESUME_MS = 250;
/** The mean wait before a transfer is sent again. */
const RETRY_MS = 500;
/** The committed hashes that are kept for each node. */
const RECENT_HASHES = 2_500;

export interface WalletPlan {
  readonly workload: Workload;
  readonly wallets: number;
  /** The total of transfers per second. With `max`, a wallet sends as soon as its last transfer is committed. */
  readonly rate: number | 'max';
}

/** Wallets with a connection each, which send one transfer per request and wait for its commit. */
export class Wallets implements Driver {
  height = 0n;
  included = 0;
  readonly #supply: ReturnType<Workload['supply']>;
  readonly #intervalMs: number;
  readonly #connections: Connection[];
  readonly #client: NodeClient;
  readonly #follower: BlockFollower;
  readonly #tally = new Tally();
  /** A ring for each node. */
  readonly #recent: { hashes: string[]; count: number }[];
  #sent = 0;
  #confirmed = 0;
  #pauses = 0;
  #isClosed = false;

  constructor(urls: readonly string[], { workload, wallets, rate }: WalletPlan) {
    this.#supply = workload.supply();
    this.#intervalMs = rate === 'max' ? 0 : (1_000 * wallets) / rate;
    this.#connections = Array.from({ length: wallets }, (_, wallet) => new Connection(urls[wallet % urls.length]!));
    this.#recent = urls.map(() => ({ hashes: [], count: 0 }));
    this.#client = new NodeClient(urls[0]!);
    this.#follower = new BlockFollower(this.#client, (height, hashes) => {
      this.height = BigInt(height);
      this.included += hashes.length;
    });
  }

  /** After a pause, no transfer may be `uncommitted`. */
  async start(): Promise<void> {
    if (this.#pauses === 0) await this.#follower.start();
    for (const wallet of this.#connections.keys()) void this.#run(wallet);
  }

  /** Each wallet stops after its current transfer. */
  pause(): void {
    this.#pauses++;
  }

  /** The transfers that are not yet both confirmed to their wallet and counted in `included`. */
  get uncommitted(): number {
    return this.#sent - Math.min(this.#confirmed, this.included);
  }

  /** The latest transactions that a node has reported as committed. */
  recentHashes(node: number): readonly string[] {
    return this.#recent[node]!.hashes;
  }

  figures(): ReturnType<Driver['figures']> {
    return this.#tally.figures();
  }

  forgetLatencies(): void {
    this.#tally.reset();
  }

  close(): void {
    this.#isClosed = true;
    this.#follower.stop();
    this.#client.close();
    for (const connection of this.#connections) connection.close();
  }

  async #run(wallet: number): Promise<void> {
    const pauses = this.#pauses;
    const rampMs = Math.max(pauses === 0 ? RAMP_MS : RESUME_MS, this.#intervalMs);
    await sleep((rampMs * wallet) / this.#connections.length);
    while (!this.#isClosed && this.#pauses === pauses) {
      this.#sent++;
      const sentMs = performance.now();
      const json = `{"raw_hex_bytes":"${this.#supply.next(this.height).bytes}"}`;
      while (!this.#isClosed && !(await this.#commit(wallet, json, sentMs))) await sleep(2 * RETRY_MS * Math.random());
      const restMs = sentMs + this.#intervalMs - performance.now();
      if (restMs > 0) await sleep(restMs);
    }
  }

  /** Returns false if the same bytes must be sent again. */
  async #commit(wallet: number, json: string, sentMs: number): Promise<boolean> {
    const response = await this.#connections[wallet]!.post(broadcastTxCommit.path, json);
    const refusal = findRefusal(response);
    if (refusal !== null) {
      this.#tally.refuse(refusal);
      return false;
    }
    this.#confirmed++;
    this.#tally.succeed(sentMs);
    const recent = this.#recent[wallet % this.#recent.length]!;
    recent.hashes[recent.count++ % RECENT_HASHES] = /"hash":"(\w+)"/.exec(response.body)![1]!;
    return true;
  }
}

/** Why a response of `broadcast_tx_commit` has no successful commit. Null if it has one. */
export function findRefusal({ status, body }: Response): string | null {
  // Parsing the JSON would cost more for the system with the longer response.
  if (/"result_code":0\b/.test(body)) return null;
  if (status === 0) return 'connection lost';
  const code = /"code":"?(\w+)/.exec(body)?.[1] ?? 'none';
  return `HTTP ${status}, code ${code}${status === 200 ? ', no commit' : ''}`;
}
