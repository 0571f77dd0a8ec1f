import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { cached, digestOf } from './cache.ts';

const PYTHON = join('bin', 'python');

/** Installs a requirements file into a cached virtual environment, and returns its interpreter. */
export function installPython(name: string, requirements: string): string {
  // A virtual environment works only with the version of Python that created it.
  const version = /\d+\.\d+/.exec(execFileSync('python3', ['--version'], { encoding: 'utf8' }))![0];
  const environment = cached(`${name}${version}-${digestOf(requirements)}`, (cwd) => {
    const run = (program: string, ...parameters: string[]) =>
      execFileSync(program, parameters, { cwd, stdio: ['ignore', 2, 2] });
    run('python3', '-m', 'venv', '.');
    run(join(cwd, PYTHON), '-m', 'pip', 'install', '--quiet', '--requirement', requirements);
  });
  return join(environment, PYTHON);
}
