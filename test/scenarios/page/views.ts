/** Every view fits its screen and is accessible. With POTOROO_PICTURES=DIRECTORY, a screenshot of each is saved. */

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { findCutContent } from './browser.ts';
import { commitReports, type Examples } from './examples.ts';
import { DESKTOP, PHONE, type Site } from './site.ts';

const screenshots = process.env.POTOROO_PICTURES ?? '';

const axe = readFileSync(new URL('../../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8');

export async function testViews(suite: TestContext, { network, url, open }: Site, examples: Examples, short: boolean) {
  const { results, holderHashes } = examples;
  await commitReports(network);
  await suite.test('an open claim links to its transaction', async (t) => {
    const page = await open(t, '#/relays');
    await page.locator('[data-list="claims"]').getByRole('link', { name: 'claim' }).first().click();
    await page.waitForURL(/#\/transaction\//);
    await page.getByRole('heading', { name: /claim/i }).first().waitFor();
  });
  if (screenshots !== '') mkdirSync(screenshots, { recursive: true });
  const sizes = { phone: PHONE, desktop: DESKTOP };
  const variants = Object.entries(sizes).flatMap(([size, viewport]) =>
    (['light', 'dark'] as const).map((colorScheme) => ({ name: `${size} ${colorScheme}`, viewport, colorScheme })),
  );
  for (const { name, ...variant } of short ? variants.slice(1, 3) : variants) {
    await suite.test(`every view renders: ${name}`, async (t) => {
      const page = await open(t, '', variant);
      await page.locator('.latest .huge a').waitFor();
      const [validator] = network.nodes.map(({ address }) => address);
      const { servicers } = network.status.relays!;
      const views = [
        ...['network', 'node', 'explore', 'blocks', 'block/2', 'block/0'],
        // These repeat the tables of other views.
        ...(short ? [] : ['transactions', 'staked/servicers', 'staked/gateways']),
        ...Object.values(results).map(({ hash }) => `transaction/${hash}`),
        ...[
          `account/${network.accounts[3]}`,
          `account/${validator}`,
          `account/${servicers[0]!.address}`,
          `balances/${validator}`,
        ],
        ...['staked/validators', 'staked/apps', 'relays', 'supply', 'parameters', 'nothing'],
        ...['services', 'reports', 'broadcasts', 'ibc', 'search?name=bold'],
        ...['groups', 'proposals', 'holders', 'referenda', 'referendum/1', `transaction/${holderHashes.batch}`],
      ];
      for (const view of views) {
        await page.goto(`${url}#/${view}`);
        assert.deepEqual(await findCutContent(page), [], view);
        if (screenshots !== '') {
          const file = `${name} ${view}`.replaceAll(/\W/g, '-').slice(0, 60);
          await page.screenshot({ path: join(screenshots, `${file}.png`), fullPage: true });
        }
        assert.deepEqual(await findAccessibilityViolations(page), [], view);
      }
    });
  }
}

interface AxeResult {
  readonly violations: readonly { id: string; impact: string; nodes: readonly { html: string }[] }[];
}

/** Each rule has a fixed impact, so the findings of these would be discarded. */
const SKIP_MINOR_RULES = `axe.configure({
  rules: axe._audit.rules
    .filter(({ impact }) => impact === 'minor' || impact === 'moderate')
    .map(({ id }) => ({ id, enabled: false })),
})`;

/** The serious and critical violations that axe finds. */
export async function findAccessibilityViolations(page: Page): Promise<string[]> {
  // Injected through the debugger, because the page's Content Security Policy blocks other scripts. A change of view
  // keeps it.
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(`${axe};${SKIP_MINOR_RULES}`);
  // Describing and transferring the elements that pass would take longer than the checks.
  const run = "axe.run({ resultTypes: ['violations'] }).then(({ violations }) => ({ violations }))";
  const { violations } = (await page.evaluate(run)) as AxeResult;
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
}
