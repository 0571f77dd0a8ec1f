/**
 * `npm run test:e2e -- relays -- [STEP...] [OPTION...]`
 *
 * Relays are served, claimed, proved and paid on chains that the test drives. Each step can run alone. See README.md.
 */
import { randomInt } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { chooseParts, runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { checkCheats, startCheatsNetwork } from './cheats/cheats.ts';
import { checkCommands } from './embedded/commands.ts';
import { checkManual } from './embedded/manual.ts';
import { checkMining } from './embedded/mining.ts';
import { startRelayNode } from './embedded/node.ts';
import { checkRelayers } from './embedded/relayers.ts';
import { checkReload } from './embedded/reload.ts';
import { checkRestart } from './embedded/restart.ts';
import { checkBrokenUrls } from './local/broken-urls.ts';
import { checkActorCrashes } from './local/crashes.ts';
import { checkDevelopmentNode } from './local/development.ts';
import { prepareLocalGateway } from './local/local-gateway.ts';
import { checkOwnUrls } from './local/own-urls.ts';
import { checkReleasedDirectory } from './local/released-directory.ts';
import { checkCrashes } from './standalone/crashes.ts';
import { createDeployment } from './standalone/deployment.ts';
import { checkFilters } from './standalone/filters.ts';
import { checkFisherman } from './standalone/fisherman.ts';
import { checkQuality } from './standalone/quality.ts';
import { checkSubscriptions } from './standalone/subscriptions.ts';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    sessions: { type: 'string', default: '10' },
    'cheat-sessions': { type: 'string', default: '100' },
    'mined-sessions': { type: 'string', default: '60' },
    blows: { type: 'string', default: '15' },
    seed: { type: 'string', default: String(randomInt(1e6)) },
    /** Requests per second, in addition to those of the clients. */
    rate: { type: 'string', default: '40' },
    validators: { type: 'string', default: '1' },
    /** The `check_interval_ms` of `gateway local`. */
    'check-ms': { type: 'string', default: '5000' },
    /** A built checkout of the last release. */
    release: { type: 'string' },
    cluster: { type: 'boolean', default: false },
  },
});
const size = {
  sessions: Number(flags.sessions),
  cheatSessions: Number(flags['cheat-sessions']),
  minedSessions: Number(flags['mined-sessions']),
  blows: Number(flags.blows),
  seed: Number(flags.seed),
  rate: Number(flags.rate),
  validators: Number(flags.validators),
  checkMs: Number(flags['check-ms']),
  isCluster: flags.cluster,
  release: flags.release,
};
type Size = typeof size;

/** Steps that share a network, which runs only while they do. */
function defineGroup<Network>(
  name: string,
  start: (fixture: Fixture, given: Size) => Promise<Network>,
  steps: Record<string, (fixture: Fixture, network: Network, given: Size) => Promise<void>>,
) {
  const run = async ({ directory, defer }: Fixture, names: readonly string[]): Promise<void> => {
    const own = Object.entries(steps).filter(([title]) => names.includes(title));
    if (own.length === 0) return;
    const cleanUps: (() => unknown)[] = [];
    const stop = async (): Promise<void> => {
      while (cleanUps.length > 0) await cleanUps.pop()!();
    };
    defer(stop);
    const fixture: Fixture = { directory: join(directory, name), defer: (cleanUp) => cleanUps.push(cleanUp) };
    mkdirSync(fixture.directory);
    const network = await step(`the ${name} network starts`, () => start(fixture, size));
    for (const [title, check] of own) await step(title, () => check(fixture, network, size));
    await stop();
  };
  return { names: Object.keys(steps), run };
}

const GROUPS = [
  // `manual` replaces the fisherman, and `reload` stops the node.
  defineGroup('embedded', startRelayNode, {
    restart: checkRestart,
    commands: checkCommands,
    mining: checkMining,
    relayers: checkRelayers,
    manual: checkManual,
    reload: checkReload,
  }),
  // The first two account for every payment, and the last leaves two seats in a session.
  defineGroup('standalone', createDeployment, {
    crashes: checkCrashes,
    fisherman: checkFisherman,
    quality: checkQuality,
    filters: checkFilters,
    subscriptions: checkSubscriptions,
  }),
  defineGroup('cheats', startCheatsNetwork, { cheats: checkCheats }),
  defineGroup('local', prepareLocalGateway, {
    'own-urls': checkOwnUrls,
    'released-directory': checkReleasedDirectory,
    development: checkDevelopmentNode,
    'actor-crashes': checkActorCrashes,
    'broken-urls': checkBrokenUrls,
  }),
];

const chosen = chooseParts(
  GROUPS.flatMap(({ names }) => names),
  positionals,
);
console.log(`seed ${flags.seed}`);
await runScenario('relays', async (fixture) => {
  for (const { run } of GROUPS) await run(fixture, chosen);
});
