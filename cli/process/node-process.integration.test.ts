import assert from 'node:assert/strict';
import { chmodSync, existsSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { localnetLayout } from '#local-network/files.ts';
import { type NetworkOptions, prepareNetwork } from '#local-network/setup/network.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, until } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { RunningProcess } from '#test/support/running-command.ts';

const DOWN_PORT = await refusingPort();
const NO_DATABASE = `postgresql://nobody@127.0.0.1:${DOWN_PORT}/none`;

async function createHome(options: NetworkOptions): Promise<HomeLayout> {
  const { nodes } = await prepareNetwork(localnetLayout(temporaryDirectory()), { validators: 1, ...options });
  return homeLayout(nodes[0]!.home);
}

function startNode({ home }: HomeLayout, variables: Record<string, string> = {}): RunningProcess {
  return new RunningProcess([process.execPath, BIN, 'start', '--home', home], {
    env: { ...process.env, ...variables },
  });
}

describe('the node process', () => {
  it('shuts down gracefully while it waits for its database at startup; an earlier SIGHUP does not stop it', async () => {
    const node = startNode(await createHome({ databaseUrl: NO_DATABASE }));
    await node.waitForOutput(/the database does not answer/);
    node.child.kill('SIGHUP');
    await node.waitForOutput(/reopened the log/);
    assert.equal(await node.end('SIGINT'), 0, node.output);
    assert.match(node.output, /stopped while it was starting/);
  });

  it('warns at startup about an invalid proxy, hides a password that others can read, and logs neither secret', async (t) => {
    const home = await createHome({ databaseUrl: NO_DATABASE.replace('nobody', 'nobody:hunter2') });
    // Some JSON encoders escape slashes.
    writeFileSync(home.config, readFileSync(home.config, 'utf8').replaceAll('/', '\\/'));
    chmodSync(home.config, 0o644);
    const node = startNode(home, { https_proxy: `socks5://user:hunter2@127.0.0.1:${DOWN_PORT}` });
    t.after(() => node.end());
    await node.waitForOutput(/the database does not answer/);
    assert.match(node.output, /could read the database password/);
    assert.equal(statSync(home.config).mode & 0o777, 0o600);
    assert.match(node.output, /PROXY_INVALID.*HTTPS_PROXY/);
    assert.doesNotMatch(node.output, /hunter2/);
  });

  it('opens a new log file after SIGHUP, and reloads the log level, the trace sample and the peers', async () => {
    const home = await createHome({ relays: false });
    const file = join(home.logs, 'node.log');
    editConfig(home, (config) => ({ ...config, log: { file: 'logs/node.log', level: 'warn' } }));
    const node = startNode(home);
    await node.waitForOutput(/node .*: rpc http/);
    renameSync(file, `${file}.1`);
    const peers = [`/ip4/127.0.0.1/tcp/${DOWN_PORT}`];
    editConfig(home, (config) => ({ ...config, log: { ...config.log, level: 'info' }, p2p: { ...config.p2p, peers } }));
    editConfig(home, (config) => ({ ...config, telemetry: { ...config.telemetry, trace_sample: 0.5 } }));
    node.child.kill('SIGHUP');
    const lines = await until('blocks in the new file, and the new peer', () => {
      const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
      return /block committed/.test(text) && /p2p listening/.test(text) ? text.trimEnd().split('\n') : undefined;
    });
    const entry = lines.map((line) => JSON.parse(line)).find(({ msg }) => msg === 'peer list changed; reconnecting');
    assert.deepEqual(entry.peers, peers);
    assert.match(lines.join('\n'), /"sample":0.5,"msg":"tracing is on"/);
    for (const line of lines) assert.equal(line.match(/"level":/g)?.length, 1, line);
    assert.equal(await node.end('SIGTERM'), 0, node.output);
  });
});
