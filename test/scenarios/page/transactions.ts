/** What transactions did: their sentences and balance changes, and rewards that are folded by day. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { Client, messages } from '#sdk/client.ts';
import { findCutContent, linkTo, region } from './browser.ts';
import { commit, type Examples } from './examples.ts';
import { PHONE, type Site } from './site.ts';
import { findAccessibilityViolations } from './views.ts';

const ON_PHONE = { locale: 'en-GB', viewport: PHONE };

export async function testTransactions(suite: TestContext, { network, url, open }: Site, { results }: Examples) {
  const client = new Client(url);
  const validator = network.node(1).address;

  await suite.test('undelegating all and withdrawing show their amounts, on their pages and in lists', async (t) => {
    const signer = network.accounts[2]!;
    await commit(network, 2, () => messages.delegateStake({ signer, validator, amount: 4_321_000_000n }));
    const left = await commit(network, 2, () => messages.undelegateStake({ signer, validator, amount: 'all' }));
    const [entry] = (await client.delegations({ delegator: signer }).next()).value!.entries;
    await network.advanceTo(Number(entry!.releaseHeight));
    const page = await open(t, `#/account/${validator}`, ON_PHONE);
    const released = region(page, 'Delegators').locator(`tr:has(${linkTo(signer)})`);
    assert.doesNotMatch((await released.textContent())!, /until/, 'released tokens are listed once');
    const paid = await commit(network, 2, () => messages.withdrawStake({ signer, validator }));
    const amount = `${(Number(entry!.amount) / 1e6).toLocaleString('en-GB', { maximumFractionDigits: 6 })} POKT`;

    await page.goto(`${url}#/transaction/${paid.hash}`);
    await page.locator('.headline', { hasText: `withdrew ${amount} from` }).waitFor();
    await region(page, 'Balance changes').getByText(`+${amount}`).waitFor();
    assert.equal(await page.getByText('Nonce').isVisible(), false);
    await page.locator('summary', { hasText: 'Signature' }).click();
    await page.getByText('Nonce').waitFor();
    assert.deepEqual([await findCutContent(page), await findAccessibilityViolations(page)], [[], []]);
    await page.goto(`${url}#/transaction/${left.hash}`);
    await page.locator('.headline', { hasText: `undelegated all ${amount} from` }).waitFor();

    let requests = 0;
    page.on('request', (request) => (requests += Number(request.url().endsWith('/v1/query/tx'))));
    for (const view of ['transactions', `block/${paid.height}`, `account/${signer}`]) {
      await page.goto(`${url}#/${view}`);
      const row = page.locator('.transactions tr', { hasText: `withdrew ${amount} from` });
      for (const party of [signer, validator]) await row.locator(linkTo(party)).waitFor();
    }
    await region(page, 'Transactions').getByText(`+${amount}`).waitFor();
    await region(page, 'Transactions').getByText(`undelegated all ${amount}`).waitFor();
    assert.equal(requests, 0, 'a list needs no request for a row');
  });

  await suite.test('a failed transaction moved only its fee', async (t) => {
    const page = await open(t, `#/transaction/${results.failed.hash}`, ON_PHONE);
    await page.getByText(/failed to unstake the application, and paid only the fee of 0\.01 POKT/).waitFor();
    assert.match((await region(page, 'Balance changes').locator('tbody').textContent())!, /^poto1\S+Fee -0\.01 POKT$/);
  });

  await suite.test("a validator's rewards are one row for each day, which leads to all of them", async (t) => {
    const page = await open(t, `#/balances/${validator}?direction=in`, ON_PHONE);
    const day = page.locator('tr', { hasText: 'Validator rewards' }).first();
    const count = Number.parseInt((await day.locator('.folded a').textContent())!, 10);
    assert.equal(await page.getByRole('cell', { name: 'Validator reward', exact: true }).count(), 0);
    await day.locator('.folded a').click();
    await page
      .locator('td.reason', { hasText: /^Validator reward $/ })
      .first()
      .waitFor();
    assert.equal(await page.locator('tbody tr').count(), Math.min(count, 25));
  });
}
