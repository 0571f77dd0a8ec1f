/** Breaks one of two URLs in every way that `gateway local` checks for. Each has its own node behind a proxy. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readLocalServicers } from '#actors/pocket/gateway/io/local-servicers.ts';
import { callOf } from '#actors/pocket/gateway/testing/three-servicers.ts';
import { probeRelayRoles } from '#actors/pocket/relay/status/probe.ts';
import type { UrlStatus } from '#api/routes/relays/relay-status.ts';
import { homeLayout } from '#config/home-layout.ts';
import { localnetLayout } from '#local-network/files.ts';
import { potoroo, until } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { postJson } from '#test/support/http.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { step } from '#test/support/step.ts';
import { callEthereum } from '../clients.ts';
import { type LocalGateway, startAnvil } from './local-gateway.ts';
import { type Provider, startProvider } from './provider.ts';

const ACCOUNT = `0x${'44'.repeat(20)}`;
/** It looks like a word, and the faulty provider quotes it. */
const KEY = 'swordfish';
const CLIENTS = 6;
const FOREIGN_FACTOR = 1_000;
/** The time within which a fault must be named, with the default interval of the checks and a client that calls. */
const LIMIT_MS = 30_000;

/** A node on which the account's balance is the height times a factor. Equal chains have equal hashes. */
async function startNode(fixture: Fixture, name: string, chainId = 31_337, factor = 1) {
  const { url } = await startAnvil(fixture, name, '--chain-id', String(chainId));
  await callEthereum(url, 'anvil_setBlockTimestampInterval', 1);
  let height = 0;
  const mineTo = async (target: number): Promise<void> => {
    for (; height < target; await callEthereum(url, 'evm_mine'))
      await callEthereum(url, 'anvil_setBalance', ACCOUNT, `0x${(factor * ++height).toString(16)}`);
  };
  return { url, mineTo };
}

export async function checkBrokenUrls(fixture: Fixture, { start }: LocalGateway, { checkMs }: { checkMs: number }) {
  const [first, second] = [await startNode(fixture, 'first'), await startNode(fixture, 'second')];
  const foreign = await startNode(fixture, 'foreign', 8_453, FOREIGN_FACTOR);
  await foreign.mineTo(200);
  const broken = await startProvider(fixture, foreign.url, `/v2/${KEY}`);
  const sound = await startProvider(fixture, second.url, '/');
  const [brokenUrl, name] = [`${broken.origin}/v2/${KEY}`, `${broken.origin}/…`];
  const layout = localnetLayout(join(fixture.directory, 'local-gateway'));
  const home = homeLayout(layout.home(1));

  await step('a mix of chains is refused, also if only a WebSocket differs', async () => {
    const socketUrl = foreign.url.replace('http', 'ws');
    for (const [urls, odd] of [
      [[brokenUrl, sound.origin], name],
      [[sound.origin, socketUrl], socketUrl],
    ] as const) {
      const { code, stderr } = await potoroo('gateway', 'local', '--dir', layout.directory, ...urls);
      assert.equal(code, 1);
      for (const part of [`${odd} is on chain 8453`, `${sound.origin} is on chain 31337`])
        assert.ok(stderr.includes(part), stderr);
    }
  });

  broken.route = () => first.url;
  const { command, url } = await start(`potoroo gateway local ${brokenUrl} ${sound.origin}`);
  // The service's settings are replaced as a whole, and would give the first URL three votes.
  editConfig(home, (config) => {
    const spare = readLocalServicers(home.localServicers).own!.servicers.at(-1);
    config.servicer!.services![`0021/${spare}`] = { url: `${brokenUrl}/` };
    config.gateway!.services = {
      '0021': { cache: true, finality_depth: 1, fallback_url: brokenUrl, check_interval_ms: checkMs },
    };
    return config;
  });
  const [{ pid, metrics_url }] = JSON.parse(readFileSync(layout.status, 'utf8')).nodes;
  process.kill(pid, 'SIGHUP');

  const readUrls = async (): Promise<UrlStatus[]> =>
    (await probeRelayRoles(home, { actors: ['gateway'] })).gateway?.urls ?? [];
  const awaitStates = (...states: string[]) =>
    until(
      `the states ${states}`,
      async () => {
        await read('eth_gasPrice');
        return String((await readUrls()).map(({ state }) => state)) === String(states);
      },
      LIMIT_MS,
    );
  const countCalls = ({ requests }: Provider): number => requests.filter((body) => body.includes(ACCOUNT)).length;
  let [height, oldHeight, clients] = [0, 0, 0];
  let shown = '';
  const mine = async (blocks: number, ...nodes: (typeof first)[]): Promise<void> => {
    height += blocks;
    await Promise.all(nodes.map(({ mineTo }) => mineTo(height)));
  };
  const read = async (method: string, ...params: unknown[]): Promise<number> => {
    const response = await postJson(url, callOf(method, params), { 'relay-client': `client-${clients++}` });
    const text = await response.text();
    shown += JSON.stringify([text, [...response.headers]]);
    return response.ok ? Number(JSON.parse(text).result) : Number.NaN;
  };
  const readAll = async () => [
    await read('eth_blockNumber'),
    await read('eth_getBalance', ACCOUNT, 'latest'),
    await read('eth_chainId'),
  ];
  const readBalance = (block: number) => read('eth_getBalance', ACCOUNT, `0x${block.toString(16)}`);
  const assertRightAnswers = async (): Promise<void> => {
    for (let i = 0; i < CLIENTS; i++) assert.deepEqual(await readAll(), [height, height, 31_337], shown.slice(-1_500));
  };

  const faults: Record<string, () => unknown> = {
    down: () => broken.close(),
    refused: () => {
      broken.fault = ({ url: path }, response) => response.writeHead(401, { 'x-path': path }).end(`No key ${KEY}`);
    },
    wrong_protocol: () => {
      broken.fault = (_, response) => response.end(`<h1>Welcome, ${KEY}</h1>`);
    },
    wrong_chain: async () => {
      // As between two checks, a final answer of the other chain gets into the cache.
      broken.route = (body) => (body.includes(ACCOUNT) ? foreign.url : first.url);
      await until('a wrong balance', async () => {
        await mine(1, first, second);
        await readAll();
        return (await readBalance(height - 2)) >= FOREIGN_FACTOR;
      });
      oldHeight = height - 2;
      broken.route = () => foreign.url;
    },
    behind: () => mine(20, second),
  };
  for (const [state, breakUrl] of Object.entries(faults)) {
    await step(`a URL is ${state}`, async () => {
      await mine(1, first, second);
      await breakUrl();
      // These calls may still reach the URL, and mislead the chain tracker.
      for (let i = 0; i < CLIENTS / 2; i++) await readAll();
      await awaitStates(state, 'healthy');
      const calls = countCalls(broken);
      await assertRightAnswers();
      // `status` must show this block, although a scraper has just read the metrics.
      await readUrls();
      await mine(1, second);
      const { code, stdout } = await potoroo('status', '--home', home.home);
      assert.equal(code, 1);
      assert.match(
        stdout,
        new RegExp(`^  ${name} +${state} .*\n  ${sound.origin} +healthy +${height} +\\d+ ms +\\d+ %`, 'm'),
      );
      assert.deepEqual(stdout.match(/^problem .*?,/gm), [`problem  gateway: URL_${state.toUpperCase()}: ${name},`]);
      assert.equal(countCalls(broken), calls);

      Object.assign(broken, { fault: undefined, route: () => first.url });
      await mine(1, first, second);
      if (state === 'down') await broken.listen();
      await awaitStates('healthy', 'healthy');
      await until('a call at the URL', () => assertRightAnswers().then(() => countCalls(broken) > calls));
      // anvil counts a balance that is set between two blocks towards the earlier one.
      if (oldHeight > 0) assert.equal(await readBalance(oldHeight), oldHeight + 1);
    });
  }

  await step('a call finds a URL that is back, when none was left', async () => {
    await Promise.all([broken.close(), sound.close()]);
    await awaitStates('down', 'down');
    await sound.listen();
    await assertRightAnswers();
  });

  shown += await (await fetch(`${metrics_url}/metrics`)).text();
  shown += (await potoroo('status', '--json', '--home', home.home)).stdout;
  assert.equal(await command.end(), 0);
  const log = readFileSync(join(home.logs, 'node.log'), 'utf8');
  for (const state of Object.keys(faults)) assert.ok(log.includes(`"url":"${name}","state":"${state}"`), state);
  assert.ok(!`${shown}${log}${command.output}`.includes(KEY));

  await step('a restart keeps the chain, although only a URL of another one answers', async () => {
    broken.route = () => foreign.url;
    await Promise.all([broken.listen(), sound.close()]);
    const restarted = await start('potoroo gateway local');
    assert.ok(
      restarted.command.output.includes(`${name} (wrong_chain: on chain 8453, not 31337)`),
      restarted.command.output,
    );
    assert.equal(await read('eth_chainId'), Number.NaN);
    assert.equal(await restarted.command.end(), 0);
  });
}
