import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { outputOf } from '../support/command.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { PATH_WITH_POTOROO, pasteIntoShell, ROOT, shellBlocks } from '../support/pages.ts';

/** A node starts, catches up and is staked: half a minute on two busy cores. */
const LIMIT_MS = 240_000;

/** Runs the commands of the manual as printed and in order, in a directory with a running network. */
describe('commands pasted from the documentation', () => {
  const directory = temporaryDirectory();
  let network: LocalNetwork;

  before(async () => {
    symlinkSync(join(ROOT, 'bin'), join(directory, 'bin'));
    // With the default block rate. In a faster network, transactions expire sooner.
    network = new LocalNetwork(join(directory, 'localnet'));
    await network.allRunning();
  });
  after(() => network.end());

  it('add a fifth validator as in the README, and unstake it as in docs/operate/validator.md', async () => {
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
  });

  it('govern the network as in docs/operate/governance.md', async () => {
    const [script] = shellBlocks(join('docs', 'operate', 'governance.md'));
    const stdout = await pasteIntoShell(directory, script!);
    assert.match(stdout, /^protocol_version +5$/m);
    assert.match(stdout, /^value +20000$/m);
    assert.equal(stdout.match(/committed at height/g)?.length, 3);
    assert.equal(network.status.governance?.owner, join(network.directory, 'owner.json'));
  });

  it('send a transfer and restart a node as in docs/localnet.md', async () => {
    const { pid } = network.node(2);
    // `status` ends with 3 while a block is missing.
    const script = shellBlocks(join('docs', 'localnet.md')).join('');
    const stdout = await pasteIntoShell(directory, script.replace(/^potoroo status.*/m, '$& || [ $? = 3 ]'));
    assert.match(stdout, /^balance +1000$/m);
    await network.until('node 2 runs again', () => ![pid, null].includes(network.node(2).pid));
  });
});
