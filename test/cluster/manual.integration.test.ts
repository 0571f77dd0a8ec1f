import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { openSql } from '../support/checks/chain-audit.ts';
import { outputOf } from '../support/command.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { codeBlocks, PATH_WITH_POTOROO, pasteIntoShell, ROOT, shellBlocks } from '../support/pages.ts';

/** A node starts, catches up and is staked: half a minute on two busy cores. */
const LIMIT_MS = 240_000;
/** The recipes wait for the end of an epoch, of unbonding and of a vote. */
const SHORT_WAITS = {
  validator_epoch_blocks: '4',
  validator_unstaking_blocks: '8',
  referendum_blocks: '28',
  referendum_delay_blocks: '1',
};

/** Runs the commands of the manual as printed, in a directory with a running network. */
describe('commands pasted from the documentation', () => {
  const directory = temporaryDirectory();
  let network: LocalNetwork;

  before(async () => {
    symlinkSync(join(ROOT, 'bin'), join(directory, 'bin'));
    // With the default block rate. In a faster network, transactions expire sooner.
    network = LocalNetwork.withGenesis(join(directory, 'localnet'), { params: SHORT_WAITS });
    await network.allRunning();
  });
  after(() => network.end());

  async function pastePage(page: string): Promise<string> {
    const variables = { POTOROO_HOME: join(directory, 'holder') };
    let output = '';
    for (const block of shellBlocks(page)) output += await pasteIntoShell(directory, block, variables);
    return output;
  }

  /** The sums by reason, from the manual's query. They must explain the account's whole balance. */
  async function balanceChanges(key: number): Promise<Record<string, bigint>> {
    const { address } = (await network.json('keys', 'list'))[key];
    const query = codeBlocks('docs/operate/delegate.md', 'sql').get('Keep accounts')!;
    const sql = openSql(network.node(1).psql_url!);
    const rows = await sql.unsafe(query.replace('ADDRESS', address)).finally(() => sql.end());
    const { balance } = await network.query<{ balance: number }>(1, '/v1/query/balance', { address });
    assert.equal(
      rows.reduce((sum, { upokt }) => sum + BigInt(upokt), 0n),
      BigInt(balance),
    );
    return Object.fromEntries(rows.map(({ reason, upokt }) => [reason, BigInt(upokt)]));
  }

  describe('by several users at once', { concurrency: true }, () => {
    it('delegate, earn, move and withdraw as in docs/operate/delegate.md', async () => {
      assert.match(await pastePage('docs/operate/delegate.md'), / \d{10,} +10% +"Node 1"$/m);
      const { delegation, undelegation } = await balanceChanges(1);
      assert.equal(delegation, -1_000_000_000n);
      assert.ok(undelegation! > 1_000_000_000n);
    });

    it('change a fee as in docs/operate/referenda.md', async () => {
      assert.match(await pastePage('docs/operate/referenda.md'), /^value +5000$.*^ +1 +executed /ms);
      const { deposit, deposit_refund } = await balanceChanges(2);
      assert.deepEqual([deposit, deposit_refund], [-1_000_000_000n, 1_000_000_000n]);
    });

    it('pay a list and send a batch as in docs/operate/batches.md', async () => {
      assert.equal((await pastePage('docs/operate/batches.md')).match(/ paid /g)?.length, 3);
      const { transfer, delegation } = await balanceChanges(3);
      assert.deepEqual([transfer, delegation], [-52_751_000n, -5_000_000n]);
    });

    it('govern the network as in docs/operate/governance.md', async () => {
      const [script] = shellBlocks(join('docs', 'operate', 'governance.md'));
      const stdout = await pasteIntoShell(directory, script!);
      assert.match(stdout, /^protocol_version +5$/m);
      assert.match(stdout, /^value +20000$/m);
      assert.equal(stdout.match(/committed at height/g)?.length, 3);
      assert.equal(network.status.governance?.owner, join(network.directory, 'owner.json'));
    });
  });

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

  it('send a transfer and restart a node as in docs/localnet.md', async () => {
    const { pid } = network.node(2);
    // `status` ends with 3 while a block is missing.
    const script = shellBlocks(join('docs', 'localnet.md')).join('');
    const stdout = await pasteIntoShell(directory, script.replace(/^potoroo status.*/m, '$& || [ $? = 3 ]'));
    assert.match(stdout, /^balance +1000$/m);
    await network.until('node 2 runs again', () => ![pid, null].includes(network.node(2).pid));
  });
});
