/** Labels in states that the other parts do not reach. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Page, Route } from 'playwright-core';
import { getReferendum } from '#api/routes/governance/referenda.ts';
import { getRelayStatus } from '#api/routes/relays/relay-status.ts';
import { sendTestFunds } from '#api/test-funds.ts';
import { toHex } from '#chain/encoding/hex.ts';
import {
  Client,
  createMnemonic,
  type Message,
  messages,
  type SignedTransaction,
  signerFromKey,
  signTransaction,
} from '#sdk/client.ts';
import { Extension } from '../wallet/extension.ts';
import { Holder } from '../wallet/holder.ts';
import { commit } from './examples.ts';
import type { Site } from './site.ts';

/** No other part has this locale, so none shares the storage that the wallet writes. */
const OWN_STORAGE = { locale: 'en-NZ' };

export async function testLabels(suite: TestContext, { network, open }: Site) {
  const client = new Client(network.node(1).rpc_url);
  const key = signerFromKey(new Uint8Array(32).fill(77));
  const signer = key.address;
  await commit(network, 0, ({ address }) => messages.send({ from: address, to: signer, amount: 100_000_000n }));
  const sign = async (message: Message, validForBlocks?: number) =>
    signTransaction(
      await client.prepare(message, { validForBlocks, allow: ['VOTE_WITHOUT_STAKE', 'TX_REFUSED'] }),
      key,
    );

  async function succeed(message: Message): Promise<SignedTransaction> {
    const signed = await sign(message);
    assert.equal((await client.waitForCommit(await client.broadcast(signed))).error, '', message.type);
    return signed;
  }

  /** Opens the wallet as if it had sent this transaction before a reload. */
  async function resume(page: Page, { hash, bytes }: SignedTransaction): Promise<Holder> {
    const stored = { hash, bytes: toHex(bytes), firstHeight: 1 };
    const entry = [`potoroo sends ${await client.networkId()}`, JSON.stringify(stored)];
    await page.evaluate(([name, value]) => localStorage.setItem(name!, value!), entry);
    await page.reload();
    return new Holder(page);
  }

  await suite.test('a vote is green only if it had stake', async (t) => {
    const validator = network.node(1).address;
    const vote = messages.voteOnReferendum({ signer, id: 1n, option: 'yes' });
    await succeed(messages.delegateStake({ signer, validator, amount: 5_000_000n }));
    const counted = await succeed(vote);
    await succeed(messages.undelegateStake({ signer, validator, amount: 'all' }));
    const empty = await succeed(vote);

    const page = await open(t, `#/transaction/${counted.hash}`, OWN_STORAGE);
    await page.locator('.result.up', { hasText: 'succeeded' }).waitFor();
    const holder = await resume(page, counted);
    await holder.sees(/^Succeeded$/);
    await holder.press('Done');

    await holder.visit(`account/${signer}`);
    const row = page.locator(`[data-list="txs"] [data-key="${empty.hash}"]`);
    await row.waitFor();
    assert.equal(await row.locator('.up').count(), 0);
    await holder.visit(`transaction/${empty.hash}`);
    await page.getByText('This vote added nothing to the tally').waitFor();
    assert.deepEqual(await page.locator('.tag.result:not(.up)').allTextContents(), ['no stake']);
    await resume(page, empty);
    await holder.sees('The vote had no stake. Its fee was charged.');
    assert.equal(await holder.dialog.locator('.notice.up').count(), 0);
    await holder.press('Done');
  });

  await suite.test("an expired transaction is explained in a holder's words", async (t) => {
    const late = await sign(messages.send({ from: signer, to: network.accounts[0]!, amount: 1_500_000n }), 2);
    await network.advance(4);
    const holder = await resume(await open(t, '#/supply', OWN_STORAGE), late);
    await holder.sees('It was never executed, and cost no fee. It is safe to sign it again.');
    const text = await holder.dialog.innerText();
    assert.match(text, /1\.5\sPOKT/);
    assert.doesNotMatch(text, /TX_EXPIRED|uPOKT/i);
    await holder.press('Done');
  });

  await suite.test('"Get test funds" shows that it is under way', async (t) => {
    const page = await open(t, '#/supply', OWN_STORAGE);
    await new Extension(page, createMnemonic()).install();
    await page.reload();
    const held = Promise.withResolvers<Route>();
    await page.route(`**${sendTestFunds.path}`, held.resolve);
    const holder = new Holder(page);
    await holder.start('Connect wallet');
    await holder.press('Connect MetaMask', 'Get test funds');
    await holder.dialog.getByRole('button', { name: 'Getting test funds…', disabled: true }).waitFor();
    await (await held.promise).continue();
    await holder.sees('1,000 POKT');
    await holder.dialog.getByRole('button', { name: 'Get test funds', disabled: false }).waitFor();
  });

  await suite.test('lost relays do not count as paid', async (t) => {
    const page = await open(t, '#/nothing');
    const earnings = { settled: { relays: 786, claimed: '0', paid: '0', lost: 36 }, sessions: [] };
    const servicer = { state: 'ready', pid: null, traffic: null, problems: [], readiness: null, earnings };
    const json = { ...(await network.client(1).call(getRelayStatus)), servicer };
    await page.route(`**${getRelayStatus.path}`, (route) => route.fulfill({ json }));
    await new Holder(page).visit('relays');
    await page.getByText('Relays paid: 750, lost: 36.').waitFor();
  });

  await suite.test('an ended referendum announces no deadline', async (t) => {
    const page = await open(t, '#/nothing');
    const ended = { status: 'rejected', validator_end_height: 2, end_height: 3, closed_height: 4 };
    const json = { ...(await network.client(1).call(getReferendum, { id: 1 })), ...ended };
    await page.route(`**${getReferendum.path}`, (route) => route.fulfill({ json }));
    await new Holder(page).visit('referendum/1');
    await page.getByText('Deadline for delegators').waitFor();
    const text = await page.locator('main').innerText();
    assert.match(text, /Deadline for validators\s+block 2\s+Deadline for delegators\s+block 3$/m);
    assert.doesNotMatch(text, /Vote before|Voting ends/);
  });
}
