import { Load } from '#load/generator/load.ts';
import type { Plan, StepPlan, TransferSupply } from '#load/generator/plan.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type Network, urlsOf } from './network.ts';
import { Tally } from './tally.ts';

/** The committed hashes that are kept for each node. */
const RECENT_HASHES = 2_500;

/** The load generator with a benchmark's transfers, for windows that begin and end at any time. */
export class Driver {
  /** By the time of the commit. A retry counts as a refusal. */
  readonly tally = new Tally();
  /** The transactions in the blocks from the start up to `height`. */
  included = 0;
  committed = 0;
  readonly #plan: Plan;
  readonly #source: TransferSupply;
  /** A ring for each node. */
  readonly #recent: { hashes: string[]; count: number }[];
  #load: Load | undefined;

  constructor(network: Network, source: TransferSupply, sending: Pick<Plan, 'send' | 'connections'> = {}) {
    this.#plan = { ...network.signer, ...sending, urls: urlsOf(network) };
    this.#source = source;
    this.#recent = network.validators.map(() => ({ hashes: [], count: 0 }));
  }

  /** Sends until `pause`. The first call connects, so the network may be frozen until then. */
  async start(rate: StepPlan['rate'], pending?: number): Promise<void> {
    this.#load ??= await Load.open(this.#plan, {
      source: this.#source,
      onBlock: (transactions) => (this.included += transactions),
      onCommit: (latencyMs) => {
        this.committed++;
        this.tally.succeed(latencyMs);
      },
      onSetback: (reason) => this.tally.refuse(reason),
      onReceipt: (node, body) => {
        const recent = this.#recent[node]!;
        recent.hashes[recent.count++ % RECENT_HASHES] = /"hash":"(\w+)"/.exec(body)![1]!;
      },
    });
    this.#load.run({ rate, pending, seconds: Infinity }).catch((error) => this.tally.refuse(toErrorRecord(error).code));
  }

  pause(): void {
    this.#load?.pause();
  }

  get height(): number {
    return this.#load?.height ?? 0;
  }

  /** The transfers that are not yet both committed and counted in `included`. */
  get uncommitted(): number {
    return (this.#load?.awaited ?? 0) + Math.max(0, this.committed - this.included);
  }

  /** The latest transactions that a node has reported to a wallet as committed. */
  recentHashes(node: number): readonly string[] {
    return this.#recent[node]!.hashes;
  }

  close(): void {
    void this.#load?.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
