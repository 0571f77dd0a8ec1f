import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import {
  boundaryBlock,
  certificate,
  delegateOf,
  genesisText,
  mainBlock,
} from '#actors/byron/chain/testing/fixtures.ts';
import { bytesOf, FIRST, grow } from '#actors/byron/storage/testing/chains.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo } from '#test/support/command.ts';
import { toHex } from '#wasm/bytes.ts';
import { runCommand } from '../../testing/in-process.ts';

const directory = temporaryDirectory();

/** Writes a file and names it. */
function file(name: string, ...parts: readonly (Uint8Array | string)[]): string {
  const path = join(directory, name);
  writeFileSync(path, Buffer.concat(parts.map((part) => Buffer.from(part))));
  return path;
}

const genesis = file('genesis.json', genesisText());
const first = boundaryBlock(readGenesis(genesisText()).hash, 0n, 0n);
const second = mainBlock({ previous: first.hash, slot: 0n, number: 1n });
const third = mainBlock({ previous: second.hash, slot: 3n, number: 2n });

test('replaying blocks from several files or from a saved state gives the same ledger', async () => {
  const start = file('start', first.bytes, second.bytes);
  const end = file('end', third.bytes);
  const whole = await potoroo('byron', 'validate', start, end, '--genesis', genesis, '--json');
  assert.equal(whole.code, 0, whole.stderr);
  const { time_ms: _, ...fields } = JSON.parse(whole.stdout);
  const expected = { entries: 1, lovelace: '1000000000000', slot: 3, block: 2, hash: toHex(third.hash) };
  assert.deepEqual(fields, { valid: true, objects: 3, ...expected });

  const state = join(directory, 'state.json');
  assert.equal((await runCommand('byron', 'validate', start, '--genesis', genesis, '--save', state)).code, 0);
  const rest = await runCommand('byron', 'validate', end, '--genesis', genesis, '--from', state, '--json');
  assert.equal(JSON.parse(rest.stdout).hash, toHex(third.hash));
  const cut = file('cut.json', readFileSync(state, 'utf8').slice(0, -10));
  const { stderr } = await runCommand('byron', 'validate', end, '--genesis', genesis, '--from', cut);
  assert(stderr.includes(`BYRON_STATE: ${cut}: `), stderr);
});

test('a rejected or truncated block is identified', async () => {
  const gap = file('gap', first.bytes, third.bytes);
  const { code, stdout } = await runCommand('byron', 'validate', gap, '--genesis', genesis, '--json');
  assert.equal(code, 1);
  const { message: _, ...answer } = JSON.parse(stdout);
  assert.deepEqual(answer, { valid: false, code: 'BYRON_PREVIOUS', object: 2 });
  const cut = file('cut', first.bytes, second.bytes.subarray(0, -10));
  assert.match((await runCommand('byron', 'validate', cut, '--genesis', genesis)).stderr, /BYRON_MALFORMED: Object 2/);
});

test("a chain is validated with its network's signature threshold, up to the first block of a later era", async () => {
  const solo = file('solo', ...bytesOf([FIRST, ...grow(FIRST, 12, 0, { maker: delegateOf(0) })]));
  const refused = await runCommand('byron', 'validate', solo, '--genesis', genesis);
  assert.match(refused.stderr, /BYRON_WINDOW.*--signature-threshold/);
  const config = file('config.yaml', 'PBftSignatureThreshold: 1');
  const shelley = file('shelley', record(uint(2), record(record(record(), record()), record(), record(), record())));
  const { stderr } = await runCommand('byron', 'validate', solo, shelley, '--config', config);
  assert.match(stderr, /Object 14: .*later era \(Shelley\)/);
});

test('a stored block that cardano-node refuses is a warning, and an error with --strict', async () => {
  const blocks = grow(FIRST, 1, 0, { certificates: [certificate(0, delegateOf(9), 0n)] });
  const args = ['byron', 'validate', file('deviating', ...bytesOf([FIRST, ...blocks])), '--genesis', genesis, '--json'];
  const { code, stdout, stderr } = await runCommand(...args);
  assert.deepEqual([code, JSON.parse(stdout).deviating], [0, 1]);
  assert.match(stderr, /cardano-node refuses this chain. Object 2/);
  assert.equal(JSON.parse((await runCommand(...args, '--strict')).stdout).code, 'BYRON_DELEGATION');
});
