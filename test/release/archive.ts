import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { localnetLayout } from '../../local-network/files.ts';
import { BATCH_TRANSFERS, commitBatch } from '../support/checks/signature-pool.ts';
import { outputOf } from '../support/command.ts';
import { seedsIn } from '../support/networks/account-seeds.ts';
import { findProgram } from '../support/programs.ts';
import { RunningProcess } from '../support/running-command.ts';
import type { ScenarioContext } from '../support/scenario.ts';
import { RELEASE, SUFFIX } from './build.ts';
import { awaitFirstBlock, NODE_ENVIRONMENT } from './network.ts';

/**
 * Runs the archive through a link, without Node.js or npm on the PATH. Its bundles are those of the package, so one
 * validator is enough to use what it adds: the launcher, Node.js, PostgreSQL and the thread pool's library.
 */
export async function checkArchive({ directory, defer }: ScenarioContext): Promise<void> {
  const cwd = join(directory, 'the archive');
  const path = join(cwd, 'bin');
  mkdirSync(path, { recursive: true });
  await outputOf(['tar', '-xzf', join(RELEASE, `potoroo-${SUFFIX}.tar.gz`), '-C', cwd]);
  for (const program of ['dirname', 'readlink', 'rm']) symlinkSync(findProgram(program)!, join(path, program));
  symlinkSync(join(cwd, `potoroo-${SUFFIX}/bin/potoroo`), join(path, 'potoroo'));
  const env = { PATH: path, ...NODE_ENVIRONMENT };
  const command = new RunningProcess(['potoroo', 'localnet', '--validators', '1', '--json'], { cwd, env });
  defer(() => command.end());
  const layout = localnetLayout(join(cwd, 'localnet'));
  const [node] = await awaitFirstBlock(command, layout);
  assert.ok((await commitBatch(node!, seedsIn(layout.accounts)[0]!)) >= BATCH_TRANSFERS);
  assert.equal(await command.end('SIGINT'), 0, command.output);
  assert.equal(JSON.parse(command.stdout).actor_restarts, 0);
}
