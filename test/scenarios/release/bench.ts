/** Both forms of `potoroo bench` from the installed package, which must have the report's script and the signing thread. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { countCommitted, recordIn } from '../bench/guide.ts';
import { launchBrowser } from '../page/browser.ts';
import { checkReport } from '../page/report.ts';
import { type Network, NODE_ENVIRONMENT } from './network.ts';

export async function checkBench({ project: { directory, run, shellEnv } }: Network): Promise<void> {
  const forms = { alone: ['--validators', '1'], '<b>running': ['--node', '1', '--from', 'alice', '--yes'] };
  const browser = await launchBrowser();
  try {
    for (const [out, options] of Object.entries(forms)) {
      const load = ['--rate', '20', '--seconds', '2', '--warm-up', '1', '--out', out];
      await run(['potoroo', 'bench', ...load, ...options], { ...shellEnv, ...NODE_ENVIRONMENT });
      assert.equal(countCommitted(recordIn(directory, out)), 60);
      await checkReport(browser, join(directory, out, 'report.html'), [out]);
    }
  } finally {
    await browser.close();
  }
}
