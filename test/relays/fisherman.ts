/**
 * `npm run test:e2e -- fisherman`
 *
 * One of three servicers gives wrong answers. Checks that its report card and its pay fall, and that those of the
 * others do not, while the fisherman's process is killed in every session. See README.md.
 */

import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { type HomeLayout, homeLayout } from '../../actors/home-layout.ts';
import { readHistory } from '../../actors/pocket/fisherman/io/history-file.ts';
import { LogChain, type TestCall } from '../../actors/pocket/gateway/testing/log-chain.ts';
import type { Earning } from '../../actors/pocket/miner/core/earnings.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { BIN, potoroo } from '../support/command.ts';
import type { LocalNetwork } from '../support/networks/local-network.ts';
import { startBackend } from '../support/relays/fixture.ts';
import { RunningProcess } from '../support/running-command.ts';
import { runScenario } from '../support/scenario.ts';
import { SERVICE, sessionParams, startNetwork } from './deployment.ts';

const SESSION_BLOCKS = 30;
const KILLS = 3;
/** The windows are long enough for a restart on a busy machine, and every report must be proved. */
const GENESIS = {
  block_interval_ms: 500,
  empty_block_interval_ms: 500,
  params: {
    ...sessionParams(SESSION_BLOCKS),
    proof_request_probability_ppm: '1000000',
    fisherman_unstaking_blocks: String(4 * SESSION_BLOCKS),
    message_claim_fee: '0',
    message_proof_fee: '0',
  },
};

const chain = new LogChain(1_000);

/** The path selects the backend of a servicer. /1 is honest, /2 is honest and 20 blocks behind, and /3 lies. */
const serve: RequestListener = async (request, response) => {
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
};

/** Undefined while the card has too few samples to count. */
async function readScore(network: LocalNetwork, servicer: string): Promise<number | undefined> {
  type Cards = { report_cards: { service: string; samples: number; correct: number }[] };
  const { report_cards } = await network.query<Cards>(1, '/v1/query/report_cards', { servicer });
  const card = report_cards.find(({ service }) => service === SERVICE);
  return card && card.correct / card.samples;
}

/** Gives each servicer its own backend, and moves the fisherman from node 1 into a home of its own. */
function rearrange(network: LocalNetwork, backendUrl: string, home: HomeLayout): void {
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

await runScenario('fisherman', async (fixture) => {
  const backendUrl = await startBackend(fixture, serve);
  const network = await startNetwork(fixture, GENESIS, '--validators', '3', '--service', `${SERVICE}=${backendUrl}`);
  const home = homeLayout(join(fixture.directory, 'fisherman'));
  rearrange(network, backendUrl, home);
  const { servicers, fisherman } = network.status.relays!;
  const query = (path: string, address: string) =>
    network.query<{ staked_amount: string; balance: number }>(1, `/v1/query/${path}`, { address });
  const readStake = async () => (await query('fisherman', fisherman!.address)).staked_amount;
  const readBalances = () =>
    Promise.all(servicers.map(async ({ address }) => (await query('balance', address)).balance));
  let sampler: RunningProcess | undefined;
  fixture.defer(() => sampler?.end('SIGKILL'));
  const stake = await readStake();
  for (let kills = 0; kills <= KILLS; kills++) {
    await sampler?.end('SIGKILL');
    const command = [process.execPath, BIN, 'fisherman', 'start', '--home', home.home];
    const log = `${home.home}-${kills}.log`;
    sampler = new RunningProcess(command, { log });
    await network.until('the fisherman samples', () => readFileSync(log, 'utf8').includes('sampling sessions'));
    await network.advances(SESSION_BLOCKS - 10);
  }
  // The claims of the built-in service, which node 1 sampled at first, must be settled before the pay is measured.
  await network.until('settled reports', () => readHistory(home.reports).totals.reports >= 9);
  await network.until('the card of the liar counts', () => readScore(network, servicers[2]!.address));
  const before = await readBalances();
  const from = await network.height(1);
  const isPaidSince = ({ service, state, settle_height }: Earning): boolean =>
    service === SERVICE && state === 'paid' && Number(settle_height) > from;
  await network.until('a settled claim of each servicer', () =>
    network.nodes.every(({ number }) => readEarnings(network.home(number).relays).sessions.some(isPaidSince)),
  );
  const pay = (await readBalances()).map((balance, i) => balance - before[i]!);
  const scores = await Promise.all(servicers.map(({ address }) => readScore(network, address)));
  const { totals, finished } = readHistory(home.reports);
  console.log((await potoroo('servicer', 'report-cards', '--node', network.node(1).rpc_url)).stdout);
  console.log(JSON.stringify({ scores, pay, totals }));
  assert.deepEqual(scores, [1, 1, 0], 'only the honest servicers have scores');
  assert.deepEqual(pay.map(Math.sign), [1, 1, 0], 'only the honest servicers are paid');
  const { sessions } = readEarnings(network.home(3).relays);
  const isExplained = sessions.some(({ upokt, reason }) => upokt === '0' && /report card/.test(reason));
  assert.ok(isExplained, "the lying servicer's earnings say why");
  const unpaid = finished.filter(({ state }) => state !== 'paid');
  assert.deepEqual(unpaid, []);
  assert.equal(await readStake(), stake, 'the fisherman was not fined');
});
