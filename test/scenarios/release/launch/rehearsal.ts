import assert from 'node:assert/strict';
import { join } from 'node:path';
import { localnetLayout } from '#local-network/files.ts';
import { BATCH_TRANSFERS, commitBatch } from '#test/support/checks/signature-pool.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { awaitFirstBlock, NODE_ENVIRONMENT } from '../network.ts';
import { blockOf, prepareFounders } from './page.ts';

/** The launch page's rehearsal, with its network file unchanged. @param env has `potoroo` on its PATH */
export async function checkRehearsal(
  env: NodeJS.ProcessEnv,
  { directory, defer, onFailure }: ScenarioContext,
): Promise<void> {
  const { server } = (await prepareFounders(join(directory, 'the rehearsal'), { ...env, ...NODE_ENVIRONMENT }))[0]!;
  const [first, ...rest] = blockOf('Rehearse it').split('\n');
  const command = server.start(`${first} --json`);
  defer(() => command.end());
  onFailure(() => command.output);
  const layout = localnetLayout(join(server.directory, 'rehearsal'));
  const [node] = await awaitFirstBlock(command, layout);
  await command.waitForOutput(/not valid on example-1\.\nThrowaway keys: acme, birch, cedar, dune\n/);
  assert.match(await server.paste(rest.join('\n')), /committed.*committed.*node 4 stopped/s);
  assert.ok((await commitBatch(node!, seedsIn(layout.accounts)[0]!)) >= BATCH_TRANSFERS);
  assert.equal(await command.end('SIGINT'), 0, command.output);
  assert.equal(JSON.parse(command.stdout).actor_restarts, 0);
}
