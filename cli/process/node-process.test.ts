import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { BIN, until } from '../../test/support/command.ts';
import { editConfig } from '../../test/support/edit-config.ts';
import { localnetLayout } from '../commands/localnet/files.ts';
import { prepareNetwork } from '../commands/localnet/setup/network.ts';

/** Port 1 of this machine refuses connections. */
const NO_DATABASE = 'postgresql://nobody@127.0.0.1:1/none';

let directory: string;
before(() => {
  directory = mkdtempSync(join(tmpdir(), 'potoroo-process-'));
});
after(() => rmSync(directory, { recursive: true, force: true }));

/** A node as a process of its own, with what it has written. */
function startNode(home: string, ...parameters: string[]) {
  const node = spawn(process.execPath, [BIN, 'start', '--home', home, ...parameters]);
  const said = { output: '' };
  for (const stream of [node.stdout, node.stderr]) {
    stream.on('data', (chunk) => {
      said.output += chunk;
    });
  }
  const says = (pattern: RegExp) =>
    until(String(pattern), () => {
      if (node.exitCode !== null) throw new Error(`it ended: ${said.output}`);
      return pattern.test(said.output);
    });
  return { node, said, says, ended: once(node, 'close') };
}

describe('the node process', () => {
  it('shuts down gracefully while it waits for its database at startup; an earlier SIGHUP does not stop it', async () => {
    const network = await prepareNetwork(localnetLayout(directory), { validators: 1, databaseUrl: NO_DATABASE });
    const { node, said, says, ended } = startNode(network.nodes[0]!.home);
    await says(/the database does not answer/);
    node.kill('SIGHUP');
    await says(/reopened the log/);
    node.kill('SIGINT');
    assert.deepEqual(await ended, [0, null], said.output);
    assert.match(said.output, /stopped while it was starting/);
  });

  it('opens a new log file after SIGHUP, and reloads the log level and the peers', async () => {
    const layout = localnetLayout(join(directory, 'hangup'));
    const home = homeLayout(
      (await prepareNetwork(layout, { validators: 1, databaseUrl: undefined, relays: false })).nodes[0]!.home,
    );
    const file = join(home.logs, 'node.log');
    editConfig(home, (config) => ({ ...config, log: { file: 'logs/node.log', level: 'warn' } }));
    const { node, said, says, ended } = startNode(home.home);
    await says(/node .*: rpc http/);
    renameSync(file, `${file}.1`);
    const peers = ['/ip4/127.0.0.1/tcp/1'];
    editConfig(home, (config) => ({ ...config, log: { ...config.log, level: 'info' }, p2p: { ...config.p2p, peers } }));
    node.kill('SIGHUP');
    const lines = await until('blocks in the new file, and the new peer', () => {
      const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
      return /block committed/.test(text) && /p2p listening/.test(text) ? text.trimEnd().split('\n') : undefined;
    });
    const told = lines.map((line) => JSON.parse(line)).find(({ msg }) => msg === 'peer list changed; reconnecting');
    assert.deepEqual(told.peers, peers);
    node.kill('SIGTERM');
    assert.deepEqual(await ended, [0, null], said.output);
  });
});
