/** The recipes that add and restart nodes. */

import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { outputOf } from '../support/command.ts';
import type { LocalNetwork } from '../support/networks/local-network.ts';
import { PATH_WITH_POTOROO, pasteIntoShell, shellBlocks } from '../support/pages.ts';

/** A node starts, catches up and is staked: half a minute on two busy cores. */
const LIMIT_MS = 240_000;

/** Adds a fifth validator as in the README, and unstakes it as in docs/operate/validator.md. */
export async function addValidator(network: LocalNetwork): Promise<void> {
  const directory = dirname(network.directory);
  const home = join(directory, 'user');
  mkdirSync(home);
  const page = shellBlocks(join('docs', 'operate', 'validator.md'));
  assert.ok(page.length >= 3);
  // The page begins with the README's commands, which must run only once.
  const lines = [...shellBlocks('README.md').slice(0, 1), ...page]
    .flatMap((block) => block.trimEnd().split('\n'))
    .map((line) => line.replace(/ +#.*/, ''));
  const commands = new Map(lines.map((line) => [line.replace('bin/potoroo', 'potoroo'), line]));
  // Background jobs end with the shell. `status` exits with 3 while a block is missing.
  const script = `set -uxE
trap 'code=$?; [ $code = 3 ] || exit $code' ERR
trap 'kill $(jobs -p); wait' EXIT
${[...commands.values()].join('\n')}`;
  const options = { cwd: directory, env: { ...process.env, HOME: home, PATH: PATH_WITH_POTOROO }, timeout: LIMIT_MS };
  assert.match(await outputOf(['bash', '-c', script], options), /active/);
}

/** Sends a transfer and restarts a node as in docs/localnet.md. */
export async function useLocalnet(network: LocalNetwork): Promise<void> {
  const directory = dirname(network.directory);
  const { pid } = network.node(2);
  // `status` ends with 3 while a block is missing.
  const script = shellBlocks(join('docs', 'localnet.md')).join('');
  const stdout = await pasteIntoShell(directory, script.replace(/^potoroo status.*/m, '$& || [ $? = 3 ]'));
  assert.match(stdout, /^balance +1000$/m);
  await network.until('node 2 runs again', () => ![pid, null].includes(network.node(2).pid));
}
