/**
 * `npm run docs:pictures`
 *
 * Takes the pictures of docs/images from a running network, in about five minutes. Keep the machine otherwise idle,
 * because they show the time of a block and of a restart.
 */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { Browser, Locator, Page } from 'playwright-core';
import { Client, createMnemonic, signerFromMnemonic } from '#sdk/client.ts';
import { BIN, outputOf } from '#test/support/command.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { ROOT } from '#test/support/pages.ts';
import { findProgram } from '#test/support/programs.ts';
import { runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { chooseFromMenu, launchBrowser, region } from '../page/browser.ts';
import { Extension } from '../wallet/extension.ts';
import { Holder } from '../wallet/holder.ts';
import { bech32, delegate, GEM, launch, pay, payEachOther } from './chain.ts';

/** The page uses the system's font, which on a server is a poor fallback. */
const FONT = 'Inter';
const WINDOW = { viewport: { width: 1200, height: 900 }, deviceScaleFactor: 1.5, locale: 'en-US' };
/** The graphs of the Node view span two minutes. These pauses fill them, and put the restart right of the middle. */
const BEFORE_KILL_MS = 85_000;
const AFTER_KILL_MS = 35_000;
const BENCH_LIMIT_MS = 300_000;

async function openPage(browser: Browser, url: string, colorScheme: 'light' | 'dark'): Promise<Page> {
  const page = await browser.newPage({ ...WINDOW, colorScheme });
  await page.addInitScript((font) => {
    addEventListener('DOMContentLoaded', () => document.documentElement.style.setProperty('font-family', font));
  }, FONT);
  await page.goto(url);
  return page;
}

/** The package ships the pictures, and a palette makes them a third of the size. */
async function save(name: string, screenshot: Promise<Buffer>): Promise<void> {
  const path = join(ROOT, 'docs', 'images', `${name}.png`);
  writeFileSync(path, await screenshot);
  await outputOf(['pngquant', '--force', '--strip', '--nofs', '--output', path, path]);
}

/** Saves the page from its top to the end of this element, so that no row is cut. */
async function saveDownTo(last: Locator, name: string): Promise<void> {
  const { y, height } = (await last.boundingBox())!;
  const clip = { x: 0, y: 0, width: WINDOW.viewport.width, height: y + height + 1 };
  await save(name, last.page().screenshot({ clip }));
}

async function takeRestart(page: Page, network: LocalNetwork): Promise<void> {
  await chooseFromMenu(page, 'Node');
  await sleep(BEFORE_KILL_MS);
  await network.json('actor', 'kill', 'consensus', '--node', '1', '--wait');
  await sleep(AFTER_KILL_MS);
  await page.getByText(/ACTOR_KILLED .* recovered in/).waitFor();
  await saveDownTo(page.getByRole('row', { name: /telemetry/ }).first(), 'restart');
}

/** The last transactions include delegations, which show the validators' names. */
async function takeOverview(page: Page, client: Client, [first, second]: readonly string[]): Promise<void> {
  await delegate(client, second!, 12_000n * GEM);
  await pay(client, 48n * GEM);
  await delegate(client, first!, 2_500n * GEM);
  await pay(client, 1_250n * GEM);
  const rows = region(page, 'Latest transactions').locator('tbody tr');
  await rows.first().getByText('1,250.0 GEM').waitFor();
  await page.getByText('Median after commission').waitFor();
  await saveDownTo(rows.nth(3), 'overview');
}

async function takeWallet(page: Page, client: Client): Promise<void> {
  const mnemonic = createMnemonic();
  const [own, shop] = [0, 1].map((index) => signerFromMnemonic(mnemonic, { solana: true, index }).address);
  await pay(client, 1_000n * GEM, own);
  await new Extension(page, mnemonic).install();
  await page.reload();
  const holder = new Holder(page);
  await holder.start('Connect wallet');
  await holder.press('Connect MetaMask', 'Pay');
  await holder.review({ Recipient: bech32(shop!), Amount: '25', Memo: 'Invoice 7' });
  await holder.sees('Sign and send');
  await save('wallet', holder.dialog.screenshot());
}

async function takeBench(browser: Browser, directory: string): Promise<void> {
  const out = join(directory, 'after');
  await outputOf([BIN, 'bench', '--kill', 'consensus,persistence', '--out', out], { timeout: BENCH_LIMIT_MS });
  const page = await openPage(browser, pathToFileURL(join(out, 'report.html')).href, 'light');
  await saveDownTo(page.getByText('A gap is a time').locator('..'), 'bench');
}

assert.ok(findProgram('pngquant'), 'Install pngquant.');
assert.ok(await outputOf(['fc-list', FONT]), `Install the font ${FONT}. On Debian, its package is fonts-inter.`);

await runScenario('pictures', async ({ directory, defer, onFailure }) => {
  const browser = await launchBrowser();
  defer(() => browser.close());
  await step('bench.png', () => takeBench(browser, directory));
  process.env.POTOROO_RPC__CHAIN__NAME = 'Gem Network';
  const network = launch(directory);
  defer(() => network.end());
  onFailure(() => network.output);
  await step('the network starts', () => network.reaches(2));

  const url = network.node(1).rpc_url;
  const client = new Client(network.node(2).rpc_url);
  const validators = network.nodes.map(({ address }) => address);
  await Promise.all(validators.map((validator) => delegate(client, validator, 40_000n * GEM)));
  const stopping = new AbortController();
  const traffic = payEachOther(client, stopping.signal);
  defer(() => stopping.abort());

  const [overview, node] = [await openPage(browser, url, 'light'), await openPage(browser, url, 'dark')];
  await step('restart.png', () => takeRestart(node, network));
  stopping.abort();
  await traffic;
  await step('overview.png', () => takeOverview(overview, client, validators));
  await step('wallet.png', () => takeWallet(overview, client));
});
