/**
 * `npm run test:e2e -- cheats -- [--sessions 100]`
 *
 * Servicers cheat in every known way, beside honest ones, on a network of real nodes. Halfway, one node is wiped and
 * restored from a snapshot. Finally all nodes must have the same balances at every height. See ../README.md.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { fromHex, toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { parseGenesis } from '../../../actors/pocket/chain/genesis/parse-genesis.ts';
import { relayRulesOf } from '../../../actors/pocket/chain/relays/relay-rules.ts';
import { readEarnings } from '../../../cli/relays/earnings-command.ts';
import { localnetLayout } from '../../../local-network/files.ts';
import { loadAccounts } from '../../../local-network/load/accounts.ts';
import { homeLayout } from '../../../runtime/files/home-layout.ts';
import { publicKeyOf } from '../../../wasm/ed25519/ed25519.ts';
import { potoroo, potorooOrThrow } from '../../support/command.ts';
import { wipeHome } from '../../support/in-process-network.ts';
import { LocalNetwork } from '../../support/local-network.ts';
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
const say = (text: string): void => void process.stderr.write(`${text}\n`);

const directory = mkdtempSync(join(tmpdir(), 'potoroo-cheats-'));
const entries = join(directory, 'genesis.json');
writeFileSync(entries, JSON.stringify(GENESIS));
const network = new LocalNetwork(join(directory, 'net'), '--no-fisherman', '--genesis', entries);
const layout = localnetLayout(network.directory);
const faults: string[] = [];

/** Wipes the last node, and restores the first node's snapshot of this height. */
async function restore(height: number): Promise<void> {
  const { number, home } = network.nodes.at(-1)!;
  const node = (action: string) =>
    potorooOrThrow('localnet', 'node', action, String(number), '--dir', network.directory);
  await node('stop');
  wipeHome(home);
  await network.reaches(height + 1, [1]);
  const state = join(directory, 'state');
  await potorooOrThrow('snapshot', 'create', '--home', layout.home(1), '--height', String(height), '--out', state);
  await potorooOrThrow('snapshot', 'restore', state, '--home', home);
  await node('start');
  say(`node ${number} began again after height ${height}`);
}

/** Waits until every relay of the network's own servicers is paid. */
async function settle(answered: number): Promise<void> {
  const sum = (name: 'relays' | 'lost'): number =>
    network.nodes.reduce((total, { home }) => total + readEarnings(homeLayout(home).relays).settled[name], 0);
  await network.until('all that was answered is settled', () => sum('relays') >= answered);
  if (sum('lost') > 0) faults.push(`${sum('lost')} relays of the network's own servicers were not paid`);
}

/** Runs in the background. A failure is reported where the result is awaited. */
function beside<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  return work;
}

async function play(rivals: Cheaters): Promise<{ first: number; earned: bigint }> {
  await rivals.stake();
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
    pay.push(beside(rivals.play(height)));
    if (session === Math.floor(sessions / 2)) restored = beside(restore(height + SESSION / 2));
    const status = await network.relay();
    if (status === 200) answered++;
    else faults.push(`session ${height}: a call was answered with ${status}`);
    if ((session + 1) % 10 === 0) say(`${session + 1} sessions`);
  }
  const earned = (await Promise.all(pay)).reduce((sum, one) => sum + one, 0n);
  await restored;
  await settle(answered);
  return { first, earned };
}

/** Checks the databases of all nodes. */
async function audit(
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
    say(`node ${index + 1}: the money at ${balances.heights.length} heights`);
  }
  const burned = BigInt(heights[0]!.staked) - BigInt(heights.at(-1)!.staked);
  if (burned !== fines * BigInt(sessions)) faults.push(`${burned} uPOKT were burned, not ${sessions} times ${fines}`);
  say(`the honest servicer earned ${earned} uPOKT, the others lost ${burned}`);
}

try {
  await network.reaches(1);
  const genesis = parseGenesis(readFileSync(homeLayout(layout.home(1)).genesis, 'utf8'));
  const accounts = loadAccounts(fromHex(readFileSync(layout.loadSeed, 'utf8').trim())).slice(0, CHEATERS);
  const keys = accounts.map((one) => ({ ...one, publicKey: publicKeyOf(one.seed), hex: toHex(one.address) }));
  const rivals = new Cheaters(network, relayRulesOf(genesis, null)!, keys);
  await audit(rivals, await play(rivals).finally(() => rivals.close()));
  faults.push(...rivals.faults);
  for (const [what, times] of rivals.refusals) say(`${times} times refused: ${what}`);
} finally {
  await network.end();
}
for (const { number, home } of network.nodes) {
  const { code, stdout, stderr } = await potoroo('db', 'check', '--home', home);
  say(`node ${number}: ${(stdout || stderr).trim()}`);
  if (code !== 0) faults.push(`node ${number}: the database is not sound`);
}
for (const fault of faults) say(fault);
say(faults.length === 0 ? 'no cheat was paid, and everybody else was' : `see ${directory}`);
if (faults.length === 0) rmSync(directory, { recursive: true, force: true });
process.exit(faults.length === 0 ? 0 : 1);
