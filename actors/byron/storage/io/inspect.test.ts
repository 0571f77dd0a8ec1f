import assert from 'node:assert/strict';
import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { blob, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { genesisText, K, MAGIC, signer } from '#actors/byron/chain/testing/fixtures.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import type { ChainDbOptions } from '../chain-db.ts';
import { bytesOf, FIRST, genesis, grow, openChain } from '../testing/chains.ts';

const blocks = bytesOf([FIRST, ...grow(FIRST, K + 5)]);
const BYRON = Buffer.concat(blocks);
/** The outline of an Alonzo block: a header with its signature, and four empty body parts. */
const ALONZO = record(
  uint(5),
  record(record(record(), blob(new Uint8Array(448))), record(), record(), record(), record()),
);

function directoryWith(files: Partial<Record<string, Uint8Array | string>>): string {
  const directory = temporaryDirectory();
  for (const [name, content = ''] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return directory;
}

function contentsOf(directory: string): unknown[] {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name));
  return paths.sort().map((path) => [path, statSync(path).isFile() && readFileSync(path)]);
}

async function assertUntouched(directory: string, error: object, options: Partial<ChainDbOptions> = {}): Promise<void> {
  const before = contentsOf(directory);
  await assert.rejects(openChain(directory, options), error);
  assert.deepEqual(contentsOf(directory), before);
}

test('a database with blocks of a later era is refused and left unchanged, wherever they are', async () => {
  const error = { code: 'BYRON_DATABASE_ERA', message: /Alonzo/ };
  const mixed = Buffer.concat([BYRON, ALONZO]);
  for (const files of [
    { 'immutable/00000.chunk': BYRON, 'immutable/00001.chunk': ALONZO, clean: '', lock: '' },
    { 'immutable/00000.chunk': mixed },
    { 'volatile/blocks-3.dat': mixed.subarray(0, -10) },
  ])
    await assertUntouched(directoryWith(files), error);

  const indexed = directoryWith({ 'volatile/blocks-0.dat': BYRON });
  await (await openChain(indexed)).close();
  appendFileSync(join(indexed, 'immutable/00000.chunk'), ALONZO);
  await assertUntouched(indexed, error);
});

test('a Byron block with a corrupt kind is repaired, not taken for a later era', async () => {
  const corrupt = Buffer.from(BYRON);
  corrupt[BYRON.length - blocks.at(-1)!.length + 1] = 5;
  const chain = await openChain(directoryWith({ 'volatile/blocks-0.dat': corrupt }));
  assert.equal(chain.tip?.number, BigInt(K + 4));
  await chain.close();
});

test("another program's lock file is never replaced, and the database opens once it is removed", async () => {
  const directory = directoryWith({ 'immutable/00000.chunk': BYRON, protocolMagicId: `${MAGIC}`, lock: '' });
  await assertUntouched(directory, { code: 'BYRON_DATABASE_LOCKED', message: /cardano-node.*remove the file/ });
  rmSync(join(directory, 'lock'));
  const chain = await openChain(directory);
  assert.equal(chain.tip?.number, BigInt(K + 5));
  await chain.close();
});

test('blocks of another network are recognized without the marker file or the first block', async () => {
  const error = { code: 'BYRON_DATABASE_FOREIGN' };
  const later = readGenesis(genesisText().replace('1600000000', '1600000001'));
  const withoutFirst = Buffer.concat(blocks.slice(1));
  const otherKeys = Buffer.concat(bytesOf(grow(FIRST, 2, 0, { maker: signer(77) })));
  await assertUntouched(directoryWith({ 'volatile/blocks-0.dat': BYRON }), error, { genesis: later });
  await assertUntouched(directoryWith({ 'volatile/blocks-0.dat': withoutFirst }), error, {
    genesis: { ...genesis, magic: 7 },
  });
  await assertUntouched(directoryWith({ 'volatile/blocks-0.dat': otherKeys }), error);
  await assertUntouched(directoryWith({ 'immutable/00001.chunk': withoutFirst }), error);
});

test("cardano-node's empty chunk for an epoch without blocks is not taken for a gap", async () => {
  const later = Buffer.concat(bytesOf(grow(FIRST, 3, 20 * K)));
  const files = { 'immutable/00000.chunk': FIRST.bytes, 'immutable/00001.chunk': '', 'immutable/00002.chunk': later };
  const chain = await openChain(directoryWith(files));
  assert.equal(chain.blocks.immutable.tip?.number, 3n);
  await chain.close();
});

test('a directory inside another database, or with links into one, is refused', async () => {
  const other = directoryWith({ 'immutable/00000.chunk': BYRON.subarray(0, -1), protocolMagicId: `${MAGIC}` });
  const before = contentsOf(other);
  await assert.rejects(openChain(join(other, 'immutable')), { code: 'BYRON_DATABASE_FOREIGN' });
  for (const name of ['immutable', 'immutable/00000.chunk']) {
    const directory = temporaryDirectory();
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    symlinkSync(join(other, name), join(directory, name));
    await assert.rejects(openChain(directory), { code: 'BYRON_DATABASE_FOREIGN', message: /links into/ });
  }
  assert.deepEqual(contentsOf(other), before);

  // A database that is itself a symlink, with its chunks on another disk.
  const [own, disk] = [temporaryDirectory(), directoryWith({ 'chunks/00000.chunk': BYRON })];
  symlinkSync(join(disk, 'chunks'), join(own, 'immutable'));
  symlinkSync(own, join(disk, 'db'));
  for (let start = 0; start < 2; start++) await (await openChain(join(disk, 'db'))).close();
});

test('a stored chain that the configured rules reject is kept, and the error names the settings', async () => {
  const directory = directoryWith({ 'immutable/00000.chunk': BYRON });
  const error = { code: 'BYRON_WINDOW', message: /PBftSignatureThreshold and RequiresNetworkMagic/ };
  await assert.rejects(openChain(directory, { signatureShare: 0.05 }), error);
  assert(readFileSync(join(directory, 'immutable/00000.chunk')).equals(BYRON));
});
