/** Builds the third-party programs into the cache. Each function returns its program's path. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from '../support/pages.ts';
import { CACHE } from '../support/programs.ts';

function runIn(directory: string, program: string, ...args: string[]): void {
  execFileSync(program, args, { cwd: join(ROOT, 'test', 'peers', directory), stdio: 'inherit' });
}

export function buildGouroboros(): string {
  const path = join(CACHE, 'gouroboros');
  runIn('gouroboros', 'go', 'build', '-buildvcs=false', '-o', path);
  return path;
}

export function buildPallas(): string {
  const target = join(CACHE, 'pallas');
  runIn('pallas', 'cargo', 'build', '--target-dir', target);
  return join(target, 'debug', 'pallas-peer');
}

/** Installs python-cardano into a virtual environment, and returns its interpreter. */
export function installPythonCardano(): string {
  const environment = join(CACHE, 'python-cardano');
  // Optimizing its C extensions would take longer than the scenario.
  const options = { env: { ...process.env, CFLAGS: '-O0 -g0' }, stdio: 'inherit' } as const;
  const install = (...args: string[]) =>
    execFileSync(join(environment, 'bin', 'pip'), ['install', '--quiet', ...args], options);
  execFileSync('python3', ['-m', 'venv', environment], { stdio: 'inherit' });
  install('Cython<3', 'setuptools', 'wheel', 'cbor', 'gevent', 'recordclass');
  install('--no-build-isolation', '--no-deps', 'python-cardano==1.0.1');
  return join(environment, 'bin', 'python');
}
