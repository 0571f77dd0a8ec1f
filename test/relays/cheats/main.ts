/**
 * `npm run test:e2e -- cheats -- [--sessions 100]`
 *
 * Servicers cheat in every known way, beside honest ones, on a network of real nodes. Halfway, one node is wiped and
 * restored from a snapshot. Finally all nodes must have the same balances at every height. See ../README.md.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { fromHex, toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { parseGenesis } from '../../../actors/pocket/chain/genesis/parse-genesis.ts';
import { relayRulesOf } from '../../../actors/pocket/chain/relays/relay-rules.ts';
import { loadAccounts } from '../../../local-network/load/accounts.ts';
import { publicKeyOf } from '../../../wasm/ed25519/ed25519.ts';
import { potoroo, potorooOrThrow } from '../../support/command.ts';
import { wipeHome } from '../../support/edit-config.ts';
import { TestNetwork } from '../../support/networks/test-network.ts';
import { MinerPace } from '../../support/relays/miners.ts';
import { runScenario } from '../../support/scenario.ts';
import { sessionParams } from '../deployment.ts';
import { findBalanceFaults, findStateFaults, readBalances } from './balances.ts';
import { CHEATERS, Cheaters, type Move } from './cheaters.ts';

/** The length of a session in blocks. */
const SESSION = 12;
const GENESIS = {
  params: {
    ...sessionParams(SESSION),
    // Otherwise some false claims would be paid, offset by the penalties for the others.
    proof_request_probability_ppm: '1000000',
    // The scripted servicers do not mine, and their large claims would lower the target.
    target_num_relays: '1000000000',
  },
};

const { values: flags } = parseArgs({ options: { sessions: { type: 'string', default: '100' } } });
const sessions = Number(flags.sessions);
const faults: string[] = [];

/** Wipes the last node, and restores the first node's snapshot of this height. */
async function restore(network: TestNetwork, height: number): Promise<void> {
  const { number, home } = network.nodes.at(-1)!;
  await network.control('stop', number);
  wipeHome(home);
  const state = `${network.directory}.snapshot`;
  await potorooOrThrow(
    'snapshot',
    'create',
    '--home',
    network.node(1).home,
    '--height',
    String(height),
    '--out',
    state,
  );
  await potorooOrThrow('snapshot', 'restore', state, '--home', home);
  await network.control('start', number);
  console.log(`node ${number} was restored at height ${height}`);
}

/** Returns the height of the first session. */
async function play(network: TestNetwork, miners: MinerPace, cheaters: Cheaters): Promise<number> {
  await cheaters.stake();
  // The stakes count from the next session.
  const first = (Math.floor((await network.advance()) / SESSION) + 1) * SESSION;
  const moves: Move[] = [];
  const serve = async (session: number): Promise<void> => {
    moves.push(...(await cheaters.serve(first + session * SESSION)));
    await network.until('a relay', async () => (await network.relay()) === 200);
    await network.until(
      'the relay is logged',
      () => miners.earnings.flatMap((one) => one.sessions).reduce((sum, one) => sum + one.relays, 0) > session,
    );
    if ((session + 1) % 10 === 0) console.log(`${session + 1} sessions`);
  };
  for (let session = 0; session < sessions; session++) {
    moves.push({ height: BigInt(first + session * SESSION), run: () => serve(session) });
  }
  const halfway = first + Math.floor(sessions / 2) * SESSION + SESSION / 2;
  moves.push({ height: BigInt(halfway + 1), run: () => restore(network, halfway) });
  while (moves.length > 0) {
    const { height, run } = moves.sort((a, b) => Number(a.height - b.height)).shift()!;
    await miners.advanceTo(Number(height));
    await run();
  }
  const sum = (name: 'relays' | 'lost') => miners.earnings.reduce((total, { settled }) => total + settled[name], 0);
  await network.until('all that was answered is settled', () => sum('relays') + sum('lost') >= sessions);
  if (sum('lost') > 0) faults.push(`${sum('lost')} relays of the network's own servicers were not paid`);
  return first;
}

/** Checks the databases of all nodes. */
async function audit(network: TestNetwork, { outputs, fines, earned }: Cheaters, first: number): Promise<void> {
  await network.reaches(await network.height(1));
  const books = await Promise.all(network.nodes.map(({ psql_url }) => readBalances(psql_url!, first)));
  const [{ heights }] = books as [(typeof books)[number]];
  for (const [index, balances] of books.entries()) {
    const wrong = [...findBalanceFaults(balances), ...findStateFaults(balances, heights)];
    const [honest] = outputs.keys();
    for (const [key, output] of outputs) {
      const got = balances.accounts.get(toHex(output)) ?? 0n;
      if (got !== (key === honest ? earned : 0n)) wrong.push(`${key.hex} got ${got} uPOKT`);
    }
    faults.push(...wrong.map((fault) => `node ${index + 1}: ${fault}`));
    console.log(`node ${index + 1}: checked the balances at ${balances.heights.length} heights`);
  }
  const burned = BigInt(heights[0]!.staked) - BigInt(heights.at(-1)!.staked);
  if (burned !== fines * BigInt(sessions)) faults.push(`${burned} uPOKT were burned, not ${sessions} times ${fines}`);
  console.log(`the honest servicer earned ${earned} uPOKT, the others lost ${burned}`);
}

await runScenario('cheats', async ({ directory, defer }) => {
  const options = { validators: 3, fullNodes: 1, relays: true, fisherman: false, genesis: GENESIS };
  const network = await TestNetwork.start(join(directory, 'net'), options);
  defer(() => network.stop());
  const genesis = parseGenesis(readFileSync(network.home(1).genesis, 'utf8'));
  const accounts = loadAccounts(fromHex(readFileSync(network.layout.loadSeed, 'utf8').trim())).slice(0, CHEATERS);
  const keys = accounts.map((one) => ({ ...one, publicKey: publicKeyOf(one.seed), hex: toHex(one.address) }));
  const rules = relayRulesOf(genesis, null)!;
  const cheaters = new Cheaters(network, rules, keys);
  const miners = new MinerPace(
    network,
    network.nodes.map(({ home }) => home),
    rules,
    SESSION,
  );
  await audit(network, cheaters, await play(network, miners, cheaters).finally(() => cheaters.close()));
  faults.push(...cheaters.faults);
  for (const [what, times] of cheaters.refusals) console.log(`${times} times refused: ${what}`);
  await network.stop();
  for (const { number, home } of network.nodes) {
    const { code, stdout, stderr } = await potoroo('db', 'check', '--home', home);
    console.log(`node ${number}: ${(stdout || stderr).trim()}`);
    if (code !== 0) faults.push(`node ${number}: the database is corrupt`);
  }
  assert.deepEqual(faults, []);
});
