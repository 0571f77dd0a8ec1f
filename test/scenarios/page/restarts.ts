/** The page while an actor or the node restarts. Afterwards the node is public. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { potoroo } from '#test/support/command.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { chooseFromMenu, findCutContent } from './browser.ts';
import { PHONE, type Site, waitForHeight } from './site.ts';

export async function testRestarts(suite: TestContext, { network, open }: Site) {
  await suite.test('a crashed actor turns red, then green again, and a reload keeps its outages', async (t) => {
    const page = await open(t, '#/node');
    const row = page.locator('.actors tbody tr', { hasText: 'utility' });
    await row.and(page.locator('.up')).waitFor();
    // The row is red for a moment only, which polling can miss.
    await row.evaluate((element) => {
      new MutationObserver(() => {
        if (element.classList.contains('down')) document.body.dataset.wasRed = '';
      }).observe(element, { attributeFilter: ['class'] });
    });
    const killed = potoroo('actor', 'kill', 'utility', '--by', 'throw', '--home', network.node(1).home);
    await page.locator('body[data-was-red]').waitFor();
    await row.and(page.locator('.up')).waitFor();
    await row.locator('rect.outage').first().waitFor({ state: 'attached' });
    assert.equal((await killed).code, 0);
    assert.equal((await potoroo('actor', 'kill', 'utility', '--by', 'throw', '--home', network.node(1).home)).code, 0);
    await page.reload();
    await row.locator('rect.outage').nth(1).waitFor({ state: 'attached' });
    await row.getByRole('link').click();
    await page.getByRole('heading', { name: /utility crashed/ }).waitFor();
  });

  await suite.test('the page waits for a node that restarts', async (t) => {
    const page = await open(t, '', { tolerated: /ERR_|Failed to load/ });
    await page.locator('.latest .huge a').waitFor();
    await network.control('kill', 1);
    await page.getByText('The node is not responding.').waitFor();
    await page.getByRole('link', { name: 'Blocks', exact: true }).click();
    await page.getByText('This will load by itself').waitFor();
    await network.control('start', 1);
    await page.locator('[data-list="blocks"] [data-key]').first().waitFor();
    await page.getByText('The node is not responding.').waitFor({ state: 'detached' });
    await page.locator('.state.up').waitFor();
  });

  await suite.test(
    "a node that becomes public serves the explorer with its name, logo and charts, but not the operator's views",
    async (t) => {
      const earlier = await open(t, '#/node', { tolerated: /ERR_|Failed to load/ });
      await earlier.locator('.actors').waitFor();
      const clip = { x: 0, y: 0, width: 8, height: 8 };
      await earlier.screenshot({ path: join(network.node(1).home, 'logo.png'), clip });
      const links = [{ name: 'Forum', url: 'https://forum.example/' }];
      const chain = { name: '<b>Lumen</b>', logo_file: 'logo.png', links };
      setConfig(network.home(1), { rpc: { diagnostics: false, chain } });
      await network.control('kill', 1);
      await network.control('start', 1);
      await earlier.getByRole('heading', { name: 'Not available' }).waitFor();
      await earlier.locator('.state.up').waitFor();

      // A request for diagnostics would be refused, and fail the test.
      const page = await open(t, '#/relays', { viewport: PHONE });
      await page.locator('.state.up').waitFor();
      assert.equal(await page.locator('.tabs :is([href="#/node"], [href="#/broadcasts"])').count(), 0);
      await page.waitForFunction(() => document.title.includes('<b>Lumen</b>'));
      const logo = page.getByRole('link', { name: chain.name }).locator('img');
      assert.equal(await logo.evaluate((image: HTMLImageElement) => image.decode().then(() => image.naturalWidth)), 8);
      assert.equal(await page.locator('link[rel="icon"]').getAttribute('href'), await logo.getAttribute('src'));
      assert.equal(await page.getByRole('link', { name: 'Forum' }).getAttribute('href'), chain.links[0]!.url);
      await chooseFromMenu(page, 'Network');
      await page.getByRole('link', { name: '7 d' }).click();
      await page.getByRole('img', { name: /^Transactions over the last 7 d: .* highest [1-9]/ }).waitFor();
      assert.deepEqual(await findCutContent(page), []);
      await waitForHeight(page, await network.advance());
    },
  );
}
