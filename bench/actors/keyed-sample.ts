/** One sample in a fresh process: `node keyed-sample.ts LIBRARY WORKLOAD MEASURED_MS`. It prints the calls a second. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Account from './account.ts';
import { KEYED_WORKLOADS } from './keyed-workloads.ts';

const KEYS = 1_000;
/** It has no common factor with KEYS, so the calls visit all keys, and not in their order. */
const STRIDE = 617;

interface Bank extends AsyncDisposable {
  deposit(key: string, amount: number): Promise<number>;
}

const [library, workload, measuredMs] = process.argv.slice(2) as [string, string, string];
const { callers, flush } = KEYED_WORKLOADS[workload]!;

async function openObjects(file: string): Promise<Bank> {
  const { spawnKeyed }: typeof import('#runtime/index.ts') = await import(
    process.env.ACTORS_BUNDLE ?? 'potoroo/actors'
  );
  const accounts = await spawnKeyed<Account>(import.meta.resolve('./account.ts'), { file, flush });
  return {
    deposit: (key, amount) => accounts.for(key).deposit(amount),
    [Symbol.asyncDispose]: accounts[Symbol.asyncDispose],
  };
}

/** @param name a function of account-statements.ts */
async function openPiscina(file: string, name: string): Promise<Bank> {
  const { Piscina } = await import('piscina');
  const threads = { minThreads: 1, maxThreads: 1, concurrentTasksPerWorker: callers };
  const filename = import.meta.resolve('./account-statements.ts');
  const pool = new Piscina({ filename, name, ...threads, recordTiming: false, workerData: { file, flush } });
  return { deposit: (key, amount) => pool.run([key, amount]), [Symbol.asyncDispose]: () => pool.destroy() };
}

let calls = 0;

async function measureRate(bank: Bank, durationMs: number): Promise<number> {
  const [startMs, before] = [performance.now(), calls];
  const call = async (): Promise<void> => {
    while (performance.now() < startMs + durationMs) await bank.deposit(`${(calls++ * STRIDE) % KEYS}`, 1);
  };
  await Promise.all(Array.from({ length: callers }, call));
  return (1_000 * (calls - before)) / (performance.now() - startMs);
}

using directory = mkdtempDisposableSync(join(tmpdir(), 'potoroo-bench-'));
const file = join(directory.path, 'accounts.db');
await using bank = await (library === 'potoroo' ? openObjects(file) : openPiscina(file, library));
await measureRate(bank, Number(measuredMs));
const rate = await measureRate(bank, Number(measuredMs));
const balances = await Promise.all(Array.from({ length: KEYS }, (_, key) => bank.deposit(`${key}`, 0)));
if (balances.reduce((sum, balance) => sum + balance) !== calls) throw new Error(`${library} has lost deposits`);
process.stdout.write(`${rate}\n`);
