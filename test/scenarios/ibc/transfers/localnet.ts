import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ibcLocalnetLayout, readStatus, SIDES } from '#local-network/files.ts';
import { LocalNetwork } from '#test/support/networks/local-network.ts';
import { pasteIntoShell, shellBlocks } from '#test/support/pages.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { PotorooNode } from '../support/potoroo-node.ts';

/** The command creates and links its own two networks. Its nodes and its relayer are the built product. */
export async function testLocalnet({ directory, defer }: ScenarioContext): Promise<void> {
  const layout = ibcLocalnetLayout(join(directory, 'localnet-ibc'));
  const [start, ...blocks] = shellBlocks('docs/ibc/transfer.md').filter((block) => block.includes('localnet-ibc'));
  assert.equal(start, 'potoroo localnet --ibc --dir localnet-ibc\n');
  const limitsStart = blocks.findIndex((block) => block.includes('set-rate-limit'));
  const network = new LocalNetwork(layout.directory, '--ibc');
  defer(() => network.end());

  const relayerPids = (): number[] => [
    ...new Set([...network.output.matchAll(/^relayer running \(pid (\d+)\)/gm)].map(([, pid]) => Number(pid))),
  ];
  await network.until('the relayer runs', () => relayerPids().length > 0);
  const nodes = SIDES.map((side) => new PotorooNode(readStatus(layout[side]).nodes[0]!.rpc_url));
  defer(() => Promise.all(nodes.map((node) => node.close())));

  /** Pastes commands, and then waits as a reader does, until their packets are finished. */
  async function paste(commands: string): Promise<string> {
    const output = await pasteIntoShell(directory, commands);
    await network.until('no packet is open', async () =>
      (await Promise.all(nodes.map((node) => node.summary()))).every(({ packets }) => packets.length === 0),
    );
    return output;
  }

  await step('localnet --ibc runs the commands of docs/ibc/transfer.md', async () => {
    const outputs: string[] = [];
    for (const block of blocks.slice(0, limitsStart)) outputs.push(await paste(block));
    // The other chain refuses this receiver, so the transfer is refunded.
    await paste('potoroo ibc transfer alice channel-0 nobody 50upokt --dir localnet-ibc/a --wait');
    outputs.push(await paste(SIDES.map((side) => `potoroo ibc status --dir localnet-ibc/${side}`).join('\n')));
    assert.match(outputs[1]!, /^delivered$/m);
    assert.match(outputs[1]!, /^ *1000 +ibc\/43D77F2F\w+ +transfer\/channel-0\/upokt$/m);
    assert.match(outputs[1]!, /^channel-0 +upokt +1000$/m);
    assert.match(outputs.at(-1)!, /^channel-0 +upokt +700$/m);
    assert.match(outputs.at(-1)!, /^ibc\/43D77F2F\w+ +transfer\/channel-0\/upokt +700$/m);
  });

  await step(
    'localnet --ibc restarts a killed relayer, which delivers the transfer that the command suggests',
    async () => {
      process.kill(relayerPids()[0]!, 'SIGKILL');
      const [suggested] = /^ {2}\S+ ibc transfer alice .*\\\n.*$/m.exec(network.output)!;
      await paste(suggested.replace(/\S+/, 'potoroo'));
      assert.equal((await nodes[1]!.summary()).denoms[0]?.supply, '1700');
      await network.until('the new relayer is shown', () => relayerPids().length === 2);
    },
  );

  await step(
    'localnet --ibc sets the rate limit of docs/ibc/transfer.md, and refunds the transfer beyond the limit',
    async () => {
      const outputs: string[] = [];
      for (const block of blocks.slice(limitsStart)) outputs.push(await paste(block));
      assert.match(
        outputs[2]!,
        /^channel-0 +transfer\/channel-0\/upokt +inflow +60 min +500 +400 +- +100 +400 in 6\d min$/m,
      );
      const [a, b] = await Promise.all(nodes.map((node) => node.summary()));
      assert.deepEqual([a!.escrows[0]?.amount, b!.denoms[0]?.supply], ['2100', '2100']);
    },
  );

  await step('localnet --ibc stops every process after Ctrl-C', async () => {
    const pids = [relayerPids()[1]!, ...SIDES.map((side) => readStatus(layout[side]).nodes[0]!.pid!)];
    assert.equal(await network.end('SIGINT'), 0);
    for (const pid of pids) assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' });
    for (const { lock } of [layout, layout.a, layout.b]) assert.equal(existsSync(lock), false);
  });
}
