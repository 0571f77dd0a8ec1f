/** The scenario `generations`: see README.md. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { localnetLayout } from '#local-network/files.ts';
import { chooseParts, runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { diagnose } from './diagnosis.ts';
import { Network } from './network.ts';
import { PrivacyWatch } from './privacy.ts';
import { runSteps } from './scenario.ts';
import { SIZES } from './sizes.ts';
import { Transactions } from './transactions.ts';

const { values } = parseArgs({ options: { size: { type: 'string', default: 'short' }, released: { type: 'string' } } });
const size = SIZES[chooseParts(Object.keys(SIZES), [values.size])[0]!]!;
assert.ok(
  values.released === undefined || existsSync(join(values.released, 'dist/threads/main.js')),
  `${values.released} is not a built checkout. Run npm ci and npm run build in it.`,
);
const released = values.released && resolve(values.released, 'bin/potoroo');

await runScenario('generations', ({ directory, defer, onFailure }) => {
  const network = new Network(localnetLayout(directory), size);
  const transactions = new Transactions(network);
  const privacy = new PrivacyWatch(network);
  onFailure(async () => (await diagnose(network, transactions)).join('\n'));
  defer(async () => {
    await privacy.stop();
    await network.stop();
  });
  return step('generations', () => runSteps({ network, transactions, privacy, released }));
});
