import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { splitBlocks } from '#actors/byron/chain/block-stream.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import type { Point } from '#actors/byron/storage/protocol.ts';
import { ChainReader } from '#actors/byron/storage/reader.ts';
import { openChain } from '#actors/byron/storage/testing/chains.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { PUBLIC_DATA } from '#test/support/public-data.ts';
import { toHex } from '#wasm/bytes.ts';

/** A directory with mainnet blocks and genesis files, which are not part of the project. */
const { directory: fixtures, ...options } = PUBLIC_DATA.byron;

test('2,301 mainnet objects are stored on disk in the known layout, and survive a restart', options, async (t) => {
  const genesis = readGenesis(readFileSync(join(fixtures, 'genesis/mainnet-byron-genesis.json'), 'utf8'));
  const run = new Uint8Array(readFileSync(join(fixtures, 'mainnet/epoch0-first-2300.cbor')));
  const rows: [number, number, number, number, number, number, number, string][] = JSON.parse(
    readFileSync(join(fixtures, 'mainnet/epoch0.index.json'), 'utf8'),
  ).rows;
  const directory = temporaryDirectory();
  const chain = await openChain(directory, { genesis, blocksPerFile: 1_000 });
  const { added, refused } = await chain.add([...splitBlocks(run, true)]);
  assert.deepEqual({ added, refused }, { added: 2301, refused: null });
  assert.equal(toHex(chain.tip!.hash), rows.at(-1)?.[7]);
  await chain.close();

  const final = rows.length - genesis.k;
  const length = rows[final]![0];
  const chunk = new Uint8Array(readFileSync(join(directory, 'immutable/00000.chunk')));
  assert(Buffer.compare(chunk, run.subarray(0, length)) === 0);
  const secondary = readFileSync(join(directory, 'immutable/00000.secondary'));
  assert.equal(secondary.length, 56 * final);
  for (const [i, [offset, , kind, slot, , headerSize, crc, hash]] of rows.slice(0, final).entries()) {
    const entry = secondary.subarray(56 * i, 56 * (i + 1));
    assert.equal(entry.readBigUInt64BE(0), BigInt(offset));
    assert.deepEqual([entry.readUInt16BE(8), entry.readUInt16BE(10), entry.readUInt32BE(12)], [3, headerSize, crc]);
    assert.equal(entry.toString('hex', 16, 48), hash);
    // For a boundary block, this field is the epoch.
    assert.equal(entry.readBigUInt64BE(48), kind === 0 ? 0n : BigInt(slot));
  }
  const lastSlot = rows[final - 1]![3];
  assert.equal(statSync(join(directory, 'immutable/00000.primary')).size, 1 + 4 * (lastSlot + 3));

  const again = await openChain(directory, { genesis, blocksPerFile: 1_000 });
  t.after(() => again.close());
  assert.equal(toHex(again.tip!.hash), rows.at(-1)?.[7]);
  const reader = new ChainReader(again.blocks);
  let after: Point = { slot: 0n, hash: new Uint8Array() };
  const hashes: string[] = [];
  for (;;) {
    const { blocks } = reader.blocksAfter(after, 500);
    if (blocks.length === 0) break;
    for (const { point } of blocks) hashes.push(toHex(point.hash));
    after = blocks.at(-1)!.point;
  }
  assert.deepEqual(
    hashes,
    rows.map((row) => row[7]),
  );
});
