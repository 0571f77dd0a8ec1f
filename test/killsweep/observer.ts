/**
 * `observer.js <network directory> <statements file>` runs all validators but the victim, and records every consensus
 * message that they receive. It notifies its parent once they run, and exits on request or with its parent.
 */

import { homeLayout } from '../../actors/home-layout.ts';
import { supervisionGroups } from '../../actors/nodes/pocket.ts';
import { pinGenesis } from '../../config/genesis-file.ts';
import { loadConfig } from '../../config/load.ts';
import { localnetLayout, readStatus } from '../../local-network/files.ts';
import { systemClock } from '../../runtime/clock.ts';
import { createLog } from '../../runtime/logging/logging.ts';
import { systemRandom } from '../../runtime/random.ts';
import type { ChildSpec } from '../../runtime/supervision/child-spec.ts';
import { Supervisor } from '../../runtime/supervision/supervisor.ts';
import { shareKernels } from '../../wasm/kernel.ts';
import { STATEMENTS_FILE } from './recording-p2p.ts';

/** The first validator of the network is the victim, in a process of its own. */
const VICTIM = 1;

const [directory, statements] = process.argv.slice(2) as [string, string];
process.env[STATEMENTS_FILE] = statements;
shareKernels();
const entries = readStatus(localnetLayout(directory)).nodes.filter(({ number }) => number !== VICTIM);
const nodes = entries.map(({ home, log }) => createNode(home, log));
process.on('message', () => void end());
process.on('disconnect', () => void end());
await Promise.all(nodes.map((node) => node.start()));
for (const node of nodes) void node.failed.then((error) => fail(error));
process.send?.('ready');

/** Like `startNode`, but without a database server, and with the recording p2p actor. */
function createNode(home: string, logFile: string): Supervisor {
  const config = loadConfig(home);
  const logOptions = { level: config.log.level, file: logFile };
  const log = createLog('main', logOptions);
  const derived = { genesisFile: pinGenesis(config.genesis_file), databaseUrl: config.database.url };
  return new Supervisor({
    groups: supervisionGroups({ config, home, version: 'observer', log }, derived).map((group) => ({
      ...group,
      children: group.children.map(recording),
    })),
    clock: systemClock,
    random: systemRandom,
    log,
    logOptions,
    software: 'observer',
    crashes: homeLayout(home).crashes,
    deadLetters: homeLayout(home).deadLetters,
  });
}

function recording(child: ChildSpec): ChildSpec {
  if (child.name !== 'p2p') return child;
  const { bundle: _, ...unbundled } = child;
  return { ...unbundled, module: new URL('./recording-p2p.js', import.meta.url).href };
}

async function end(): Promise<never> {
  await Promise.all(nodes.map((node) => node.stop()));
  process.exit(0);
}

function fail(error: Error): never {
  process.stderr.write(`a validator of the observer cannot go on: ${error.stack}\n`);
  process.exit(1);
}
