/**
 * `npm run test:e2e -- relays -- [PART...] [--sessions 10] [--blows 15] [--seed S] [--rate 40] [--validators 1]`
 *
 * The usual Ethereum clients call an Ethereum node through a gateway and three servicers. The parts share that
 * deployment, and each can run alone. See README.md.
 */
import { parseArgs } from 'node:util';
import type { Fixture } from '../support/relays/fixture.ts';
import { chooseParts, runScenario } from '../support/scenario.ts';
import { step } from '../support/step.ts';
import { installJavaScriptClients, installPythonClient } from './clients.ts';
import { checkCrashes } from './crashes.ts';
import { createDeployment, type Deployment } from './deployment.ts';
import { checkFilters } from './filters.ts';
import { checkQuality } from './quality.ts';
import { checkSubscriptions } from './subscriptions.ts';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    sessions: { type: 'string', default: '10' },
    blows: { type: 'string', default: '15' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 1e6)) },
    /** Requests per second, in addition to those of the clients. */
    rate: { type: 'string', default: '40' },
    validators: { type: 'string', default: '1' },
  },
});
const size = {
  sessions: Number(flags.sessions),
  blows: Number(flags.blows),
  seed: Number(flags.seed),
  rate: Number(flags.rate),
};

/** They run in this order: the first accounts for every claim so far, and the last leaves two seats in a session. */
const PARTS: Readonly<Record<string, (fixture: Fixture, deployment: Deployment, given: typeof size) => Promise<void>>> =
  {
    crashes: checkCrashes,
    quality: checkQuality,
    filters: checkFilters,
    subscriptions: checkSubscriptions,
  };

const chosen = chooseParts(Object.keys(PARTS), positionals);
console.log(`seed ${flags.seed}`);
installJavaScriptClients();
if (chosen.includes('crashes')) installPythonClient();
await runScenario('relays', async (fixture) => {
  const deployment = await step('the deployment serves a relay', () => createDeployment(fixture, flags.validators));
  for (const [name, check] of Object.entries(PARTS)) {
    if (chosen.includes(name)) await step(name, () => check(fixture, deployment, size));
  }
});
