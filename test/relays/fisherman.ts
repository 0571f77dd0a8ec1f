/**
 * `npm run test:e2e -- fisherman`
 *
 * One of three servicers gives wrong answers. Checks that its report card and its pay fall, and that those of the
 * others do not, while the fisherman's process is killed in every session. See README.md.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { readHistory } from '../../actors/pocket/fisherman/io/history-file.ts';
import { LogChain, type TestCall } from '../../actors/pocket/gateway/testing/log-chain.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { closeHttp, listenHttp } from '../../runtime/http/listen.ts';
import { BIN, potoroo } from '../support/command.ts';
import { LocalNetwork } from '../support/local-network.ts';
import { RunningProcess } from '../support/running-command.ts';

const SERVICE = '0021';
const SESSION_BLOCKS = 14;
const KILLS = 4;
/** The windows are long enough for a restart, and every report must be proved. */
const GENESIS = {
  block_interval_ms: 500,
  empty_block_interval_ms: 500,
  params: {
    claim_window_close_offset: '12',
    proof_window_close_offset: '12',
    proof_request_probability_ppm: '1000000',
    app_unstaking_blocks: '90',
    servicer_unstaking_blocks: '90',
    fisherman_unstaking_blocks: '90',
    blocks_per_session: String(SESSION_BLOCKS),
    message_claim_fee: '0',
    message_proof_fee: '0',
  },
};

const say = (text: string): void => void process.stderr.write(`${text}\n`);
const directory = mkdtempSync(join(tmpdir(), 'potoroo-fisherman-'));
const [genesis, home] = [join(directory, 'genesis.json'), homeLayout(join(directory, 'fisherman'))];
writeFileSync(genesis, JSON.stringify(GENESIS));

/** The path selects the backend of a servicer. /1 is honest, /2 is honest and 20 blocks behind, and /3 lies. */
const chain = new LogChain(1_000);
const backend = createServer(async (request, response) => {
  const answer = (call: TestCall): object => {
    const truth = chain.answer(call, request.url === '/2' ? 20 : 0) ?? { result: '0x1' };
    return {
      jsonrpc: '2.0',
      id: call.id,
      ...(request.url === '/3' && call.method !== 'eth_blockNumber' ? { result: '0xbad' } : truth),
    };
  };
  const body = (await json(request).catch(() => ({}))) as TestCall | TestCall[];
  response
    .setHeader('content-type', 'application/json')
    .end(JSON.stringify(Array.isArray(body) ? body.map(answer) : answer(body)));
});
const backendUrl = await listenHttp(backend, { host: '127.0.0.1', port: 0, address_file: '', section: 'test' });
const network = new LocalNetwork(
  join(directory, 'net'),
  ...['--validators', '3', '--genesis', genesis, '--service', `${SERVICE}=${backendUrl}`],
);

async function query<T>(path: string, body: object): Promise<T> {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await (await fetch(`${network.node(1).rpc_url}/v1/query/${path}`, init)).json()) as T;
}

/** Undefined while the card has too few samples to count. */
async function readScore(servicer: string): Promise<number | undefined> {
  const { report_cards } = await query<{ report_cards: { service: string; samples: number; correct: number }[] }>(
    'report_cards',
    { servicer },
  );
  const card = report_cards.find(({ service }) => service === SERVICE);
  return card && card.correct / card.samples;
}

/** Gives each servicer its own backend, and moves the fisherman from node 1 into a home of its own. */
function rearrange(): void {
  for (const node of network.nodes) {
    const layout = homeLayout(node.home);
    const config = JSON.parse(readFileSync(layout.config, 'utf8'));
    config.servicer.services[SERVICE].url = `${backendUrl}/${node.number}`;
    if (config.fisherman !== undefined) {
      cpSync(layout.fishermanKeys, home.fishermanKeys, { recursive: true });
      const { gateways } = config.fisherman;
      const fisherman = { node_url: node.rpc_url, gateways, services: { [SERVICE]: { sampler: 'ethereum' } } };
      writeFileSync(home.config, JSON.stringify({ fisherman }));
      config.fisherman.samples_per_session = 0;
    }
    writeFileSync(layout.config, JSON.stringify(config));
    process.kill(node.pid!, 'SIGHUP');
  }
}

let sampler: RunningProcess | undefined;

/** Returns the checks that failed. */
async function run(): Promise<string[]> {
  await network.allRunning();
  await network.reaches(1);
  rearrange();
  const { servicers, fisherman } = network.status.relays!;
  const readStake = async () =>
    (await query<{ staked_amount: string }>('fisherman', { address: fisherman!.address })).staked_amount;
  const readBalances = () =>
    Promise.all(
      servicers.map(async ({ address }) => (await query<{ balance: number }>('balance', { address })).balance),
    );
  const stake = await readStake();
  for (let kills = 0; kills <= KILLS; kills++) {
    await sampler?.end('SIGKILL');
    const command = [process.execPath, BIN, 'fisherman', 'start', '--home', home.home];
    sampler = new RunningProcess(command, { log: join(directory, 'fisherman.log') });
    await network.reaches((await network.height(1)) + SESSION_BLOCKS + 3);
  }
  // The claims of the built-in service, which node 1 sampled at first, must be settled before the pay is measured.
  await network.until('settled reports', () => readHistory(home.reports).totals.reports >= 9);
  await network.until('the card of the liar counts', () => readScore(servicers[2]!.address));
  const before = await readBalances();
  await network.reaches((await network.height(1)) + 2 * SESSION_BLOCKS);
  const pay = (await readBalances()).map((balance, i) => balance - before[i]!);
  const scores = await Promise.all(servicers.map(({ address }) => readScore(address)));
  const { totals, finished } = readHistory(home.reports);
  say((await potoroo('servicer', 'report-cards', '--node', network.node(1).rpc_url)).stdout);
  console.log(JSON.stringify({ scores, pay, totals }));
  const checks = {
    'the honest servicers have full scores': scores[0] === 1 && scores[1] === 1,
    'the honest servicers are paid': pay[0]! > 0 && pay[1]! > 0,
    'the lying servicer has no score and no pay': scores[2] === 0 && pay[2] === 0,
    'its earnings say why': readEarnings(homeLayout(network.node(3).home).relays).sessions.some(
      ({ upokt, reason }) => upokt === '0' && /report card/.test(reason),
    ),
    'the fisherman was not fined': (await readStake()) === stake,
    'every report was paid': finished.every(({ state }) => state === 'paid'),
  };
  return Object.entries(checks).flatMap(([name, holds]) => (holds ? [] : name));
}

let failed: string[];
try {
  failed = await run();
} finally {
  await Promise.all([sampler?.end('SIGKILL'), network.end(), closeHttp(backend)]);
}
for (const name of failed) say(`failed: ${name}`);
if (failed.length === 0) rmSync(directory, { recursive: true });
else say(`The network is in ${directory}.`);
process.exitCode = failed.length === 0 ? 0 : 1;
