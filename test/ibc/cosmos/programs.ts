import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const MODULE = resolve(process.env.IBC_GO_MODULE || join(ROOT, '../shared/peers/ibc-go'));
const CACHE = join(ROOT, 'node_modules/.cache/ibc-go');

/** The arguments of `go build` for each program. */
const PROGRAMS = {
  ics23check: ['./ics23check'],
  chain8: ['-tags', 'v8', './chain'],
  chain10: ['./chain'],
} as const;

/** One sentence for each prerequisite that this machine lacks. */
export function findMissing(): string[] {
  const missing: string[] = [];
  if (spawnSync('go', ['version']).status !== 0) missing.push('Go is not on the PATH. Install it: https://go.dev/dl/');
  const absent = ['go.mod', 'chain', 'ics23check'].filter((name) => !existsSync(join(MODULE, name)));
  if (absent.length > 0) {
    missing.push(`${MODULE} has no ${absent.join(', ')}. Set IBC_GO_MODULE to the Go module with the test chain.`);
  }
  return missing;
}

/** Returns the program's path. Go does nothing if the program is up to date, and never writes to the module. */
export function buildProgram(name: keyof typeof PROGRAMS): string {
  const path = join(CACHE, name);
  if (!existsSync(path)) console.log(`Building ${path}. The first build can take several minutes.`);
  const parameters = ['build', '-mod=readonly', '-buildvcs=false', '-o', path, ...PROGRAMS[name]];
  const { status } = spawnSync('go', parameters, { cwd: MODULE, stdio: 'inherit' });
  if (status !== 0) throw new Error(`\`go ${parameters.join(' ')}\` failed in ${MODULE}`);
  return path;
}
