import assert from 'node:assert/strict';
import { collect } from '#sdk/client/testing/collect.ts';
import { addressToBech32, messages } from '#sdk/client.ts';
import { region } from '../page/browser.ts';
import { commit } from '../page/examples.ts';
import type { Story } from './story.ts';

const positionsOf = ({ client, own }: Story) => collect(client.delegations({ delegator: own }));

export const STAKING = {
  async 'the holder delegates everything, and earns'(story: Story) {
    const { holder, network, client, own } = story;
    await holder.visit(`validator/${network.node(1).address}`);
    await holder.start('Delegate');
    await holder.review({ Amount: '0.5' });
    await holder.sees('The minimum delegation is 1 ACME, and the validator would get only 0.5 ACME.');
    await holder.press('All');
    await holder.inspect('delegate');
    await holder.review();
    await holder.sees('the chain halts whenever it is down');
    await holder.picture('review-delegation');
    await holder.send();
    const kept = await client.balance(own);
    assert.ok(kept > 0n && kept < 1_000_000n, `${kept} is left for fees`);
    const { value } = (await positionsOf(story))[0]!;
    await network.advanceUntil('a reward', async () => (await positionsOf(story))[0]!.value > value);
    await holder.visit(`account/${own}`);
    await region(holder.page, 'Holding')
      .filter({ hasText: /Rewards less slashes0\.\d+ ACME/ })
      .waitFor();
    await holder.inspect('account');
  },

  async 'the wallet stays connected, and a payment does not strand the delegation'(story: Story) {
    const { holder, extension, client, own, second } = story;
    await holder.reload(extension);
    await holder.page
      .getByRole('region', { name: 'Rewards' })
      .getByText(/^0\.\d+ ACME/)
      .waitFor();
    await holder.sees(/^You$/);
    const Recipient = addressToBech32(second, 'acme');
    await holder.press('Pay');
    await holder.review({ Recipient, Amount: `${(await client.balance(own)) - 10_000n}uacme` });
    await holder.sees('This leaves 0 ACME, and the fees to undelegate and withdraw are 0.02 ACME');
    assert.ok(await holder.dialog.getByRole('button', { name: 'Sign and send' }).isDisabled());
    await holder.picture('stranding');
    await holder.press('Back', 'All', 'Review');
    await holder.sees(/^Nothing is left after 0\.\d+ ACME for fees/);
  },

  async 'the holder votes'(story: Story) {
    const { holder, network, client } = story;
    const change = messages.changeParameter({
      signer: messages.REFERENDUM_ADDRESS,
      name: 'message_send_fee',
      value: '5000',
    });
    const terms = { title: 'Halve the fee', messages: [change], maxDeposit: 2_000_000_000n };
    const owner = network.layout.ownerKey;
    await commit(network, owner, ({ address: signer }) =>
      messages.changeParameter({ signer, name: 'message_send_fee_owner', value: messages.REFERENDUM_ADDRESS }),
    );
    await commit(
      network,
      0,
      ({ address: signer }) => messages.submitReferendum({ ...terms, signer }),
      'Blocks have room.',
    );
    await commit(network, owner, ({ address: signer }) => messages.voteOnReferendum({ signer, id: 1n, option: 'yes' }));
    const to = network.node(1).address;
    await commit(network, 0, ({ address: from }) => messages.send({ from, to, amount: 1_000_000n }));
    await commit(network, network.home(1).validatorKey, ({ address: signer }) =>
      messages.voteOnReferendum({ signer, validator: signer, id: 1n, option: 'yes' }),
    );
    await holder.visit('referendum/1');
    await holder.page.getByText(/^Your validator Node 1 votes yes for you, with 996\.\d+ ACME/).waitFor();
    await holder.picture('inherited-vote');
    await holder.start('Vote no');
    await holder.review();
    await holder.sees(/^Your vote counts with your 996\.\d+ ACME/);
    await holder.send();
    assert.ok((await client.referendum(1))!.tally.no > 990_000_000n);
    await holder.press('Close');
    await region(holder.page, 'All votes').getByText('no', { exact: true }).waitFor();
    await holder.page.getByText(/^You voted no with 996\.\d+ ACME/).waitFor();
    await holder.inspect('referendum');
  },
};

export const LEAVING = {
  async 'the holder redelegates, undelegates and withdraws, on the fees that were kept back'(story: Story) {
    const { holder, network, client, own } = story;
    await holder.start('Your wallet');
    await holder.press('Redelegate', 'All');
    await holder.choose('Node 2');
    await holder.sees(/^Commission 10 %$/);
    await holder.inspect('redelegate');
    await holder.review();
    await holder.sees(/will redelegate 94\d\.\d+ ACME .* leaving 49\.\d+ ACME to unbond/);
    await holder.picture('review-redelegation');
    await holder.send();
    await holder.sees('Node 2');
    await holder.inspect('wallet');
    await holder.undelegateAsShown(network);
    for (const { entries } of await positionsOf(story)) await network.advanceTo(Number(entries[0]!.releaseHeight));
    await holder.dialog.getByRole('button', { name: 'Withdraw' }).nth(1).waitFor();
    assert.doesNotMatch((await holder.dialog.textContent())!, /Unbonding/, 'released tokens are listed once');
    await holder.press('Withdraw', 'Review');
    await holder.sees(/will withdraw \d/);
    await holder.send();
    await holder.visit(`account/${own}`);
    await holder.start(/^Withdraw from/);
    await holder.review();
    await holder.send();
    assert.deepEqual(await positionsOf(story), []);
    assert.ok((await client.balance(own)) > 996_000_000n);
    await holder.press('Pay', 'All');
    await holder.review({ Recipient: addressToBech32(story.second, 'acme') });
    await holder.sees(/^Balance after0 ACME$/);
    assert.equal(await holder.dialog.locator('.notice').count(), 0, 'without delegations, nothing is kept back');
  },
};
