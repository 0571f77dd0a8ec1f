import assert from 'node:assert/strict';
import type { Route } from 'playwright-core';
import { addressToBech32, messages } from '#sdk/client.ts';
import { region } from '../page/browser.ts';
import { commit } from '../page/examples.ts';
import { BROADCASTS } from './paying.ts';
import type { Story } from './story.ts';

/** The holder has almost 1,000 tokens. Each of these fits into that, but no two of them. */
const [PAYMENT, SPENT] = [900_000_000n, 800_000_000n];

/** Pays from the holder's account, without the page. */
async function spend({ network, ownKey }: Story, amount: bigint): Promise<void> {
  const to = network.accounts[0]!;
  assert.equal((await commit(network, ownKey, ({ address: from }) => messages.send({ from, to, amount }))).error, '');
}

async function topUp({ network, own: to }: Story, amount: bigint): Promise<void> {
  await commit(network, 0, ({ address: from }) => messages.send({ from, to, amount }));
}

async function reviewPayment({ holder, second }: Story, amount: bigint): Promise<void> {
  await holder.press('Pay');
  assert.equal(await holder.page.locator(':focus').getAttribute('name'), 'to');
  await holder.review({ Recipient: addressToBech32(second, 'acme'), Amount: `${amount}uacme` });
  await holder.sees('Balance after');
}

/** Signs, and returns the first broadcast, which has not reached the node. Later ones pass. */
async function signAndHold({ holder }: Story): Promise<Route> {
  const { promise: held, resolve: hold } = Promise.withResolvers<Route>();
  await holder.page.route(BROADCASTS, hold, { times: 1 });
  await holder.press('Sign and send');
  return held;
}

export const RECONSIDERING = {
  async 'the review is repeated before the prompt, and its error is in view'(story: Story) {
    const { holder, extension } = story;
    const asked = extension.prompts.length;
    await holder.page.setViewportSize({ width: 390, height: 664 });
    await holder.start('Your wallet');
    await reviewPayment(story, PAYMENT);
    await spend(story, SPENT);
    await holder.press('Sign and send');
    await holder.seesUncovered(/^Nothing was sent, because this would fail/);
    await holder.picture('would-fail');
    assert.equal(extension.prompts.length, asked);
    await topUp(story, SPENT + 1_000_000n);
  },

  async 'an outage says that nothing was sent, and its error clears'({ holder }: Story) {
    await holder.page.route('**/v1/**', (route) => route.abort('connectionrefused'));
    await holder.press('Sign and send');
    await holder.seesUncovered('Nothing was sent, because the node does not respond.');
    await holder.page.unroute('**/v1/**');
    await holder.sees('The node responds again');
  },

  async 'the review is repeated after the prompt'(story: Story) {
    const { holder, extension } = story;
    extension.answer = () => spend(story, 2_000_000n).then(() => true);
    await holder.press('Sign and send');
    await holder.seesUncovered('Your balance has fallen. Nothing was sent.');
    extension.answer = () => true;
  },

  async 'no tab sends a refused payment again, also after a top-up'(story: Story) {
    const { holder, network, client, second } = story;
    const before = await client.balance(second);
    const broadcast = await signAndHold(story);
    await spend(story, SPENT);
    await broadcast.continue();
    await holder.sees('The node refused it');
    await holder.inspect('refused');
    await topUp(story, SPENT);
    // A new tab would send the outbox at once, and a waiting one after five blocks.
    const other = await holder.openTab();
    await other.sees('The node refused it');
    await network.advance(6);
    assert.equal(await client.balance(second), before);

    await other.press('Forget this transaction');
    await holder.sees('Closed in another tab');
    await holder.press('Done', 'Disconnect');
    await other.page.getByRole('button', { name: 'Connect wallet' }).waitFor({ state: 'attached' });
    await other.page.close();
    await holder.press('Connect MetaMask');
  },

  async 'an earlier result does not take the place of a delegation'(story: Story) {
    const { holder, client } = story;
    await reviewPayment(story, 1_000_000n);
    const broadcast = await signAndHold(story);
    const { address } = (await client.actors('validator')).find(({ name }) => name === 'Acme Labs')!;
    await holder.visit(`validator/${address}`);
    await broadcast.continue();
    await holder.start('Delegate');
    await holder.sees('Before you delegate: your earlier transaction');
    await holder.sees(/^Succeeded$/);
    await holder.picture('earlier');
    await holder.press('Continue to delegate');
    await holder.review({ Amount: '5' });
    await holder.sees('Balance after');
  },

  async 'a pause is a new warning, and shows wherever its validator does'({ holder, network, client }: Story) {
    const { address } = (await client.actors('validator')).find(({ name }) => name === 'Acme Labs')!;
    await commit(network, 2, (signer) => messages.pause({ actorType: 'validator', address, signer: signer.address }));
    await holder.press('Sign and send');
    await holder.seesUncovered('There is a new warning');
    await holder.sees('is paused, so it earns nothing');
    await holder.picture('new-warning');
    await holder.dialog.getByRole('checkbox').check();
    await holder.send();
    await holder.sees('This delegation earns nothing while its validator is paused');
    await holder.picture('paused-position');
    await holder.press('Close');
    await region(holder.page, 'Key figures')
      .filter({ hasText: /was paused in block.*Annual yieldnone now/ })
      .waitFor();
    await holder.picture('paused-validator');
  },

  async 'a vote needs delegated tokens'({ holder, network, client, ownKey, own }: Story) {
    const terms = { title: 'A poll', messages: [], maxDeposit: 2_000_000_000n };
    await commit(network, 0, ({ address: signer }) => messages.submitReferendum({ ...terms, signer }));
    await holder.visit('referendum/2');
    await holder.start('Vote yes');
    await holder.review();
    await holder.sees('Your vote counts with your 5 ACME of delegations');
    const { validator } = (await client.delegations({ delegator: own }).next()).value!;
    await commit(network, ownKey, () => messages.undelegateStake({ signer: own, validator, amount: 'all' }));
    await holder.press('Sign and send');
    await holder.seesUncovered('count for nothing');
    await holder.picture('empty-vote');
    const { hash } = await commit(network, ownKey, () =>
      messages.voteOnReferendum({ signer: own, id: 2n, option: 'yes' }),
    );
    await holder.visit(`transaction/${hash}`);
    await holder.page.getByText('This vote added nothing to the tally').waitFor();
  },
};
