import { type Browser, chromium, type Page } from 'playwright-core';
import { addressToBech32 } from '#sdk/client.ts';
import { findChromium } from '#test/support/programs.ts';

const executablePath = findChromium();
const MISSING = 'Chromium was not found. Install it, or set CHROMIUM to its path.';

/** The `skip` option for browser tests. With CI=true they are never skipped: they fail without a browser. */
export const skip = executablePath === undefined && process.env.CI !== 'true' ? MISSING : false;

export function launchBrowser(): Promise<Browser> {
  if (executablePath === undefined) throw new Error(MISSING);
  // Without a GPU, Chromium would emulate one.
  return chromium.launch({ executablePath, args: ['--no-sandbox', '--disable-gpu', '--disable-software-rasterizer'] });
}

/** Returns a list that collects the page's uncaught exceptions and console errors. */
export function collectErrors(page: Page): string[] {
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(String(error)));
  page.on('console', (line) => {
    // A 404 from a query is a normal result, for example for an address that is not staked.
    const isEmptyResult = /status of 404/.test(line.text()) && /\/v1\/(query|client|ibc)\//.test(line.location().url);
    if (line.type() === 'error' && !isEmptyResult) errors.push(line.text());
  });
  return errors;
}

/** Describes each part of the loaded view that is wider than its box, and each amount that is broken across lines. */
export async function findCutContent(page: Page): Promise<string[]> {
  await page.locator('h1').first().waitFor({ state: 'attached' });
  await page.waitForFunction(() => document.querySelector('.loading') === null);
  return page.evaluate(() => {
    const boxes = [...document.querySelectorAll('html, dialog, .scroll, .block-bars div')].filter(
      (box) => box.scrollWidth > box.clientWidth,
    );
    const amounts = [...document.querySelectorAll('.amount')].filter((amount) => {
      const digits = document.createRange();
      digits.selectNode(amount.firstChild!);
      return digits.getClientRects().length > 1;
    });
    return [...boxes, ...amounts].map(
      (element) => `${element.tagName}.${element.className}: ${element.textContent?.slice(0, 60)}`,
    );
  });
}

export const region = (page: Page, name: string) => page.getByRole('region', { name });
export const linkTo = (address: string): string => `a[title="${addressToBech32(address)}"]`;

export async function chooseFromMenu(page: Page, name: string): Promise<void> {
  await page.locator('.menu summary').click();
  await page.locator('.menu').getByRole('link', { name, exact: true }).click();
}
