import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { LocalnetLayout } from '../../cli/commands/localnet/files.ts';
import type { SignedTransaction } from '../../cli/load/transactions.ts';
import { readGenesis } from '../../config/genesis-file.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';

/** What the load generator needs to know about a network. */
export interface Accounts {
  readonly seed: Uint8Array;
  readonly networkId: string;
  readonly txWindowBlocks: number;
}

/** The work of one signing thread. */
export interface SigningOrder {
  readonly accounts: Accounts;
  readonly count: number;
}

export function accountsOf(layout: LocalnetLayout): Accounts {
  const { genesis } = readGenesis(homeLayout(layout.home(1)).genesis);
  const seed = Buffer.from(readFileSync(layout.loadSeed, 'utf8').trim(), 'hex');
  return { seed, networkId: genesis.networkId, txWindowBlocks: genesis.txWindowBlocks };
}

/** Signs transfers on all cores before the measurement starts. They are valid from genesis. */
export async function signTransfers(accounts: Accounts, count: number): Promise<SignedTransaction[]> {
  const threads = availableParallelism();
  const workerData: SigningOrder = { accounts, count: Math.ceil(count / threads) };
  const parts = Array.from({ length: threads }, async () => {
    const [part] = await once(new Worker(new URL('./sign.js', import.meta.url), { workerData }), 'message');
    return part as SignedTransaction[];
  });
  return (await Promise.all(parts)).flat();
}

/** Replays the same transfers for each system, which also starts from genesis. */
export function supplyOf(payments: readonly SignedTransaction[]): { next(): SignedTransaction } {
  let used = 0;
  return {
    next() {
      const payment = payments[used++];
      if (payment === undefined) throw new Error(`all ${payments.length} signed payments are used up: sign more`);
      return payment;
    },
  };
}
