import { existsSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import * as z from 'zod';
import { CodedError } from '#runtime/errors.ts';
import { parseJson } from '#runtime/formats/text.ts';
import { inUseError } from '#runtime/io/files/file-lock.ts';
import { takeLease } from '#runtime/io/files/lease.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import type { RecordedRun } from './plan.ts';

const FORMAT = 'potoroo/payments/1';
/** A new list is compared with this many runs, which takes seconds if all have the largest size. */
const RECENT_RUNS = 100;

const whole = z.string().regex(/^\d+$/).transform(BigInt);
const runSchema = z.object({
  format: z.literal(FORMAT),
  rowCount: z.int().optional(),
  accepted: z.array(z.string()).optional(),
  attempts: z.array(
    z.object({
      state: z.enum(['pending', 'committed', 'failed']),
      payments: z.array(z.object({ line: z.int(), to: z.string(), amount: whole, memo: z.string() })),
      signer: z.string(),
      nonce: z.string(),
      firstHeight: whole,
      lastHeight: whole,
      hash: z.string().optional(),
      bytes: z.string().optional(),
      proposal: z.int().optional(),
    }),
  ),
});

/** The runs of one payer on one network, with a file for each. One process at a time has it open. */
export class Journal {
  readonly #directory: string;
  readonly close: () => void;

  private constructor(directory: string, close: () => void) {
    this.#directory = directory;
    this.close = close;
  }

  /** @throws HOME_IN_USE */
  static async open(root: string, networkId: string, payer: string): Promise<Journal> {
    const directory = resolve(root, `${payer}-${encodeURIComponent(networkId)}`);
    const created = mkdirSync(directory, { recursive: true, mode: 0o700 });
    for (let path = directory; created && path.startsWith(created); path = dirname(path)) {
      await syncDirectory(dirname(path));
    }
    const lock = join(directory, 'lock');
    const inUse = (pid: number | null) => inUseError(`the journal ${directory}`, lock, pid, 'another `send-many`');
    const lease = await takeLease(lock, {
      // Uncaught, so it ends the process.
      onLost: () => {
        throw inUse(null);
      },
    });
    if (!lease.taken) throw inUse(lease.holder?.pid ?? null);
    return new Journal(directory, lease.release);
  }

  /** Null for a new run. @throws PAYMENTS_JOURNAL_DAMAGED */
  read(run: string): RecordedRun | null {
    const source = { name: this.pathOf(run), code: 'PAYMENTS_JOURNAL_DAMAGED' };
    if (!existsSync(source.name)) return null;
    const file = runSchema.safeParse(parseJson(readFileSync(source.name, 'utf8'), source)).data;
    if (file !== undefined) return { ...file, name: run, time: statSync(source.name).mtime };
    throw new CodedError(source.code, `${source.name} is not a journal of the format ${FORMAT}. Restore it`);
  }

  /** Resolves once it would survive a power failure. */
  async write(run: string, { rowCount, accepted, attempts }: Omit<RecordedRun, 'name' | 'time'>): Promise<void> {
    const text = JSON.stringify({ format: FORMAT, rowCount, accepted, attempts }, (_, value) =>
      typeof value === 'bigint' ? String(value) : value,
    );
    writeFileAtomically(this.pathOf(run), text, 0o600);
    await syncDirectory(this.#directory);
  }

  /** The recent ones, newest first. Each is read when its turn comes. @throws PAYMENTS_JOURNAL_DAMAGED */
  *otherRuns(own: string): Generator<RecordedRun> {
    const recent = listDirectory(this.#directory)
      .filter((file) => file.endsWith('.json'))
      .map((file) => ({ name: basename(file, '.json'), time: statSync(join(this.#directory, file)).mtime }))
      .sort((a, b) => b.time.getTime() - a.time.getTime())
      .slice(0, RECENT_RUNS);
    for (const { name } of recent) {
      const run = name === own ? null : this.read(name);
      if (run !== null) yield run;
    }
  }

  pathOf(run: string): string {
    return join(this.#directory, `${run}.json`);
  }
}
