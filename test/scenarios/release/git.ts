/** Both documented ways to install from a Git URL. They build the checkout's last commit, without its uncommitted changes. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { outputOf } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { runBenchmark } from './bench.ts';

const GIT_URL = `git+${pathToFileURL(ROOT)}`;
const BLOCKS = 3;

export async function checkGit({ directory: scratch }: ScenarioContext): Promise<void> {
  const cwd = join(scratch, 'from-git');
  const npm = (...words: string[]) => outputOf(['npm', ...words, '--prefer-offline', '--no-audit'], { cwd });
  mkdirSync(cwd);
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }');

  await step('a project installs the URL, and runs a network and a benchmark', async () => {
    await npm('install', GIT_URL);
    await useInstallation(join(cwd, 'node_modules/.bin/potoroo'), join(scratch, 'git-local-network'));
  });
  await step('the URL is packed, installed globally, and runs both', async () => {
    const prefix = join(scratch, 'global');
    const tarball = (await npm('pack', '--silent', GIT_URL)).trim();
    await npm('install', '--global', '--prefix', prefix, `./${tarball}`);
    await useInstallation(join(prefix, 'bin/potoroo'), join(scratch, 'git-global-network'));
  });
}

async function useInstallation(bin: string, cwd: string): Promise<void> {
  mkdirSync(cwd);
  const report = await outputOf([bin, 'localnet', '--blocks', String(BLOCKS), '--json'], { cwd });
  const { validators, height, state_hashes_equal } = JSON.parse(report);
  assert.deepEqual({ validators, state_hashes_equal }, { validators: 4, state_hashes_equal: true });
  assert.ok(height >= BLOCKS);
  await runBenchmark(bin, cwd);
}
