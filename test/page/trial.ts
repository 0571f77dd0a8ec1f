import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { parseArgs } from 'node:util';
import type { Browser, BrowserContextOptions, Page, Request } from 'playwright-core';
import { homeLayout } from '../../actors/home-layout.ts';
import { CSV_HEADER } from '../../actors/pocket/api/client/balance-changes-csv.ts';
import { Connection } from '../../actors/pocket/api/client/connection.ts';
import { subscribe } from '../../actors/pocket/api/client/subscribe.ts';
import { type NodeEvent, subscribeEvents } from '../../actors/pocket/api/routes/events.ts';
import { listValidatorChanges } from '../../actors/pocket/api/routes/proofs.ts';
import { loadKey } from '../../actors/pocket/keys/keystore.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import {
  addressToBech32,
  Client,
  type LocalSigner,
  type Message,
  messages,
  signerFromKey,
  signTransaction,
} from '../../sdk/client.ts';
import { potoroo } from '../support/command.ts';
import { LocalNetwork } from '../support/networks/local-network.ts';
import { collectErrors, findCutContent, launchBrowser, skip } from './browser.ts';

/**
 * The scenario `page`: the web page in a real browser, on a local network. With POTOROO_PICTURES=DIRECTORY it saves a
 * screenshot of each view there.
 */

/** A short run has one validator, and tries each screen size in only one colour scheme. */
const { short } = parseArgs({ options: { short: { type: 'boolean', default: false } } }).values;
const screenshots = process.env.POTOROO_PICTURES ?? '';

const axe = readFileSync(new URL('../../../node_modules/axe-core/axe.min.js', import.meta.url), 'utf8');

type OpenOptions = BrowserContextOptions & { readonly tolerated?: RegExp };

let network: LocalNetwork;
let browser: Browser;
let url = '';
/** Two transactions of the fourth account. */
let examples: Record<'succeeded' | 'failed', { readonly hash: string; readonly height: bigint }>;
/** A batch of the same account, and the submission of referendum 1. */
let holderHashes: Record<'batch' | 'referendum', string>;

/** A group of the second account. It has paid GROUP_PAYEE. */
let wallet = '';

const MARKUP = '<img src="x" onerror="document.title=1"><b>bold</b>';
const WEBSITE = `https://a.example/"><b>${'w'.repeat(100)}`;
const PAYEE = '5e'.repeat(20);
const GROUP_PAYEE = '6f'.repeat(20);

describe('the web page', { skip }, () => {
  before(async () => {
    network = new LocalNetwork(join(temporaryDirectory(), 'net'), '--validators', short ? '1' : '4');
    await network.allRunning();
    await network.reaches(3);
    url = `${network.node(1).rpc_url}/`;
    examples = {
      succeeded: await commit(
        3,
        ({ address }) => messages.send({ from: address, to: network.accounts[1]!, amount: 2_500_000n }),
        'Rent',
      ),
      // The account has no stake.
      failed: await commit(3, ({ address }) => messages.unstake({ actorType: 'application', signer: address })),
    };
    [holderHashes, wallet] = await Promise.all([delegateAndVote(), createGroups()]);
    browser = await launchBrowser();
    if (screenshots !== '') mkdirSync(screenshots, { recursive: true });
  });
  after(async () => {
    await browser?.close();
    await network?.end();
  });

  /** Opens the page until the test ends. The test fails if the browser reports an error that is not `tolerated`. */
  async function open(t: TestContext, view = '', { tolerated, ...options }: OpenOptions = {}): Promise<Page> {
    const context = await browser.newContext({ viewport: { width: 1600, height: 1000 }, ...options });
    const page = await context.newPage();
    const errors = collectErrors(page);
    t.after(async () => {
      await context.close();
      assert.deepEqual(
        errors.filter((error) => !tolerated?.test(error)),
        [],
      );
    });
    await page.goto(url + view);
    return page;
  }

  /** Sends a message, and waits for its block. @param key the index of a funded account, or a key file */
  async function commit(key: number | string, build: (signer: LocalSigner) => Message, memo = '') {
    const { seed } = await loadKey(
      typeof key === 'string' ? key : join(network.directory, 'accounts', `${network.accounts[key]}.json`),
    );
    const [client, signer] = [new Client(url), signerFromKey(seed)];
    const signed = await signTransaction(await client.prepare(build(signer), { memo }), signer);
    return client.waitForCommit(await client.broadcast(signed));
  }

  /** Gives the first validator a hostile profile, a delegator and a referendum to vote on. */
  async function delegateAndVote(): Promise<typeof holderHashes> {
    const { home, address: validator } = network.node(1);
    const signer = network.accounts[3]!;
    const succeed = async (key: number | string, message: Message): Promise<string> => {
      const { hash, error } = await commit(key, () => message);
      assert.equal(error, '');
      return hash;
    };
    // The vote must outlast the scenario.
    for (const [name, value] of Object.entries({
      referendum_blocks: '100000',
      message_send_fee_owner: messages.REFERENDUM_ADDRESS,
    }))
      await commit(network.status.governance!.owner, ({ address }) =>
        messages.changeParameter({ signer: address, name, value }),
      );
    const change = messages.changeParameter({
      signer: messages.REFERENDUM_ADDRESS,
      name: 'message_send_fee',
      value: '5000',
    });
    const referendum = await succeed(
      3,
      messages.submitReferendum({ signer, title: MARKUP, messages: [change], maxDeposit: 1_000_000_000n }),
    );
    const pay = (to: string, amount: bigint) => messages.send({ from: signer, to, amount });
    const ofDelegator = [
      pay(validator, 1_000_000n),
      pay(PAYEE, 3_000_000n),
      pay(PAYEE, 250_000n),
      messages.delegateStake({ signer, validator, amount: 700_000_000n }),
      messages.undelegateStake({ signer, validator, amount: 123_000_000n }),
      messages.voteOnReferendum({ signer, id: 1n, option: 'no' }),
    ];
    const batch = await succeed(3, messages.batch({ signer, messages: ofDelegator }));
    const ofValidator = [
      messages.validatorProfile({ signer: validator, name: `${MARKUP}\u200b`, website: WEBSITE, commission: 125 }),
      messages.voteOnReferendum({ signer: validator, validator, id: 1n, option: 'yes' }),
    ];
    await succeed(homeLayout(home).validatorKey, messages.batch({ signer: validator, messages: ofValidator }));
    return { batch, referendum };
  }

  /** Creates a group that pays at once, which it returns, and one whose proposal stays open. */
  async function createGroups(): Promise<string> {
    const signer = network.accounts[1]!;
    const groups = [1, 2].map(async (threshold) => {
      const policy = { signer, members: network.accounts.slice(0, 2), threshold, delayBlocks: 0n };
      const group = messages.groupAddress(policy);
      const funding = Array.from({ length: 15 }, () => messages.send({ from: signer, to: group, amount: 1_000_000n }));
      const message = messages.send({ from: group, to: GROUP_PAYEE, amount: 3_000_000n });
      for (const one of [
        messages.createGroup(policy),
        messages.batch({ signer, messages: funding }),
        messages.propose({ signer, message }),
      ])
        assert.equal((await commit(1, () => one, '=Invoice 7')).error, '');
      return group;
    });
    return (await Promise.all(groups))[0]!;
  }

  const region = (page: Page, name: string) => page.getByRole('region', { name });
  const linkTo = (address: string): string => `a[title="${addressToBech32(address)}"]`;

  async function latest(page: Page): Promise<string> {
    return (await page.locator('.latest .huge').textContent()) ?? '';
  }

  test('the first view shows the latest block, and updates', async (t) => {
    const page = await open(t);
    await page.locator('.latest .huge a').waitFor();
    const before = await latest(page);
    await page.waitForFunction((old) => document.querySelector('.latest .huge')?.textContent !== old, before);
  });

  test('the page names the network, and explains every colour of the block bars', async (t) => {
    const page = await open(t);
    const { network_id: networkId } = network.status;
    await page.getByRole('banner').getByText(networkId).waitFor();
    await page.waitForFunction((title) => document.title === title, `Network · ${networkId} · Potoroo`);
    await page.locator('.block-bars a').nth(2).waitFor();
    const colorsOf = (selector: string) =>
      page.$$eval(selector, (all) =>
        all.map((one) => getComputedStyle(one)).map((style) => `${style.backgroundColor} ${style.opacity}`),
      );
    const legend = new Set(await colorsOf('.block-bars .legend i'));
    assert.equal(legend.size, 3);
    for (const color of await colorsOf('.block-bars a i')) assert.ok(legend.has(color), color);
  });

  test('on a phone the validators come before the charts, and each navigation takes one line', async (t) => {
    const page = await open(t);
    const topsOf = (selector: string) =>
      page.$$eval(selector, (all) => all.map((one) => one.getBoundingClientRect().top));
    const areValidatorsFirst = async () => (await topsOf('.validators'))[0]! < (await topsOf('.figures'))[0]!;
    await page.locator('main:has(.figures) .validators').waitFor();
    assert.equal(await areValidatorsFirst(), false);
    for (const width of [320, 390]) {
      await page.setViewportSize({ width, height: 800 });
      await page.goto(`${url}#/network`);
      await page.locator('.validators').waitFor();
      assert.equal(await areValidatorsFirst(), true);
      await page.goto(`${url}#/parameters`);
      await page.getByRole('heading', { name: 'Parameters' }).waitFor();
      for (const links of ['.bar nav a', '.sections a']) assert.equal(new Set(await topsOf(links)).size, 1, links);
      const edges = await page.$$eval('.bar nav a, .sections [aria-current]', (all) =>
        all.map((one) => one.getBoundingClientRect().right),
      );
      assert.ok(Math.max(...edges) <= width, `the tabs and the current section are visible at ${width} px`);
    }
  });

  test('a transfer from the command line appears without a reload', async (t) => {
    const [from, to] = network.accounts as [string, string];
    const page = await open(t, `#/account/${to}`);
    await page.getByRole('heading', { name: 'Transactions' }).waitFor();
    await network.json('account', 'send', from, to, '1234567', '--wait');
    await page
      .locator('td .received', { hasText: /1.234567/ })
      .first()
      .waitFor();
  });

  test('a crashed actor turns red, then green again', async (t) => {
    const page = await open(t, '#/node');
    const row = page.locator('.actors tbody tr', { hasText: 'utility' });
    await row.and(page.locator('.up')).waitFor();
    // The row is red for a moment only, which polling can miss.
    await row.evaluate((element) => {
      new MutationObserver(() => {
        if (element.classList.contains('down')) document.body.dataset.wasRed = '';
      }).observe(element, { attributeFilter: ['class'] });
    });
    const killed = potoroo('actor', 'kill', 'utility', '--by', 'throw', '--home', network.node(1).home);
    await page.locator('body[data-was-red]').waitFor();
    await row.and(page.locator('.up')).waitFor();
    await row.locator('rect.outage').first().waitFor({ state: 'attached' });
    assert.equal((await killed).code, 0);
    await row.getByRole('link').click();
    await page.getByRole('heading', { name: /utility crashed/ }).waitFor();
  });

  test('a batch shows its messages, and each account its own part and its delegations', async (t) => {
    const page = await open(t, `#/transaction/${holderHashes.batch}`, { locale: 'en-GB' });
    await page.getByRole('heading', { name: 'Batch' }).waitFor();
    const names = await page.locator('.messages strong').allTextContents();
    assert.equal(names.join(), 'Transfer,Transfer,Transfer,Delegation,Undelegation,Referendum vote');
    await page
      .getByRole('link', { name: addressToBech32(PAYEE) })
      .first()
      .click();
    await page.getByText('+3.25 POKT').waitFor();
    await page.goto(`${url}#/account/${network.accounts[3]}`);
    await page.getByText('-4.25 POKT').waitFor();
    const delegation = page.locator('tr', { hasText: /123 POKT.*until block/ });
    await delegation.locator(linkTo(network.node(1).address)).click();
    await page.getByText('1.25 %').waitFor();
    await delegation.locator(linkTo(network.accounts[3]!)).waitFor();
    await page.goto(`${url}#/account/${messages.REFERENDUM_ADDRESS}`);
    await page.getByRole('link', { name: 'Only a referendum' }).click();
    await page.getByRole('link', { name: 'Referendum 1' }).click();
    await page.locator('tr', { hasText: /^No57[67]/ }).waitFor();
    await page.locator('.messages').getByText('message_send_fee').waitFor();
    await page.locator('tr', { hasText: MARKUP }).getByRole('cell', { name: 'yes' }).waitFor();
  });

  test("a group's payment shows its payer, memo and fee, and the lists label their accounts", async (t) => {
    const page = await open(t, `#/account/${GROUP_PAYEE}`, { locale: 'en-GB' });
    const paid = region(page, 'Transactions').locator('tbody tr', { hasText: /Memo =Invoice 7.*group.*\+3 POKT/ });
    await paid.locator(`[data-label="From"] ${linkTo(wallet)}`).waitFor();
    await paid.locator(`[data-label="To"] ${linkTo(GROUP_PAYEE)}`).waitFor();
    const { txs } = await network.query<{ txs: { cost: { total: string } }[] }>(1, '/v1/query/account_txs', {
      address: GROUP_PAYEE,
    });
    const fee = Number(txs[0]!.cost.total) / 1e6;
    assert.equal(await paid.locator('.fee').textContent(), `Fee ${fee} POKT`);
    const change = region(page, 'Balance history').locator('tr', { hasText: /ago.*Transfer.*\+3 POKT3 POKT/ });
    await change.locator('a[href^="#/transaction/"]').click();
    await page.getByText(`Total fee${fee} POKT`).waitFor();
    for (const [name, hasText] of Object.entries({
      Groups: /^grouppoto1.*1 of 2012 POKT/,
      Proposals: /1: Transfer1 of 2with more approvals/,
      'Top holders': /^1poto1.*\d POKT/,
      Parameters: /^acl_owner.*ownerpoto1/,
      Validators: /poto1.*\d %\d+ %/,
    })) {
      await page.getByRole('link', { name, exact: true }).click();
      await page.locator('tr', { hasText }).first().waitFor();
    }
    await network.reaches(26, [1]);
    await page.goto(`${url}#/blocks`);
    await page.getByRole('spinbutton', { name: 'Page' }).fill('2');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'First' }).click();
    await page.getByRole('link', { name: 'Last' }).click();
    await page.waitForURL(/blocks\?page=/);
  });

  test('on a phone, a balance history is filtered, paged and exported', async (t) => {
    const address = addressToBech32(network.accounts[1]!);
    const page = await open(t, `#/balances/${address}?direction=out`, { viewport: { width: 390, height: 800 } });
    const hasRows = (count: number) => page.locator(`tbody tr:last-child:nth-child(${count})`).waitFor();
    await page.getByLabel('Reason').selectOption('Transfer');
    await page.getByLabel('Transaction type').selectOption('Batch');
    await page.getByLabel('Last day').fill('2999-01-01');
    await page.locator('a[href*="2999"]', { hasText: 'Next' }).click();
    await hasRows(5);
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('Export CSV').click()]);
    const [header, ...lines] = readFileSync(await download.path(), 'utf8')
      .trim()
      .split('\n');
    assert.deepEqual([header, lines.length], [CSV_HEADER, 30]);
    for (const line of lines) assert.match(line, new RegExp(`,${address},-1000000,transfer,poto1\\w+,"'=Invoice 7",`));
    await page.getByRole('link', { name: 'Previous' }).click();
    await hasRows(25);
    await page.getByLabel('Last day').fill('2001-01-01');
    await page.getByText('No balance changes.').waitFor();
  });

  test('user-supplied chain data is rendered as text', async (t) => {
    // Nobody calls an application, so the chain takes any text as its URL.
    const stake = { actorType: 'application', amount: 15_000_000_000n, chains: ['0001'], serviceUrl: MARKUP } as const;
    const { hash } = await commit(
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

  test('a transaction shows whether it succeeded, and its time', async (t) => {
    const page = await open(t, '', { locale: 'en-GB', timezoneId: 'Asia/Tokyo' });
    for (const [result, { hash, height }] of Object.entries(examples)) {
      await page.goto(`${url}#/transaction/${hash}`);
      await page.locator('header .result', { hasText: result }).waitFor();
      assert.equal(await page.getByText('The transaction failed.').count(), result === 'failed' ? 1 : 0);
      const shown = await page.locator('main time').getAttribute('datetime');
      const tokyo = new Date(shown!).toLocaleTimeString('en-GB', { timeZone: 'Asia/Tokyo' });
      assert.match((await page.locator('main time').textContent())!, new RegExp(`${tokyo} GMT\\+9`));
      for (const view of [`account/${network.accounts[3]}`, `block/${height}`]) {
        await page.goto(`${url}#/${view}`);
        const row = page.locator('tr', { has: page.locator(`a[title="${hash}"]`) });
        assert.equal(await row.locator('.result').textContent(), result, view);
      }
      assert.equal(await page.locator('.properties time').getAttribute('datetime'), shown, 'the time of its block');
    }
    await page.goto(`${url}#/account/${network.accounts[3]}`);
    await region(page, 'Transactions').getByText('-2.5 POKT').waitFor();
  });

  test('a balance proof is verified in the browser, also after the validator set has changed', async (t) => {
    const page = await open(t, `#/account/${network.accounts[0]}`);
    const context = page.context();
    await page.getByRole('button', { name: 'Verify this balance' }).click();
    await page.getByRole('heading', { name: 'Verified by your browser' }).waitFor();

    const { home, address } = network.node(1);
    const client = new Client(url);
    const { serviceUrl, stakedAmount } = (await client.actor('validator', address))!;
    await commit(0, (signer) => messages.send({ from: signer.address, to: address, amount: 3_000_000_000n }));
    for (const step of [1n, 2n]) {
      const stake = { actorType: 'validator', amount: stakedAmount + step * 1_000_000_000n, serviceUrl } as const;
      const { resultCode, height } = await commit(homeLayout(home).validatorKey, () =>
        messages.editStake({ ...stake, signer: address }),
      );
      assert.equal(resultCode, 0);
      await network.reaches(Number(height) + 1, [1]);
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
  });

  test('an account is found and shown in Bech32, but not with the prefix of another network', async (t) => {
    const [account] = network.accounts as [string];
    const page = await open(t, '', { tolerated: /./ });
    const search = async (text: string): Promise<void> => {
      await page.getByRole('searchbox').fill(text);
      await page.keyboard.press('Enter');
    };
    await search(addressToBech32(account).toUpperCase());
    await page.getByText(addressToBech32(account)).waitFor();
    assert.equal(new URL(page.url()).hash, `#/account/${account}`);
    await search(addressToBech32(account, 'cosmos'));
    await page.getByText('its prefix is cosmos, not poto').waitFor();
  });

  test('everything is reachable by keyboard alone', async (t) => {
    const page = await open(t);
    await page.locator('.state.up').waitFor();
    await page.keyboard.press('Tab');
    assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), 'Skip to content');
    for (const name of ['Potoroo', 'Network', 'Node']) {
      await page.keyboard.press('Tab');
      assert.equal(await page.evaluate(() => document.activeElement?.textContent?.trim()), name);
    }
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Node', exact: true }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type(`0x${network.accounts[0]!.toUpperCase()}`);
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'Account' }).waitFor();
    await page.keyboard.press('/');
    await page.keyboard.type('nothing like it');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').waitFor();
  });

  test('a tab has one connection for its subscriptions, and none while it is hidden', async (t) => {
    const page = await open(t, '#/node');
    await page.locator('.state.up').waitFor();
    const streams = new Set<Request>();
    page.on('request', (request) => request.url().includes(subscribeEvents.path) && streams.add(request));
    page.on('requestfailed', (request) => streams.delete(request));
    page.on('requestfinished', (request) => streams.delete(request));
    const setHidden = (value: boolean) =>
      page.evaluate((value) => {
        Object.defineProperty(document, 'hidden', { value, configurable: true });
        document.dispatchEvent(new Event('visibilitychange'));
      }, value);
    const eventsOf = (request: Request) => new URL(request.url()).searchParams.get('events')!.split(',').sort();
    await setHidden(true);
    await setHidden(false);
    await network.until(
      'one connection for all events',
      () => String([...streams].map(eventsOf)) === 'actor,block,node',
    );
    await setHidden(true);
    await network.until('no connection', () => streams.size === 0);
  });

  test('a page whose live events are refused says why, and polls', async (t) => {
    const page = await open(t, '', { tolerated: /./ });
    const json = { code: 'RPC_BUSY', message: 'Too many subscribers.' };
    await page.route(`**${subscribeEvents.path}*`, (route) => route.fulfill({ status: 503, json }));
    await page.reload();
    await page.getByText(json.message).waitFor();
    await page.getByRole('banner').getByText(network.status.network_id).waitFor();
    await page.locator('.latest .huge a').waitFor();
    const before = await latest(page);
    await page.waitForFunction((old) => document.querySelector('.latest .huge')?.textContent !== old, before);
    await page.unrouteAll();
    await page.locator('.state.up').waitFor();
  });

  test("only the Node view shows the operator's problems", async (t) => {
    const page = await open(t, '#/explore', { tolerated: /./ });
    // A real event is edited, because real dropped transactions would degrade the node for ten minutes.
    const events = subscribe(new Connection(url), { events: ['node'] });
    const event = (await events.next()).value as NodeEvent;
    await events.return();
    const health = { ...event.health, degraded: true, reasons: ['transactions: DROPPED 7 expired'] };
    const body = `event: node\ndata: ${JSON.stringify({ ...event, health })}\n\n`;
    await page.route(`**${subscribeEvents.path}*`, (route) =>
      route.fulfill({ contentType: 'text/event-stream', body }),
    );
    await page.reload();
    const link = page.getByRole('link', { name: '1 problem' });
    await link.waitFor();
    assert.equal(await page.getByText('DROPPED').count(), 0);
    await link.click();
    await page.getByText('In the manual: Troubleshooting › Transactions are not committed').waitFor();
  });

  test('the page waits for a node that restarts', async (t) => {
    const page = await open(t, '', { tolerated: /ERR_|Failed to load/ });
    await page.locator('.latest .huge a').waitFor();
    await network.control('kill', 1);
    await page.getByText('The node is not responding.').waitFor();
    await network.control('start', 1);
    await page.getByText('The node is not responding.').waitFor({ state: 'detached' });
    await page.locator('.state.up').waitFor();
  });

  describe('every view renders in every colour scheme', () => {
    const sizes = { phone: { width: 390, height: 800 }, desktop: { width: 1600, height: 1000 } };
    const variants = Object.entries(sizes).flatMap(([size, viewport]) =>
      (['light', 'dark'] as const).map((colorScheme) => ({ name: `${size} ${colorScheme}`, viewport, colorScheme })),
    );
    for (const { name, ...variant } of short ? variants.slice(1, 3) : variants) {
      test(name, async (t) => {
        const page = await open(t, '', variant);
        await page.locator('.latest .huge a').waitFor();
        const [validator] = network.nodes.map(({ address }) => address);
        const { servicers } = network.status.relays!;
        const views = [
          ...['network', 'node', 'explore', 'blocks', 'block/2', 'block/0'],
          // These repeat the tables of other views.
          ...(short ? [] : ['transactions', 'staked/servicers', 'staked/gateways']),
          ...Object.values(examples).map(({ hash }) => `transaction/${hash}`),
          ...[
            `account/${network.accounts[3]}`,
            `account/${validator}`,
            `account/${servicers[0]!.address}`,
            `balances/${validator}`,
          ],
          ...['staked/validators', 'staked/apps', 'relays', 'supply', 'parameters', 'nothing'],
          ...['services', 'reports', 'broadcasts', 'ibc'],
          ...['groups', 'proposals', 'holders', 'referenda', 'referendum/1', `transaction/${holderHashes.batch}`],
        ];
        for (const view of views) {
          await page.goto(`${url}#/${view}`);
          assert.deepEqual(await findCutContent(page), [], view);
          if (screenshots !== '') {
            const file = `${name} ${view}`.replaceAll(/[ /]/g, '-').slice(0, 60);
            await page.screenshot({ path: join(screenshots, `${file}.png`), fullPage: true });
          }
          assert.deepEqual(await findAccessibilityViolations(page), [], view);
        }
      });
    }
  });

  test("a node that becomes public serves the explorer and its charts, but not the operator's views", async (t) => {
    const earlier = await open(t, '#/node', { tolerated: /ERR_|Failed to load/ });
    await earlier.locator('.actors').waitFor();
    const file = join(network.node(1).home, 'config.json');
    const config = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...config, rpc: { ...config.rpc, diagnostics: false } }));
    await network.control('kill', 1);
    await network.control('start', 1);
    await earlier.getByRole('heading', { name: 'Not available' }).waitFor();
    await earlier.locator('.state.up').waitFor();

    // A request for diagnostics would be refused, and fail the test.
    const page = await open(t, '#/relays', { viewport: { width: 390, height: 800 } });
    await page.locator('.state.up').waitFor();
    assert.deepEqual(await page.locator('.bar nav a').allTextContents(), ['Network', 'Relays', 'Explore']);
    await page.getByRole('link', { name: 'Network' }).click();
    await page.getByRole('link', { name: '7 d' }).click();
    await page.getByRole('img', { name: /^Transactions over the last 7 d: .* highest [1-9]/ }).waitFor();
    assert.deepEqual(await findCutContent(page), []);
    const before = await latest(page);
    await page.waitForFunction((old) => document.querySelector('.latest .huge')?.textContent !== old, before);
  });
});

interface AxeResult {
  readonly violations: readonly { id: string; impact: string; nodes: readonly { html: string }[] }[];
}

/** The serious and critical violations that axe finds. */
async function findAccessibilityViolations(page: Page): Promise<string[]> {
  // Injected through the debugger, because the page's Content Security Policy blocks other scripts. A change of view
  // keeps it.
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe);
  // Describing and transferring the elements that pass would take longer than the checks.
  const run = "axe.run({ resultTypes: ['violations'] }).then(({ violations }) => ({ violations }))";
  const { violations } = (await page.evaluate(run)) as AxeResult;
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
}
