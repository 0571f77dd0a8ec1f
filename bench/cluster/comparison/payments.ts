import { setTimeout as sleep } from 'node:timers/promises';
import { broadcastTxCommit } from '#api/routes/transactions/broadcast.ts';
import { Connection } from '#load/generator/connection.ts';
import type { TransferSupply } from '#load/generator/plan.ts';
import { describeError, hasCommit } from '#load/generator/submitter.ts';
import { percentile } from '#local-network/report.ts';
import { mean } from '../../support/sums.ts';
import { Tally } from '../tally.ts';
import type { Refusals } from '../window.ts';

const RETRY_MS = 50;
const COMMIT_LIMIT_MS = 60_000;

/** The figures of `quiet`. */
export interface PaymentFigures {
  readonly payment_ms: { readonly mean: number; readonly p50: number; readonly p90: number };
  /** The mean. */
  readonly three_in_a_row_ms: number;
  readonly samples_ms: { readonly single: readonly number[]; readonly three: readonly number[] };
}

export function summarizePayments(samples: readonly PaymentFigures['samples_ms'][]): PaymentFigures {
  const [single, three] = [samples.flatMap((one) => one.single), samples.flatMap((one) => one.three)];
  return {
    payment_ms: { mean: mean(single), p50: percentile(single, 50), p90: percentile(single, 90) },
    three_in_a_row_ms: mean(three),
    samples_ms: { single, three },
  };
}

/** Sends one transfer at a time, and waits for its commit. */
export class Payer {
  readonly #connections: Connection[];
  readonly #supply: TransferSupply;
  readonly #tally = new Tally();
  #height = 0n;

  constructor(urls: readonly string[], supply: TransferSupply) {
    this.#connections = urls.map((url) => new Connection(url));
    this.#supply = supply;
  }

  /**
   * Resolves to the time until the commit in ms, including retries.
   * @param choice a fraction that selects the node
   */
  async pay(choice: number): Promise<number> {
    const connection = this.#connections[Math.floor(choice * this.#connections.length)]!;
    const json = `{"raw_hex_bytes":"${this.#supply.next(this.#height).bytes}"}`;
    const sentMs = performance.now();
    for (;;) {
      const response = await connection.request(broadcastTxCommit.path, json);
      const tookMs = performance.now() - sentMs;
      if (hasCommit(response)) {
        this.#height = BigInt(/"height":(\d+)/.exec(response.body)![1]!);
        return tookMs;
      }
      const refusal =
        response.status === 200 ? `code ${/"code":(\d+)/.exec(response.body)?.[1]}` : describeError(response);
      if (tookMs > COMMIT_LIMIT_MS) throw new Error(`no commit within ${COMMIT_LIMIT_MS} ms: ${refusal}`);
      this.#tally.refuse(refusal);
      await sleep(RETRY_MS);
    }
  }

  /** Those since the last call. */
  takeRefusals(): Refusals {
    const { refused } = this.#tally.figures();
    this.#tally.reset();
    return refused;
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
