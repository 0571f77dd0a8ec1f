import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { ExtendedNode } from './node.ts';

/** An actor of the library, whose stop never ends if the file `slow` exists. */
const HEALTHY = `import { existsSync, writeFileSync } from 'node:fs';
import { defineActor, defineProtocol } from 'potoroo/actors';
export default defineActor({
  protocol: defineProtocol('any', {}),
  start: ({ config, directory }) => ({
    ready: () => writeFileSync(directory + '/config', JSON.stringify(config)),
    stop() { while (existsSync(directory + '/slow')); },
  }),
});`;

const starting = (code: string): string => `export default { async start(context) { ${code} } };`;

/** The source text, and the code and message of its crash. */
const MISTAKES: readonly (readonly [string, RegExp])[] = [
  ['export default {', /^EXTENSION_INVALID .*node --check/],
  ["export { messages } from 'potoroo/client';", /^EXTENSION_INVALID .*export default/],
  [starting('throw null;'), /^EXTENSION_FAILED null/],
  [starting('process.exit(0);'), /^ACTOR_EXITED/],
  [
    starting("process.on('uncaughtException', () => {}); setTimeout(() => context.fail(new Error('late')));"),
    /^EXTENSION_FAILED late/,
  ],
  [starting("const e = new Error('cycle'); e.data = { e }; Promise.reject(e);"), /^EXTENSION_FAILED cycle/],
  [starting('for (;;);'), /^ACTOR_STALLED/],
  [
    starting('const all = []; while (all.length < 60) all.push(Buffer.alloc(1e7, 1)); for (;;) all.at(0);'),
    /^\w+_OUT_OF_MEMORY/,
  ],
];

/** It blocks until its file is deleted, or for ten minutes. */
const BLOCKING = `import { execSync } from 'node:child_process';
${starting(`setTimeout(() => execSync(
  'touch blocked; for i in $(seq 600); do [ -e blocked ] || break; sleep 1; done',
  { cwd: context.directory, stdio: 'ignore' },
));`)}`;

const dataFile = ({ network }: ExtendedNode, name: string): string =>
  join(network.home(1).extension('faulty'), 'data', name);

function install({ network }: ExtendedNode, source: string): void {
  writeFileSync(join(network.home(1).home, 'faulty.mjs'), source);
}

/** Restarts the extension with this source, and repairs it once it has crashed for that reason. */
async function crashWith(node: ExtendedNode, source: string, reason: RegExp): Promise<void> {
  const before = await node.actor('faulty');
  install(node, source);
  // This waits until the extension runs, or fails when its group backs off.
  node.admin.restart('faulty').catch(() => undefined);
  await node.untilActor(
    'faulty',
    ({ lastDeath: death }) =>
      death!.report !== before.lastDeath!.report && reason.test(`${death!.code} ${death!.message}`),
  );
  install(node, HEALTHY);
}

async function assertUnharmed({ network, admin }: ExtendedNode): Promise<void> {
  await network.advance();
  await network.until('readiness', async () => (await network.client(1).health()).ready);
  const others = (await admin.status()).filter(({ group }) => !group.startsWith('extension:'));
  assert.deepEqual(
    others.filter(({ restarts }) => restarts > 0),
    [],
  );
}

export async function testMistakes(suite: TestContext, node: ExtendedNode): Promise<void> {
  await suite.test('a missing module and a hanging start leave the node ready', async () => {
    const { lastDeath } = await node.untilActor('faulty', ({ phase }) => phase === 'resting');
    assert.match(lastDeath!.message, /faulty\.mjs does not exist/);
    await assertUnharmed(node);
  });

  await suite.test('each mistake crashes only the extension', async () => {
    for (const [source, reason] of MISTAKES) await crashWith(node, source, reason);
    await node.untilActor('hanging', ({ lastDeath }) => lastDeath?.code === 'CONTROL_TIMEOUT');
    await assertUnharmed(node);
  });

  await suite.test('a thread in a system call is replaced only after the call', async () => {
    // An incarnation that is still starting would load the new source before the restart.
    await node.untilActor('faulty', ({ up }) => up);
    await crashWith(node, BLOCKING, /^THREAD_STUCK/);
    const { incarnation } = await node.untilActor('faulty', ({ phase }) => phase === 'starting');
    await assertUnharmed(node);
    assert.equal((await node.actor('faulty')).incarnation, incarnation);
    rmSync(dataFile(node, 'blocked'));
    await node.untilActor('faulty', ({ up }) => up);
  });

  await suite.test('a stop that never ends is cut short', async () => {
    writeFileSync(dataFile(node, 'slow'), '');
    await node.admin.restart('faulty');
    rmSync(dataFile(node, 'slow'));
  });
}

export async function testStuckStop(node: ExtendedNode): Promise<void> {
  const { network } = node;
  install(node, BLOCKING);
  await node.admin.restart('faulty');
  await network.until('the system call', () => existsSync(dataFile(node, 'blocked')));
  install(node, HEALTHY);
  network.process(1).signal('SIGTERM');
  await network.until('the exit', () => network.exits.length > 0);
  await network.control('stop', 1);
  rmSync(dataFile(node, 'blocked'));
  assert.match(readFileSync(network.node(1).log, 'utf8'), /the thread of faulty cannot be terminated/);
}
