import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { collect } from '#sdk/client/testing/collect.ts';
import { addressToBech32 } from '#sdk/client.ts';
import type { Story } from './story.ts';

/** A holder in a browser that writes `1.000,5`. It runs beside the steps of `STAKING`, on their referendum. */
export async function stakeInGerman({ holder, extension, network, client }: Story): Promise<void> {
  const payee = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';
  await extension.install();
  await extension.select(1);
  await holder.page.reload();
  await holder.start('Connect wallet');
  await holder.press('Connect MetaMask', 'Get test funds');
  await holder.sees('1.003,5 ACME');

  await holder.press('Pay');
  await holder.review({ Recipient: addressToBech32(payee, 'acme'), Amount: '1,1250', Memo: 'Café für Zoë' });
  const announced = (await holder.dialog.locator('pre').textContent())!;
  await holder.inspect('review-german');
  await holder.send();
  assert.equal(await client.balance(payee), 1_125_000n);
  assert.match(announced, /^Pay: 1\.1250 ACME$.*^Memo: "Caf%C3%A9 /ms);
  assert.ok(
    extension.prompts
      .at(-1)!
      .replace(/^Last block: \d+\n/m, '')
      .includes(announced),
  );

  await holder.press('Delegate');
  await holder.choose('Node 2');
  await holder.review({ Amount: '1.125' });
  await holder.sees('is ambiguous');
  await holder.review({ Amount: '1.000' });
  await holder.sees('Write 1000acme or 1acme');
  await holder.review({ Amount: '1000' });
  await holder.sees('1.000,0 ACME');
  await holder.send();

  const link = await interceptNode(holder.page);
  await holder.reload(extension);
  await network.until('a referendum', async () => (await client.referendum(1)) !== null);
  await holder.visit('referendum/1');
  await holder.start('Abstain');
  await holder.review();
  link.stopsAtBroadcast = true;
  await holder.press('Sign and send');
  await holder.sees('Waiting for the node');
  await holder.sees('it cannot be reloaded until the node is back');
  await holder.picture('node-stopped');
  link.stopsAtBroadcast = false;
  await holder.sees(/^Succeeded$/);
  await holder.press('Done');
  await holder.sees('Your vote: abstain');
}

export async function leaveInGerman({ holder, network, client, second }: Story): Promise<void> {
  const positions = () => collect(client.delegations({ delegator: second }));
  await holder.undelegateAsShown(network);
  await network.advanceTo(Number((await positions())[0]!.entries[0]!.releaseHeight));
  assert.equal((await positions())[0]!.validator, network.node(2).address);
  await holder.press('Withdraw', 'Review');
  await holder.sees(/will withdraw 1\.000,\d+ ACME/);
  await holder.press('Sign and send');
  await holder.sees(/withdrew 1\.000,\d+ ACME/);
  assert.deepEqual(await positions(), []);
  await holder.page.unrouteAll({ behavior: 'wait' });
}

/** From its next load, the page sees a public node, to which it holds no connection that would outlast a stop. */
async function interceptNode(page: Page): Promise<{ stopsAtBroadcast: boolean }> {
  const link = { stopsAtBroadcast: false };
  let isStopped = false;
  await page.route('**/v1/**', async (route) => {
    const url = route.request().url();
    isStopped = link.stopsAtBroadcast && (isStopped || url.includes('/broadcast_tx_'));
    if (isStopped) return route.abort('connectionrefused');
    if (!url.endsWith('/v1/health')) return route.continue();
    await route.fulfill({ json: { ...(await (await route.fetch()).json()), diagnostics: false } });
  });
  return link;
}
