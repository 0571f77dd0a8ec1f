/** Builds the third-party programs into the cache. Each function returns its program's path. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { cached, digestOf } from '#test/support/cache.ts';
import { ROOT } from '#test/support/pages.ts';
import { buildGo } from '#test/support/programs.ts';

const PEERS = join(ROOT, 'test/scenarios/byron-peers');
const PYTHON_CARDANO = '1.0.1';

export function buildGouroboros(): string {
  return buildGo('gouroboros', join(PEERS, 'gouroboros'));
}

export function buildPallas(): string {
  const cwd = join(PEERS, 'pallas');
  const sources = ['Cargo.toml', 'Cargo.lock', 'src'].map((name) => join(cwd, name));
  const target = cached(`pallas-${digestOf(...sources)}`, (into) => {
    execFileSync('cargo', ['build', '--target-dir', into], { cwd, stdio: 'inherit' });
  });
  return join(target, 'debug', 'pallas-peer');
}

/** Installs python-cardano into a virtual environment, and returns its interpreter. */
export function installPythonCardano(): string {
  const environment = cached(`python-cardano-${PYTHON_CARDANO}`, (into) => {
    // Optimizing its C extensions would take longer than the scenario. They also lack some declarations.
    const CFLAGS = '-O0 -g0 -Wno-error=implicit-function-declaration';
    const options = { env: { ...process.env, CFLAGS }, stdio: 'inherit' } as const;
    const install = (...args: string[]) =>
      execFileSync(join(into, 'bin', 'pip'), ['install', '--quiet', ...args], options);
    execFileSync('python3', ['-m', 'venv', into], options);
    install('Cython', 'setuptools', 'wheel', 'cbor', 'gevent', 'recordclass');
    install('--no-build-isolation', '--no-deps', `python-cardano==${PYTHON_CARDANO}`);
  });
  return join(environment, 'bin', 'python');
}
