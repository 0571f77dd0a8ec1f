import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../support/pages.ts';
import { CACHE } from '../../support/programs.ts';

const MODULE = join(ROOT, 'test', 'ibc', 'go');

/** The arguments of `go build` for each program. */
const PROGRAMS = {
  ics23check: ['./ics23check'],
  chain8: ['-tags', 'v8', './chain'],
  chain10: ['./chain'],
} as const;

/** Returns the program's path. Go does nothing if the program is up to date, and never writes to the module. */
export function buildProgram(name: keyof typeof PROGRAMS): string {
  const path = join(CACHE, 'ibc-go', name);
  if (!existsSync(path)) console.log(`Building ${path}. The first build can take several minutes.`);
  const parameters = ['build', '-mod=readonly', '-buildvcs=false', '-o', path, ...PROGRAMS[name]];
  const { status } = spawnSync('go', parameters, { cwd: MODULE, stdio: 'inherit' });
  if (status !== 0) throw new Error(`\`go ${parameters.join(' ')}\` failed in ${MODULE}`);
  return path;
}
