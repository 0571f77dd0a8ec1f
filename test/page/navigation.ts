/** The frame around the views: titles, layout, search and the keyboard. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { addressToBech32 } from '../../sdk/client.ts';
import type { Site } from './site.ts';

export async function testNavigation(suite: TestContext, { network, url, open }: Site) {
  await suite.test('the page names the network, and explains every colour of the block bars', async (t) => {
    const page = await open(t);
    const { network_id: networkId } = network.status;
    await page.getByRole('banner').getByText(networkId).waitFor();
    await page.waitForFunction((title) => document.title === title, `Explore · ${networkId} · Potoroo`);
    await page.locator('.block-bars a').nth(2).waitFor();
    const colorsOf = (selector: string) =>
      page.$$eval(selector, (all) =>
        all.map((one) => getComputedStyle(one)).map((style) => `${style.backgroundColor} ${style.opacity}`),
      );
    const legend = new Set(await colorsOf('.block-bars .legend i'));
    assert.equal(legend.size, 3);
    for (const color of await colorsOf('.block-bars a i')) assert.ok(legend.has(color), color);
  });

  await suite.test(
    'on a phone the validators come before the charts, and each navigation takes one line',
    async (t) => {
      const page = await open(t, '#/network');
      const topsOf = (selector: string) =>
        page.$$eval(selector, (all) => all.map((one) => one.getBoundingClientRect().top));
      const areValidatorsFirst = async () => (await topsOf('.validators'))[0]! < (await topsOf('.figures'))[0]!;
      await page.locator('main:has(.figures) .validators').waitFor();
      assert.equal(await areValidatorsFirst(), false);
      for (const width of [320, 390]) {
        await page.setViewportSize({ width, height: 800 });
        await page.goto(`${url}#/network`);
        await page.locator('.validators').waitFor();
        assert.equal(await areValidatorsFirst(), true);
        await page.goto(`${url}#/parameters`);
        await page.getByRole('heading', { name: 'Parameters' }).waitFor();
        for (const links of ['.bar nav a', '.sections a']) assert.equal(new Set(await topsOf(links)).size, 1, links);
        const edges = await page.$$eval('.bar nav a, .sections [aria-current]', (all) =>
          all.map((one) => one.getBoundingClientRect().right),
        );
        assert.ok(Math.max(...edges) <= width, `the tabs and the current section are visible at ${width} px`);
      }
    },
  );

  await suite.test('an account is found and shown in Bech32, but not with the prefix of another network', async (t) => {
    const [account] = network.accounts as [string];
    const page = await open(t, '', { tolerated: /./ });
    const search = async (text: string): Promise<void> => {
      await page.getByRole('searchbox').fill(text);
      await page.keyboard.press('Enter');
    };
    await search(addressToBech32(account).toUpperCase());
    await page.getByRole('link', { name: addressToBech32(account), exact: true }).waitFor();
    assert.equal(new URL(page.url()).hash, `#/account/${account}`);
    await search(addressToBech32(account, 'cosmos'));
    await page.getByText('its prefix is cosmos, not poto').waitFor();
  });

  await suite.test('everything is reachable by keyboard alone', async (t) => {
    const page = await open(t);
    await page.locator('.state.up').waitFor();
    await page.keyboard.press('Tab');
    assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), 'Skip to content');
    for (const name of ['Potoroo', 'Explore', 'Network', 'Node']) {
      await page.keyboard.press('Tab');
      assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), name);
    }
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Node', exact: true }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type(`0x${network.accounts[0]!.toUpperCase()}`);
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Account' }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('nothing like it');
    await page.keyboard.press('Enter');
    await page.getByText("No validator's name contains").waitFor();
  });
}
