/** The views that need several validators, and broadcasts through the tree. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { ACTOR_ROUTES } from '#api/routes/actors.ts';
import type { TreeBroadcasts } from '#api/routes/diagnostics.ts';
import type { JoinedBroadcast } from '#cli/commands/debug/join.ts';
import { homeLayout } from '#config/home-layout.ts';
import { addressToBech32, messages } from '#sdk/client.ts';
import { findCutContent, linkTo, region } from './browser.ts';
import { commit } from './examples.ts';
import { PHONE, type Site, waitForHeight } from './site.ts';

export async function testValidators(suite: TestContext, { network, url, open }: Site) {
  await network.json('account', 'send', ...network.accounts.slice(0, 2), '123456789012upokt', '--wait');
  await network.reaches(await network.advanceTo(12));
  const page = await open(suite, '', { viewport: PHONE, locale: 'en-US' });
  const show = (view: string) => page.goto(`${url}#/${view}`);

  await suite.test('the page shows exactly the missed blocks that the chain counts for a validator', async () => {
    await show('network');
    await waitForHeight(page, await network.advance());
    await page.locator('.validators tbody tr').nth(3).waitFor();
    const { height, rows } = await page.evaluate(() => ({
      height: Number(document.querySelector('.latest .huge')!.textContent),
      rows: [...document.querySelectorAll('.validators tbody tr')].map((row) => ({
        missed: row.querySelector('.missed')!.getAttribute('d')!.split('M').length - 1,
        signed: row.querySelector('.signed-share')!.textContent,
      })),
    }));
    const counted = [0, 0, 0, 0];
    const first = Math.max(1, height - 59);
    const tallies = [];
    await network.advanceTo(height + 1);
    for (let block = first; block <= height; block++) {
      const request = { height: block + 1, sort: 'asc' };
      const { validators } = await network.query<{ validators: { missed_blocks: number }[] }>(
        1,
        '/v1/query/validators',
        request,
      );
      for (const [i, { missed_blocks }] of validators.entries()) if (missed_blocks > 0) counted[i]!++;
      const due = block + 1 - first;
      tallies.push(counted.map((missed) => ({ missed, signed: `${(((due - missed) / due) * 100).toFixed(0)} %` })));
    }
    // The signers of the page's latest block are final only if the next block was committed while the node answered.
    assert.deepEqual(rows, isDeepStrictEqual(rows, tallies.at(-1)) ? tallies.at(-1) : tallies.at(-2));
  });

  await suite.test('the Broadcasts view draws the tree, marks a repair, and explains direct sending', async () => {
    await show('broadcasts');
    await page.locator('.tree svg a').nth(3).waitFor();
    const own = page.locator('.tree .own title', { hasText: `Node 1 ${addressToBech32(network.node(1).address)}` });
    await own.waitFor({ state: 'attached' });
    assert.deepEqual(await findCutContent(page), []);

    // A repair needs a fault at one exact moment, so a real response is edited instead.
    const real = await network.query<TreeBroadcasts>(1, '/v1/node/broadcasts');
    const repaired = { ...real.broadcasts.at(-1), source: 'neighbour', from: network.node(2).address };
    let json: object = { ...real, broadcasts: [repaired] };
    await page.route('**/v1/node/broadcasts', (route) => route.fulfill({ json }));
    // The view is refreshed with each block.
    await network.advance();
    await page.locator('.tree path.repair').waitFor({ state: 'attached' });
    json = { ...real, mode: 'auto', broadcasts: [], tree: null };
    await network.advance();
    await page.getByText('Messages go directly').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
  });

  await suite.test('`debug` lists the broadcasts of a node, and joins those of all nodes', async () => {
    const { broadcasts } = (await network.json('debug', 'broadcasts', '--node', '2')) as TreeBroadcasts;
    const { id, author } = broadcasts.at(-1)!;
    const joined = (await network.json('debug', 'broadcast', '--id', id)) as JoinedBroadcast;
    assert.deepEqual(joined.nodes.map(({ node }) => node).sort(), [1, 2, 3, 4]);
    assert.equal(joined.nodes.find(({ parent }) => parent === null)?.address, author);
  });

  await suite.test('a chain without relays, IBC, groups and referenda has no tabs for them', async () => {
    await show('explore');
    await page.locator('.tabs[aria-busy="false"]').waitFor();
    await page.locator('.menu summary').click();
    await page.getByRole('link', { name: 'Broadcasts' }).waitFor();
    assert.equal(
      (await page.locator('.tabs').getByRole('link').allTextContents()).join(),
      'Overview,Validators,Transactions,Blocks,Top holders,Network,Supply,Balance changes,Parameters,Node,Broadcasts',
    );
    await page.getByRole('link', { name: 'Parameters' }).click();
    await page.getByText('message_send_fee').waitFor();
    assert.equal(await page.getByText(/^(?:message_claim_fee|session_grace)$/).count(), 0);
    await page.getByRole('button', { name: /^Show \d+ more/ }).click();
    await page.getByText('message_claim_fee').waitFor();
  });

  await suite.test('a search lists every validator that has taken a name', async () => {
    const twins = [network.node(2), network.node(3)];
    for (const { home, address } of twins) {
      await commit(network, 0, (signer) => messages.send({ from: signer.address, to: address, amount: 1_000_000n }));
      await commit(network, homeLayout(home).validatorKey, () =>
        messages.validatorProfile({ signer: address, name: 'Acme Staking', commission: 0 }),
      );
    }
    await show('search?name=acme');
    for (const { address } of twins) await page.locator(linkTo(address)).waitFor();
    await page.getByText('2 validators with').waitFor();
  });

  await suite.test('validators are ranked by power and sorted by a column, and delegators by value', async () => {
    const [first, second] = [network.node(3).address, network.node(2).address];
    const delegate = (account: number, validator: string, amount: bigint) =>
      commit(network, account, ({ address: signer }) => messages.delegateStake({ signer, validator, amount }));
    // The node lists delegators by address, so the larger address delegates more.
    const [small, large] = network.accounts.slice(0, 2).sort() as [string, string];
    await delegate(network.accounts.indexOf(small), first, 1_000_000_000n);
    await delegate(network.accounts.indexOf(large), first, 90_000_000_000n);
    await delegate(2, second, 5_000_000_000n);
    await network.advanceUntil('the delegations to count', async () => {
      const { total_stake, staked_amount } = await network
        .client(1)
        .call(ACTOR_ROUTES.validator.get, { address: second });
      return total_stake !== staked_amount;
    });
    await show('staked/validators');
    const row = (number: number, address: string) =>
      page.locator(`tbody tr:nth-child(${number}):has(${linkTo(address)})`);
    await row(1, first).getByText('can halt the chain').waitFor();
    await row(2, second).waitFor();
    assert.equal(
      await page
        .locator('td')
        .getByText(/can halt the chain|top third/)
        .count(),
      1,
    );
    await page.getByRole('link', { name: 'Stake', exact: true }).click();
    await page.locator('[aria-sort="descending"]').getByText('Stake').click();
    await row(4, first).getByRole('button', { name: 'Delegate' }).click();
    await page.getByRole('dialog').waitFor();
    await page.keyboard.press('Escape');
    await row(4, first).getByRole('link').click();
    await region(page, 'Last blocks')
      .getByText(/^Signed \d+ %/)
      .waitFor();
    await region(page, 'Delegators')
      .locator(`tbody tr:first-child ${linkTo(large)}`)
      .waitFor();
  });

  await suite.test('a paused validator keeps its name, and its pause is on record afterwards', async () => {
    const { home, address } = network.node(2);
    const { validatorKey } = homeLayout(home);
    const fields = { actorType: 'validator', signer: address } as const;
    const paused = await commit(network, validatorKey, () => messages.pause(fields));
    await show('transactions');
    // Labels and summaries would follow only after 15 seconds.
    await page.reload();
    await page
      .locator(`.sentence .named:has(${linkTo(address)})`, { hasText: /Acme Staking\s*paused/ })
      .first()
      .waitFor();
    await show('staked/validators');
    const row = page.locator(`tbody tr:has(${linkTo(address)})`);
    await row.filter({ hasText: /paused since.*none now/ }).waitFor();
    assert.equal(await row.getByRole('button', { name: 'Delegate' }).count(), 0);

    await network.advance(Number((await network.client(1).params()).get('validator_minimum_pause_blocks')));
    const unpaused = await commit(network, validatorKey, () => messages.unpause(fields));
    assert.equal(unpaused.error, '');
    await show(`validator/${address}`);
    await page.reload();
    const hasText = new RegExp(
      `paused in block ${paused.height}, by its operator.*unpaused in block ${unpaused.height}`,
    );
    await region(page, 'Key figures').filter({ hasText }).waitFor();
  });

  await suite.test('no view clips its content at 390 px', async () => {
    const views = ['network', 'node', 'broadcasts', 'explore', 'block/2', 'staked/validators', 'supply', 'parameters'];
    for (const view of [...views, 'ibc', `account/${network.accounts[1]}`]) {
      await show(view);
      assert.deepEqual(await findCutContent(page), [], view);
    }
    await page.locator('td .received', { hasText: '123,456.789012' }).first().waitFor();
  });
}
