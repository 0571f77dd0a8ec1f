import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { eventually } from '#test/support/eventually.ts';
import { fetchText } from '#test/support/http.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { codeBlocks, pasteIntoShell, ROOT, shellBlocks } from '#test/support/pages.ts';
import { testFollow } from './extensions/follow.ts';
import { testMistakes, testStuckStop } from './extensions/mistakes.ts';
import { ExtendedNode } from './extensions/node.ts';
import { Receiver, testWebhook } from './extensions/webhook.ts';

/** Users' actors in one real node, whose home has no node_modules. */

const PAGE = 'docs/develop/extensions.md';
/** The page's line, inserted before the first key of a configuration. */
const [blocks] = JSON.parse(`{${codeBlocks(PAGE, 'jsonc').get('Write one')} "rpc": {}}`).extensions;
const [deposits] = JSON.parse(codeBlocks(PAGE, 'json').get('A webhook for deposits')!).extensions;
const directory = join(temporaryDirectory(), 'localnet');

test('extensions', async (suite) => {
  const network = await TestNetwork.create(directory, {
    mode: 'product',
    config: {
      supervision: { stall_timeout_ms: 5_000, max_heap_mb: 128, max_external_mb: 256 },
      database: { proof_heights: 0 },
      // The test's own subscription is the one that is allowed.
      rpc: { max_subscribers: 1 },
    },
  });
  suite.after(() => network.stop());
  const receiver = new Receiver();
  suite.after(() => receiver.close());
  const home = network.home(1);
  Object.assign(deposits.config, { url: await receiver.listen(), token: 'secret' });
  writeFileSync(join(home.home, blocks.module), codeBlocks(PAGE, 'js').get('Write one')!);
  writeFileSync(join(home.home, 'hanging.mjs'), 'export default { start: () => new Promise(() => {}) };');
  const [faulty, hanging] = ['faulty', 'hanging'].map((name) => ({ name, module: `${name}.mjs` }));
  setConfig(home, { extensions: [blocks, deposits, faulty!, hanging!] });
  await network.control('start', 1);
  await network.allRunning();
  const node = new ExtendedNode(network);

  await suite.test('a deposit is delivered that came before the first successful start', async () => {
    await node.pay(deposits.config.addresses[0], [7n]);
    await node.untilActor('deposits', ({ lastDeath }) => lastDeath?.code === 'EXTENSION_INVALID');
    copyFileSync(join(ROOT, 'examples', deposits.module), join(home.home, deposits.module));
    await network.until('a delivery', () => receiver.deliveries[0]?.amount === '7');
  });

  await testMistakes(suite, node);

  await suite.test("the manual's commands work, and the metrics have the extension", async () => {
    // The first block restarts the node, which has loaded the extension already.
    const commands = shellBlocks(PAGE).slice(1);
    await network.until('a block in the file', () => node.read('blocks', 'blocks.csv') !== '');
    const output = await pasteIntoShell(dirname(directory), commands.join(''));
    assert.match(output, /^blocks +extension:blocks +running/m);
    assert.match(output, /^\d+,\d+$/m);
    await eventually(network, 'metrics', async () => {
      const metrics = await fetchText(`${readFileSync(home.metricsAddress, 'utf8').trim()}/metrics`);
      assert.match(metrics, /^potoroo_actor_up\{actor="blocks"\} 1$/m);
      assert.match(metrics, /^potoroo_actor_crashes_total\{actor="blocks"\} 1$/m);
    });
  });

  await suite.test('SIGHUP restarts a changed extension, and stops a removed one', async () => {
    const { incarnation } = await node.actor('deposits');
    const changed = { ...faulty!, config: { greeting: 'hello' } };
    setConfig(home, { extensions: [blocks, deposits, changed] });
    process.kill(network.node(1).pid!, 'SIGHUP');
    await network.until('the new config', () => node.read('faulty', 'config') === '{"greeting":"hello"}');
    await network.until('the removal', async () => (await node.admin.status()).every(({ name }) => name !== 'hanging'));
    assert.equal((await node.actor('deposits')).incarnation, incarnation);
  });

  await suite.test('the webhook misses no deposit through ten crashes and kill -9', () =>
    testWebhook(node, receiver, deposits.config.addresses[0]),
  );

  await suite.test("the manual's extension has seen every block", async () => {
    const height = await network.height(1);
    await network.until('the last block', () => node.read('blocks', 'blocks.csv').includes(`\n${height},`));
    const heights = [...new Set(node.read('blocks', 'blocks.csv').match(/^\d+/gm))].map(Number);
    assert.deepEqual(
      heights,
      heights.map((_, index) => heights[0]! + index),
    );
  });

  await testFollow(suite, node);
  assert.deepEqual(network.exits, []);
  await suite.test('the node stops although an extension is stuck', () => testStuckStop(node));
});
