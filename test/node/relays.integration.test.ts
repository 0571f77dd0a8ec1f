import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { homeLayout } from '../../actors/home-layout.ts';
import { readHistory } from '../../actors/pocket/fisherman/io/history-file.ts';
import { loadKey } from '../../actors/pocket/keys/keystore.ts';
import { readEarnings } from '../../cli/relays/earnings-command.ts';
import { chooseAdditionalPorts } from '../../local-network/ports.ts';
import { closeHttp } from '../../runtime/io/http/listen.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { Client, signerFromKey } from '../../sdk/client.ts';
import { potoroo, potorooJson } from '../support/command.ts';
import { fetchText, listenLocally } from '../support/http.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { PATH_WITH_POTOROO, shellBlocks } from '../support/pages.ts';
import { RunningProcess } from '../support/running-command.ts';

const SESSION = 20;
/**
 * The longest windows that these sessions allow. After a restart, a busy machine makes up to a dozen blocks before the
 * miner has submitted its claims, and the default windows of a local network have five.
 */
const PARAMS = {
  blocks_per_session: `${SESSION}`,
  claim_window_close_offset: `${SESSION - 2}`,
  proof_window_close_offset: `${SESSION - 2}`,
  app_unstaking_blocks: `${4 * SESSION}`,
  servicer_unstaking_blocks: `${4 * SESSION}`,
  fisherman_unstaking_blocks: `${4 * SESSION}`,
  gateway_unstaking_blocks: `${4 * SESSION}`,
};

/** The blocks of a page in docs/relays that set up and start a relay role. */
function readRecipe(page: string, metricsPort: number): { variables: string; commands: string } {
  const blocks = shellBlocks(join('docs', 'relays', page));
  const index = blocks.findIndex((block) => block.startsWith('mkdir '));
  const commands = blocks[index]!.replace('"node_url"', `"metrics_port": ${metricsPort}, $&`);
  return { variables: blocks[index - 1]!, commands: commands.replace(/^potoroo \w+ start/m, 'exec $&') };
}

describe('relays on a real chain', () => {
  const directory = temporaryDirectory();
  let network: LocalNetwork;
  /** The number of relays that were answered. */
  let answered = 0;

  before(async () => {
    network = LocalNetwork.quickWithParams(join(directory, 'localnet'), PARAMS, '--validators', '1');
    await network.allRunning();
  });
  after(() => network.end());

  const ask = async (): Promise<number> => {
    const status = await network.relay();
    if (status === 200) answered++;
    return status;
  };
  const earnings = () => readEarnings(network.home(1).relays);

  /** Runs a script of the manual until the test ends. */
  function startShell(t: TestContext, script: string, variables = {}): RunningProcess {
    const env = { ...process.env, ...variables, HOME: directory, PATH: PATH_WITH_POTOROO };
    const shell = new RunningProcess(['sh', '-ec', script], { cwd: directory, env });
    t.after(() => shell.end());
    return shell;
  }

  it('are answered without an error while sessions change', async () => {
    await network.until('the first answer', async () => (await ask()) === 200);
    const end = (await network.height(1)) + SESSION + 2;
    while ((await network.height(1)) < end) assert.equal(await ask(), 200);
  });

  // These tests spend most of their time waiting for the same sessions to settle.
  describe('after everything was killed', { concurrency: true }, () => {
    let ports: number[];
    before(async () => {
      ports = await chooseAdditionalPorts([], 5);
      await network.until('an answer before the kill', async () => (await ask()) === 200);
      await network.control('kill', 1);
      await network.control('start', 1);
      await network.until('an answer after the kill', async () => (await ask()) === 200);
    });

    it('are all claimed and paid', async () => {
      await network.until('all that was answered is settled', () => earnings().settled.relays >= answered);
      const { sessions, settled } = earnings();
      assert.deepEqual(
        sessions.filter(({ state }) => state === 'lost'),
        [],
      );
      const { paid, claimed } = settled;
      assert.ok(BigInt(paid) > 0n && BigInt(paid) < BigInt(claimed), 'the servicers got their share');
    });

    it('can also be sent and inspected from the command line', async () => {
      const { rpc_url, home } = network.node(1);
      const { gatewayKeys } = homeLayout(home);
      const key = join(gatewayKeys, readdirSync(gatewayKeys)[0]!);
      const { gateway, servicers } = network.status.relays!;
      const wanted = servicers[1]!.address;
      const options = ['--path', '/v1/version', '--servicer', wanted, '--node', rpc_url];
      const { servicer, status } = await potorooJson('relay', 'send', key, '0001', ...options);
      assert.deepEqual([servicer, status], [wanted, 200]);
      const signer = signerFromKey((await loadKey(key)).seed);
      const relayed = await new Client(rpc_url).relay(signer, { service: '0001', path: '/v1/query/height' });
      assert.ok(JSON.parse(relayed.text()).height > 0);
      const shown = await potoroo('session', 'show', gateway.address, '0001', '--node', rpc_url);
      for (const { address } of servicers) assert.match(shown.stdout, new RegExp(address));
      await network.until('a payment', () => earnings().settled.relays > 0);
      const earned = await potoroo('servicer', 'earnings', '--home', home);
      assert.match(earned.stdout, / paid .*settled: \d+ relays/s);
      const refused = await potoroo('session', 'show', wanted, '0001', '--node', rpc_url);
      assert.match(refused.stderr, /^error SESSION_APPLICATION_UNKNOWN/);
    });

    it('are served by a servicer and a gateway that are set up as the manual says', async (t) => {
      const [servicerPort, gatewayPort, ...metricsPorts] = ports;
      const shells = ['serve.md', 'gateway.md'].map((page, i) => {
        const { variables, commands } = readRecipe(page, metricsPorts[i]!);
        // No other servicer has this service.
        const script = `${variables}SERVICE=0021\n${commands}`
          .replaceAll(/\b8900\b/g, `${servicerPort}`)
          .replaceAll(/\b8800\b/g, `${gatewayPort}`);
        return startShell(t, script);
      });
      const url = `http://127.0.0.1:${gatewayPort}/v1/0021/v1/query/height`;
      const isServed = async () => /"height"/.test(await fetchText(url).catch(String));
      await network.until('a relay through the new gateway', () => shells.some((one) => one.hasExited) || isServed());
      for (const shell of shells) shell.assertRunning();
      for (const [i, role] of ['servicer', 'gateway'].entries()) {
        const scrape = () => fetchText(`http://127.0.0.1:${metricsPorts[i]}/metrics`).catch(String);
        await network.until(`the ${role}'s metrics`, async () => (await scrape()).includes(`potoroo_${role}_`));
      }
      const gatewayShell = shells[1]!;
      const file = join(directory, 'gateway', 'config.json');
      const { gateway } = JSON.parse(readFileSync(file, 'utf8'));
      writeFileSync(file, JSON.stringify({ gateway: { ...gateway, cors_origins: 5 } }));
      gatewayShell.child.kill('SIGHUP');
      await gatewayShell.waitForOutput(/gateway.cors_origins is 5.*keeping the previous/);
      assert.ok(await isServed());
      writeFileSync(file, JSON.stringify({ gateway: { ...gateway, applications: [] } }));
      gatewayShell.child.kill('SIGHUP');
      await network.until('the reload', async () => (await fetch(url)).status === 401);
    });

    it("are sampled by the network's fisherman, and by one that is set up as the manual says", async (t) => {
      const { home, rpc_url } = network.node(1);
      await network.until('paid reports', () => readHistory(homeLayout(home).reports).totals.paid !== '0');
      assert.match((await potoroo('fisherman', 'earnings', '--home', home)).stdout, / paid .*finished: \d+ reports/s);
      assert.match(network.output, /fisherman [1-9]\d* samples/);
      assert.match((await potoroo('fisherman', 'start', '--home', home)).stderr, /FISHERMAN_ENABLED/);

      const { gateway } = network.status.relays!;
      const { owner } = network.status.governance!;
      const variables = {
        NODE: rpc_url,
        ACCOUNT: owner,
        OWNER: owner,
        APPLICATION: gateway.address,
        GATEWAY: `http://127.0.0.1:${gateway.port}`,
      };
      const metricsPort = ports.at(-1)!;
      const shell = startShell(t, readRecipe('fisherman.md', metricsPort).commands, variables);
      const { reports } = homeLayout(join(directory, 'fisherman'));
      const hasSamples = (): boolean => readHistory(reports).open.some(({ correct }) => correct > 0);
      await network.until('samples of the new fisherman', () => shell.hasExited || hasSamples());
      shell.assertRunning();
      const metrics = join(reports, '../run/fisherman-metrics.url');
      const isReady = async () => (await fetch(`${readFileSync(metrics, 'utf8').trim()}/health?ready`)).ok;
      await network.until('its readiness probe', () => isReady().catch(() => false));
      assert.equal(readFileSync(metrics, 'utf8').trim(), `http://127.0.0.1:${metricsPort}`);
    });
  });
});

it('relays follow a reload of their node, and are finished before it stops', async (t) => {
  const network = LocalNetwork.quick(join(temporaryDirectory(), 'localnet'), '--validators', '1');
  t.after(() => network.end());
  await network.allRunning();
  await network.until('the first answer', async () => (await network.relay()) === 200);
  const { home, pid } = network.node(1);
  const held = new EventEmitter();
  // The fisherman's samples arrive here too, and some of them use POST.
  const backend = createServer(({ url }, response) =>
    url === '/write' ? held.emit('write', response) : response.end('new backend'),
  );
  t.after(() => closeHttp(backend));
  const backendUrl = await listenLocally(backend);
  const { config: file, gatewayAddress } = homeLayout(home);
  const config = JSON.parse(readFileSync(file, 'utf8'));
  config.servicer.services['0001'] = { url: backendUrl, timeout_ms: 60_000 };
  config.gateway.services = { '0001': { denied_methods: ['/private'] } };
  writeFileSync(file, JSON.stringify(config));
  process.kill(pid!, 'SIGHUP');
  const url = `${readFileSync(gatewayAddress, 'utf8').trim()}/v1/0001`;
  await network.until('the new method list', async () => (await fetch(`${url}/private`)).status === 403);
  await network.until('the new backend', async () => (await fetchText(url)) === 'new backend');
  const write = fetch(`${url}/write`, { method: 'POST' });
  const response = (await once(held, 'write'))[0] as ServerResponse;
  process.kill(pid!, 'SIGTERM');
  // Longer than a node without requests may take to stop.
  await sleep(4_000);
  response.end('written');
  assert.equal(await (await write).text(), 'written');
});
