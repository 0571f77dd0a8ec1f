/** The release's examples, on one validator. Its own tests run them only inside scenarios that take minutes. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { addressToBech32 } from '#sdk/client.ts';
import type * as HttpGuide from '#test/contracts/api/http-guide.ts';
import { openSql } from '#test/support/checks/chain-audit.ts';
import { LocalNetwork } from '#test/support/networks/local-network.ts';
import type * as Pages from '#test/support/pages.ts';
import { pasteIntoShell } from '#test/support/pages.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import type * as SqlPage from '#test/support/sql-page.ts';
import { importFrom } from './import-from.ts';
import type { FailedTest } from './verdict.ts';

const ADDRESS = 'b7'.repeat(20);

const EXAMPLES: Readonly<Record<string, (workspace: string, network: LocalNetwork) => Promise<void>>> = {
  async 'counter.mjs'(workspace) {
    const output = await pasteIntoShell(workspace, 'node examples/counter.mjs');
    assert.equal(output, 'count: 2\ncount: 5\ncount: 1\nrestarts: 1\n');
  },

  async 'pay.py'(workspace) {
    const { followHttpGuide } = await importFrom<typeof HttpGuide>(workspace, 'dist/test/contracts/api/http-guide.js');
    await followHttpGuide(workspace, workspace);
  },

  async 'README.md'(workspace) {
    const { shellBlocks } = await importFrom<typeof Pages>(workspace, 'dist/test/support/pages.js');
    const output = await pasteIntoShell(workspace, shellBlocks('examples/README.md').join(''));
    assert.match(output, /has 250 uPOKT\.\nBlock \d+: 250 uPOKT from \w+\nReceived 250 uPOKT\.\n/);
    assert.match(output, /^height,.*\n.*,250,upokt,\d+,0\n.*,1000000,upokt,\d+,0\n$/m);
  },

  async 'exchange-books.mjs'(cwd, network) {
    const command = [process.execPath, 'examples/exchange-books.mjs', network.node(1).rpc_url, 'books.json', ADDRESS];
    const books = new RunningProcess(command, { cwd });
    try {
      await books.waitForOutput(/The books equal the chain/);
      await network.json('account', 'send', 'alice', addressToBech32(ADDRESS), '7upokt', '--memo', '1042');
      await books.waitForOutput(/customer 1042 deposited 7 uPOKT/);
    } finally {
      await books.end();
    }
  },

  async 'queries.sql'(workspace, network) {
    const { documentedQueries } = await importFrom<typeof SqlPage>(workspace, 'dist/test/support/sql-page.js');
    const variables = { address: ADDRESS, servicer: ADDRESS, hash: '00'.repeat(32), height: 1, time: 'now' };
    const sql = openSql(network.node(1).psql_url!);
    try {
      for (const query of documentedQueries(variables).values()) await sql.unsafe(query);
    } finally {
      await sql.end();
    }
  },
};

export async function runExamples(workspace: string): Promise<FailedTest[]> {
  const network = new LocalNetwork(join(workspace, 'localnet'), '--validators', '1', '--no-relays');
  const failures: FailedTest[] = [];
  try {
    await network.allRunning();
    await network.reaches(1);
    for (const [test, run] of Object.entries(EXAMPLES))
      await run(workspace, network).catch((error: unknown) => failures.push({ test, error: inspect(error) }));
  } finally {
    await network.end();
  }
  return failures;
}
