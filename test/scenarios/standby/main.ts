/**
 * `npm run test:e2e -- standby -- [--size short|full]`
 *
 * Follows docs/operate/standby.md for one of four validators under load, and then breaks its active node in each way.
 * It prints how many blocks the validator missed. The full size is the method of bench/results/standby.md.
 */

import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { DEFAULT_BAN_MS } from '#actors/pocket/p2p/core/peer-control.ts';
import { listBlocks } from '#api/routes/blocks.ts';
import { AdminClient } from '#nodes/admin.ts';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { MovedSigner } from '#test/support/faults/moved-signer.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { codeBlocks, pasteIntoShell } from '#test/support/pages.ts';
import { runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { ValidatorNode } from './validator-node.ts';

const isFull = parseArgs({ options: { size: { type: 'string' } } }).values.size === 'full';
const { handovers, transfersPerSecond, warmUpBlocks } = isFull
  ? { handovers: 10, transfersPerSecond: 200, warmUpBlocks: 40 }
  : { handovers: 2, transfersPerSecond: 10, warmUpBlocks: 0 };
const BATCHES_PER_SECOND = 5;
/** The block rate of a new network. */
const GENESIS = { block_interval_ms: 500, empty_block_interval_ms: 1_000 };
const OTHERS = [2, 3, 4];
const WITNESS = 2;
/** A header has the last votes for the block two before it. */
const SETTLED_BLOCKS = 3;

await runScenario('standby', async ({ directory, defer }) => {
  const mode = isFull ? 'product' : 'shared';
  const network = await TestNetwork.create(join(directory, 'localnet'), { validators: 4, mode, genesis: GENESIS });
  defer(() => network.stop());
  const { address, home } = network.node(1);
  symlinkSync(home, join(directory, 'active'));
  const guide = codeBlocks('docs/operate/standby.md', 'sh');
  const follow = (heading: string) =>
    pasteIntoShell(directory, guide.get(heading)!, { NODE: network.node(WITNESS).rpc_url });

  const signer = await MovedSigner.from(network.home(1), join(directory, 'signer'));
  defer(() => signer.process.end());
  const { remote, peer_id: firstId } = await potorooJson('signer', 'status', '--home', home);
  const first = await ValidatorNode.of(home, remote, isFull);
  defer(() => first.stop());
  await step('start a validator with a remote signer', async () => {
    first.start();
    await network.control('start', ...OTHERS);
    await network.reaches(2, OTHERS);
    const { stderr } = await potoroo('signer', 'handover', '--home', home, '--wait');
    assert.match(stderr, /error SIGNER_NO_STANDBY/);
  });

  const second = await step('add a standby', async () => {
    await follow('Add a standby');
    const node = await ValidatorNode.of(join(directory, 'standby'), remote, isFull);
    defer(() => node.stop());
    const secondId = (await follow('Allow it on the signer')).trim();
    await signer.process.end();
    signer.serve(`${firstId},${secondId}`);
    await first.becomes('active');
    assert.match((await potoroo('status', '--home', home)).stdout, /^warning +no standby is ready .*1 absent/m);
    assert.match((await potoroo('signer', 'handover', '--home', home)).stderr, /SIGNER_STANDBY_NOT_READY.*1 absent/);
    node.start();
    await node.becomes('ready');
    const roles = /^role +active; standbys: 1 ready$.*^role +standby, ready to take over$/ms;
    await network.until('both roles', async () => roles.test(await follow('Check both nodes')));
    return node;
  });

  const load = new AbortController();
  const loading = (async () => {
    for (let batch = 0, dueMs = performance.now(); !load.signal.aborted; batch++) {
      const client = network.client(OTHERS[batch % OTHERS.length]!);
      await network.driver.submit(client, transfersPerSecond / BATCHES_PER_SECOND);
      dueMs += 1_000 / BATCHES_PER_SECOND;
      await sleep(Math.max(0, dueMs - performance.now()));
    }
  })();
  const stopLoad = () => {
    load.abort();
    return loading;
  };
  defer(stopLoad);

  /** The settled blocks above a height, oldest first. */
  async function blocksAfter(height: number) {
    const found = [];
    const top = (await network.height(WITNESS)) - SETTLED_BLOCKS;
    for (let page = 1; found.at(-1) === undefined || Number(found.at(-1)!.height) > height + 1; page++) {
      found.push(...(await network.client(WITNESS).call(listBlocks, { page, per_page: 50 })).blocks);
    }
    const byHeight = new Map(found.map((block) => [Number(block.height), block]));
    return [...byHeight].flatMap(([at, block]) => (at > height && at <= top ? block : [])).reverse();
  }

  /** Waits until the validator has signed a later block than those that the event may have cost, and prints the loss. */
  async function measure(title: string, event: () => Promise<unknown>): Promise<void> {
    const [from, beganMs] = [await network.height(WITNESS), Date.now()];
    await step(title, event);
    const after = (await network.height(WITNESS)) + 1;
    const blocks = await network.until('a vote', async () => {
      const settled = await blocksAfter(from);
      const last = settled.at(-1);
      return last !== undefined && last.height > after && isSigned(last) && settled;
    });
    const missed = blocks.filter((block) => !isSigned(block));
    const lostMs = Math.max(beganMs, Number(missed.at(-1)?.timestamp_ms ?? 0));
    const resumed = blocks.find(({ timestamp_ms }) => timestamp_ms > lostMs) ?? blocks.at(-1)!;
    const seconds = ((Number(resumed.timestamp_ms) - beganMs) / 1_000).toFixed(1);
    const rounds = blocks.reduce((sum, { round }) => sum + round, 0);
    // The others miss blocks only if the machine is overloaded.
    const others = blocks.reduce((sum, block) => sum + (block.missed?.length ?? 0), 0) - missed.length;
    const loss = `missed ${missed.length} of ${blocks.length} blocks (the others: ${others}), ${rounds} rounds lost`;
    console.log(`       ${loss}, signed again after ${seconds} s`);
  }
  const isSigned = ({ signers }: { signers: readonly string[] }): boolean => signers.includes(address);

  /** On a starved machine, the signer may also move by itself. */
  async function activeAndStandby(): Promise<[ValidatorNode, ValidatorNode]> {
    return network.until('one node is active, and one is ready', async () => {
      const states = `${(await first.role())?.state} ${(await second.role())?.state}`;
      return states === 'active ready' ? [first, second] : states === 'ready active' ? [second, first] : undefined;
    });
  }

  await network.reaches((await network.height(WITNESS)) + warmUpBlocks, [WITNESS]);
  await measure('upgrade both nodes, and hand back', async () => {
    for (const [standby, heading] of [
      [second, 'Upgrade'],
      [first, 'Hand back'],
    ] as const) {
      assert.equal(await standby.process.end(), 0);
      standby.start();
      assert.match(await follow(heading), /^Handed over at height \d+/m);
    }
  });

  await measure(`${handovers} handovers`, async () => {
    for (let count = 0; count < handovers; count++) {
      const [active, standby] = await activeAndStandby();
      const { handed_over_at } = await potorooJson('signer', 'handover', '--home', active.layout.home, '--wait');
      await standby.becomes('active');
      await network.reaches(handed_over_at + 2 + (count % 4), [WITNESS]);
    }
  });

  async function changePeers({ layout }: ValidatorNode, kind: 'ban' | 'unban'): Promise<void> {
    const peer = (await new AdminClient(layout.home).peers()).self.peer_id;
    const change = kind === 'ban' ? { kind, peer, durationMs: DEFAULT_BAN_MS } : { kind, peer };
    await Promise.all(OTHERS.map((number) => new AdminClient(network.node(number).home).changePeers(change)));
  }
  const FAULTS: [string, (node: ValidatorNode) => unknown, (node: ValidatorNode) => unknown][] = [
    ['kill -9', (node) => node.process.end('SIGKILL'), (node) => node.start()],
    ['SIGSTOP', (node) => node.process.child.kill('SIGSTOP'), (node) => node.process.child.kill('SIGCONT')],
    ['a cut link to the signer', (node) => node.link.cut(), (node) => node.link.mend()],
    ['cut links to the validators', (node) => changePeers(node, 'ban'), (node) => changePeers(node, 'unban')],
  ];
  for (const [title, cause, repair] of FAULTS) {
    const [active, standby] = await activeAndStandby();
    await measure(title, async () => {
      await cause(active);
      await standby.becomes('active');
    });
    await repair(active);
    await active.becomes('ready');
  }

  await stopLoad();
  await network.assertAgreement(OTHERS);
  await network.control('stop', 4);
  const [active] = await activeAndStandby();
  await measure('kill -9 while the chain needs the vote', () => active.process.end('SIGKILL'));
  assert.equal((await signer.status()).verdict, 'ready');
  console.log(signer.process.output.match(/.*the signer now serves this node.*/g)?.join('\n'));
});
