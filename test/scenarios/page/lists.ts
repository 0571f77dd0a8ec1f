/** Every list is paged forwards and backwards while rows arrive. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { parse } from 'csv-parse/sync';
import type { Locator, Page } from 'playwright-core';
import { listBlocks } from '#api/routes/blocks.ts';
import { getSupply } from '#api/routes/holders/accounts.ts';
import { OWN_SERVICE } from '#local-network/setup/relays.ts';
import { addressToBech32, type Message, messages } from '#sdk/client.ts';
import { LIMIT_MS } from '#test/support/command.ts';
import { commit } from './examples.ts';
import { PHONE, type Site } from './site.ts';
import { PARTY, standInForLists } from './stand-in-lists.ts';

/** Small pages need few rows. */
const ROWS = 2;
/** More than a walk passes, with the rows that arrive. */
const TOP_ROWS = 20;
const PAYEE = '8b'.repeat(20);

/** A view, and the name of one of its lists. */
type Subject = readonly [view: string, list: string];

interface ShownPage {
  readonly keys: string[];
  /** The targets of the pager's links, by their text. */
  readonly links: Record<string, string>;
}

/** Opens a URL, and reads the rows and links of a list at one moment. */
function readPage(page: Page, href: string, name: string): Promise<ShownPage> {
  const place = new URLSearchParams(href.split('?')[1]).get(name) ?? '';
  const target = { href, selector: `[data-list="${name}"][data-place="${place}"]:not(:has(> .loading))` };
  // This runs hundreds of times, so it waits within the browser instead of polling it.
  return page.evaluate(
    async ({ href, selector, limitMs }) => {
      const show = (to: string, wanted: string) =>
        new Promise<Element>((resolve, reject) => {
          const timer = setTimeout(() => reject(new Error(`${to} lacks ${wanted}`)), limitMs);
          new MutationObserver((_, observer) => {
            const found = document.querySelector(wanted);
            if (found === null) return;
            observer.disconnect();
            clearTimeout(timer);
            resolve(found);
          }).observe(document.body, { childList: true, subtree: true, attributes: true });
          location.assign(to);
        });
      const list = await show(href, selector);
      const keys = [...list.querySelectorAll<HTMLElement>('[data-key]')].map((row) => row.dataset.key!);
      const links = [...list.querySelectorAll('.pager a')].map((a) => [a.textContent, a.getAttribute('href')]);
      // The next list may have the same name.
      await show('#/nothing', 'main:not(:has([data-list]))');
      return { keys, links: Object.fromEntries(links) };
    },
    { ...target, limitMs: LIMIT_MS },
  );
}

/** Fails unless the rows that the list had when a walk began were found once and in order, from its top on. */
function assertWalk(subject: Subject, walk: readonly ShownPage[], top: readonly string[]): void {
  const found = walk.flatMap(({ keys }) => keys);
  const seen = found.filter((key) => top.includes(key));
  assert.deepEqual(found, [...new Set(found)], `${subject} repeats no row`);
  assert.ok(seen.length > ROWS, `${subject} has several pages`);
  assert.deepEqual(seen, top.slice(0, seen.length), `${subject} skips no row`);
}

export async function testLists(suite: TestContext, { network, open }: Site) {
  const [signer] = network.accounts as [string];
  const validator = network.node(1).address;
  let count = 0;
  /** Commits a new row for each list of the chain. */
  async function addRows(): Promise<void> {
    const number = ++count;
    const policy = { signer, members: network.accounts.slice(0, 2), threshold: 2, delayBlocks: 0n, salt: 100 + number };
    const pay = (from: string) => messages.send({ from, to: PAYEE, amount: BigInt(number) });
    const change = messages.changeParameter({
      signer: messages.REFERENDUM_ADDRESS,
      name: 'message_send_fee',
      value: '1',
    });
    const send = async (message: Message): Promise<void> =>
      assert.equal((await commit(network, 0, () => message, `Order ${number}`)).error, '', message.type);
    await Promise.all(
      [
        pay(signer),
        messages.createGroup(policy),
        messages.service({ signer, id: `L00${number}`, name: 'List', computeUnits: 1n }),
        messages.submitReferendum({ signer, title: 'List', messages: [change], maxDeposit: 1_000_000_000n }),
        messages.voteOnReferendum({ signer, id: 1n, option: number % 2 === 0 ? 'yes' : 'no' }),
      ].map(send),
    );
    await send(messages.propose({ signer, message: pay(messages.groupAddress(policy)) }));
  }
  // The deposit doubles with each open referendum.
  await commit(network, network.status.governance!.owner, ({ address }) =>
    messages.changeParameter({ signer: address, name: 'referendum_deposit', value: '1000000' }),
  );
  await commit(network, 0, () => messages.delegateStake({ signer, validator, amount: 1_000_000n }));
  // Earlier tests have paid for this service. Without an owner, it would leave its list when idle, perhaps during a walk.
  const adoption = await commit(network, network.status.governance!.owner, ({ address }) =>
    messages.service({ signer: address, id: OWN_SERVICE, name: 'Own', computeUnits: 1n }),
  );
  assert.equal(adoption.error, '');
  for (let rows = 0; rows <= ROWS; rows++) await addRows();
  const batch = Array.from({ length: 30 }, () => messages.send({ from: signer, to: PARTY, amount: 1n }));
  await commit(network, 0, () => messages.batch({ signer, messages: batch }));

  await suite.test('every list shows each row once, forwards and backwards, while rows arrive', async (t) => {
    const page = await open(t, '#/nothing');
    const addStandIns = await standInForLists(page, network);
    // The page has already learned that the chain does not use IBC.
    await page.reload();
    const fullBlock = await network.advanceUntil(
      'a block with several pages',
      async () => {
        const { blocks } = await network.client(1).call(listBlocks, {});
        return blocks.find(({ transactions }) => (transactions ?? 0) > ROWS);
      },
      { transfers: 5 },
    );
    const subjects: Subject[] = [
      ['blocks', 'blocks'],
      ['transactions', 'txs'],
      [`block/${fullBlock.height}`, 'txs'],
      [`account/${PAYEE}`, 'txs'],
      [`account/${PAYEE}`, 'vouchers'],
      [`account/${PAYEE}`, 'delegators'],
      [`account/${PAYEE}`, 'transfers'],
      [`account/${PAYEE}`, 'voucher_changes'],
      [`balances/${PAYEE}`, 'voucher_changes'],
      ['ibc', 'transfers'],
      ['ibc', 'limits'],
      [`balances/${PAYEE}`, 'changes'],
      [`balances/${signer}?counterparty=${PAYEE}`, 'changes'],
      ['balances?sort=asc', 'changes'],
      ['groups', 'groups'],
      ['proposals', 'groups'],
      ['referenda', 'referenda'],
      ['referendum/1', 'votes'],
      [`validator/${validator}`, 'referenda'],
      ['services', 'services'],
      ['holders', 'holders'],
      ['network', 'validators'],
      ['staked/validators', 'validators'],
      ...['apps', 'servicers', 'gateways', 'fishermen'].map((role): Subject => [`staked/${role}`, 'actors']),
      ['relays', 'claims'],
      ['relays', 'sessions'],
      ['relays', 'earnings'],
      ['reports', 'cards'],
      ['reports', 'reports'],
      ['node', 'crashes'],
    ];
    const hrefOf = ([view]: Subject, rows: number) => `#/${view}${view.includes('?') ? '&' : '?'}rows=${rows}`;
    const readEach = async (hrefs: readonly (string | undefined)[]) => {
      const pages: (ShownPage | undefined)[] = [];
      for (const [n, href] of hrefs.entries())
        pages.push(href === undefined ? undefined : await readPage(page, href, subjects[n]![1]));
      return pages;
    };
    const readTops = async () => (await readEach(subjects.map((one) => hrefOf(one, TOP_ROWS)))).map((top) => top!.keys);
    const arrive = async (): Promise<void> => {
      await addRows();
      addStandIns();
    };

    // A place is in the URL, so one tab walks all lists side by side, and the same new rows serve all of them.
    const first = await readTops();
    const forwards = (await readEach(subjects.map((one) => hrefOf(one, ROWS)))).map((one) => [one!]);
    await arrive();
    const seconds = forwards.map(([one]) => one!.links.Next);
    for (const [n, href] of seconds.entries()) assert.ok(href, `${subjects[n]} has a second page`);
    for (const [n, one] of (await readEach(seconds)).entries()) if (one) forwards[n]!.push(one);
    const middle = await readTops();
    const backwards = forwards.map((walk) => walk.slice(1));
    await arrive();
    while (backwards.some((walk) => walk[0]!.links.Previous)) {
      const pages = await readEach(backwards.map((walk) => walk[0]!.links.Previous));
      for (const [n, one] of pages.entries()) if (one) backwards[n]!.unshift(one);
    }
    for (const [n, subject] of subjects.entries()) {
      assertWalk(subject, forwards[n]!, first[n]!);
      assertWalk(subject, backwards[n]!, middle[n]!);
    }
  });

  await suite.test('Previous outlasts Back, and Last leads to the oldest row', async (t) => {
    const page = await open(t, `#/balances/${PARTY}`, { viewport: PHONE });
    const link = (name: string) => page.getByRole('link', { name, exact: true });
    await link('Next').click();
    await page.locator('tbody tr:last-child:nth-child(5) a[href^="#/transaction/"]').click();
    await page.getByRole('heading', { name: 'Batch' }).waitFor();
    await page.goBack();
    const oldest = await page.locator('.changes tbody tr').last().getAttribute('data-key');
    await link('Previous').click();
    await link('Last').click();
    await page.locator(`[data-place="last"] tr:nth-child(25)[data-key="${oldest}"]`).waitFor();
  });

  await suite.test('payments are filtered by counterparty and memo, and a double click exports them', async (t) => {
    const page = await open(t, `#/balances/${signer}`, { viewport: PHONE });
    await page.getByLabel('Counterparty').fill(addressToBech32(PAYEE));
    await page.getByLabel('Memo').fill('Order 2');
    await page.keyboard.press('Enter');
    await page.locator('tbody tr:only-child', { hasText: 'Order 2' }).waitFor();
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Export CSV').dblclick()]);
    const [, ...lines] = readFileSync(await download.path(), 'utf8')
      .trimEnd()
      .split('\n');
    assert.deepEqual(
      lines.map((line) => line.split(',').slice(3, 7)),
      [['-2', 'transfer', addressToBech32(PAYEE), '"Order 2"']],
    );
  });

  /** A finger need not take the focus from a field, and a slow click outlasts the list that it began on. */
  const CLICKS: Record<string, (control: Locator) => Promise<void>> = {
    'a quick click': (control) => control.click(),
    'a slow click': (control) => control.click({ delay: 150 }),
    'a tap that leaves the focus': (control) => control.dispatchEvent('click'),
  };
  for (const [name, click] of Object.entries(CLICKS)) {
    await suite.test(`Export and Next use a filter that was only typed, after ${name}`, async (t) => {
      const page = await open(t, `#/balances/${signer}`, { viewport: { ...PHONE, height: 500 } });
      const next = page.getByRole('link', { name: 'Next', exact: true });
      await next.waitFor();
      await page.getByLabel('Memo').fill('Order 2');
      await page.getByLabel('Counterparty').fill(addressToBech32(PAYEE));
      const [download] = await Promise.all([page.waitForEvent('download'), click(page.getByText('Export CSV'))]);
      const rows = parse<{ memo: string }>(readFileSync(await download.path()), { columns: true, bom: true });
      assert.deepEqual(
        rows.map(({ memo }) => memo),
        ['Order 2'],
      );
      await page.locator('tbody tr:only-child', { hasText: 'Order 2' }).waitFor();

      await page.evaluate((view) => location.assign(view), `#/balances/${signer}`);
      await next.waitFor();
      assert.equal(await page.getByText('1 row').count(), 0, 'the count was that of another filter');
      await page.getByLabel('Counterparty').fill(addressToBech32(PARTY));
      await click(next);
      // Nobody has seen the first matches yet, so they come next.
      await page.locator(`[data-place=""] .pager a[href*="${addressToBech32(PARTY)}"]`, { hasText: 'Next' }).waitFor();
      await click(next);
      await page.locator('tbody tr:last-child:nth-child(5)').waitFor();
      assert.equal(await page.getByLabel('Counterparty').inputValue(), addressToBech32(PARTY));
    });
  }

  await suite.test('the export of all accounts adds up to their balances', async (t) => {
    const page = await open(t, '#/balances');
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Export CSV').click()]);
    const rows = parse<{ height: string; amount: string }>(readFileSync(await download.path()), {
      columns: true,
      bom: true,
    });
    const { accounts } = await network.client(1).call(getSupply, { height: Number(rows[0]!.height) });
    assert.equal(String(rows.reduce((sum, { amount }) => sum + BigInt(amount), 0n)), accounts.amount);
  });

  await suite.test('an executed proposal leaves the open ones without a reload', async (t) => {
    const group = messages.groupAddress({
      signer,
      members: network.accounts.slice(0, 2),
      threshold: 2,
      delayBlocks: 0n,
      salt: 101,
    });
    const proposal = { id: 1n, message: messages.send({ from: group, to: PAYEE, amount: 1n }) };
    const page = await open(t, '#/proposals');
    const row = page.locator(`[data-key="${group} 1"]`);
    await row.waitFor();
    await commit(network, 0, () => messages.send({ from: signer, to: group, amount: 1_000n }));
    assert.equal(
      (await commit(network, 1, ({ address }) => messages.approve({ signer: address, proposal }))).error,
      '',
    );
    await row.waitFor({ state: 'detached' });
  });
}
