import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, statSync, symlinkSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { pino } from 'pino';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { genesisText, K } from '#actors/byron/chain/testing/fixtures.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { toHex } from '#wasm/bytes.ts';
import type { ChainDb } from './chain-db.ts';
import { ORIGIN } from './protocol.ts';
import { bytesOf, FIRST, filesOf, type Grown, genesis, grow, headersOf, openChain, stateOf } from './testing/chains.ts';

const WRITER = fileURLToPath(new URL('testing/writer-process.ts', import.meta.url));
const TORN_BYTES = 10;

/** Adds the missing blocks as a peer would, and returns their number. */
async function fetchMissing(chain: ChainDb, line: readonly Grown[]): Promise<number> {
  const { wanted, refused } = chain.precheck.wanted(ORIGIN, headersOf(line));
  assert.equal(refused, null);
  const missing = line.filter((_, i) => wanted[i]);
  await chain.add(bytesOf(missing));
  return missing.length;
}

test('the chain recovers from any truncated file, reports it, and refetches at most one block', async () => {
  const directory = temporaryDirectory();
  // Two and a half epochs, with some ledger snapshots.
  const line = [FIRST, ...grow(FIRST, 25 * K)];
  const first = await openChain(directory);
  await first.add(bytesOf(line));
  const expected = stateOf(first);
  await first.close();
  const names = filesOf(directory);
  for (const part of ['00000.chunk', '00001.primary', '00002.secondary', 'protocolMagicId', 'blocks-'])
    assert(
      names.some((name) => name.includes(part)),
      part,
    );
  const logged: string[] = [];
  const log = pino({ level: 'warn' }, { write: (line) => void logged.push(line) });
  for (const isClean of [true, false])
    for (const name of names) {
      const path = join(directory, name);
      const { size } = statSync(path, { throwIfNoEntry: false }) ?? { size: 0 };
      if (size === 0) continue;
      truncateSync(path, Math.max(0, size - TORN_BYTES));
      if (!isClean) rmSync(join(directory, 'clean'), { force: true });
      logged.length = 0;
      const chain = await openChain(directory, { log });
      assert(
        logged.some((line) => line.includes(name.replace(/\.(primary|secondary)$/, ''))),
        `${name}: ${logged}`,
      );
      const fetched = await fetchMissing(chain, line);
      assert(fetched <= 1, `${name}: ${fetched} blocks`);
      assert.deepEqual(stateOf(chain), expected, name);
      await chain.close();
    }
});

test('a killed process loses no data', async (t) => {
  const directory = temporaryDirectory();
  const line = [FIRST, ...grow(FIRST, 3 * K)];
  const child = fork(WRITER, [directory]);
  await once(child, 'message');
  let acknowledged = -1;
  const half = new Promise<void>((resolve) =>
    child.on('message', (number: number) => {
      acknowledged = number;
      if (number === 2 * K) resolve();
    }),
  );
  for (const { bytes } of line) child.send(Buffer.from(bytes).toString('base64'));
  await half;
  await assert.rejects(openChain(directory), { code: 'BYRON_DATABASE_LOCKED' });
  child.kill('SIGKILL');
  await once(child, 'exit');
  const chain = await openChain(directory);
  t.after(() => chain.close());
  assert(Number(chain.tip?.number) >= acknowledged);
  await fetchMissing(chain, line);
  assert.equal(toHex(chain.tip!.hash), toHex(line.at(-1)!.hash));
});

test('a database from another network is rejected and left unchanged', async () => {
  const directory = temporaryDirectory();
  const chain = await openChain(directory);
  await chain.add(bytesOf([FIRST, ...grow(FIRST, 2 * K)]));
  await chain.close();
  const text = genesisText();
  const later = readGenesis(text.replace('1600000000', '1600000001'));
  await assert.rejects(openChain(directory, { genesis: later }), { code: 'BYRON_DATABASE_FOREIGN' });
  await assert.rejects(openChain(directory, { genesis: { ...genesis, magic: 7 } }), { code: 'BYRON_DATABASE_FOREIGN' });
  const again = await openChain(directory);
  assert.equal(again.tip?.number, BigInt(2 * K));
  await again.close();
});

test('blocks are rejected with a coded error while the disk is full, and accepted once space is available', async (t) => {
  const directory = temporaryDirectory();
  const line = [FIRST, ...grow(FIRST, 5)];
  const chain = await openChain(directory, { blocksPerFile: 3 });
  await chain.add(bytesOf(line.slice(0, 3)));
  // Every write to the next file fails.
  const next = join(directory, 'volatile/blocks-1.dat');
  symlinkSync('/dev/full', next);
  await assert.rejects(chain.add(bytesOf(line.slice(3))), { code: 'BYRON_DATABASE_FULL' });
  assert.equal(chain.tip?.number, 2n);
  rmSync(next);
  await chain.close();
  const again = await openChain(directory, { blocksPerFile: 3 });
  t.after(() => again.close());
  assert.deepEqual(await again.add(bytesOf(line.slice(3))), { added: 3, refused: null });
});
