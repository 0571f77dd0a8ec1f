import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf } from '#test/support/command.ts';
import { findProgram } from '#test/support/programs.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { runBenchmark } from './bench.ts';
import { RELEASE, SUFFIX } from './build.ts';
import { checkRehearsal } from './launch/rehearsal.ts';

/**
 * Runs the archive through a link, without Node.js or npm on the PATH. Its bundles are those of the package, so a
 * rehearsal is enough to use what it adds: the launcher, Node.js, PostgreSQL and the thread pool's library.
 */
export async function checkArchive(context: ScenarioContext): Promise<void> {
  const cwd = join(context.directory, 'the archive');
  const path = join(cwd, 'bin');
  mkdirSync(path, { recursive: true });
  await outputOf(['tar', '-xzf', join(RELEASE, `potoroo-${SUFFIX}.tar.gz`), '-C', cwd]);
  for (const program of ['dirname', 'readlink', 'rm']) symlinkSync(findProgram(program)!, join(path, program));
  symlinkSync(join(cwd, `potoroo-${SUFFIX}/bin/potoroo`), join(path, 'potoroo'));
  await checkRehearsal({ PATH: path }, context);
  await step('it runs a benchmark', () => runBenchmark('potoroo', cwd, { PATH: path }));
}
