import assert from 'node:assert/strict';
import { statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { addressOf, K, pay, RICH, RICH_INPUT } from '#actors/byron/chain/testing/fixtures.ts';
import { Ledger } from '#actors/byron/ledger/core/ledger.ts';
import { replay } from '#actors/byron/ledger/core/replay.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { toHex } from '#wasm/bytes.ts';
import type { ChainDb } from './chain-db.ts';
import {
  boundary,
  bytesOf,
  FIRST,
  filesOf,
  type Grown,
  genesis,
  grow,
  lineOf,
  openChain,
  stateOf,
} from './testing/chains.ts';

const FEE = 200_000n;

/** Blocks arrive, the node is killed, or a file is truncated. */
type Event =
  | { readonly kind: 'grow'; readonly back: number; readonly count: number; readonly gap: number }
  | { readonly kind: 'kill' }
  | { readonly kind: 'tear'; readonly file: number };

const event: fc.Arbitrary<Event> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('grow' as const),
      back: fc.constant(0),
      count: fc.integer({ min: 1, max: 30 }),
      gap: fc.constant(0),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('grow' as const),
      back: fc.integer({ min: 0, max: K + 3 }),
      count: fc.integer({ min: 1, max: K + 5 }),
      gap: fc.integer({ min: 1, max: 3 }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('kill' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('tear' as const), file: fc.nat() }) },
);

/** The reference model, which keeps the whole chain in a list. */
class Model {
  line: Grown[] = [FIRST];
  /** The number of blocks that can no longer be rolled back. */
  final = 0;

  get tip(): Grown {
    return this.line.at(-1) as Grown;
  }

  offer(branch: readonly Grown[]): void {
    const end = branch.at(-1) as Grown;
    const line = lineOf(end);
    const shared = line.findIndex((block, i) => block !== this.line[i]);
    const isLonger = end.number > this.tip.number;
    const endsEpoch = end.number === this.tip.number && isBoundary(end) && !isBoundary(this.tip);
    if (shared >= this.final && (isLonger || endsEpoch)) this.follow(end);
  }

  follow(end: Grown): void {
    this.line = lineOf(end);
    this.final = Math.max(this.final, this.line.length - K);
  }
}

function isBoundary({ bytes }: Grown): boolean {
  return bytes[1] === 0;
}

/** Puts a transfer in some blocks, so that a rollback has to restore what they spent. */
class Wallets {
  readonly #purses = new Map<Grown, { transaction: Uint8Array; index: number; lovelace: bigint }>([
    [FIRST, RICH_INPUT],
  ]);

  grow(parent: Grown, count: number, gap: number): Grown[] {
    const grown: Grown[] = [];
    for (let last = parent; grown.length < count; last = grown.at(-1) as Grown) {
      const purse = this.#purses.get(last) as typeof RICH_INPUT;
      const lovelace = purse.lovelace - FEE;
      const isPaying = last.number % 4n === 1n;
      const payment = pay({ inputs: [purse], signers: [RICH], outputs: [{ address: addressOf(RICH), lovelace }] });
      const [next] = grow(last, 1, last === parent ? gap : 0, isPaying ? { transactions: [payment] } : {}) as [Grown];
      this.#purses.set(next, isPaying ? { transaction: payment.hash, index: 0, lovelace } : purse);
      grown.push(next);
      const isOver = (next.slot + 1n) % BigInt(10 * K) === 0n;
      if (!isOver) continue;
      const end = boundary(next);
      this.#purses.set(end, this.#purses.get(next) as typeof RICH_INPUT);
      grown.push(end);
    }
    return grown;
  }
}

function tear(directory: string, choice: number): void {
  const files = filesOf(directory);
  const path = join(directory, files[choice % files.length] as string);
  truncateSync(path, Math.max(0, statSync(path).size - 10));
}

async function run(directory: string, events: readonly Event[]): Promise<void> {
  const model = new Model();
  const purses = new Wallets();
  const all = new Map<string, Grown>();
  let chain: ChainDb = await openChain(directory);
  await chain.add([FIRST.bytes]);
  for (const one of events) {
    if (one.kind === 'grow') {
      const parent = model.line.at(-1 - one.back) ?? FIRST;
      const branch = purses.grow(parent, one.count, one.gap);
      for (const block of branch) all.set(toHex(block.hash), block);
      model.offer(branch);
      await chain.add(bytesOf(branch));
    } else {
      // A killed process leaves its files and releases its lock.
      if (one.kind === 'tear') tear(directory, one.file);
      chain = await openChain(directory);
      if (one.kind === 'tear') await chain.add(bytesOf(model.line));
      // After a branch loses its last block, another branch of the same length may win the tie.
      const equal = all.get(toHex(chain.tip!.hash));
      if (one.kind === 'tear' && equal?.number === model.tip.number) model.follow(equal);
    }
    assert.equal(toHex(chain.tip!.hash), toHex(model.tip.hash), JSON.stringify(one));
  }
  const ledger = new Ledger(genesis);
  replay(ledger, bytesOf(model.line));
  assert.deepEqual(stateOf(chain), stateOf(ledger));
  await chain.close();
}

test('the chain and ledger match a reference model after forks, crashes and torn files', async () => {
  await fc.assert(
    fc.property(fc.array(event, { minLength: 5, maxLength: 30 }), (events) => run(temporaryDirectory(), events)),
    { seed: 1, numRuns: 12, endOnFailure: true },
  );
});
