/** Both forms of `potoroo bench` from the installed package, which must have the report's script and the signing thread. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { outputOf } from '#test/support/command.ts';
import { countCommitted, recordIn } from '../bench/guide.ts';
import { launchBrowser } from '../page/browser.ts';
import { checkReport } from '../page/report.ts';
import { type Network, NODE_ENVIRONMENT } from './network.ts';

const LOAD = ['--rate', '20', '--seconds', '2', '--warm-up', '1'];
const TRANSFERS = 60;

/** Runs the form that starts its own network, for an installation of another kind. */
export async function runBenchmark(bin: string, cwd: string, env = process.env): Promise<void> {
  await outputOf([bin, 'bench', ...LOAD, '--validators', '1', '--out', 'bench'], { cwd, env });
  assert.equal(countCommitted(recordIn(cwd, 'bench')), TRANSFERS);
}

export async function checkBench({ project: { directory, run, shellEnv } }: Network): Promise<void> {
  const forms = { alone: ['--validators', '1'], '<b>running': ['--node', '1', '--from', 'alice', '--yes'] };
  await using browser = await launchBrowser();
  for (const [out, options] of Object.entries(forms)) {
    await run(['potoroo', 'bench', ...LOAD, '--out', out, ...options], { ...shellEnv, ...NODE_ENVIRONMENT });
    assert.equal(countCommitted(recordIn(directory, out)), TRANSFERS);
    await checkReport(browser, join(directory, out, 'report.html'), [out]);
  }
}
