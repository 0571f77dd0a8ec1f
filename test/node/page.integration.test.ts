import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import type { Browser, Page } from 'playwright-core';
import type { TreeBroadcasts } from '../../actors/pocket/api/routes/diagnostics.ts';
import type { JoinedBroadcast } from '../../cli/commands/debug/join.ts';
import type { NodeConfig } from '../../config/schema.ts';
import { closeHttp } from '../../runtime/io/http/listen.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { collectErrors, findCutContent, launchBrowser, skip } from '../page/browser.ts';
import { potoroo } from '../support/command.ts';
import { fetchText, listenLocally } from '../support/http.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';

/** The built page, served by a real node, in a real browser. The scenario `page` is the longer version. */
describe('the web page in a browser', { skip }, () => {
  let network: LocalNetwork;
  let browser: Browser;
  let page: Page;
  let errors: string[];

  before(async () => {
    browser = await launchBrowser();
    // Four is the smallest network whose quorum omits a validator.
    network = LocalNetwork.quick(join(temporaryDirectory(), 'net'), '--no-fisherman', '--tree', 'always');
    await network.reaches(3);
    await network.json('account', 'send', ...network.accounts.slice(0, 2), '123456789012', '--wait');
    await network.reaches(12);
    page = await browser.newPage({ viewport: { width: 390, height: 800 }, locale: 'en-US' });
    errors = collectErrors(page);
  });
  after(async () => {
    await browser?.close();
    await network?.end();
  });
  afterEach(() => assert.deepEqual(errors.splice(0), []));

  const open = (view: string) => page.goto(`${network.node(1).rpc_url}/#/${view}`);
  const waitForHeight = (height: number) =>
    page.waitForFunction((goal) => Number(document.querySelector('.latest .huge')?.textContent) >= goal, height);

  test('charts start with history, without any live figures', async () => {
    const silent = await browser.newPage();
    await silent.route(/subscribe/, () => undefined);
    await silent.goto(network.node(1).rpc_url);
    await silent.waitForFunction(() => {
      const labels = [...document.querySelectorAll('.chart')].map((chart) => chart.getAttribute('aria-label')!);
      return labels.length === 5 && labels.every((label) => /\d+ values?,/.test(label));
    });
    await silent.close();
  });

  test('blocks that arrive during a request do not erase the history', async () => {
    let requests = 0;
    await page.route('**/v1/query/blocks', async (route) => {
      if (++requests === 2) await network.advances(5, [1]);
      await route.continue();
    });
    await open('network');
    await waitForHeight((await network.height(1)) + 5);
    const [height, bars] = await page.evaluate(() => [
      Number(document.querySelector('.latest .huge')!.textContent),
      document.querySelectorAll('.block-bars a').length,
    ]);
    assert.equal(bars, Math.min(60, height! + 1));
    await page.unrouteAll({ behavior: 'wait' });
  });

  test('the page shows exactly the missed blocks that the chain counts for a validator', async () => {
    await open('network');
    await waitForHeight((await network.height(1)) + 1);
    await page.locator('.validators tbody tr').nth(3).waitFor();
    const { height, rows } = await page.evaluate(() => ({
      height: Number(document.querySelector('.latest .huge')!.textContent),
      rows: [...document.querySelectorAll('.validators tbody tr')].map((row) => ({
        missed: row.querySelector('.missed')!.getAttribute('d')!.split('M').length - 1,
        signed: row.querySelector('.signed-share')!.textContent,
      })),
    }));
    const counted = [0, 0, 0, 0];
    const first = Math.max(1, height - 59);
    const tallies = [];
    await network.reaches(height + 1, [1]);
    for (let block = first; block <= height; block++) {
      const request = { height: block + 1, sort: 'asc' };
      const { validators } = await network.query<{ validators: { missed_blocks: number }[] }>(
        1,
        '/v1/query/validators',
        request,
      );
      for (const [i, { missed_blocks }] of validators.entries()) if (missed_blocks > 0) counted[i]!++;
      const due = block + 1 - first;
      tallies.push(counted.map((missed) => ({ missed, signed: `${(((due - missed) / due) * 100).toFixed(0)} %` })));
    }
    // The signers of the page's latest block are final only if the next block was committed while the node answered.
    assert.deepEqual(rows, isDeepStrictEqual(rows, tallies.at(-1)) ? tallies.at(-1) : tallies.at(-2));
  });

  /** Changes the configuration of a node, and reloads it. */
  function reconfigure(node: number, change: (config: NodeConfig) => object): void {
    const { home, pid } = network.node(node);
    const file = join(home, 'config.json');
    const config = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...config, ...change(config) }));
    process.kill(pid!, 'SIGHUP');
  }

  /** Checks that the Relays view fits, and that it, its route and `status` leak nothing. Returns `status` output. */
  async function checkRelayReports(node: number, secrets: readonly string[]): Promise<string> {
    const { home, rpc_url } = network.node(node);
    assert.deepEqual(await findCutContent(page), []);
    const { stdout } = await potoroo('status', '--home', home);
    const all = [await page.content(), await fetchText(`${rpc_url}/v1/node/relays`), stdout].join('\n');
    for (const secret of secrets) assert.ok(!all.includes(secret), secret);
    return stdout;
  }

  test("the Relays view and `status` show a gateway's traffic, but no API key", async () => {
    const { node, port } = network.status.relays!.gateway;
    const key = 'hunter2hunter2hunter2';
    reconfigure(node, ({ gateway }) => ({
      gateway: { ...gateway, applications: [...gateway.applications, { ...gateway.applications[0], api_keys: [key] }] },
    }));
    assert.equal((await fetch(`http://127.0.0.1:${port}/v1/0001/v1/query/height`)).status, 200);
    await page.goto(`${network.node(node).rpc_url}/#/relays`);
    await page.locator('td[data-label="Requests"]', { hasText: /^[1-9]/ }).waitFor();
    assert.match(await checkRelayReports(node, [key]), /^ {2}0001 {3}servicers: .*; requests: [1-9]/m);
  });

  test('the Relays view and `status` show a failing backend, but not its URL', async (context) => {
    const { node } = network.status.relays!.servicers[0]!;
    const backend = createServer((request, response) => response.writeHead(401).end(request.url));
    const { host } = new URL(await listenLocally(backend));
    context.after(() => closeHttp(backend));
    const service = { url: `http://me:hunter2@${host}/hunter2`, health_check: { path: '/' } };
    reconfigure(node, ({ servicer }) => ({
      servicer: { ...servicer, services: { ...servicer.services, '0099': service } },
    }));
    await page.goto(`${network.node(node).rpc_url}/#/relays`);
    await page.getByLabel('Servicer problems').getByText('BACKEND_DOWN: service 0099, STATUS_401').waitFor();
    assert.match(await checkRelayReports(node, [host, 'hunter2']), /STATUS_401\nto do {4}check the credentials/);
  });

  test('the Broadcasts view draws the tree, marks a repair, and explains direct sending', async () => {
    await open('broadcasts');
    await page.locator('.tree svg a').nth(3).waitFor();
    assert.equal(await page.locator('.tree .own title').textContent(), network.node(1).address);
    assert.deepEqual(await findCutContent(page), []);

    // A repair needs a fault at one exact moment, so a real response is edited instead.
    const real = await network.query<TreeBroadcasts>(1, '/v1/node/broadcasts');
    const repaired = { ...real.broadcasts.at(-1), source: 'neighbour', from: network.node(2).address };
    let json: object = { ...real, broadcasts: [repaired] };
    await page.route('**/v1/node/broadcasts', (route) => route.fulfill({ json }));
    await page.locator('.tree path.repair').waitFor({ state: 'attached' });
    json = { ...real, mode: 'auto', broadcasts: [], tree: null };
    await page.getByText('Messages go directly').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
  });

  test('`debug` lists the broadcasts of a node, and joins those of all nodes', async () => {
    const { broadcasts } = (await network.json('debug', 'broadcasts', '--node', '2')) as TreeBroadcasts;
    const { id, author } = broadcasts.at(-1)!;
    const joined = (await network.json('debug', 'broadcast', '--id', id)) as JoinedBroadcast;
    assert.deepEqual(joined.nodes.map(({ node }) => node).sort(), [1, 2, 3, 4]);
    assert.equal(joined.nodes.find(({ parent }) => parent === null)?.address, author);
  });

  test('no view clips its content at 390 px', async () => {
    const views = ['network', 'node', 'broadcasts', 'explore', 'block/2', 'staked/validators', 'supply', 'parameters'];
    for (const view of [...views, 'ibc', `account/${network.accounts[1]}`]) {
      await open(view);
      assert.deepEqual(await findCutContent(page), [], view);
    }
    await page.locator('td .received', { hasText: '123,456.789012' }).first().waitFor();
  });
});
