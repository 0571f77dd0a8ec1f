/** What the explorer shows of transactions, accounts and proofs. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { CSV_HEADER } from '#api/client/balance-changes-csv.ts';
import { listValidatorChanges } from '#api/routes/proofs.ts';
import { homeLayout } from '#config/home-layout.ts';
import { addressToBech32, Client, messages } from '#sdk/client.ts';
import { chooseFromMenu, linkTo, region } from './browser.ts';
import { commit, type Examples, GROUP_PAYEE, MARKUP, PAYEE, WEBSITE } from './examples.ts';
import { PHONE, type Site } from './site.ts';

export async function testExplorer(suite: TestContext, { network, url, open }: Site, examples: Examples) {
  const { results, holderHashes, wallet } = examples;

  await suite.test('a batch shows its messages, and each account its own part and its delegations', async (t) => {
    const page = await open(t, `#/transaction/${holderHashes.batch}`, { locale: 'en-GB' });
    await page.getByRole('heading', { name: 'Batch' }).waitFor();
    const names = await page.locator('.messages strong').allTextContents();
    assert.equal(names.join(), 'Transfer,Transfer,Transfer,Delegation,Undelegation,Referendum vote');
    await page.locator('.headline', { hasText: /paid 4.25 POKT to 2 accounts, delegated 700 POKT/ }).waitFor();
    assert.equal(await region(page, 'Steps').getByRole('listitem').count(), names.length);
    await region(page, 'Steps').locator(linkTo(PAYEE)).first().click();
    await page.getByText('+3.25 POKT').waitFor();
    await page.goto(`${url}#/account/${network.accounts[3]}`);
    await page.getByText('-704.25 POKT').waitFor();
    const delegation = page.locator('tr', { hasText: /123 POKT.*until .*block/ });
    await delegation.locator(linkTo(network.node(1).address)).click();
    await page.getByText('1.25 %').waitFor();
    await delegation.locator(linkTo(network.accounts[3]!)).waitFor();
    await page.goto(`${url}#/account/${messages.REFERENDUM_ADDRESS}`);
    await page.getByRole('link', { name: 'Only a referendum' }).click();
    await page.getByRole('link', { name: /^#1 / }).click();
    await page.locator('.stakes li', { hasText: /No .* % 57[67]/ }).waitFor();
    await page.locator('.messages').getByText('message_send_fee').waitFor();
    await region(page, 'Votes of validators')
      .locator('tr', { hasText: MARKUP })
      .getByRole('cell', { name: 'yes' })
      .waitFor();
  });

  await suite.test("a group's payment shows its payer, memo and fee, and the lists label their accounts", async (t) => {
    const page = await open(t, `#/account/${GROUP_PAYEE}`, { locale: 'en-GB' });
    const paid = region(page, 'Transactions').locator('tbody tr', {
      hasText: /group.*paid.*Memo =Invoice 7.*\+3 POKT/,
    });
    await paid.waitFor();
    const parties = await paid.locator('.sentence a').evaluateAll((links) => links.map((a) => a.getAttribute('title')));
    assert.deepEqual(
      parties,
      [wallet, GROUP_PAYEE, network.accounts[1]!].map((one) => addressToBech32(one)),
    );
    const { txs } = await network.query<{ txs: { cost: { total: string } }[] }>(1, '/v1/query/account_txs', {
      address: GROUP_PAYEE,
    });
    const fee = Number(txs[0]!.cost.total) / 1e6;
    assert.equal(await paid.locator('.fee').count(), 0, 'a payee pays no fee');
    const change = region(page, 'Balance history').locator('tr', { hasText: /ago.*Transfer.*\+3 POKT3 POKT/ });
    await change.locator('a[href^="#/transaction/"]').click();
    await page.getByText(`Total fee${fee} POKT`).waitFor();
    await page.getByRole('link', { name: 'Governance' }).click();
    for (const [name, hasText] of Object.entries({
      Groups: /^grouppoto1.*1 of 2012 POKT/,
      'Group proposals': /1: Transfer1 of 2with more approvals/,
      'Top holders': /^1(?:owner)?poto1.*\d POKT/,
      Validators: /poto1.*\d %[\d,.]+ POKT[\d.]+ %/,
    })) {
      await page.getByRole('link', { name, exact: true }).click();
      await page.locator('tr', { hasText }).first().waitFor();
    }
    await chooseFromMenu(page, 'Parameters');
    await region(page, 'Owners')
      .locator('tr', { hasText: /^acl_owner.*ownerpoto1/ })
      .waitFor();
    await region(page, 'Fees')
      .locator('tr', { hasText: /^message_send_fee.*Owner referenda/ })
      .waitFor();
    await page.locator('tr', { hasText: /^validator_allow_list.*none/ }).waitFor();
  });

  await suite.test('on a phone, a balance history is filtered, paged and exported', async (t) => {
    const address = addressToBech32(network.accounts[1]!);
    const page = await open(t, `#/balances/${address}?direction=out`, { viewport: PHONE });
    const hasRows = (count: number) => page.locator(`tbody tr:last-child:nth-child(${count})`).waitFor();
    await page.getByLabel('Reason').selectOption('Transfer');
    await page.getByLabel('Transaction type').selectOption('Batch');
    await page.getByLabel('Last day').fill('2999-01-01');
    await page.locator('a[href*="2999"]', { hasText: 'Next' }).click();
    await hasRows(5);
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Export CSV').click()]);
    const [header, ...lines] = readFileSync(await download.path(), 'utf8')
      .trimEnd()
      .split('\n');
    assert.deepEqual([header, lines.length], [`\ufeff${CSV_HEADER}`, 30]);
    for (const line of lines) assert.match(line, new RegExp(`,${address},-1000000,transfer,poto1\\w+,"'=Invoice 7",`));
    await page.getByRole('link', { name: 'Previous' }).click();
    await hasRows(25);
    await page.getByLabel('Last day').fill('2001-01-01');
    await page.getByText('No balance changes.').waitFor();
  });

  await suite.test('user-supplied chain data is rendered as text', async (t) => {
    // Nobody calls an application, so the chain takes any text as its URL.
    const stake = { actorType: 'application', amount: 15_000_000_000n, chains: ['0001'], serviceUrl: MARKUP } as const;
    const { hash } = await commit(
      network,
      2,
      ({ address, publicKey }) => messages.stake({ ...stake, signer: address, publicKey }),
      '<b>memo</b>\u200b',
    );
    const page = await open(t);
    const views = [`transaction/${hash}`, `account/${network.accounts[2]}`, 'staked/apps'];
    views.push('network', 'staked/validators', `account/${network.accounts[3]}`, 'referenda', 'referendum/1');
    views.push(`transaction/${holderHashes.referendum}`, `account/${network.node(1).address}`);
    for (const view of views) {
      await page.goto(`${url}#/${view}`);
      await page.getByText(MARKUP).first().waitFor();
      assert.equal(await page.locator('main img, main b').count(), 0, view);
    }
    await page.getByText(WEBSITE).waitFor();
    await page.getByText(`${MARKUP}\\u{200b}`).first().waitFor();
    assert.equal(await page.locator('main a:not([href^="#"])').count(), 0, 'the website is no link');
    await page.goto(`${url}#/transaction/${hash}`);
    await page.locator('dd').getByText('<b>memo</b>\\u{200b}').waitFor();
    await page.goto(`${url}#/balances/${network.accounts[2]}`);
    await page.locator('td').getByText('<b>memo</b>\\u{200b}').first().waitFor();
  });

  await suite.test('a transaction shows whether it succeeded, and its time', async (t) => {
    const page = await open(t, '', { locale: 'en-GB', timezoneId: 'Asia/Tokyo' });
    for (const [result, { hash, height }] of Object.entries(results)) {
      await page.goto(`${url}#/transaction/${hash}`);
      await page.locator('header .result', { hasText: result }).waitFor();
      assert.equal(await page.getByText('paid only the fee').count(), result === 'failed' ? 1 : 0);
      const shown = await page.locator('main time').getAttribute('datetime');
      const tokyo = new Date(shown!).toLocaleTimeString('en-GB', { timeZone: 'Asia/Tokyo' });
      assert.match((await page.locator('main time').textContent())!, new RegExp(`${tokyo} GMT\\+9`));
      for (const view of [`account/${network.accounts[3]}`, `block/${height}`]) {
        await page.goto(`${url}#/${view}`);
        const row = page.locator('.transactions tr', { has: page.locator(`a[title="${hash}"]`) });
        await row.waitFor();
        assert.deepEqual(await row.locator('.result').allTextContents(), result === 'failed' ? [result] : [], view);
      }
      assert.equal(await page.locator('.properties time').getAttribute('datetime'), shown, 'the time of its block');
    }
    await page.goto(`${url}#/account/${network.accounts[3]}`);
    await region(page, 'Transactions').getByText('-2.5 POKT').waitFor();
  });

  await suite.test(
    'a balance proof is verified in the browser, also after the validator set has changed',
    async (t) => {
      const page = await open(t, `#/account/${network.accounts[0]}`);
      const context = page.context();
      await page.getByRole('button', { name: 'Verify this balance' }).click();
      await page.getByRole('heading', { name: 'Verified by your browser' }).waitFor();

      const { home, address } = network.node(1);
      const client = new Client(url);
      const { serviceUrl, stakedAmount } = (await client.actor('validator', address))!;
      await commit(network, 0, (signer) =>
        messages.send({ from: signer.address, to: address, amount: 3_000_000_000n }),
      );
      for (const step of [1n, 2n]) {
        const stake = { actorType: 'validator', amount: stakedAmount + step * 1_000_000_000n, serviceUrl } as const;
        const { resultCode, height } = await commit(network, homeLayout(home).validatorKey, () =>
          messages.editStake({ ...stake, signer: address }),
        );
        assert.equal(resultCode, 0);
        await network.advanceTo(Number(height) + 1);
      }
      // The second proof is verified against the stored header, through both changes.
      const changes = context.waitForEvent('request', (request) => request.url().includes(listValidatorChanges.path));
      await page.getByRole('button', { name: 'Verify again' }).click();
      await changes;
      await page.getByRole('heading', { name: 'Verified by your browser' }).waitFor();

      // If the node withholds the changes since genesis, the user supplies a block hash.
      await page.evaluate(() => localStorage.clear());
      await context.route(`**${listValidatorChanges.path}*`, async (route) =>
        route.fulfill({ json: { ...(await (await route.fetch()).json()), changes: [] } }),
      );
      await page.getByRole('button', { name: 'Verify again' }).click();
      const height = BigInt((await page.locator('.proof label').textContent())!.replaceAll(/\D/g, ''));
      await page.locator('.proof input').fill((await client.block({ height })).blockHash);
      await page.getByRole('button', { name: 'Trust this block' }).click();
      await page.getByRole('heading', { name: 'Verified by your browser' }).waitFor();
    },
  );
}
