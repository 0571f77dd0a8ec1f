/** Measures the cost of each message, and how the costs of a node grow with its state. */

import { resolve } from 'node:path';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { describeMachine, today, writeResult } from '../support/measure.ts';
import { choices, parseOptions, UsageError, versionOfCheckout } from '../support/options.ts';
import { whole } from '../support/table.ts';
import { measureFullState, stepTable } from './full.ts';
import { checkWeights, measureMessages, messageTable } from './messages.ts';
import { measureLifeCycle } from './scale/life-cycle.ts';
import { comparisonTable, growthTable } from './scale/report.ts';
import { routeTable } from './scale/routes.ts';

const PARTS = ['messages', 'full', 'scale'];

const flags = parseOptions({
  /** The size of the full state. */
  bytes: Number(PARAM_SPECS.get('max_state_bytes')!.defaultValue),
  /** Of the larger chain of `scale`, which has twice as many accounts. */
  delegators: 1_000_000,
  /** A built checkout that `scale` runs beside this one. */
  baseline: undefined,
  only: PARTS.join(),
});

/** What the results have in common. */
function heading(title: string, command: string): string {
  return `# ${title}, ${today()}\n\n\`${command}\` on ${describeMachine()}. See [the method](../state/README.md).`;
}

const parts = choices('only', flags.only, PARTS);
if (flags.baseline !== undefined && !parts.includes('scale')) throw new UsageError('--baseline needs the part scale');
const release = flags.baseline === undefined ? undefined : versionOfCheckout(flags.baseline);
if (parts.includes('messages')) {
  const command = 'npm run bench -- state --only messages';
  const rows = measureMessages();
  writeResult(
    flags.out,
    'state-messages',
    { command, rows },
    `${heading('Message costs', command)}\n\n${messageTable(rows)}`,
  );
  checkWeights(rows);
}
if (parts.includes('full')) {
  const command = `npm run bench -- state --only full --bytes ${flags.bytes}`;
  const steps = await measureFullState(flags.bytes);
  const text = `${heading('A full state', command)} The state has ${whole(flags.bytes)} bytes of accounts.\n\n${stepTable(steps)}`;
  writeResult(flags.out, 'state-full', { command, state_bytes: flags.bytes, steps }, text);
}
if (parts.includes('scale')) {
  const command = `npm run bench -- state --only scale --delegators ${flags.delegators}${release ? ' --baseline CHECKOUT' : ''}`;
  const tenth = Math.ceil(flags.delegators / 10);
  const small = await measureLifeCycle({ accounts: 2 * tenth, delegators: tenth });
  const large = await measureLifeCycle(
    { accounts: 2 * flags.delegators, delegators: flags.delegators },
    flags.baseline === undefined ? undefined : resolve(flags.baseline),
  );
  const comparison = release ? `## Beside ${release}, at the full size\n\n${comparisonTable(large, release)}\n` : '';
  const text = `${heading('A large chain', command)}

The state has ${whole(large.accounts)} accounts and ${whole(large.delegators)} delegators, or a tenth of that. After a start, the node has ${whole(large.memory_mb)} or ${whole(small.memory_mb)} MB.
Before \`db check\` and the steps after it, the chain gets ${whole(large.transfers)} or ${whole(small.transfers)} more transfers.

${comparison}## Growth

${growthTable(small, large)}
The slowest of ${Object.keys(large.routes).length} requests, and those with the highest ratios:

${routeTable(small.routes, large.routes)}`;
  writeResult(flags.out, 'state-scale', { command, baseline: release, small, large }, text);
}
