/**
 * Servicers cheat in every known way, beside honest ones, on a network of real nodes. Halfway, one node is wiped and
 * restored from a snapshot. Finally all nodes must have the same balances at every height. See ../README.md.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { relayRulesOf } from '#chain/relays/relay-rules.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { loadAccounts } from '#load/generator/accounts.ts';
import { potoroo, potorooOrThrow } from '#test/support/command.ts';
import { wipeHome } from '#test/support/edit-config.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { ALL_PROVED, RelayChain, SESSION, sessionOf } from '../relay-chain.ts';
import { findBalanceFaults, findStateFaults, readBalances } from './balances.ts';
import { CHEATERS, Cheaters, type Move } from './cheaters.ts';

/** Every claim needs a proof. Otherwise some false ones would be paid, offset by the penalties for the others. */
export function startCheatsNetwork(fixture: Fixture): Promise<RelayChain> {
  return RelayChain.start(fixture, { validators: 2, fullNodes: 1, relays: true, fisherman: false }, ALL_PROVED);
}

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
async function play(chain: RelayChain, cheaters: Cheaters, sessions: number): Promise<number> {
  const { network } = chain;
  const earnings = () => network.numbers.map((number) => readEarnings(network.home(number).relays));
  await cheaters.stake();
  // The stakes count from the next session.
  const first = sessionOf(await network.advance()) + SESSION;
  const moves: Move[] = [];
  const serve = async (session: number): Promise<void> => {
    const height = first + session * SESSION;
    moves.push(...(await cheaters.serve(height)));
    assert.equal(await network.relay(), 200, `the relay of session ${height}`);
    await network.until(`the relay is logged in session ${height}`, () =>
      earnings().some((home) => home.sessions.some((one) => Number(one.session_height) === height && one.relays === 1)),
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
    await chain.advanceTo(Number(height));
    await run();
  }
  await chain.settle();
  const sum = (name: 'relays' | 'lost') => earnings().reduce((total, { settled }) => total + settled[name], 0);
  assert.deepEqual([sum('relays'), sum('lost')], [sessions, 0], "the network's own servicers are paid for every relay");
  return first;
}

/** Checks the databases of all nodes, and returns what is wrong. */
async function audit(
  network: TestNetwork,
  { outputs, fines, earned }: Cheaters,
  first: number,
  sessions: number,
): Promise<string[]> {
  const faults: string[] = [];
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
  return faults;
}

export async function checkCheats(
  _fixture: Fixture,
  chain: RelayChain,
  { cheatSessions }: { readonly cheatSessions: number },
): Promise<void> {
  const { network } = chain;
  const genesis = parseGenesis(readFileSync(network.home(1).genesis, 'utf8'));
  const accounts = loadAccounts(fromHex(readFileSync(network.layout.loadSeed, 'utf8').trim())).slice(0, CHEATERS);
  const keys = accounts.map((one) => ({ ...one, publicKey: publicKeyOf(one.seed), hex: toHex(one.address) }));
  const rules = relayRulesOf(genesis, null)!;
  const cheaters = new Cheaters(network, rules, keys);
  const first = await play(chain, cheaters, cheatSessions).finally(() => cheaters.close());
  const faults = [...cheaters.faults, ...(await audit(network, cheaters, first, cheatSessions))];
  for (const [what, times] of cheaters.refusals) console.log(`${times} times refused: ${what}`);
  await network.stop();
  for (const { number, home } of network.nodes) {
    const { code, stdout, stderr } = await potoroo('db', 'check', '--home', home);
    console.log(`node ${number}: ${(stdout || stderr).trim()}`);
    if (code !== 0) faults.push(`node ${number}: the database is corrupt`);
  }
  assert.deepEqual(faults, []);
}
