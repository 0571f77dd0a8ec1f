import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { signTransaction } from '../../actors/pocket/chain/transactions/transaction.ts';
import type { SignedTransaction } from '../../local-network/load/transactions.ts';
import { writeFileAtomically } from '../../runtime/files/atomic-write.ts';

export const NETWORK_ID = 'localnet-00000000';
/** Within the default replay window, so that every transfer is valid from genesis. */
const VALID_UNTIL_HEIGHT = 950n;
const ADDRESS_BYTES = 20;
const HASH_BYTES = 32;
/** As long as the nonces of `potoroo localnet --load`. */
const NONCE_DIGITS = 19;

export const WORKLOAD_OPTIONS = {
  /** The accounts that send and receive the transfers. */
  accounts: 100_000,
  /** A path prefix under which the signed transfers are kept for the next run. */
  cache: undefined,
};

/** The options of an unthrottled load. */
export const SATURATION_OPTIONS = {
  /** The uncommitted transfers that it maintains. */
  pending: 8_000,
  /** Transfers per second to presign. It must be more than either system commits. */
  most: 7_000,
};

/** The work of one thread. */
export interface SigningTask {
  readonly task: 'addresses' | 'transfers';
  readonly memory: SharedArrayBuffer;
  readonly accounts: number;
  readonly thread: number;
  readonly threads: number;
}

export function seedOf(account: number): Uint8Array {
  return createHash('sha256').update(`benchmark account ${account}`).digest();
}

function signTransfer(index: number, sender: number, from: Uint8Array, to: Uint8Array) {
  const message = { type: 'utility.MessageSend', from, to, amount: 1n } as const;
  const nonce = String(index).padStart(NONCE_DIGITS, '0');
  return signTransaction(
    { message, nonce, networkId: NETWORK_ID, validUntilHeight: VALID_UNTIL_HEIGHT },
    seedOf(sender),
  );
}

/**
 * Accounts and presigned transfers. The accounts send in turn, each time to a random one. Everything is in one buffer,
 * so that the load generator's garbage collector takes no CPU time from the nodes: the addresses, then each transfer's
 * hash and bytes.
 */
export class Workload {
  readonly accounts: number;
  readonly count: number;
  readonly #bytes: Buffer;

  constructor(memory: ArrayBufferLike, accounts: number) {
    this.#bytes = Buffer.from(memory);
    this.accounts = accounts;
    this.count = (memory.byteLength - accounts * ADDRESS_BYTES) / RECORD_BYTES;
  }

  address(account: number): Buffer {
    return this.#bytes.subarray(account * ADDRESS_BYTES, (account + 1) * ADDRESS_BYTES);
  }

  sign(index: number): void {
    const sender = index % this.accounts;
    const recipient = createHash('sha256').update(String(index)).digest().readUInt32BE() % this.accounts;
    const { hash, bytes } = signTransfer(index, sender, this.address(sender), this.address(recipient));
    this.#bytes.set(hash, this.#offset(index));
    this.#bytes.set(bytes, this.#offset(index) + HASH_BYTES);
  }

  /** The transfers in order, from the given index. Every new chain gets the same ones. */
  supply(first = 0): { next(): SignedTransaction } {
    let used = first;
    return {
      next: () => {
        if (used === this.count) throw new Error(`all ${this.count} signed transfers are used up: raise --most`);
        const start = this.#offset(used++);
        return {
          hash: this.#bytes.toString('hex', start, start + HASH_BYTES),
          bytes: this.#bytes.toString('hex', start + HASH_BYTES, start + RECORD_BYTES),
        };
      },
    };
  }

  #offset(index: number): number {
    return this.accounts * ADDRESS_BYTES + index * RECORD_BYTES;
  }
}

/** All transfers have the same length. */
const SOME_ADDRESS = new Uint8Array(ADDRESS_BYTES);
const RECORD_BYTES = HASH_BYTES + signTransfer(0, 0, SOME_ADDRESS, SOME_ADDRESS).bytes.length;

/** Signs at least `count` transfers on all cores. */
export async function prepareWorkload(
  { accounts, cache }: { accounts: number; cache?: string | undefined },
  count: number,
): Promise<Workload> {
  const file = cache && `${cache}-${accounts}`;
  if (file && existsSync(file)) {
    const kept = new Workload(new Uint8Array(readFileSync(file)).buffer, accounts);
    if (kept.count >= count) return kept;
  }
  process.stderr.write(`signing ${count} transfers of ${accounts} accounts\n`);
  const memory = new SharedArrayBuffer(accounts * ADDRESS_BYTES + count * RECORD_BYTES);
  await runOnAllCores({ task: 'addresses', memory, accounts });
  await runOnAllCores({ task: 'transfers', memory, accounts });
  if (file) writeFileAtomically(file, new Uint8Array(memory));
  return new Workload(memory, accounts);
}

async function runOnAllCores(task: Omit<SigningTask, 'thread' | 'threads'>): Promise<void> {
  const threads = availableParallelism();
  const script = new URL('./sign.js', import.meta.url);
  const run = (thread: number) => once(new Worker(script, { workerData: { ...task, thread, threads } }), 'exit');
  await Promise.all(Array.from({ length: threads }, (_, thread) => run(thread)));
}
