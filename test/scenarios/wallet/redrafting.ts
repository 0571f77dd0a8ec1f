/** The chain changes under an open review: once before the wallet's prompt, and once during it. */

import assert from 'node:assert/strict';
import { addressToBech32, type Message, messages } from '#sdk/client.ts';
import type { Intent } from '#web/wallet/intent.ts';
import { commit } from '../page/examples.ts';
import type { Story } from './story.ts';

const TOKEN = 1_000_000n;

/** Changes the chain, and returns what a review must then say. */
type Change = () => Promise<RegExp>;

interface Case {
  /** Leads from the wallet's panel to the review. */
  readonly open: Change;
  readonly beforePrompt: Change;
  readonly duringPrompt: Change;
}

/** A delegation is worth a little more after rewards, or a few millionths less after rounding. */
const about = (lead: string, tokens: number) =>
  new RegExp(`${lead} (${tokens}(\\.\\d+)?|${tokens - 1}\\.9999\\d+) ACME`);

/** What the holder's key does without the page. Amounts are in whole tokens. */
function actionsOf({ network, client, own, ownKey }: Story) {
  const validator = network.node(1).address;
  const send = async (key: number | string, message: Message) =>
    assert.equal((await commit(network, key, () => message)).error, '');
  const position = async () => (await client.delegations({ delegator: own, validator }).next()).value!;
  return {
    position,
    topUp: (tokens: bigint) => send(0, messages.send({ from: network.accounts[0]!, to: own, amount: tokens * TOKEN })),
    spend: (tokens: bigint) =>
      send(ownKey, messages.send({ from: own, to: network.accounts[0]!, amount: tokens * TOKEN })),
    delegate: (tokens: bigint) =>
      send(ownKey, messages.delegateStake({ signer: own, validator, amount: tokens * TOKEN })),
    undelegate: (tokens: bigint) =>
      send(ownKey, messages.undelegateStake({ signer: own, validator, amount: tokens * TOKEN })),
    release: async () => network.advanceTo(Number((await position()).entries.at(-1)!.releaseHeight)),
  };
}

/** This does not compile if a form has no case. Each begins with the delegation that the last one has left. */
function casesOf(story: Story): Record<Intent['kind'], Case> {
  const { holder, client, own, second } = story;
  const { topUp, spend, delegate, undelegate, release } = actionsOf(story);
  const then =
    (text: RegExp, ...steps: (() => Promise<unknown>)[]) =>
    async () => {
      for (const step of steps) await step();
      return text;
    };
  /** "All" keeps less than a token back. */
  const all = (verb: string, step: () => Promise<unknown>) => async () => {
    await step();
    const tokens = (await client.balance(own)) / TOKEN;
    return new RegExp(`will ${verb} (${tokens}|${tokens - 1n})(\\.\\d+)? ACME`);
  };
  const start = (name: string) => () =>
    holder.dialog.locator('.position', { hasText: 'Node 1' }).getByRole('button', { name }).click();
  const review = (Amount?: string) => () => holder.review(Amount === undefined ? {} : { Amount });
  return {
    pay: {
      open: all('pay', async () => {
        await holder.press('Pay', 'All');
        await holder.review({ Recipient: addressToBech32(second, 'acme') });
      }),
      beforePrompt: all('pay', () => spend(200n)),
      duringPrompt: all('pay', () => topUp(100n)),
    },
    delegate: {
      open: all('delegate', async () => {
        await holder.press('Delegate', 'All');
        await holder.choose('Node 2');
        await holder.review();
      }),
      beforePrompt: all('delegate', () => topUp(50n)),
      duringPrompt: all('delegate', () => spend(50n)),
    },
    vote: {
      open: then(
        about('counts with your', 400),
        () => delegate(400n),
        () => holder.visit('referendum/2'),
        () => holder.start('Vote no'),
        review(),
      ),
      beforePrompt: then(about('counts with your', 100), () => undelegate(300n)),
      duringPrompt: then(about('counts with your', 10), () => undelegate(90n)),
    },
    withdraw: {
      open: then(about('will withdraw', 390), release, start('Withdraw'), review()),
      beforePrompt: then(about('will withdraw', 391), () => undelegate(1n), release),
      duringPrompt: then(about('will withdraw', 392), () => undelegate(1n), release),
    },
    redelegate: {
      open: then(
        /will redelegate 9\.\d+ ACME/,
        () => delegate(2n),
        start('Redelegate'),
        () => holder.press('All'),
        () => holder.choose('Node 2'),
        review(),
      ),
      beforePrompt: then(/will redelegate 104\.\d+ ACME/, () => delegate(100n)),
      duringPrompt: then(/will redelegate 9\.\d+ ACME/, () => undelegate(100n)),
    },
    undelegate: {
      open: then(about('will undelegate all', 10), () => topUp(500n), start('Undelegate'), review('10')),
      beforePrompt: then(/will undelegate 10 ACME/, () => delegate(500n)),
      duringPrompt: then(about('will undelegate all', 10), () => undelegate(500n)),
    },
  };
}

async function signAndReadAgain({ holder }: Story, expected: () => RegExp): Promise<void> {
  await holder.press('Sign and send');
  await holder.sees(/Read the review again|^Succeeded$/);
  assert.match((await holder.dialog.innerText()).replace(/\s+/g, ' '), expected());
  await holder.seesUncovered('Nothing was sent. Read the review again');
}

export const REDRAFTING = {
  async 'every form is drafted again from what was typed, before and after the prompt'(story: Story) {
    const { holder, extension } = story;
    await holder.start('Your wallet');
    for (const [kind, { open, beforePrompt, duringPrompt }] of Object.entries(casesOf(story))) {
      await holder.sees(await open());
      await holder.sees('Balance after');
      const asked = extension.prompts.length;
      let expected = await beforePrompt();
      await signAndReadAgain(story, () => expected);
      assert.equal(extension.prompts.length, asked, kind);
      await holder.picture(`redrafted-${kind}`);
      extension.answer = async () => {
        expected = await duringPrompt();
        return true;
      };
      await signAndReadAgain(story, () => expected);
      assert.equal(extension.prompts.length, asked + 1, kind);
      extension.answer = () => true;
      await holder.press('Back', 'Back');
    }
  },

  async "a review that another tab's transaction has covered returns with the latest figures"(story: Story) {
    const { holder, extension } = story;
    const { topUp, position } = actionsOf(story);
    await topUp(500n);
    await holder.press('Undelegate');
    await holder.review({ Amount: '10' });
    await holder.sees(about('will undelegate all', 10));

    const other = await holder.openTab();
    await extension.installIn(other.page);
    await other.page.reload();
    await other.start('Your wallet');
    await other.press('Delegate');
    await other.choose('Node 1');
    await other.review({ Amount: '500' });
    await other.press('Sign and send');
    await other.sees(/^Succeeded$/);
    await other.page.close();

    await holder.press('Sign and send', 'Continue to undelegate');
    await holder.sees('Balance after');
    assert.match(await holder.dialog.locator('pre').innerText(), /^Undelegate: 10 ACME$/m);
    // Rewards alone are no reason to read again.
    await story.network.advance(3);
    await holder.send();
    assert.equal(Math.round(Number((await position()).value) / Number(TOKEN)), 500);
  },

  async 'a field that changes while the review loads is not reviewed as it was'({ holder, second }: Story) {
    const edit = () => holder.dialog.getByRole('textbox', { name: 'Amount' }).fill('2');
    await holder.page.route('**/dry_run', (route) => edit().then(() => route.continue()), { times: 1 });
    await holder.press('Pay');
    await holder.review({ Recipient: addressToBech32(second, 'acme'), Amount: '1' });
    await holder.sees(/will pay 1 ACME|You changed the form/);
    assert.equal(await holder.dialog.getByText('will pay').count(), 0);
    await holder.press('Review');
    await holder.sees('will pay 2 ACME');
    await holder.press('Back', 'Back');
  },
};
