/** The chain has halted, and the holder has forgotten transactions that can still run. */

import assert from 'node:assert/strict';
import { listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import { addressToBech32 } from '#sdk/client.ts';
import type { Holder } from './holder.ts';
import type { Story } from './story.ts';

const MEMPOOL = `**${listUnconfirmedTxs.path}`;

/** Signs the open review, and returns the transaction's hash and last block. */
async function signAndForget({ holder, network }: Story): Promise<{ hash: string; lastHeight: number }> {
  const before = await network.pending(1);
  await holder.press('Sign and send');
  const { hash, txMsg } = await network.until('the transaction in the mempool', async () => {
    return (await network.client(1).call(listUnconfirmedTxs, {})).transactions[before];
  });
  await holder.dialog.getByText('Stop waiting').click();
  await holder.press('Forget this transaction');
  return { hash, lastHeight: txMsg.valid_until_height };
}

async function reviewPayment(holder: Holder, to: string, Amount: string): Promise<void> {
  await holder.press('Pay');
  await holder.review({ Recipient: addressToBech32(to, 'acme'), Amount });
  await holder.sees('Balance after');
}

export const WAITING = {
  async 'a forgotten payment says that it still waits, and warns of a second one'(story: Story) {
    const { holder, network, client, own, second } = story;
    const { page } = holder;
    const before = await client.balance(second);
    await network.control('stop', 2);
    await reviewPayment(holder, second, '3');
    const { hash, lastHeight } = await signAndForget(story);
    const waiting = `still waiting, and can run until block ${lastHeight.toLocaleString('en-GB')}`;
    const expectWarnings = async (name: string): Promise<void> => {
      await holder.visit(`find/${hash}`);
      await page.reload();
      await page.getByText(/still waiting|Nothing to show/).waitFor();
      assert.match(await page.locator('main').innerText(), new RegExp(`will pay 3 ACME.*${waiting}`, 's'));
      await holder.inspect(`waiting-${name}`);
      await holder.start('Your wallet');
      await reviewPayment(holder, second, '3');
      await holder.sees(waiting);
      assert.ok(await holder.dialog.getByRole('button', { name: 'Sign and send' }).isDisabled());
      await holder.inspect(`identical-${name}`);
      await holder.press('Back', 'Back');
    };

    // Only another node may have it.
    await page.route(MEMPOOL, (route) =>
      route.fulfill({ json: { transactions: [], total_txs: 0, page: 1, total_pages: 1 } }),
    );
    await expectWarnings('remembered');
    await page.unroute(MEMPOOL);
    // Another browser may have signed it.
    await page.evaluate(() => {
      for (const key of Object.keys(localStorage)) if (key.startsWith('potoroo signed')) localStorage.removeItem(key);
    });
    await expectWarnings('listed');
    await reviewPayment(holder, second, '4');
    assert.equal(await holder.dialog.getByRole('checkbox').count(), 0, 'another amount is another payment');
    await holder.press('Back', 'Back', 'Delegate');

    // "Undelegate: all" would take this along.
    await holder.choose('Node 1');
    await holder.review({ Amount: '5' });
    await signAndForget(story);
    const { value } = (await client.delegations({ delegator: own, validator: network.node(1).address }).next()).value!;
    await holder.press('Undelegate');
    await holder.review({ Amount: `${value}uacme` });
    await holder.sees('An earlier transaction is still waiting, and would add to this delegation');

    await holder.visit(`transaction/${hash}`);
    await page.getByText(waiting).waitFor();
    await network.control('start', 2);
    await page.getByText('paid 3 ACME').waitFor();
    assert.equal(await client.balance(second), before + 3_000_000n);
    await holder.start('Your wallet');
    await reviewPayment(holder, second, '3');
    assert.equal(await holder.dialog.getByRole('checkbox').count(), 0, 'a committed payment no longer waits');
  },
};
