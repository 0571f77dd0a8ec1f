/**
 * One of three servicers gives wrong answers. Checks that its report card and its pay fall, and that those of the
 * others do not, while the fisherman's process is killed in every session. See ../README.md.
 */

import assert from 'node:assert/strict';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { readHistory } from '#actors/pocket/fisherman/io/history-file.ts';
import { LogChain, type TestCall } from '#actors/pocket/gateway/testing/log-chain.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { homeLayout } from '#config/home-layout.ts';
import { createKey, loadKey } from '#keys/keystore.ts';
import { chooseAdditionalPorts } from '#local-network/ports.ts';
import { Client, signerFromKey } from '#sdk/client.ts';
import { potoroo } from '#test/support/command.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { type Fixture, startBackend } from '#test/support/relays/fixture.ts';
import { LAST_SETTLEMENT, type RelayChain, SESSION } from '../relay-chain.ts';
import { createRole, payerOf, stake } from '../roles.ts';
import { configureService, type Deployment, SAMPLED_SERVICE } from './deployment.ts';

/** The blocks after which it is killed: with only samples, between a report and its proof, and in the proof window. */
const KILLS = [SESSION / 2, SESSION + 11, 2 * SESSION + 1];
/** Half of the rounds have no majority, because they ask for a block that one honest servicer lacks. */
const SAMPLES_PER_SESSION = 32;
/** A report card with fewer samples does not count. */
const CARD_SAMPLES = 20;

const ethereum = new LogChain(1_000);

/** The path selects the backend of a servicer. /1 is honest, /2 is honest and 20 blocks behind, and /3 lies. */
const serve: RequestListener = async (request, response) => {
  const answer = (call: TestCall): object => {
    const truth = ethereum.answer(call, request.url === '/2' ? 20 : 0) ?? { result: '0x1' };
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
async function readScore({ network }: RelayChain, servicer: string): Promise<number | undefined> {
  type Cards = { report_cards: { service: string; samples: number; correct: number }[] };
  const { report_cards } = await network.query<Cards>(1, '/v1/query/report_cards', { servicer });
  const card = report_cards.find(({ service }) => service === SAMPLED_SERVICE);
  return card && card.correct / card.samples;
}

/** Gives each servicer its own backend, and stakes a fisherman. Its process is not started yet. */
async function createFisherman(fixture: Fixture, deployment: Deployment) {
  const { chain, homes, url } = deployment;
  const backendUrl = await startBackend(fixture, serve);
  for (const [index, servicer] of homes.entries()) {
    configureService(deployment, index, SAMPLED_SERVICE, { url: `${backendUrl}/${index + 1}` });
    await chain.network.until(
      'the backend',
      async () => (await fetch(`${servicer.url}/v1/ready/${SAMPLED_SERVICE}`)).ok,
    );
  }
  const layout = homeLayout(join(fixture.directory, 'fisherman'));
  const key = await createKey(layout.fishermanKeys, { unencrypted: true });
  await chain.changeParameter('proof_request_probability_ppm', '100%');
  await chain.changeParameter('fisherman_allow_list', key.address);
  const [port] = await chooseAdditionalPorts([], 1);
  await stake(chain, 'fisherman', key, SAMPLED_SERVICE, `127.0.0.1:${port}`);
  const managed = createRole(fixture, chain, 'fisherman', {
    home: layout.home,
    port: port!,
    gateways: [{ application: chain.network.accounts[0], url: new URL(url).origin }],
    services: { [SAMPLED_SERVICE]: { sampler: 'ethereum' } },
    samples_per_session: SAMPLES_PER_SESSION,
  });
  return { layout, address: key.address, managed };
}

/** Sends each servicer a relay in the next session, which is settled after all earlier reports. Returns their pay. */
async function measurePay({ chain, homes }: Deployment): Promise<number[]> {
  const client = new Client(chain.network.node(1).rpc_url);
  const signer = signerFromKey((await loadKey(payerOf(chain))).seed);
  const readBalances = () => Promise.all(homes.map(({ output }) => client.balance(output)));
  const session = await chain.nextSession();
  for (const { address } of homes) await client.relay(signer, { service: SAMPLED_SERVICE }, { servicer: address });
  await chain.advanceTo(session - SESSION + LAST_SETTLEMENT);
  const before = await readBalances();
  await chain.settle();
  return (await readBalances()).map((balance, i) => Number(balance - before[i]!));
}

export async function checkFisherman(fixture: Fixture, deployment: Deployment): Promise<void> {
  const { chain, homes } = deployment;
  const { network } = chain;
  const { layout, address, managed } = await createFisherman(fixture, deployment);
  const readStake = async () =>
    (await network.query<{ staked_amount: string }>(1, '/v1/query/fisherman', { address })).staked_amount;
  const staked = await readStake();
  const first = await chain.nextSession();
  await managed.start();
  for (const blocks of KILLS) {
    await chain.advanceUntil('the next kill', async () => (await chain.height()) >= first + blocks);
    await managed.end('SIGKILL');
    await managed.start();
  }
  await chain.advanceUntil('three reports and a card for each servicer', () => {
    const { open, finished } = readHistory(layout.reports);
    return homes.every((one) => {
      const reports = [...open, ...finished].filter(({ servicer }) => servicer === one.address);
      return reports.length >= 3 && reports.reduce((sum, { samples }) => sum + samples, 0) >= CARD_SAMPLES;
    });
  });
  setConfig(layout, { fisherman: { samples_per_session: 0 } });
  managed.reload();
  const pay = await measurePay(deployment);
  await managed.end('SIGTERM');

  const scores = await Promise.all(homes.map((one) => readScore(chain, one.address)));
  const { totals, finished } = readHistory(layout.reports);
  console.log((await potoroo('servicer', 'report-cards', '--node', network.node(1).rpc_url)).stdout);
  console.log(JSON.stringify({ scores, pay, totals }));
  assert.deepEqual(scores, [1, 1, 0], 'only the honest servicers have scores');
  assert.deepEqual(pay.map(Math.sign), [1, 1, 0], 'only the honest servicers are paid');
  const { sessions } = readEarnings(homeLayout(homes[2]!.home).relays);
  const isExplained = sessions.some(({ upokt, reason }) => upokt === '0' && /report card/.test(reason));
  assert.ok(isExplained, "the lying servicer's earnings say why");
  const unpaid = finished.filter(({ state }) => state !== 'paid');
  assert.deepEqual(unpaid, []);
  assert.equal(await readStake(), staked, 'the fisherman was not fined');
}
