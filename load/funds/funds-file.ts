import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as z from 'zod';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { inUseError } from '#runtime/io/files/file-lock.ts';
import { takeLease } from '#runtime/io/files/lease.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { attempt } from '#runtime/util/attempt.ts';

const tokens = z.string().regex(/^\d+$/).transform(BigInt);
const stateSchema = z.object({
  format: z.literal(1),
  network_id: z.string(),
  token: z.string(),
  payer: z.string(),
  /** It is never deleted, because a node that reports empty accounts may be wrong. */
  seed: z.hex().length(64),
  /** A URL may have a login, so they are null once all funds are back. */
  urls: z.array(z.string()).nullable(),
  accounts: z.int(),
  has_delegations: z.boolean(),
  /** The fee of a transfer when the run began. An account with no more than this is empty. */
  dust: tokens,
  /** Invariant: a payment of the payer is here before it leaves the process, and until its outcome is counted. */
  pending: z.array(z.object({ hash: z.string(), bytes: z.string(), firstHeight: z.int() })),
  /** Up to this height, the run has taken `fees` + `outstanding` from the payer. */
  height: z.int(),
  max_cost: tokens,
  fees: tokens,
  outstanding: tokens,
});
export type FundsState = z.infer<typeof stateSchema>;

/** `funds.json`, which has all that is needed to return a run's funds after a crash. */
export interface FundsFile {
  readonly state: FundsState;
  /** Resolves once the changes would survive a power failure. */
  update(changes: Partial<FundsState>): Promise<void>;
}

/**
 * Locks the file: a refund beside a live run could report as empty the accounts that are about to be funded.
 * @param fresh the state of a new run, or null to open the existing file
 * @throws HOME_IN_USE, FUNDS_*
 */
export async function withFundsFile<T>(
  directory: string,
  fresh: FundsState | null,
  use: (file: FundsFile) => Promise<T>,
): Promise<T> {
  const [path, lock] = [join(directory, 'funds.json'), join(directory, 'funds.lock')];
  if (fresh === null && !existsSync(path))
    throw new CodedError('FUNDS_MISSING', `there is no ${path}. Pass the --out directory of a run that spent funds`);
  mkdirSync(directory, { recursive: true });
  const inUse = (pid: number | null) => inUseError(path, lock, pid, 'another `potoroo bench`');
  const lease = await takeLease(lock, {
    // Uncaught, so it ends the process.
    onLost: () => {
      throw inUse(null);
    },
  });
  if (!lease.taken) throw inUse(lease.holder?.pid ?? null);
  try {
    if (fresh !== null) refuseUnreturned(directory);
    const state = fresh ?? readState(path);
    const update = async (changes: Partial<FundsState>): Promise<void> => {
      const text = JSON.stringify({ ...state, ...changes }, (_, one) => (typeof one === 'bigint' ? String(one) : one));
      writeFileAtomically(path, text, 0o600);
      Object.assign(state, changes);
      await Promise.all([directory, dirname(directory)].map(syncDirectory));
    };
    return await use({ state, update });
  } finally {
    lease.release();
  }
}

/** @throws FUNDS_UNRETURNED, FUNDS_DAMAGED */
export function refuseUnreturned(directory: string): void {
  const path = join(directory, 'funds.json');
  if (!existsSync(path) || readState(path).urls === null) return;
  const fix = `Run \`potoroo bench refund ${shellWord(directory)}\`, or pass another --out`;
  throw new CodedError('FUNDS_UNRETURNED', `${path} has the keys of a run whose funds are not all back. ${fix}`);
}

function readState(path: string): FundsState {
  const text = readFileSync(path, 'utf8');
  // A parser's message could quote the seed.
  const state = stateSchema.safeParse(attempt(() => JSON.parse(text))).data;
  if (state !== undefined) return state;
  throw new CodedError('FUNDS_DAMAGED', `${path} is damaged. Restore it: it has the only copy of the run's keys`);
}
