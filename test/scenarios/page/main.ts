/**
 * `npm run test:e2e -- page -- [--short] [PART ...]`
 *
 * The built web page in a real browser. The chain stands still unless a test advances it. A short run has one
 * validator, except in the part `validators`, and tries each screen size in only one colour scheme.
 */

import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parseArgs } from 'node:util';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { TestNetwork, type TestNetworkOptions } from '#test/support/networks/test-network.ts';
import { chooseParts } from '#test/support/scenario.ts';
import { launchBrowser, skip } from './browser.ts';
import { commitExamples, type Examples } from './examples.ts';
import { testExplorer } from './explorer.ts';
import { testHolders } from './holders.ts';
import { testLabels } from './labels.ts';
import { testLists } from './lists.ts';
import { testLiveUpdates } from './live.ts';
import { testNavigation } from './navigation.ts';
import { testRelays } from './relays.ts';
import { testReports } from './report.ts';
import { testRestarts } from './restarts.ts';
import { type Site, siteOf } from './site.ts';
import { testTransactions } from './transactions.ts';
import { testValidators } from './validators.ts';
import { testViews } from './views.ts';

const { values, positionals } = parseArgs({
  options: { short: { type: 'boolean', default: false } },
  allowPositionals: true,
});

/** These share a network, in this order. The last four change its configuration or its actors. */
const PARTS: Record<string, (suite: TestContext, site: Site, examples: Examples) => Promise<void>> = {
  navigation: testNavigation,
  live: testLiveUpdates,
  explorer: testExplorer,
  holders: testHolders,
  transactions: testTransactions,
  views: (suite, site, examples) => testViews(suite, site, examples, values.short),
  labels: testLabels,
  relays: testRelays,
  lists: testLists,
  restarts: testRestarts,
};
const chosen = chooseParts(['report', 'validators', ...Object.keys(PARTS)], positionals);

test('the web page', { skip }, async (t) => {
  const browser = await launchBrowser();
  t.after(() => browser.close());
  async function withSite(options: TestNetworkOptions, run: (site: Site) => Promise<unknown>): Promise<void> {
    const network = await TestNetwork.start(join(temporaryDirectory(), 'net'), options);
    await run(siteOf(browser, network)).finally(() => network.stop());
  }

  if (chosen.includes('report')) await t.test("a benchmark's report", () => testReports(browser));
  if (chosen.includes('validators')) {
    // Four is the smallest network whose quorum omits a validator.
    await withSite({ validators: 4, tree: 'always' }, (site) =>
      t.test('validators', (suite) => testValidators(suite, site)),
    );
  }
  const parts = Object.entries(PARTS).filter(([name]) => chosen.includes(name));
  if (parts.length === 0) return;
  // An actor of the first node is killed, and other nodes are sent SIGHUP.
  const mode = (number: number) => (number === 1 ? 'product' : 'process');
  // Claims for its samples would expire when a test advances quickly, and the page would show that as a problem.
  const config = { fisherman: { enabled: false } };
  await withSite({ validators: values.short ? 1 : 4, relays: true, mode, config }, async (site) => {
    const examples = await commitExamples(site.network);
    for (const [name, run] of parts) await t.test(name, (suite) => run(suite, site, examples));
  });
});
