/** Follows transfers in the explorer. With POTOROO_PICTURES=DIRECTORY, screenshots are saved. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import type { Transfer } from '#api/routes/ibc-transfers.ts';
import { formatPacketId } from '#api/text/transfers.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { collectErrors, findCutContent, launchBrowser, region, skip } from '#test/scenarios/page/browser.ts';
import { DESKTOP, PHONE } from '#test/scenarios/page/site.ts';
import { findAccessibilityViolations } from '#test/scenarios/page/views.ts';
import { step } from '#test/support/step.ts';
import { cli, WAIT_LIMIT_MS } from '../cli.ts';
import { deliver, homebound, type Leg, outbound, SHORT_TIMEOUT_MS, send } from '../leg.ts';
import type { Network } from '../network.ts';
import { advancePast } from '../time.ts';
import type { World } from '../world.ts';
import { withLimit } from './rate-limits.ts';
import { readHistory } from './states.ts';

const screenshots = process.env.POTOROO_PICTURES ?? '';

export async function testPage({ network, pairs }: World): Promise<void> {
  if (skip) return console.log(`The part page is skipped. ${skip}`);
  const { links, cosmos } = pairs[0]!;
  const arriving = outbound(links[1].from(cosmos.user));
  await using browser = await launchBrowser();
  const page = await browser.newPage({ viewport: DESKTOP, locale: 'en-US' });
  page.setDefaultTimeout(WAIT_LIMIT_MS);
  const errors = collectErrors(page);
  await withLimit(network, arriving, async () => {
    await deliver(arriving, 60n);
    const late = await step('the page follows a transfer to its refund', () => followRefund(page, network, arriving));
    await step("the page shows it in the account's history and CSV", () => readAccount(page, network, arriving));
    await step('search finds its packet, its short hash and its voucher', () => searchFor(page, late));
  });
  await deliver(homebound(arriving), 60n);
  assert.deepEqual(errors, []);
}

async function followRefund(page: Page, network: Network, arriving: Leg): Promise<Transfer> {
  const { from, to, sent } = homebound(arriving);
  const key = [from.user.address, '--keys-dir', network.layout.accounts];
  const terms = [
    from.channel,
    to.user.address,
    '40',
    '--denom',
    sent.denom,
    '--timeout',
    `${SHORT_TIMEOUT_MS / 1_000}s`,
  ];
  const { hash, transfer } = await cli<{ hash: string; transfer: Transfer }>(
    ...['ibc', 'transfer', ...key, ...terms, '--wait', '--node', network.url],
  );
  assert.deepEqual([transfer.state, transfer.sent?.hash], ['pending', hash]);
  await send(arriving, 41n);
  const timeoutNs = BigInt(Date.now() + SHORT_TIMEOUT_MS) * NS_PER_MS;
  await Promise.all([from, to].map((end) => advancePast(end, timeoutNs)));

  await page.goto(`${network.url}/#/ibc`);
  await page
    .locator('tr', { hasText: formatPacketId(transfer) })
    .getByText('passed', { exact: true })
    .waitFor();
  await region(page, 'Rate limits')
    .getByRole('row', { name: /uatom.* 40 ibc/ })
    .waitFor();
  await inspect(page, 'ibc');

  await page.goto(`${network.url}/#/transaction/${hash}`);
  await page.locator('header.title').getByText('pending, past its timeout').waitFor();
  await inspect(page, 'pending');
  await arriving.link.relay({ received: 1, acknowledged: 1, timed_out: 1 });
  // Without a reload.
  await page.locator('header.title').getByText('timed out, refunded').waitFor();
  assert.match(await page.locator('.headline').innerText(), /on another chain \(later refunded\)\.$/);
  assert.deepEqual(await page.locator('.timeline li > strong').allTextContents(), ['Sent', 'Timed out', 'Refunded']);
  assert.equal(await page.locator('main .tag.up').count(), 0);
  await inspect(page, 'refunded');

  await page.locator('.timeline li').last().locator('a[href*="transaction"]').click();
  await page.locator('.headline').getByText('relayed').waitFor();
  await region(page, 'IBC transfers').getByText(formatPacketId(transfer)).first().waitFor();
  assert.equal(await page.locator('main .tag.up').count(), 0);
  return transfer;
}

async function readAccount(page: Page, network: Network, { to }: Leg): Promise<void> {
  await page.goto(`${network.url}/#/account/${to.user.address}`);
  const refunded = region(page, 'Transactions').locator('tbody tr').first();
  await refunded.getByText('timed out, refunded').waitFor();
  assert.equal(await refunded.locator('.change').count(), 0);
  await region(page, 'Voucher history').locator('tbody tr').first().getByText('+40').waitFor();
  await inspect(page, 'account');

  const download = page.waitForEvent('download');
  await region(page, 'Voucher history')
    .getByRole('button', { name: /^Export/ })
    .click();
  const lines = readFileSync(await (await download).path(), 'utf8')
    .trim()
    .split('\n');
  assert.deepEqual(
    lines.slice(1).map((line) => line.split(',', 5).slice(3)),
    (await readHistory(network, to.user.address)).map(({ amount, reason }) => [amount, reason]),
  );

  await region(page, 'IBC transfers')
    .getByRole('row', { name: /incoming refused/ })
    .first()
    .getByRole('link')
    .first()
    .click();
  await region(page, 'Incoming').getByText("The amount exceeds the channel's rate limit").waitFor();
  await inspect(page, 'refused');
}

async function searchFor(page: Page, transfer: Transfer): Promise<void> {
  const search = async (text: string): Promise<void> => {
    await page.getByRole('searchbox').fill(text);
    await page.getByRole('searchbox').press('Enter');
  };
  await search(formatPacketId(transfer));
  await region(page, 'Outgoing').getByText('timed out, refunded').waitFor();
  const link = region(page, 'Outgoing').locator('a[href*="transaction"]').first();
  await search(await link.innerText());
  await page.waitForURL(`**/transaction/${transfer.sent!.hash}`);
  await search(transfer.tokens!.denom);
  await region(page, 'IBC vouchers').getByText(transfer.tokens!.path).waitFor();
}

/** The view must fit both screens, and be accessible. */
async function inspect(page: Page, name: string): Promise<void> {
  for (const [size, viewport] of Object.entries({ phone: PHONE, desktop: DESKTOP })) {
    await page.setViewportSize(viewport);
    const cut = await findCutContent(page);
    if (screenshots !== '') await page.screenshot({ path: join(screenshots, `${name}-${size}.png`), fullPage: true });
    assert.deepEqual(cut, [], `${name} on a ${size}`);
  }
  assert.deepEqual(await findAccessibilityViolations(page), [], name);
}
