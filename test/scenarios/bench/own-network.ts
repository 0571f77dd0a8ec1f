/** Runs in which the command starts a network. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pasteIntoShell } from '#test/support/pages.ts';
import { launchBrowser } from '../page/browser.ts';
import { checkReport } from '../page/report.ts';
import { commandsOf, countCommitted, recordIn } from './guide.ts';

export async function compareWithCrashes(directory: string): Promise<void> {
  assert.equal(commandsOf('Benchmark it', 'README.md'), `bin/${commandsOf('Run it')}`);
  const summary = await pasteIntoShell(directory, commandsOf('Run it'));
  assert.match(summary, /^transactions +3,000 offered, 3,000 accepted, 3,000 committed, 0 refused, 0 lost$/m);
  assert.ok(summary.trimEnd().split('\n').length <= 10, summary);
  const logs = [1, 2, 3, 4].map((number) => `node-${number}.log`);
  assert.deepEqual(readdirSync(join(directory, 'before')).sort(), [...logs, 'report.html', 'run.json']);

  assert.match(await pasteIntoShell(directory, commandsOf('Crash actors under load')), /nothing was lost in 2 crashes/);
  const run = recordIn(directory, 'after');
  assert.equal(countCommitted(run), 4_000);
  assert.deepEqual(
    run.crashes.map(({ actor }) => actor),
    ['consensus', 'persistence'],
  );
  // That of node 2 restarts with persistence, and has no figure if it is down at the last reading.
  const used = run.steps.at(-1)!.usage!.nodes.flatMap(({ cores }) => cores.utility ?? []);
  assert.ok(used.length >= 3 && used.every((cores) => cores > 0), `${used}`);

  assert.match(await pasteIntoShell(directory, commandsOf('Compare two runs')), /^report: .*comparison/m);
  await using browser = await launchBrowser();
  await checkReport(browser, join(directory, 'after', 'report.html'), ['consensus of node 1']);
  await checkReport(browser, join(directory, 'comparison', 'report.html'), ['before', 'after']);
}

export async function searchWithMix(directory: string): Promise<void> {
  const small = (commands: string, options = '') => `${commands.trimEnd()} --validators 1 ${options}`;
  await pasteIntoShell(directory, small(commandsOf('Choose the load')));
  const mixed = recordIn(directory, 'mixed');
  const reads = mixed.steps.reduce((sum, step) => sum + step.reads.answered, 0);
  assert.ok(reads > 0);
  assert.equal(countCommitted(mixed) + reads, 1_600);

  // The limits are such that the speed of the machine does not matter.
  const search = (options: string) =>
    pasteIntoShell(directory, small(commandsOf('Find the highest rate'), `--seconds 1 --warm-up 1 ${options}`));
  assert.match(await search('--rate 20 --max-p99 60000'), /the search ended before it found the limit/);
  await assert.rejects(search('--rate 20 --max-p99 1 --out none'), /BENCH_P99_EXCEEDED/);
  assert.deepEqual(
    recordIn(directory, 'none').steps.map(({ rate }) => rate),
    [20, 20, 5, 2, 1],
  );
}
