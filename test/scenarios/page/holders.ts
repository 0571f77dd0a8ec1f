/** What a token holder looks for. The commands that the page shows are run. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Page } from 'playwright-core';
import { getHeight } from '#api/routes/height.ts';
import { getSupply } from '#api/routes/holders/accounts.ts';
import { homeLayout } from '#config/home-layout.ts';
import { Client, messages } from '#sdk/client.ts';
import { potoroo } from '#test/support/command.ts';
import { linkTo, region } from './browser.ts';
import { commit, keyFileOf, MARKUP } from './examples.ts';
import { PHONE, type Site } from './site.ts';

const LOCALE = { locale: 'en-GB' };
/** No other test reads its balance. */
const PAYEE = '7a'.repeat(20);

const property = (page: Page, name: string) => page.locator(`dt:text-matches("^${name}") + dd`);
const pokt = (upokt: bigint) => `${(Number(upokt) / 1e6).toLocaleString('en-GB', { maximumFractionDigits: 6 })} POKT`;

/** Runs a command of the page, with these words for its placeholders. */
async function runShown(page: Page, name: string, placeholders: Record<string, string>): Promise<void> {
  const text = (await property(page, name).locator('.command code').textContent())!;
  assert.match(text, /^potoroo [\w :/.-]+$/);
  const [, ...words] = text.split(' ');
  const { code, stderr } = await potoroo(...words.map((word) => placeholders[word] ?? word));
  assert.equal(code, 0, stderr);
}

export async function testHolders(suite: TestContext, { network, url, open }: Site) {
  const client = new Client(url);
  const { home, address: validator } = network.node(1);
  const [holder, KEY] = [network.accounts[3]!, keyFileOf(network, 3)];

  await suite.test('the first view has the supply, the staked share, open votes and transactions', async (t) => {
    const page = await open(t, '', LOCALE);
    await region(page, 'Totals')
      .filter({
        hasText: /Supply[\d,.]+ POKT.*Treasury[\d,.]+ POKT.*Staked[\d.]+ %.*yield[\d,.]+ %.*Unbonding period\d/,
      })
      .waitFor();
    await region(page, 'Open referenda')
      .getByRole('row', { name: /#1 .*\(about \d+ \w+ \d{4}/ })
      .waitFor();
    await region(page, 'Latest transactions').locator('.fee').first().waitFor();
    await page.setViewportSize(PHONE);
    await page.goto(`${url}#/account/${holder}`);
    await page.locator('.transactions .change').first().waitFor();
    const edges = await page.$$eval('.transactions td.sum:has(.change):has(.fee)', (cells) =>
      cells.map(({ children: [amount, fee] }) =>
        [amount!.getBoundingClientRect().right, fee!.getBoundingClientRect().left].map(Math.round).join(),
      ),
    );
    assert.equal(new Set(edges).size, 1, 'on a phone, amounts and fees keep their sides');
  });

  await suite.test('a holder finds a validator by name, delegates, withdraws, and sees its rewards', async (t) => {
    const page = await open(t, '', LOCALE);
    await page.getByRole('searchbox').fill('<B>Bold');
    await page.keyboard.press('Enter');
    await page.locator('[data-label="Annual yield"]', { hasText: /\d %/ }).waitFor();
    await page.locator(linkTo(validator)).click();
    await runShown(page, 'Delegate', { KEY, AMOUNT: '50pokt' });
    await runShown(page, 'Undelegate', { KEY, AMOUNT: '20pokt' });
    await property(page, 'Validator rewards').getByText('since genesis').waitFor();

    const position = async () => (await client.delegations({ delegator: holder }).next()).value!;
    await network.advanceTo(Number((await position()).entries[0]!.releaseHeight));
    await page.goto(`${url}#/account/${holder}`);
    await page
      .locator('tr', { hasText: 'Delegation' })
      .locator(`.sentence ${linkTo(validator)}`)
      .first()
      .waitFor();
    await runShown(page, 'Withdraw from', { KEY });
    await runShown(page, 'Pay this account', { KEY: keyFileOf(network, 0), AMOUNT: '1pokt' });
    await network.until("the client's figures on the page", async () => {
      const { value, entries } = await position();
      const unbonding = entries.reduce((sum, { amount }) => sum + amount, 0n);
      const total = (await client.balance(holder)) + value + unbonding + (await client.referendum(1))!.deposit;
      // It has delegated 750 POKT, and undelegated 143.
      const expected = [`Total holding${pokt(total)}`, `slashes${pokt(value - 607_000_000n)} since genesis`];
      const shown = (await region(page, 'Holding').textContent())!;
      return expected.every((text) => shown.includes(text));
    });
  });

  await suite.test('a busy validator adds earlier rewards', async (t) => {
    const page = await open(t, '', LOCALE);
    await page.route('**/v1/query/holding', async (route) => {
      const { height } = route.request().postDataJSON();
      const period = height ? { amount: '1000000', after_height: height - 1 } : { amount: '0', after_height: 3 };
      const real = await (await route.fetch()).json();
      await route.fulfill({ json: { ...real, proposer_rewards: { ...period, after_time_ms: 0 } } });
    });
    await page.goto(`${url}#/account/${validator}`);
    await page.getByRole('button', { name: 'Add earlier rewards' }).click();
    await property(page, 'Validator rewards').filter({ hasText: '3 POKT since genesis, up to block' }).waitFor();
    await page.unrouteAll({ behavior: 'wait' });
  });

  await suite.test('a seal stands only under the proved balance, and a false one is an alarm', async (t) => {
    const page = await open(t, `#/account/${PAYEE}`, { ...LOCALE, tolerated: /ERR_CONNECTION_REFUSED/ });
    const verify = () => page.getByRole('button', { name: /^Verify (this balance|again)/ }).click();
    const seal = page.locator('.seal');
    const pay = () => commit(network, 0, ({ address: from }) => messages.send({ from, to: PAYEE, amount: 1_000_000n }));
    await verify();
    await seal.waitFor();
    await pay();
    await page.getByText('The balance above is not verified').waitFor();
    assert.equal(await seal.count(), 0);
    await region(page, 'Transactions').locator('.change').waitFor();
    assert.equal(await page.locator('.transactions .fee').count(), 0, 'a payee pays no fee');

    await page.route('**/v1/query/holding', async (route) => {
      const real = await (await route.fetch()).json();
      await route.fulfill({ json: { ...real, balance: '777000000', total: '777000000' } });
    });
    await pay();
    await region(page, 'Holding').getByText('777').waitFor();
    await verify();
    const hasText = `signed ${pokt(await client.balance(PAYEE))} at block`;
    await page.getByRole('alert').filter({ hasText }).getByText('This node reports a false balance').waitFor();
    assert.equal(await seal.count(), 0);
    await page.unrouteAll({ behavior: 'wait' });

    await page.route('**/v1/query/holding', (route) => route.abort('connectionrefused'));
    await verify();
    await page.getByText('Nothing was checked').waitFor();
  });

  await suite.test("the treasury's address shows the treasury", async (t) => {
    const { height } = await client.call(getHeight);
    const { address, amount } = (await client.call(getSupply, { height })).pools.find(({ name }) => name === 'DAO')!;
    const { stdout } = await potoroo('query', 'balance', address, '--height', `${height}`, '--node', url);
    assert.match(stdout, new RegExp(`^balance +${amount}$`, 'm'));
    const page = await open(t, `#/account/${address}`, LOCALE);
    await region(page, 'Pool')
      .filter({ hasText: /In this pool[1-9]/ })
      .waitFor();
  });

  await suite.test('an ended referendum shows who voted, and what it changed', async (t) => {
    await commit(network, network.status.governance!.owner, ({ address }) =>
      messages.changeParameter({ signer: address, name: 'referendum_blocks', value: '24' }),
    );
    const change = messages.changeParameter({
      signer: messages.REFERENDUM_ADDRESS,
      name: 'message_send_fee',
      value: '7000',
    });
    // The holder's vote alone must reach the quorum, however many validators there are.
    await commit(network, 3, () => messages.delegateStake({ signer: holder, validator, amount: 200_000_000_000n }));
    const terms = { signer: holder, title: '$(id); Lower the fee', messages: [change], maxDeposit: 2_000_000_000n };
    await commit(network, 3, () => messages.submitReferendum(terms), 'For 👩\u200d💻');
    const page = await open(t, '#/referendum/2', LOCALE);
    await page.getByText('For 👩\u200d💻').waitFor();
    await page.getByRole('heading', { level: 1, name: terms.title }).waitFor();
    await page.getByText('The fee for a transfer: 0.01 POKT → 0.007 POKT').waitFor();
    await page.getByRole('heading', { name: /^Vote before \d+ \w+ \d{4}/ }).waitFor();
    await property(page, 'Current value').getByText('0.01 POKT').waitFor();
    await runShown(page, 'Vote for your validator', {
      KEY: homeLayout(home).validatorKey,
      OPTION: 'no',
      ADDRESS: validator,
    });
    await runShown(page, 'Vote yes', { KEY });
    await network.advanceTo(Number((await client.referendum(2))!.executableHeight));
    await runShown(page, 'Execute', { KEY });

    await page.reload();
    await property(page, 'Value before block').getByText('0.01 POKT').waitFor();
    await property(page, 'New value').getByText('0.007 POKT').waitFor();
    const ofValidator = region(page, 'Votes of validators').locator('tr', { hasText: MARKUP });
    await ofValidator.getByRole('cell', { name: 'no', exact: true }).waitFor();
    await region(page, 'All votes').getByRole('row', { name: 'delegator yes' }).locator(linkTo(holder)).waitFor();
    assert.equal(await page.locator('.command').count(), 0);
    await ofValidator.getByRole('link').click();
    for (const name of [/^#2 .* executed no$/, /^#1 .* voting yes$/])
      await region(page, 'Votes').getByRole('row', { name }).waitFor();
  });
}
