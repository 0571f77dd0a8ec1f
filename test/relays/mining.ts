/**
 * `npm run test:e2e -- mining -- [--sessions 50] [--relays 1000]`
 *
 * Sends ten times `target_num_relays` per session through a local network, and checks that about a tenth are logged
 * while all are paid for. See README.md.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { splitPayment } from '../../actors/pocket/chain/relays/payment.ts';
import { type Earning, isSettled } from '../../actors/pocket/miner/core/earnings.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { HttpClient } from '../../runtime/http/client.ts';
import { closeHttp, listenHttp } from '../../runtime/http/listen.ts';
import { potoroo } from '../support/command.ts';
import { LocalNetwork } from '../support/local-network.ts';

const { values: flags } = parseArgs({
  options: { sessions: { type: 'string', default: '50' }, relays: { type: 'string', default: '1000' } },
});
const [sessions, relaysPerSession] = [Number(flags.sessions), Number(flags.relays)];

const SERVICE = '0021';
const SESSION_BLOCKS = 8;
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
    blocks_per_session: String(SESSION_BLOCKS),
    session_grace: '1',
    claim_window_open_offset: '1',
    claim_window_close_offset: '6',
    proof_window_close_offset: '6',
    proof_request_probability_ppm: '1000000',
    compute_units_to_tokens_multiplier: String(UPOKT_PER_RELAY),
    compute_unit_cost_granularity: '1',
    target_num_relays: String(Math.round(relaysPerSession / 10)),
  },
};

const say = (text: string): void => void process.stderr.write(`${text}\n`);
const sum = (earnings: readonly Earning[], value: (one: Earning) => number | string): number =>
  earnings.reduce((total, one) => total + Number(value(one)), 0);

/** Sends the same number of relays for each block, and returns the number that were answered. */
async function sendTraffic(network: LocalNetwork): Promise<number> {
  const gateway = new HttpClient(`http://127.0.0.1:${network.status.relays!.gateway.port}`, {
    connections: PARALLEL,
    maxBytes: 4_096,
  });
  const first = SESSION_BLOCKS * Math.ceil(((await network.height(1)) + 4) / SESSION_BLOCKS);
  const blocks = SESSION_BLOCKS * (UNMINED_SESSIONS + sessions);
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
    await Promise.all(Array.from({ length: relaysPerSession / SESSION_BLOCKS }, call));
    if (block % (10 * SESSION_BLOCKS) === 0) say(`session ${block / SESSION_BLOCKS}: ${answered} relays answered`);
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

/** Returns the checks that failed. */
async function run(network: LocalNetwork): Promise<string[]> {
  await network.allRunning();
  const fundsBefore = await readServicerFunds(network);
  const answered = await sendTraffic(network);
  const probability = Number(await readField(network, 'probability', 'service', 'show', SERVICE));
  const end = (await network.height(1)) + SESSION_BLOCKS;
  await network.reaches(end);
  const read = (): Earning[] => readEarnings(homeLayout(network.node(1).home).relays).sessions;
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
  console.log(JSON.stringify({ mined_sessions: minedSessions, probability, served, logged, paid, owed }));
  const checks = {
    'the probability is about a tenth': probability > 0.07 && probability < 0.15,
    'about a tenth of the relays are logged': logged > 0.07 * served && logged < 0.15 * served,
    'the pay is within 5 % of that for all relays': Math.abs(paid - owed) < 0.05 * owed,
    'every claim was proved and paid': all.every(({ state, proof_needed }) => state === 'paid' && proof_needed),
    'the servicers received what their earnings say': received === BigInt(sum(all, ({ upokt }) => upokt)),
  };
  return Object.entries(checks).flatMap(([name, holds]) => (holds ? [] : name));
}

const directory = mkdtempSync(join(tmpdir(), 'potoroo-mining-'));
const genesis = join(directory, 'genesis.json');
writeFileSync(genesis, JSON.stringify(GENESIS));
const backend = createServer((request, response) => {
  request.resume();
  response.setHeader('content-type', 'application/json').end('{"jsonrpc":"2.0","id":1,"result":"0x1"}');
});
const backendUrl = await listenHttp(backend, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
const network = new LocalNetwork(
  join(directory, 'net'),
  ...['--validators', '1', '--no-fisherman', '--genesis', genesis, '--service', `${SERVICE}=${backendUrl}`],
);
let failed: string[];
try {
  failed = await run(network);
} finally {
  await Promise.all([network.end(), closeHttp(backend)]);
}
for (const name of failed) say(`failed: ${name}`);
if (failed.length === 0) rmSync(directory, { recursive: true });
else say(`The network is in ${directory}.`);
process.exitCode = failed.length === 0 ? 0 : 1;
