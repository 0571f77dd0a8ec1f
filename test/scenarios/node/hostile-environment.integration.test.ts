import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ActorStats } from '#api/routes/diagnostics.ts';
import { devnetGenesis, newDevnetKey } from '#config/devnet.ts';
import { createHome } from '#config/home.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { environmentOf } from '#runtime/testing/machines.ts';
import { ODD_PATH } from '#runtime/testing/odd-paths.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { Client, messages, signerFromKey } from '#sdk/client.ts';
import { BATCH_TRANSFERS, commitBatch } from '#test/support/checks/signature-pool.ts';
import { potoroo, potorooJson, retryUntil, until } from '#test/support/command.ts';
import { fetchJson } from '#test/support/http.ts';
import { ON_DEMAND } from '#test/support/networks/chain-driver.ts';
import { pasteIntoShell } from '#test/support/pages.ts';
import { PrivateBuild } from '../cluster/private-build.ts';

/** One validator in an environment that does its worst. It must keep committing blocks in the same process. */

const directory = temporaryDirectory();
const NO_THREADS = join(directory, 'no-threads');

/** Stands for a limit of tasks, which would not apply to root: `new Worker` throws in every thread while a file exists. */
const THREAD_LIMIT = `const threads = require('node:worker_threads');
threads.Worker = new Proxy(threads.Worker, {
  construct(...call) {
    if (require('node:fs').existsSync(${JSON.stringify(NO_THREADS)})) throw new Error('EAGAIN');
    return Reflect.construct(...call);
  },
});
require('node:module').syncBuiltinESMExports();`;

/** A pipe whose reader can pause. */
class LogPipe {
  readonly path = join(directory, 'log');
  text = '';
  isPaused = false;
  readonly #fd: number;

  constructor() {
    execFileSync('mkfifo', [this.path]);
    this.#fd = openSync(this.path, constants.O_RDWR | constants.O_NONBLOCK);
    const buffer = Buffer.alloc(65_536);
    const read = () => (this.text += buffer.toString('utf8', 0, readSync(this.#fd, buffer)));
    setInterval(() => this.isPaused || untilBlocked(read), 20).unref();
  }

  pauseWhenFull(): void {
    this.isPaused = true;
    untilBlocked(() => writeSync(this.#fd, '\n'));
  }

  has(pattern: RegExp): Promise<unknown> {
    return until(`the log has ${pattern}`, () => pattern.test(this.text));
  }
}

function untilBlocked(step: () => unknown): void {
  assert.throws(
    () => {
      for (;;) step();
    },
    { code: 'EAGAIN' },
  );
}

test('a validator keeps voting in a hostile environment', async (t) => {
  const key = newDevnetKey();
  const build = new PrivateBuild();
  // Under root, the database is in the home only if its user can enter it.
  chmodSync(directory, 0o755);
  const layout = createHome(join(directory, ODD_PATH), {
    config: {
      p2p: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      rpc: { port: 0 },
      telemetry: { port: 0 },
      supervision: { max_heap_mb: 256, stall_timeout_ms: 60_000 },
    },
    genesis: devnetGenesis({
      chainId: 'hostile-1',
      validators: [{ ...key, serviceUrl: '127.0.0.1:1' }],
      funded: [key.address],
      entries: ON_DEMAND,
    }),
    validatorKey: await encodeKeyFile(key.seed, { unencrypted: true }),
  });
  const [cwd, preload, log] = [join(directory, 'download'), join(directory, 'limit.cjs'), new LogPipe()];
  mkdirSync(cwd);
  writeFileSync(preload, THREAD_LIMIT);
  // The last option moves the debugger to a free port, in case it does open.
  const NODE_OPTIONS = `--require "${preload}" --max-old-space-size=128 --inspect-port=0`;
  const env = { ...process.env, ...environmentOf({ cores: 16 }), NODE_OPTIONS, TMPDIR: directory };
  const advice = (await potoroo('query', 'height', '--home', layout.home)).stderr;
  const node = spawn(process.execPath, [build.script, 'start', '--home', `../${ODD_PATH}`], {
    cwd,
    env,
    stdio: ['ignore', 'ignore', openSync(log.path, 'w')],
  });
  const exit = once(node, 'exit');
  t.after(() => node.kill() && exit);

  const read = (file: string) => readFileSync(file, 'utf8').trim();
  const urls = () => ({ rpc_url: read(layout.rpcAddress), metrics_url: read(layout.metricsAddress) });
  const get = <T>(path: string) => retryUntil(path, () => fetchJson<T>(urls().rpc_url + path));
  const commits = async (blocks: number) => {
    const transfer = messages.send({ from: key.address, to: new Uint8Array(20).fill(0xab), amount: 1n });
    for (let sent = 0; sent < blocks; sent++) await new Client(urls().rpc_url).send(signerFromKey(key.seed), transfer);
  };
  const actors = async () => (await get<{ actors: ActorStats[] }>('/v1/node/actors')).actors;
  const actor = (...words: string[]) => potorooJson('actor', ...words, '--home', layout.home);
  await until('the node is up', () => existsSync(layout.nodeFile));

  await t.test('a printed command can be pasted, and the files of a desktop are ignored', async () => {
    const [, option] = /`potoroo start (--home .*)`/.exec(advice)!;
    writeFileSync(join(layout.home, 'keys', '._validator.json'), '\0');
    const keys = await pasteIntoShell(directory, `potoroo keys list ${option} 2>&1`);
    assert.ok(keys.includes(key.address) && !keys.includes('._'), keys);
  });

  await t.test('SIGUSR1 reopens the log, and opens no debugger', async () => {
    node.kill('SIGUSR1');
    await log.has(/reopened the log/);
    assert.doesNotMatch(log.text, /Debugger/);
  });

  await t.test('a heap leak restarts its actor at the configured limit, whatever NODE_OPTIONS says', async () => {
    await log.has(/--max-old-space-size does not apply to actors/);
    assert.equal((await actor('kill', 'telemetry', '--by', 'heap', '--wait')).code, 'ERR_WORKER_OUT_OF_MEMORY');
    await log.has(/telemetry holds \d+ MiB in its heap, more than the 256 MiB/);
  });

  await t.test('a log reader that pauses stops neither blocks nor restarts, and gets the lines later', async () => {
    log.pauseWhenFull();
    await actor('kill', 'p2p', '--by', 'throw', '--wait');
    await commits(3);
    log.isPaused = false;
    await log.has(/"child":"p2p","code":"FAULT_INJECTED"/);
  });

  await t.test('while no thread can be created, signatures are checked in place and a restart is retried', async () => {
    writeFileSync(NO_THREADS, '');
    assert.equal(await commitBatch(urls(), key.seed, 0), 0);
    await log.has(/VERIFY_POOL_FAILED/);
    await actor('kill', 'telemetry');
    await log.has(/no thread could be created for telemetry/);
    await commits(1);
    rmSync(NO_THREADS);
    await until('all actors run', async () => (await actors()).every(({ phase }) => phase === 'running'));
  });

  await t.test('actors and their own threads start after the working directory is deleted', async () => {
    rmSync(cwd, { recursive: true });
    await actor('kill', 'utility', '--wait');
    assert.ok((await commitBatch(urls(), key.seed)) >= BATCH_TRANSFERS);
  });

  // The route may still have its list from before the last restart.
  await until('the restart is listed', async () =>
    (await actors()).some(({ name, restarts }) => name === 'utility' && restarts > 0),
  );
  const { telemetry: _, ...restarts } = Object.fromEntries(
    (await actors()).map(({ name, restarts }) => [name, restarts]),
  );
  assert.deepEqual(restarts, { signer: 0, persistence: 0, p2p: 1, utility: 1, consensus: 0, rpc: 0 });

  await t.test('the node exits instead of restarting an actor from another build', async () => {
    build.upgrade('telemetry');
    await potoroo('actor', 'kill', 'telemetry', '--home', layout.home);
    await log.has(/^error INSTALLATION_CHANGED/m);
    assert.deepEqual(await exit, [1, null]);
  });
});
