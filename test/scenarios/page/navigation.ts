/** The frame around the views: titles, layout, search and the keyboard. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { addressToBech32, Client } from '#sdk/client.ts';
import { chooseFromMenu, linkTo } from './browser.ts';
import { type Examples, MARKUP } from './examples.ts';
import type { Site } from './site.ts';

const TABS = '.tabs > a[data-place="bar"], .menu summary';

export async function testNavigation(suite: TestContext, { network, url, open }: Site, { results, wallet }: Examples) {
  await suite.test('the page names the network, and explains every colour of the block bars', async (t) => {
    const page = await open(t);
    const { network_id: networkId } = network.status;
    await page.getByRole('banner').getByText(networkId).waitFor();
    await page.waitForFunction((title) => document.title === title, `Overview · POKT · ${networkId}`);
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
        await page.goto(`${url}#/groups`);
        await page.getByRole('link', { name: 'Referenda' }).waitFor();
        for (const links of [TABS, '.sections a']) assert.equal(new Set(await topsOf(links)).size, 1, links);
        assert.deepEqual(await page.locator(TABS).allTextContents(), ['Overview', 'Validators', 'Governance', 'More']);
        const edges = await page.$$eval(`${TABS}, .sections [aria-current]`, (all) =>
          all.map((one) => one.getBoundingClientRect().right),
        );
        assert.ok(Math.max(...edges) <= width, `the tabs and the current section are visible at ${width} px`);
      }
      await chooseFromMenu(page, 'Blocks');
      await page.getByRole('heading', { name: 'Blocks' }).waitFor();
      assert.equal(await page.locator('.menu[open]').count(), 0);
    },
  );

  await suite.test('every URL form of release 0.9.0 opens the same subject', async (t) => {
    const page = await open(t, '', { locale: 'en-GB', tolerated: /status of 404/ });
    const [account, validator] = [network.accounts[3]!, network.node(1).address];
    const [bech32, { hash, height }] = [addressToBech32(account), results.succeeded];
    const { blockHash } = await new Client(url).block({ height });
    const heading = (text: string) => `h1:text-is(${JSON.stringify(text)})`;
    const ofValidator = `.validator ${linkTo(validator)}`;
    const subjects = {
      ...{ '': heading('Overview'), blocks: heading('Blocks'), '/': heading('Overview'), node: heading('Node') },
      ...{ explore: heading('Overview'), 'blocks?page=1': heading('Blocks'), network: heading('Network') },
      'network?minutes=60': '.spans [aria-current][href$="minutes=60"]',
      'crash/none': 'h1:has-text("Crash")',
      broadcasts: heading('Broadcasts'),
      [`block/${height}`]: `a[href$="${hash}"]`,
      transactions: 'h1:has-text("Transactions")',
      [`transaction/${hash}`]: `[title="${hash}"]`,
      [`account/${account}`]: `.lead ${linkTo(account)}`,
      [`account/${validator}`]: ofValidator,
      [`account/${bech32}?page=1`]: `.lead ${linkTo(account)}`,
      [`validator/${addressToBech32(validator)}`]: ofValidator,
      balances: heading('Balance changes'),
      [`balances/${account}?direction=out`]: `.lead ${linkTo(account)}`,
      'holders?page=1': heading('Top holders'),
      groups: `td ${linkTo(wallet)}`,
      proposals: heading('Open proposals of groups'),
      staked: `td ${linkTo(validator)}`,
      ...{ 'staked/apps': heading('Applications'), 'staked/servicers': heading('Servicers') },
      ...{ 'staked/gateways': heading('Gateways'), 'staked/fishermen': heading('Fishermen') },
      'staked/validators?page=1': `td ${linkTo(validator)}`,
      referenda: 'td a[href="#/referendum/1"]',
      'referendum/1': heading(MARKUP),
      ...{ services: heading('Services'), relays: heading('Relays'), reports: heading('Report cards') },
      ...{ ibc: heading('IBC'), supply: heading('Supply'), parameters: heading('Parameters') },
      'parameters/message_send_fee_owner': '.wanted:has-text("message_send_fee_owner")',
      'parameters/message_test_score_fee': '.wanted:has-text("message_test_score_fee")',
      'parameters/fisherman_allow_list': '.wanted:has-text("fisherman_allow_list")',
      [`find/${hash}`]: `main:not(:has(${heading('Search')})) [title="${hash}"]`,
      [`find/${blockHash}`]: `a[href$="${hash}"]:below(h1:has-text("Block"))`,
      'search?name=bold': `td ${linkTo(validator)}`,
    };
    for (const [path, subject] of Object.entries(subjects)) {
      await page.goto(`${url}#/nothing`);
      await page.locator(heading('Page not found')).waitFor();
      await page.goto(path === '' ? `${url}#` : `${url}#/${path.replace(/^\/$/, '')}`);
      await page.locator(subject).first().waitFor({ state: 'attached' });
    }
  });

  await suite.test('a mistyped link says what it lacks', async (t) => {
    const page = await open(t, '#/block/12x', { tolerated: /status of 400/ });
    await page.getByText('This link needs the height of a block').waitFor();
    await page.goto(`${url}#/balances?from=yesterday`);
    await page.getByRole('link', { name: 'open the page without filters' }).click();
    await page.locator('.changes [data-key]').first().waitFor();
  });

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
    await search('7EcDhSYGxXyscszYEp35KHN8vvw3svAuLKTzXwCFLtV');
    await page.getByText('another chain such as Solana').waitFor();
  });

  await suite.test('everything is reachable by keyboard alone', async (t) => {
    const page = await open(t);
    await page.locator('.state.up').waitFor();
    await page.keyboard.press('Tab');
    assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), 'Skip to content');
    await page.locator('.tabs[aria-busy="false"]').waitFor();
    const tabThrough = async (...names: string[]) => {
      for (const name of names) {
        await page.keyboard.press('Tab');
        assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), name);
      }
    };
    await tabThrough('POKT', '', 'Connect wallet', 'Overview', 'Validators', 'Governance');
    await tabThrough('Transactions', 'Blocks', 'Top holders', 'Network', 'More');
    await page.keyboard.press('Enter');
    await tabThrough('Supply');
    await page.keyboard.press('Escape');
    assert.equal(await page.locator('.menu:not([open]) summary:focus').count(), 1);
    await page.keyboard.press('Enter');
    await tabThrough('Supply', 'Balance changes', 'Parameters', 'Relays', 'Node');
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
