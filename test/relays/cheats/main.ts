/**
 * `npm run test:e2e -- cheats -- [--sessions 100]`
 *
 * Servicers cheat in every known way, beside honest ones, on a network of real nodes. Halfway, one node is wiped and
 * restored from a snapshot. Finally all nodes must have the same balances at every height. See ../README.md.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { homeLayout } from '../../../actors/home-layout.ts';
import { fromHex, toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { parseGenesis } from '../../../actors/pocket/chain/genesis/parse-genesis.ts';
import { relayRulesOf } from '../../../actors/pocket/chain/relays/relay-rules.ts';
import { readEarnings } from '../../../cli/relays/earnings-command.ts';
import { localnetLayout } from '../../../local-network/files.ts';
import { loadAccounts } from '../../../local-network/load/accounts.ts';
import { publicKeyOf } from '../../../wasm/ed25519/ed25519.ts';
import { potoroo, potorooOrThrow } from '../../support/command.ts';
import { wipeHome } from '../../support/networks/in-process-network.ts';
import type { LocalNetwork } from '../../support/networks/local-network.ts';
import { runScenario } from '../../support/scenario.ts';
import { startNetwork } from '../deployment.ts';
import { findBalanceFaults, findStateFaults, readBalances } from './balances.ts';
import { CHEATERS, Cheaters } from './cheaters.ts';

/** The length of a session in blocks. */
const SESSION = 10;
const GENESIS = {
  block_interval_ms: 250,
  empty_block_interval_ms: 250,
  params: {
    blocks_per_session: String(SESSION),
    claim_window_close_offset: '8',
    proof_window_close_offset: '8',
    // Otherwise some false claims would be paid, offset by the penalties for the others.
    proof_request_probability_ppm: '1000000',
    // The scripted servicers do not mine, and their large claims would lower the target.
    target_num_relays: '1000000000',
    app_unstaking_blocks: '50',
    servicer_unstaking_blocks: '50',
  },
};

const { values: flags } = parseArgs({ options: { sessions: { type: 'string', default: '100' } } });
const sessions = Number(flags.sessions);
const faults: string[] = [];

/** Wipes the last node, and restores the first node's snapshot of this height. */
async function restore(network: LocalNetwork, height: number): Promise<void> {
  const { number, home } = network.nodes.at(-1)!;
  await network.control('stop', number);
  wipeHome(home);
  await network.reaches(height + 1, [1]);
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

/** Waits until every relay of the network's own servicers is paid. */
async function settle(network: LocalNetwork, answered: number): Promise<void> {
  const sum = (name: 'relays' | 'lost'): number =>
    network.nodes.reduce((total, { home }) => total + readEarnings(homeLayout(home).relays).settled[name], 0);
  await network.until('all that was answered is settled', () => sum('relays') >= answered);
  if (sum('lost') > 0) faults.push(`${sum('lost')} relays of the network's own servicers were not paid`);
}

/** Runs in the background. A failure is reported where the result is awaited. */
function inBackground<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  return work;
}

async function play(network: LocalNetwork, cheaters: Cheaters): Promise<{ first: number; earned: bigint }> {
  await cheaters.stake();
  await network.until('the first relay', async () => (await network.relay()) === 200);
  // The stakes are committed by then, and count from the next session.
  const first = (Math.ceil((await network.height(1)) / SESSION) + 2) * SESSION;
  const pay: Promise<bigint>[] = [];
  let restored: Promise<void> | undefined;
  // One relay has been answered already.
  let answered = 1;
  for (let session = 0; session < sessions; session++) {
    const height = first + session * SESSION;
    await network.reaches(height, [1]);
    pay.push(inBackground(cheaters.play(height)));
    if (session === Math.floor(sessions / 2)) restored = inBackground(restore(network, height + SESSION / 2));
    const status = await network.relay();
    if (status === 200) answered++;
    else faults.push(`session ${height}: a call was answered with ${status}`);
    if ((session + 1) % 10 === 0) console.log(`${session + 1} sessions`);
  }
  const earned = (await Promise.all(pay)).reduce((sum, one) => sum + one, 0n);
  await restored;
  await settle(network, answered);
  return { first, earned };
}

/** Checks the databases of all nodes. */
async function audit(
  network: LocalNetwork,
  { outputs, fines }: Cheaters,
  { first, earned }: { first: number; earned: bigint },
): Promise<void> {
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

await runScenario('cheats', async (fixture) => {
  const network = await startNetwork(fixture, GENESIS, '--no-fisherman');
  const layout = localnetLayout(network.directory);
  const genesis = parseGenesis(readFileSync(network.home(1).genesis, 'utf8'));
  const accounts = loadAccounts(fromHex(readFileSync(layout.loadSeed, 'utf8').trim())).slice(0, CHEATERS);
  const keys = accounts.map((one) => ({ ...one, publicKey: publicKeyOf(one.seed), hex: toHex(one.address) }));
  const cheaters = new Cheaters(network, relayRulesOf(genesis, null)!, keys);
  await audit(network, cheaters, await play(network, cheaters).finally(() => cheaters.close()));
  faults.push(...cheaters.faults);
  for (const [what, times] of cheaters.refusals) console.log(`${times} times refused: ${what}`);
  await network.end();
  for (const { number, home } of network.nodes) {
    const { code, stdout, stderr } = await potoroo('db', 'check', '--home', home);
    console.log(`node ${number}: ${(stdout || stderr).trim()}`);
    if (code !== 0) faults.push(`node ${number}: the database is corrupt`);
  }
  assert.deepEqual(faults, []);
});
