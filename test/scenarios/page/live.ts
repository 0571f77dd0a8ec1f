/** How the page follows its node. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Page, Request } from 'playwright-core';
import { Connection } from '#api/client/connection.ts';
import { subscribe } from '#api/client/subscribe.ts';
import { getNodeHistory } from '#api/routes/diagnostics.ts';
import { type NodeEvent, subscribeEvents } from '#api/routes/events.ts';
import { linkTo, region } from './browser.ts';
import { type Site, waitForHeight } from './site.ts';

export async function testLiveUpdates(suite: TestContext, { network, url, open }: Site) {
  /** A real event is edited, because a real halt or real dropped transactions would take minutes. */
  async function reportProblem(page: Page, reason: string): Promise<void> {
    const events = subscribe(new Connection(url), { events: ['node'] });
    const event = (await events.next()).value as NodeEvent;
    await events.return();
    const health = { ...event.health, degraded: true, reasons: [reason] };
    const body = `event: node\ndata: ${JSON.stringify({ ...event, health })}\n\n`;
    await page.route(`**${subscribeEvents.path}*`, (route) =>
      route.fulfill({ contentType: 'text/event-stream', body }),
    );
    await page.reload();
  }

  await suite.test('the first view shows the latest block, and updates', async (t) => {
    const page = await open(t);
    await page.locator('.latest .huge a').waitFor();
    await waitForHeight(page, await network.advance());
  });

  await suite.test('charts start with history, without any live figures', async (t) => {
    const sampled = network.until('a sample with every figure', async () => {
      const { samples } = await network.client(1).call(getNodeHistory);
      return samples.some(({ commit_ms, block_interval_ms }) => commit_ms !== null && block_interval_ms !== null);
    });
    await network.advanceDuring(sampled, { pauseMs: 1_000 });
    const silent = await open(t, 'about:blank');
    await silent.route(/subscribe/, () => undefined);
    await silent.goto(`${url}#/network`);
    await silent.waitForFunction(() => {
      const labels = [...document.querySelectorAll('.chart')].map((chart) => chart.getAttribute('aria-label')!);
      return labels.length === 5 && labels.every((label) => /\d+ values?,/.test(label));
    });
  });

  await suite.test('blocks that arrive during a request do not erase the history', async (t) => {
    const page = await open(t);
    const shown = await network.height(1);
    await waitForHeight(page, shown);
    let arrival: Promise<number> | undefined;
    await page.route('**/v1/query/blocks', async (route) => {
      arrival ??= network.advance(5);
      await arrival;
      await route.continue();
    });
    await network.advance();
    await waitForHeight(page, shown + 5);
    const [height, bars] = await page.evaluate(() => [
      Number(document.querySelector('.latest .huge')!.textContent),
      document.querySelectorAll('.block-bars a').length,
    ]);
    assert.equal(bars, Math.min(60, height! + 1));
    await page.unrouteAll({ behavior: 'wait' });
  });

  await suite.test('a transfer from the command line appears without a reload', async (t) => {
    const [from, to] = network.accounts as [string, string];
    const page = await open(t, `#/account/${to}`);
    await page.getByRole('heading', { name: 'Transactions' }).waitFor();
    await network.json('account', 'send', from, to, '1234567upokt', '--wait');
    await page
      .locator('td .received', { hasText: /1.234567/ })
      .first()
      .waitFor();
  });

  await suite.test('a tab has one connection for its subscriptions, and none while it is hidden', async (t) => {
    const page = await open(t, '#/node');
    await page.locator('.state.up').waitFor();
    const streams = new Set<Request>();
    page.on('request', (request) => request.url().includes(subscribeEvents.path) && streams.add(request));
    page.on('requestfailed', (request) => streams.delete(request));
    page.on('requestfinished', (request) => streams.delete(request));
    const setHidden = (value: boolean) =>
      page.evaluate((value) => {
        Object.defineProperty(document, 'hidden', { value, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
      }, value);
    const eventsOf = (request: Request) => new URL(request.url()).searchParams.get('events')!.split(',').sort();
    await setHidden(true);
    await setHidden(false);
    await network.until(
      'one connection for all events',
      () => String([...streams].map(eventsOf)) === 'actor,block,node',
    );
    await setHidden(true);
    await network.until('no connection', () => streams.size === 0);
  });

  await suite.test('a page whose live events are refused says why, and polls', async (t) => {
    const page = await open(t, '', { tolerated: /./ });
    const json = { code: 'RPC_BUSY', message: 'Too many subscribers.' };
    await page.route(`**${subscribeEvents.path}*`, (route) => route.fulfill({ status: 503, json }));
    await page.reload();
    await page.getByText(json.message).waitFor();
    await page.getByRole('banner').getByText(network.status.network_id).waitFor();
    await page.locator('.latest .huge a').waitFor();
    await waitForHeight(page, await network.advance());
    await page.unrouteAll();
    await page.locator('.state.up').waitFor();
  });

  await suite.test('a halt is named at the top, with its silent validators, and nothing looks healthy', async (t) => {
    const page = await open(t, '#/network', { tolerated: /./ });
    const { address } = network.node(1);
    const upColor = () => page.locator('main').evaluate((main) => getComputedStyle(main).getPropertyValue('--up'));
    await page.locator('.state.up').waitFor();
    const green = await upColor();
    await reportProblem(page, `halt: VALIDATORS_SILENT: 50% of the voting power has not entered round 1: ${address}`);
    await region(page, 'Halt').locator(linkTo(address)).waitFor();
    await page.getByRole('banner').getByText('Halted').waitFor();
    const row = page.locator(`.validators [data-key="${address}"]`, { hasText: 'silent' });
    assert.doesNotMatch((await row.locator('.signed-share').textContent())!, /%/);
    assert.notEqual(await upColor(), green);
    await page.getByRole('link', { name: 'Validators', exact: true }).click();
    await page.getByText('in the set, of which 1 is silent').waitFor();
    await page.unrouteAll();
    await page.locator('.state.up').waitFor();
    assert.equal(await page.getByText('silent').count(), 0);
  });

  await suite.test('a view that cannot be updated says so, until it can', async (t) => {
    const page = await open(t, '#/transactions', { tolerated: /status of 503/ });
    await page.locator('[data-key]').first().waitFor();
    await page.route('**/v1/query/txs', (route) =>
      route.fulfill({ status: 503, json: { code: 'RPC_BUSY', message: '' } }),
    );
    await network.advance();
    const notice = page.getByText('The transactions could not be updated');
    await notice.waitFor();
    await page.unrouteAll();
    await notice.waitFor({ state: 'detached' });
  });

  await suite.test("only the Node view shows the operator's problems", async (t) => {
    const page = await open(t, '#/explore', { tolerated: /./ });
    await reportProblem(page, 'transactions: DROPPED 7 expired');
    const link = page.getByRole('link', { name: '1 problem' });
    await link.waitFor();
    assert.equal(await page.getByText('DROPPED').count(), 0);
    await link.click();
    await page.getByText('In the manual: Troubleshooting › Transactions are not committed').waitFor();
  });
}
