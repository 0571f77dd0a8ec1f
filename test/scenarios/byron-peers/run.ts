/** The scenario `peers`: a Byron node with third-party programs. See README.md. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { record } from '#actors/byron/chain/cbor-writer.ts';
import { addressOf, genesisText, MAGIC, pay, RICH, RICH_INPUT } from '#actors/byron/chain/testing/fixtures.ts';
import { bytesOf, FIRST, type Grown, grow } from '#actors/byron/storage/testing/chains.ts';
import { startNode } from '#actors/byron/testing/node.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { runProgram, until } from '#test/support/command.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { step } from '#test/support/step.ts';
import { toHex } from '#wasm/bytes.ts';
import { buildGouroboros, buildPallas } from './programs.ts';

const directory = temporaryDirectory();
const chain = [FIRST, ...grow(FIRST, 300)];
const branch = grow(chain[280]!, 40, 1);

/** The output of a program, whatever its exit code. */
async function run(program: string, ...args: readonly (string | number)[]): Promise<string> {
  return (await runProgram([program, ...args.map(String)], { timeout: 30_000 })).stdout.trim();
}

/** A transaction that spends the genesis UTxO, and its ID. */
function payment(lovelace: bigint): [id: string, transaction: string] {
  const outputs = [{ address: addressOf(RICH), lovelace }];
  const { bytes, hash, witnesses } = pay({ inputs: [RICH_INPUT], outputs, signers: [RICH] });
  return [toHex(hash), toHex(record(bytes, witnesses))];
}

/** The program follows a Potoroo node over TCP and over its socket, and submits transactions. */
async function asClient(program: string): Promise<void> {
  const node = await startNode({ blocks: bytesOf(chain) });
  const pending = async (): Promise<number> => (await node.storage.ask('mempool', {})).count;
  const tcp = `127.0.0.1:${node.port}`;
  const hashes = chain.map(({ hash }) => toHex(hash));
  const body = `body ${chain.at(-1)!.bytes.length - 2}`;
  assert.deepEqual((await run(program, 'follow', tcp, MAGIC, chain.length)).split('\n'), [...hashes, body]);
  assert.deepEqual((await run(program, 'follow', node.socket, MAGIC, chain.length)).split('\n'), hashes);
  assert.match(await run(program, 'follow', tcp, MAGIC + 1, 1), /^error/);
  assert.match(await run(program, 'follow', node.socket, MAGIC + 1, 1), /^error/);

  const [id, transaction] = payment(1_000_000n);
  assert.equal(await run(program, 'offer', tcp, MAGIC, id, transaction), 'taken');
  assert.equal(await pending(), 1);
  // A double spend.
  assert.match(
    await run(program, 'submit', node.socket, MAGIC, payment(2_000_000n)[1]),
    /^(rejected 8182008200820182|error)/,
  );
  await node.stop();

  const other = await startNode({ blocks: bytesOf(chain) });
  assert.equal(await run(program, 'submit', other.socket, MAGIC, transaction), 'accepted');
  assert.equal((await other.storage.ask('mempool', {})).count, 1);
  await other.stop();
}

/** A Potoroo node fetches the program's chain, which ends with a switch to another branch. */
async function asServer(program: string): Promise<void> {
  const line = ({ slot, number, hash }: Grown): string => `${slot} ${number} ${toHex(hash)}`;
  const withBlock = (one: Grown): string => `${line(one)} ${one.bytes[1]} ${toHex(one.bytes.subarray(2))}`;
  const story = join(directory, 'story');
  writeFileSync(story, [...chain.map(withBlock), line(chain[280]!), ...branch.map(withBlock)].join('\n'));
  const port = await findFreePort();
  await using server = new RunningProcess([program, 'serve', `127.0.0.1:${port}`, String(MAGIC), story]);
  await server.waitForOutput(/^listening$/m);
  const node = await startNode({ peers: [port] });
  const tip = async (): Promise<string> => toHex((await node.storage.ask('tips', {})).tip.point.hash);
  await until('the chain of the program', async () => (await tip()) === toHex(branch.at(-1)!.hash));
  await node.stop();
  const foreign = await startNode({ peers: [port], genesis: genesisText(MAGIC + 1) });
  const refused = () => foreign.counted('potoroo_byron_network_ended_total', { with: 'node' });
  await until('the refusal of another network', async () => (await refused()) > 0);
  assert.equal((await foreign.storage.ask('tips', {})).tip.blockNumber, 0n);
  await foreign.stop();
}

const programs = { gouroboros: buildGouroboros(), pallas: buildPallas() };

for (const [name, program] of Object.entries(programs)) {
  for (const test of [asClient, asServer]) await step(`${name} ${test.name}`, () => test(program));
}
process.exit(0);
