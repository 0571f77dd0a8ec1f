import assert from 'node:assert/strict';
import { potorooOrThrow } from '#test/support/command.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { codeBlocks, pasteIntoShell } from '#test/support/pages.ts';
import { checkpointerPhase, follow, readCheckpoint, untilStored } from './checkpoint-queries.ts';

/** Turns IBC on with the commands of the manual, and returns the first height that has a checkpoint. */
export async function activateAsDocumented(network: TestNetwork): Promise<number> {
  assert.equal(await checkpointerPhase(network, 1), undefined);
  await assert.rejects(readCheckpoint(network, 1), /CHECKPOINT_NOT_FOUND|no complete checkpoint/);
  const commands = codeBlocks('docs/ibc/transfer.md', 'sh').get('Turn IBC on in a running network')!;
  const first = await switchFeature(network, commands.replaceAll('localnet', '.'));
  await untilStored(network, network.numbers, first, await network.advanceTo(first + 10));
  for (const node of network.numbers) await follow(network, node, [first, first + 1, first + 5]);
  await assert.rejects(readCheckpoint(network, 1, first - 1), /no complete checkpoint/);
  return first;
}

export async function turnOffAndOn(network: TestNetwork): Promise<void> {
  const turn = (state: string) =>
    switchFeature(network, `potoroo governance feature ./owner.json ibc ${state} next --dir . --wait`);
  const end = await turn('off');
  await network.until('the checkpointer has stopped', async () => (await checkpointerPhase(network, 1)) === undefined);
  assert.ok((await readCheckpoint(network, 1)).header!.height < end);
  await potorooOrThrow('db', 'check', '--home', network.home(1).home);
  await untilStored(network, network.numbers, await turn('on'));
}

/** Runs commands that schedule a switch, advances to its height, and returns that. */
async function switchFeature(network: TestNetwork, commands: string): Promise<number> {
  const output = await pasteIntoShell(network.directory, `exec 2>&1\n${commands}`);
  const height = Number(/the activation height is (\d+)/.exec(output)?.[1] ?? assert.fail(output));
  await network.advanceTo(height);
  return height;
}
