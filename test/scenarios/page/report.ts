import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { syntheticRun } from '#load/record/testing/synthetic-run.ts';
import type { Plot } from '#load/report/content.ts';
import { renderComparison, renderReport } from '#load/report/report.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { collectErrors, findCutContent } from './browser.ts';
import { DESKTOP, PHONE } from './site.ts';
import { findAccessibilityViolations } from './views.ts';

/** Opens a benchmark's report without a network, and returns its plots by title. @param texts what it must show as text */
export async function checkReport(
  browser: Browser,
  file: string,
  texts: readonly string[],
): Promise<Record<string, Plot>> {
  const page = await browser.newPage({ offline: true });
  const [errors, requests] = [collectErrors(page), new Set<string>()];
  page.on('request', (request) => requests.add(request.url()));
  await page.goto(pathToFileURL(file).href);
  for (const [viewport, colorScheme] of [
    [PHONE, 'dark'],
    [DESKTOP, 'light'],
  ] as const) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    assert.deepEqual(await findAccessibilityViolations(page), []);
    assert.deepEqual(await findCutContent(page), []);
  }
  const shown = (await page.locator('main').textContent())!;
  for (const text of texts) assert.ok(shown.includes(text), text);
  const plots = await page
    .locator('[data-plot]:has(canvas)')
    .evaluateAll((boxes) => boxes.map((box) => [box.ariaLabel, JSON.parse(box.dataset.plot!)]));
  assert.equal(plots.length, await page.locator('[data-plot]').count());
  assert.equal(await page.locator('script, img').count(), 1);
  assert.deepEqual([errors, [...requests]], [[], [page.url()]]);
  await page.close();
  return Object.fromEntries(plots);
}

export async function testReports(browser: Browser): Promise<void> {
  const name = `"></script><!--<img src=x onerror=alert(1)>&amp;`;
  const run = syntheticRun({ name, stall: { at_s: 12, seconds: 3 } });
  run.crashes.push({ at_s: 12, node: name, actor: 'consensus', recovery_ms: 900 });
  run.environment.nodes.push({ name: 'second', url: name, version: name });
  run.steps[1]!.transactions.refused[name] = 1;
  const file = join(temporaryDirectory(), 'report.html');
  writeFileSync(file, renderReport(run));
  const texts = [`benchmark: ${name}`, `Nodes of ${name}`, `second${name}${name}`, `refused with ${name}`];
  const { lines, spans = [] } = (await checkReport(browser, file, texts))['Rate over time']!;
  assert.deepEqual(
    lines[0]?.points.flatMap(([at, rate]) => (rate === 0 ? at : [])),
    [0, 13, 14, 15],
  );
  assert.deepEqual(
    spans.map(([label]) => label),
    ['warm-up', `consensus of ${name}`],
  );
  writeFileSync(file, renderComparison(run, syntheticRun({ rates: [200, 400], seconds: 6 })));
  await checkReport(browser, file, [`A: ${name}`, 'Their setups differ: rate, step length']);
}
