/** `follow` on the test's own thread, against the real API. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { homeLayout } from '#config/home-layout.ts';
import { cursorPath, readCursor, writeCursor } from '#nodes/extensions/cursor-files.ts';
import { type HandlerLimit, HangDetector } from '#runtime/actor/dispatch/hang-detector.ts';
import { hangProbes } from '#runtime/actor/dispatch/hang-probes.ts';
import { systemClock } from '#runtime/clock.ts';
import type { CodedError } from '#runtime/errors.ts';
import type { ExtensionContext } from '#sdk/client.ts';
import { ExtensionHost } from '#sdk/extension/host.ts';
import type { StoredEvent } from '#sdk/extension/types.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import type { ExtendedNode } from './node.ts';

type Start = (context: ExtensionContext) => void;

const ALL = { events: ['transaction', 'balance_change', 'block'], from: 1 } as const;
const followAll: Start = ({ follow }) => follow(ALL, () => assert.fail('no event is expected'));

export async function testFollow(suite: TestContext, { network }: ExtendedNode): Promise<void> {
  const home = join(network.directory, 'follows');
  const rpc = { host: '127.0.0.1', port: 0, address_file: network.home(1).rpcAddress };
  const fileOf = (name: string, follow = 'default'): string => cursorPath(homeLayout(home).extension(name), follow);
  const run = (name: string, start: Start) => {
    const { promise: failure, resolve: fail } = Promise.withResolvers<unknown>();
    const config = { name, module: '', config: {}, home, rpc, token: '' };
    const common = { clock: systemClock, log: recordLog().log };
    const detector = { ...common, actor: name, mailbox: { depth: () => 0 }, markSlow: () => () => undefined };
    const watchHandlers = (limit: HandlerLimit) => new HangDetector({ ...detector, ...limit, probes: hangProbes() });
    const context = { ...common, config, incarnation: 1, watchHandlers, fail };
    const host = new ExtensionHost(context, async () => ({ start: (given) => void start(given) }));
    void host.ready();
    suite.after(() => void host.stop());
    return { host, failure };
  };
  const codeOf = async (name: string, start: Start) => ((await run(name, start).failure) as CodedError).code;

  await suite.test('follow resumes at any event after an error, fail(), a hang or a stop', async () => {
    const expected: StoredEvent[] = [];
    for await (const event of network.client(1).subscribe(ALL)) if (expected.push(event) === 12) break;
    const ends: [string, (context: ExtensionContext) => unknown][] = [
      ['EXTENSION_FAILED', () => Promise.reject(new Error('thrown'))],
      ['EXTENSION_FAILED', ({ fail }) => fail('failed')],
      ['HANDLER_STUCK', () => new Promise(() => undefined)],
    ];
    for (const [index, event] of expected.entries()) {
      const seen: StoredEvent[] = [];
      const [code, end] = ends[index % ends.length]!;
      const crash: Start = (context) =>
        context.follow({ ...ALL, from: 1 + index, handlerTimeoutMs: 2 }, (one) => seen.push(one) && end(context));
      assert.equal(await codeOf('resume', crash), code);
      await new Promise((resolve) => {
        const { host } = run('resume', ({ follow }) =>
          follow(ALL, async (one) => {
            resolve(host.stop());
            await network.height(1);
            seen.push(one);
          }),
        );
      });
      assert.deepEqual(seen, [event, event]);
    }
  });

  await suite.test('an idle cursor advances beside a follow that waits', async () => {
    const height = await network.height(1);
    const { promise, resolve } = Promise.withResolvers<void>();
    const { host } = run('two', ({ follow }) => {
      follow({ ...ALL, handlerTimeoutMs: 600_000 }, () => promise);
      follow({ name: 'idle', events: ['balance_change'], address: 'ab'.repeat(20), from: 1 }, () => assert.fail());
    });
    await network.until('the idle cursor', () => readCursor(fileOf('two', 'idle'))!.height >= height);
    assert.equal(readCursor(fileOf('two'))!.height, 0);
    resolve();
    await host.stop();
  });

  await suite.test('a wrong filter, a damaged cursor, another chain and a gap are errors', async () => {
    for (const wrong of [{ events: ['consensus'] }, { adress: '' }, { name: '../x' }, { from: -1 }]) {
      const start: Start = ({ follow }) => follow({ ...ALL, ...(wrong as object) }, () => undefined);
      assert.equal(await codeOf('wrong', start), 'ARGUMENT_INVALID');
    }
    assert.equal(await codeOf('twice', (context) => [context, context].map(followAll)), 'ARGUMENT_INVALID');
    for (const height of [2, 1_000_000]) {
      writeCursor(fileOf('bad'), { height, block_hash: '00'.repeat(32) });
      assert.equal(await codeOf('bad', followAll), 'EXTENSION_CHAIN_CHANGED');
    }
    for (const text of ['', '\0\0', 'null', '{"version":2,"height":1}']) {
      writeFileSync(fileOf('bad'), text);
      assert.equal(await codeOf('bad', followAll), 'EXTENSION_CURSOR_CORRUPT');
    }
    await network.advanceTo(70);
    await network.json('db', 'prune', '--keep', '16', '--node', '1');
    const { blocksFrom } = await network.client(1).retention();
    const followFrom =
      (from: bigint): Start =>
      ({ follow }) =>
        follow({ ...ALL, from }, () => assert.fail());
    assert.equal(await codeOf('resume', followAll), 'EXTENSION_BLOCKS_MISSING');
    assert.equal(await codeOf('gap', followFrom(blocksFrom - 1n)), 'EXTENSION_BLOCKS_MISSING');
    assert.equal(await codeOf('no-gap', followFrom(blocksFrom)), 'ERR_ASSERTION');
  });
}
