import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { parseArgs } from 'node:util';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { fromHex, toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { ACTOR_APP } from '../../actors/pocket/chain/state/actor.ts';
import type { Message } from '../../actors/pocket/chain/transactions/messages.ts';
import { signTransaction } from '../../actors/pocket/chain/transactions/transaction.ts';
import { loadKey } from '../../actors/pocket/keys/keystore.ts';
import { addressToBech32 } from '../../sdk/client.ts';
import { potoroo } from '../support/command.ts';
import { LocalNetwork } from '../support/local-network.ts';
import { collectErrors, findCutContent, launchBrowser, skip } from './browser.ts';

/**
 * The scenario `page`: the web page in a real browser, on a local network. With POTOROO_PICTURES=DIRECTORY it saves a screenshot of
 * each view there.
 */

/** A short run has one validator, and tries each screen size in only one colour scheme. */
const { short } = parseArgs({ options: { short: { type: 'boolean', default: false } } }).values;
const pictures = process.env.POTOROO_PICTURES ?? '';

const axe = readFileSync(new URL('../../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8');

let directory = '';
let network: LocalNetwork;
let browser: Browser;
let url = '';

describe('the web page', { skip }, () => {
  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'potoroo-page-'));
    network = new LocalNetwork(join(directory, 'net'), '--validators', short ? '1' : '4');
    await network.allRunning();
    await network.reaches(3);
    url = `${network.node(1).rpc_url}/`;
    browser = await launchBrowser();
    if (pictures !== '') mkdirSync(pictures, { recursive: true });
  });
  after(async () => {
    await browser?.close();
    await network?.end();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Opens the page, and fails with whatever a browser complains about. */
  async function open(place = '', options: Parameters<Browser['newContext']>[0] = {}) {
    const context = await browser.newContext({ viewport: { width: 1600, height: 1000 }, ...options });
    const page = await context.newPage();
    const faults = collectErrors(page);
    await page.goto(url + place);
    return { page, context, faults };
  }

  async function close({ context, faults }: { context: BrowserContext; faults: string[] }): Promise<void> {
    await context.close();
    assert.deepEqual(faults, []);
  }

  const accounts = (): string[] =>
    readdirSync(join(directory, 'net', 'accounts')).map((name) => name.replace('.json', ''));

  async function latest(page: Page): Promise<string> {
    return (await page.locator('.latest .huge').textContent()) ?? '';
  }

  test('the first view shows the latest block, and updates', async () => {
    const { page, ...rest } = await open();
    await page.locator('.latest .huge a').waitFor();
    const before = await latest(page);
    await page.waitForFunction((old) => document.querySelector('.latest .huge')?.textContent !== old, before);
    await close(rest);
  });

  test('a transfer from the command line appears without a reload', async () => {
    const [from, to] = accounts() as [string, string];
    const { page, ...rest } = await open(`#/account/${to}`);
    await page.getByRole('heading', { name: 'Transactions' }).waitFor();
    const sent = await potoroo(
      'account',
      'send',
      from,
      to,
      '1234567',
      '--wait',
      '--json',
      '--dir',
      join(directory, 'net'),
    );
    assert.equal(sent.code, 0, sent.stderr);
    await page
      .locator('td .received', { hasText: /1.234567/ })
      .first()
      .waitFor();
    await close(rest);
  });

  test('a crashed actor turns red, then green again', async () => {
    const { page, ...rest } = await open('#/node');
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
    await row.getByRole('link').click();
    await page.getByRole('heading', { name: /utility crashed/ }).waitFor();
    await close(rest);
  });

  test('user-supplied chain data is rendered as text', async () => {
    const markup = '<img src="x" onerror="document.title=1"><b>bold</b>';
    const hash = await stakeApplication(accounts()[2]!, markup, '<b>memo</b>\u200b');
    const { page, ...rest } = await open();
    const places = [`transaction/${hash}`, `account/${accounts()[2]}`, 'staked/apps'];
    for (const place of places) {
      await page.goto(`${url}#/${place}`);
      await page.getByText(markup).waitFor();
      assert.equal(await page.locator('main img, main b').count(), 0, place);
    }
    await page.goto(`${url}#/transaction/${hash}`);
    await page.getByText('<b>memo</b>\\u{200b}').waitFor();
    await close(rest);
  });

  /** Nobody calls an application, so the chain takes any text as its URL. Resolves with the hash of the transaction. */
  async function stakeApplication(account: string, serviceUrl: string, memo: string): Promise<string> {
    const key = await loadKey(join(network.directory, 'accounts', `${account}.json`));
    const [signer, publicKey] = [fromHex(key.address), fromHex(key.publicKey)];
    const message: Message = {
      ...{ type: 'utility.MessageStake', actorType: ACTOR_APP, publicKey, chains: ['0001'] },
      ...{ amount: 15_000_000_000n, serviceUrl, output: signer, signer },
    };
    const { network_id: networkId } = network.status;
    const validUntilHeight = BigInt(await network.height(1)) + 20n;
    const { bytes, hash } = signTransaction({ message, nonce: 'markup', networkId, validUntilHeight, memo }, key.seed);
    const body = JSON.stringify({ raw_hex_bytes: toHex(bytes) });
    const headers = { 'content-type': 'application/json' };
    const answer = await fetch(`${url}v1/client/broadcast_tx_sync`, { method: 'POST', headers, body });
    assert.equal(((await answer.json()) as { code: number }).code, 0);
    return toHex(hash);
  }

  test('a balance proof is verified in the browser', async () => {
    const { page, ...rest } = await open(`#/account/${accounts()[0]}`);
    await page.getByRole('button', { name: 'Verify this balance' }).click();
    await page.getByRole('heading', { name: 'Verified by your browser' }).waitFor();
    // The second time it goes on from the header that it believes.
    await page.getByRole('button', { name: 'Verify again' }).click();
    await page.getByRole('heading', { name: 'Verified by your browser' }).waitFor();
    await close(rest);
  });

  test('an account is found and shown in Bech32, but not with the prefix of another network', async () => {
    const [account] = accounts() as [string];
    const { page, context } = await open();
    const search = async (text: string): Promise<void> => {
      await page.getByRole('searchbox').fill(text);
      await page.keyboard.press('Enter');
    };
    await search(addressToBech32(account).toUpperCase());
    await page.getByText(addressToBech32(account)).waitFor();
    assert.equal(new URL(page.url()).hash, `#/account/${account}`);
    await search(addressToBech32(account, 'cosmos'));
    await page.getByText('its prefix is cosmos, not poto').waitFor();
    await context.close();
  });

  test('everything is reachable by keyboard alone', async () => {
    const { page, ...rest } = await open();
    await page.locator('.latest .huge a').waitFor();
    await page.keyboard.press('Tab');
    assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), 'Skip to content');
    for (const name of ['Potoroo', 'Network', 'Node']) {
      await page.keyboard.press('Tab');
      assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), name);
    }
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Node', exact: true }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type(`0x${accounts()[0]!.toUpperCase()}`);
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Account' }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('nothing like it');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').waitFor();
    await close(rest);
  });

  test('the page waits for a node that restarts', async () => {
    const { page, context, faults } = await open();
    await page.locator('.latest .huge a').waitFor();
    assert.equal((await potoroo('localnet', 'node', 'kill', '1', '--dir', network.directory)).code, 0);
    await page.getByText('The node is not responding.').waitFor();
    assert.equal((await potoroo('localnet', 'node', 'start', '1', '--dir', network.directory)).code, 0);
    await page.getByText('The node is not responding.').waitFor({ state: 'detached' });
    await page.locator('.state.up').waitFor();
    await context.close();
    assert.deepEqual(
      faults.filter((fault) => !/WebSocket|ERR_|Failed to load/.test(fault)),
      [],
    );
  });

  describe('every view renders in every colour scheme', () => {
    const sizes = { phone: { width: 390, height: 800 }, desk: { width: 1600, height: 1000 } };
    const looks = Object.entries(sizes).flatMap(([size, viewport]) =>
      (['light', 'dark'] as const).map((colorScheme) => ({ name: `${size} ${colorScheme}`, viewport, colorScheme })),
    );
    for (const { name, ...look } of short ? looks.slice(1, 3) : looks) {
      test(name, async () => {
        const { page, ...rest } = await open('', look);
        await page.locator('.latest .huge a').waitFor();
        const [validator] = network.nodes.map(({ address }) => address);
        const { servicers } = network.status.relays!;
        const views = [
          ...['network', 'node', 'explore', 'blocks', 'block/2', 'block/0', 'transactions'],
          ...[
            `account/${accounts()[1]}`,
            `account/${validator}`,
            `account/${servicers[0]!.address}`,
            `balances/${validator}`,
          ],
          ...['staked/validators', 'staked/apps', 'staked/servicers', 'relays', 'supply', 'parameters', 'nothing'],
          ...['staked/gateways', 'services', 'reports', 'broadcasts', 'ibc'],
        ];
        for (const view of views) {
          await page.goto(`${url}#/${view}`);
          assert.deepEqual(await findCutContent(page), [], view);
          if (pictures !== '') {
            const file = `${name} ${view}`.replaceAll(/[ /]/g, '-').slice(0, 60);
            await page.screenshot({ path: join(pictures, `${file}.png`), fullPage: true });
          }
          assert.deepEqual(await accessibilityFaults(page), [], view);
        }
        await close(rest);
      });
    }
  });
});

interface AxeResult {
  readonly violations: readonly { id: string; impact: string; nodes: readonly { html: string }[] }[];
}

/** What axe finds that shuts people out. */
async function accessibilityFaults(page: Page): Promise<string[]> {
  // By the debugger, as an extension would: the policy of the page lets no script in.
  await page.evaluate(axe);
  const { violations } = (await page.evaluate('axe.run()')) as AxeResult;
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
}
