/**
 * `npm run test:e2e -- mining -- [--sessions 60] [--relays 1000]`
 *
 * Sends ten times `target_num_relays` per session through a local network, and checks that about a tenth are logged
 * while all are paid for, also when the price changes. See README.md.
 */
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { splitPayment } from '../../actors/pocket/chain/relays/payment.ts';
import { type Earning, isSettled } from '../../actors/pocket/miner/core/earnings.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { HttpClient } from '../../runtime/io/http/client.ts';
import { potoroo } from '../support/command.ts';
import type { LocalNetwork } from '../support/networks/local-network.ts';
import { startBackend } from '../support/relays/fixture.ts';
import { runScenario } from '../support/scenario.ts';
import { changeParameter, SERVICE, sessionParams, startNetwork } from './deployment.ts';

const { values: flags } = parseArgs({
  options: { sessions: { type: 'string', default: '60' }, relays: { type: 'string', default: '1000' } },
});
const [sessions, relaysPerSession] = [Number(flags.sessions), Number(flags.relays)];

const SESSION = 20;
const TARGET_RELAYS = Math.round(relaysPerSession / 10);
/** The target follows payments, which begin this many sessions after the traffic. */
const UNMINED_SESSIONS = 4;
/** The price of a relay at first, and from the middle of the run. */
const [OLD_PRICE_UPOKT, NEW_PRICE_UPOKT] = [1_000, 4_000];
const PRICE_PARAMETER = 'compute_units_to_tokens_multiplier';
/** A normal variable is further than this from its mean once in 16,000 runs. */
const MAX_DEVIATIONS = 4;
/** The chain rounds counts down to whole relays. */
const ROUNDING = 0.02;
/** The local network's fees for a claim and its proof. */
const FEES_UPOKT = 2n;
const PARALLEL = 64;
const CALL = Buffer.from('{"jsonrpc":"2.0","id":1,"method":"eth_blockNumber"}');
const GENESIS = {
  block_interval_ms: 250,
  empty_block_interval_ms: 250,
  params: {
    ...sessionParams(SESSION),
    // Claims are settled in the middle of a session, so that all of one session enter the average together.
    claim_window_close_offset: '14',
    proof_window_close_offset: '14',
    proof_request_probability_ppm: '1000000',
    [PRICE_PARAMETER]: String(OLD_PRICE_UPOKT),
    compute_unit_cost_granularity: '1',
    target_num_relays: String(TARGET_RELAYS),
  },
};

const sum = (earnings: readonly Earning[], value: (one: Earning) => number | string): number =>
  earnings.reduce((total, one) => total + Number(value(one)), 0);

/** The relays that a claim stands for. */
const estimateOf = ({ relays, probability }: Earning): number => relays / probability!;

/**
 * The probability of a session, from the rule in docs/protocol/relays.md. At the start of each session, the relays that were paid
 * during the last one enter a moving average, which decides the next one. Their price must make no difference.
 */
function expectedProbability(all: readonly Earning[], sessionHeight: number): number {
  let average = 0;
  for (let start = SESSION; start < sessionHeight; start += SESSION) {
    const isCounted = ({ settle_height }: Earning) =>
      Math.floor(Number(settle_height) / SESSION) === start / SESSION - 1;
    const relays = sum(all.filter(isCounted), estimateOf);
    if (relays > 0 || average > TARGET_RELAYS)
      average = Math.floor(average === 0 ? relays : 0.9 * average + 0.1 * relays);
  }
  return Math.min(1, TARGET_RELAYS / average);
}

/** Sends the same number of relays for each block, and returns the number that were answered. */
async function sendTraffic(network: LocalNetwork): Promise<number> {
  const gateway = new HttpClient(`http://127.0.0.1:${network.status.relays!.gateway.port}`, {
    connections: PARALLEL,
    maxBytes: 4_096,
  });
  // The first session's count becomes the average, so no relay may fall into the grace period of the one before.
  const first = SESSION * Math.ceil((await network.height(1)) / SESSION) + 3;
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
    await network.reaches(first + block);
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
  const changePrice = async (): Promise<number> => {
    for (let session = 0; session < UNMINED_SESSIONS + sessions / 2; session++) await network.advances(SESSION);
    return changeParameter(network, PRICE_PARAMETER, String(NEW_PRICE_UPOKT));
  };
  const [answered, changeHeight] = await Promise.all([sendTraffic(network), changePrice()]);
  const shown = Number(await readField(network, 'probability', 'service', 'show', SERVICE));
  await network.advances(SESSION);
  const read = (): Earning[] => readEarnings(network.home(1).relays).sessions;
  await network.until('all claims are settled', () => read().every(isSettled));
  const all = read();
  const unproved = all.filter(({ state, proof_needed }) => state !== 'paid' || !proof_needed);
  assert.deepEqual(unproved, [], 'every claim was proved and paid');
  const received = (await readServicerFunds(network)) - fundsBefore + FEES_UPOKT * BigInt(all.length);
  assert.equal(received, BigInt(sum(all, ({ upokt }) => upokt)), 'the servicers received what their earnings say');

  const isRepriced = ({ session_height }: Earning): boolean => Number(session_height) > changeHeight;
  assert.ok(all.some(isRepriced), 'no session had the new price');
  for (const one of all) {
    const name = `session ${one.session_height}`;
    const expected = expectedProbability(all, Number(one.session_height));
    assert.ok(Math.abs(one.probability! / expected - 1) < ROUNDING, `${name} has ${one.probability}, not ${expected}`);
    const worth = Math.floor(estimateOf(one) * (isRepriced(one) ? NEW_PRICE_UPOKT : OLD_PRICE_UPOKT));
    const owed = Number(splitPayment(BigInt(worth)).servicer);
    // Each of the other three shares is rounded too.
    assert.ok(Math.abs(Number(one.upokt) - owed) <= 3, `${name} was paid ${one.upokt} uPOKT, not ${owed}`);
  }

  const mined = all.filter(({ target }) => target !== '');
  // In the other sessions, every answered relay is in a log.
  const logged = sum(mined, ({ relays }) => relays);
  const served = answered - (sum(all, ({ relays }) => relays) - logged);
  const paidFor = sum(mined, estimateOf);
  // Each relay is logged with a probability p, and then stands for 1 / p, which has a variance of 1 / p - 1.
  const lowest = Math.min(...mined.map(({ probability }) => probability!));
  const tolerance = MAX_DEVIATIONS * Math.sqrt(served * (1 / lowest - 1));
  console.log(JSON.stringify({ served, logged, paid_for: paidFor, tolerance, lowest, shown }));
  assert.ok(logged < served / 2, 'most relays are not logged');
  assert.ok(Math.abs(paidFor - served) < tolerance, 'the pay is that for all relays, within chance');
  const latest = mined.at(-1)!.probability!;
  assert.ok(shown > 0.7 * latest && shown < 1.5 * latest, '`service show` has the probability');
});
