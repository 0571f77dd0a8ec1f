/**
 * `npm run test:e2e -- mining -- [--sessions 50] [--relays 1000]`
 *
 * Sends ten times `target_num_relays` per session through a local network, and checks that about a tenth are logged
 * while all are paid for. See README.md.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { splitPayment } from '../../actors/pocket/chain/relays/payment.ts';
import { type Earning, isSettled } from '../../actors/pocket/miner/core/earnings.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { HttpClient } from '../../runtime/http/client.ts';
import { potoroo } from '../support/command.ts';
import type { LocalNetwork } from '../support/networks/local-network.ts';
import { startBackend } from '../support/relays/fixture.ts';
import { runScenario } from '../support/scenario.ts';
import { SERVICE, SESSION, SESSION_PARAMS, startNetwork } from './deployment.ts';

const { values: flags } = parseArgs({
  options: { sessions: { type: 'string', default: '50' }, relays: { type: 'string', default: '1000' } },
});
const [sessions, relaysPerSession] = [Number(flags.sessions), Number(flags.relays)];

const TARGET_RELAYS = Math.round(relaysPerSession / 10);
/** The target follows payments, which begin this many sessions after the traffic. */
const UNMINED_SESSIONS = 5;
const UPOKT_PER_RELAY = 1_000n;
/** The local network's fees for a claim and its proof. */
const FEES_UPOKT = 2n;
const PARALLEL = 64;
const CALL = Buffer.from('{"jsonrpc":"2.0","id":1,"method":"eth_blockNumber"}');
const GENESIS = {
  protocol_version: 2,
  block_interval_ms: 250,
  empty_block_interval_ms: 250,
  params: {
    ...SESSION_PARAMS,
    proof_request_probability_ppm: '1000000',
    compute_units_to_tokens_multiplier: String(UPOKT_PER_RELAY),
    compute_unit_cost_granularity: '1',
    target_num_relays: String(TARGET_RELAYS),
  },
};

const sum = (earnings: readonly Earning[], value: (one: Earning) => number | string): number =>
  earnings.reduce((total, one) => total + Number(value(one)), 0);

/** Sends the same number of relays for each block, and returns the number that were answered. */
async function sendTraffic(network: LocalNetwork): Promise<number> {
  const gateway = new HttpClient(`http://127.0.0.1:${network.status.relays!.gateway.port}`, {
    connections: PARALLEL,
    maxBytes: 4_096,
  });
  const first = SESSION * Math.ceil(((await network.height(1)) + 4) / SESSION);
  const blocks = SESSION * (UNMINED_SESSIONS + sessions);
  let answered = 0;
  const call = async (): Promise<void> => {
    const { status } = await gateway.call({
      method: 'POST',
      path: `/v1/${SERVICE}`,
      // Equal calls would otherwise share a relay.
      headers: ['cache-control', 'no-cache'],
      body: CALL,
      timeoutMs: 30_000,
    });
    if (status === 200) answered++;
  };
  for (let block = 0; block < blocks; block++) {
    while ((await network.height(1)) < first + block - 1) await sleep(50);
    await Promise.all(Array.from({ length: relaysPerSession / SESSION }, call));
    if (block % (10 * SESSION) === 0) console.log(`session ${block / SESSION}: ${answered} relays answered`);
  }
  await gateway.close();
  return answered;
}

async function readField(network: LocalNetwork, field: string, ...command: string[]): Promise<string> {
  const { code, stdout, stderr } = await potoroo(...command, '--node', network.node(1).rpc_url, '--field', field);
  if (code !== 0) throw new Error(stderr);
  return stdout.trim();
}

async function readServicerFunds(network: LocalNetwork): Promise<bigint> {
  const balances = network.status.relays!.servicers.map(({ address }) =>
    readField(network, 'balance', 'query', 'balance', address),
  );
  return (await Promise.all(balances)).reduce((total, balance) => total + BigInt(balance), 0n);
}

await runScenario('mining', async (fixture) => {
  const backendUrl = await startBackend(fixture, (request, response) => {
    request.resume();
    response.setHeader('content-type', 'application/json').end('{"jsonrpc":"2.0","id":1,"result":"0x1"}');
  });
  const options = ['--validators', '1', '--no-fisherman', '--service', `${SERVICE}=${backendUrl}`];
  const network = await startNetwork(fixture, GENESIS, ...options);
  const fundsBefore = await readServicerFunds(network);
  const answered = await sendTraffic(network);
  const probability = Number(await readField(network, 'probability', 'service', 'show', SERVICE));
  await network.advances(SESSION);
  const read = (): Earning[] => readEarnings(network.home(1).relays).sessions;
  await network.until('all claims are settled', () => read().every(isSettled));
  const all = read();
  const mined = all.filter(({ target }) => target !== '');
  // In the other sessions, every answered relay is in a log.
  const served = answered - (sum(all, ({ relays }) => relays) - sum(mined, ({ relays }) => relays));
  const logged = sum(mined, ({ relays }) => relays);
  const paid = sum(mined, ({ upokt }) => upokt);
  const owed = Number(splitPayment(BigInt(served) * UPOKT_PER_RELAY).servicer);
  const received = (await readServicerFunds(network)) - fundsBefore + FEES_UPOKT * BigInt(all.length);
  const minedSessions = new Set(mined.map(({ session_height }) => session_height)).size;
  // This is a tenth, unless a busy machine has spread the traffic over more sessions.
  const expected = (TARGET_RELAYS * minedSessions) / served;
  const isExpected = (share: number): boolean => share > 0.7 * expected && share < 1.5 * expected;
  console.log(JSON.stringify({ mined_sessions: minedSessions, expected, probability, served, logged, paid, owed }));
  assert.ok(logged < served / 2, 'most relays are not logged');
  assert.ok(isExpected(probability), 'the probability follows the traffic');
  assert.ok(isExpected(logged / served), 'about the target number of relays are logged');
  assert.ok(Math.abs(paid - owed) < 0.05 * owed, 'the pay is within 5 % of that for all relays');
  const unproved = all.filter(({ state, proof_needed }) => state !== 'paid' || !proof_needed);
  assert.deepEqual(unproved, [], 'every claim was proved and paid');
  assert.equal(received, BigInt(sum(all, ({ upokt }) => upokt)), 'the servicers received what their earnings say');
});
