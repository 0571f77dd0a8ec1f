/** The views that need several validators, and broadcasts through the tree. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { homeLayout } from '../../actors/home-layout.ts';
import type { TreeBroadcasts } from '../../actors/pocket/api/routes/diagnostics.ts';
import type { JoinedBroadcast } from '../../cli/commands/debug/join.ts';
import { messages } from '../../sdk/client.ts';
import { findCutContent, linkTo } from './browser.ts';
import { commit } from './examples.ts';
import { PHONE, type Site, waitForHeight } from './site.ts';

export async function testValidators(suite: TestContext, { network, url, open }: Site) {
  await network.json('account', 'send', ...network.accounts.slice(0, 2), '123456789012', '--wait');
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
    assert.equal(await page.locator('.tree .own title').textContent(), network.node(1).address);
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
    await page.locator('.sections[aria-busy="false"]').waitFor();
    assert.equal(
      (await page.locator('.bar nav a, .sections a').allTextContents()).join(),
      'Explore,Network,Node,Broadcasts,Overview,Blocks,Transactions,Balance changes,Top holders,Validators,Supply,Parameters',
    );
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

  await suite.test('no view clips its content at 390 px', async () => {
    const views = ['network', 'node', 'broadcasts', 'explore', 'block/2', 'staked/validators', 'supply', 'parameters'];
    for (const view of [...views, 'ibc', `account/${network.accounts[1]}`]) {
      await show(view);
      assert.deepEqual(await findCutContent(page), [], view);
    }
    await page.locator('td .received', { hasText: '123,456.789012' }).first().waitFor();
  });
}
