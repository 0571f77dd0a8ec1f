import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { localnetLayout } from '../../local-network/files.ts';
import { prepareNetwork } from '../../local-network/setup/network.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { refusingPort } from '../../runtime/testing/refusing-port.ts';
import { BIN, until } from '../../test/support/command.ts';
import { editConfig } from '../../test/support/edit-config.ts';

const DOWN_PORT = await refusingPort();
const NO_DATABASE = `postgresql://nobody@127.0.0.1:${DOWN_PORT}/none`;

let directory: string;
before(() => {
  directory = mkdtempSync(join(tmpdir(), 'potoroo-process-'));
});
after(() => rmSync(directory, { recursive: true, force: true }));

/** A node as a process of its own, with what it has written. */
function startNode(home: string, variables: Record<string, string> = {}) {
  const node = spawn(process.execPath, [BIN, 'start', '--home', home], { env: { ...process.env, ...variables } });
  const captured = { output: '' };
  for (const stream of [node.stdout, node.stderr]) {
    stream.on('data', (chunk) => {
      captured.output += chunk;
    });
  }
  const waitForLog = (pattern: RegExp) =>
    until(String(pattern), () => {
      if (node.exitCode !== null) throw new Error(`it ended: ${captured.output}`);
      return pattern.test(captured.output);
    });
  return { node, captured, waitForLog, ended: once(node, 'close') };
}

describe('the node process', () => {
  it('shuts down gracefully while it waits for its database at startup; an earlier SIGHUP does not stop it', async () => {
    const network = await prepareNetwork(localnetLayout(directory), { validators: 1, databaseUrl: NO_DATABASE });
    const { node, captured, waitForLog, ended } = startNode(network.nodes[0]!.home);
    await waitForLog(/the database does not answer/);
    node.kill('SIGHUP');
    await waitForLog(/reopened the log/);
    node.kill('SIGINT');
    assert.deepEqual(await ended, [0, null], captured.output);
    assert.match(captured.output, /stopped while it was starting/);
  });

  it('warns at startup about an invalid proxy and about a password that others can read, and logs neither secret', async (t) => {
    const databaseUrl = NO_DATABASE.replace('nobody', 'nobody:hunter2');
    const network = await prepareNetwork(localnetLayout(join(directory, 'warnings')), { validators: 1, databaseUrl });
    const home = homeLayout(network.nodes[0]!.home);
    // Some JSON encoders escape slashes.
    writeFileSync(home.config, readFileSync(home.config, 'utf8').replaceAll('/', '\\/'));
    chmodSync(home.config, 0o644);
    const { node, captured, waitForLog, ended } = startNode(home.home, {
      https_proxy: `socks5://user:hunter2@127.0.0.1:${DOWN_PORT}`,
    });
    t.after(async () => {
      node.kill();
      await ended;
    });
    await waitForLog(/the database does not answer/);
    assert.match(captured.output, /database.url contains a password/);
    assert.match(captured.output, /PROXY_INVALID.*HTTPS_PROXY/);
    assert.doesNotMatch(captured.output, /hunter2/);
  });

  it('opens a new log file after SIGHUP, and reloads the log level and the peers', async () => {
    const layout = localnetLayout(join(directory, 'hangup'));
    const home = homeLayout(
      (await prepareNetwork(layout, { validators: 1, databaseUrl: undefined, relays: false })).nodes[0]!.home,
    );
    const file = join(home.logs, 'node.log');
    editConfig(home, (config) => ({ ...config, log: { file: 'logs/node.log', level: 'warn' } }));
    const { node, captured, waitForLog, ended } = startNode(home.home);
    await waitForLog(/node .*: rpc http/);
    renameSync(file, `${file}.1`);
    const peers = [`/ip4/127.0.0.1/tcp/${DOWN_PORT}`];
    editConfig(home, (config) => ({ ...config, log: { ...config.log, level: 'info' }, p2p: { ...config.p2p, peers } }));
    node.kill('SIGHUP');
    const lines = await until('blocks in the new file, and the new peer', () => {
      const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
      return /block committed/.test(text) && /p2p listening/.test(text) ? text.trimEnd().split('\n') : undefined;
    });
    const entry = lines.map((line) => JSON.parse(line)).find(({ msg }) => msg === 'peer list changed; reconnecting');
    assert.deepEqual(entry.peers, peers);
    node.kill('SIGTERM');
    assert.deepEqual(await ended, [0, null], captured.output);
  });
});
