/** The page that the first node of a network serves. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Browser, BrowserContext, BrowserContextOptions, Page } from 'playwright-core';
import { LIMIT_MS } from '#test/support/command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { collectErrors } from './browser.ts';

export const PHONE = { width: 390, height: 800 };
export const DESKTOP = { width: 1600, height: 1000 };

type OpenOptions = BrowserContextOptions & { readonly tolerated?: RegExp };

export interface Site {
  readonly network: TestNetwork;
  readonly url: string;
  /** Opens the page until the test ends. The test fails if the browser reports an error that is not `tolerated`. */
  open(t: TestContext, view?: string, options?: OpenOptions): Promise<Page>;
}

export function siteOf(browser: Browser, network: TestNetwork): Site {
  const url = `${network.node(1).rpc_url}/`;
  /** By their options. A new window takes a second of CPU time, so a blank tab keeps each open for later tests. */
  const contexts = new Map<string, BrowserContext>();
  async function contextWith(options: BrowserContextOptions): Promise<BrowserContext> {
    const key = JSON.stringify(options);
    if (!contexts.has(key)) {
      const context = await browser.newContext(options);
      context.setDefaultTimeout(LIMIT_MS);
      await context.newPage();
      contexts.set(key, context);
    }
    return contexts.get(key)!;
  }

  async function open(t: TestContext, view = '', options: OpenOptions = {}): Promise<Page> {
    const { tolerated, viewport, colorScheme, ...shared } = options;
    const context = await contextWith(shared);
    const page = await context.newPage();
    await page.setViewportSize(viewport ?? DESKTOP);
    await page.emulateMedia({ colorScheme });
    const errors = collectErrors(page);
    t.after(async () => {
      await page.close();
      await context.unrouteAll();
      assert.deepEqual(
        errors.filter((error) => !tolerated?.test(error)),
        [],
      );
    });
    await page.goto(new URL(view, url).href);
    return page;
  }
  return { network, url, open };
}

/** Resolves when the first view or the Network view shows this height or a later one. */
export async function waitForHeight(page: Page, height: number): Promise<void> {
  await page.waitForFunction((goal) => Number(document.querySelector('.latest .huge')?.textContent) >= goal, height);
}
