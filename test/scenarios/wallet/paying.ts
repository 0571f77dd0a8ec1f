import assert from 'node:assert/strict';
import { request } from 'node:http';
import type { Route } from 'playwright-core';
import { sendTestFunds, TEST_FUNDS_UPOKT } from '#api/test-funds.ts';
import { addressToBech32, messages } from '#sdk/client.ts';
import { shortenBech32 } from '#web/text/format.ts';
import type { Story } from './story.ts';

export const BROADCASTS = '**/v1/client/broadcast_tx_*';
const bech32 = (address: string): string => addressToBech32(address, 'acme');

export const PAYING = {
  async "the wallet's code loads on demand, and only from version 6"({ holder, extension, second }: Story) {
    const { page } = holder;
    await holder.visit(`account/${second}`);
    await page.route('**/v1/health', async (route) => {
      const real = await (await route.fetch()).json();
      await route.fulfill({ json: { ...real, protocol_version: 5, diagnostics: false } });
    });
    await page.reload();
    await page.getByText('such as 100acme').waitFor();
    assert.equal(await page.getByRole('button', { name: /wallet|^Pay/ }).count(), 0);
    await page.unrouteAll({ behavior: 'wait' });
    await page.getByRole('button', { name: 'Connect wallet' }).waitFor();
    const loaded = () =>
      page.evaluate(() =>
        performance
          .getEntriesByType('resource')
          .map(({ name }) => name)
          .join(),
      );
    assert.doesNotMatch(await loaded(), /assets\/wallet-/);
    await holder.start('Connect wallet');
    assert.match(await loaded(), /assets\/wallet-/);
    await holder.dialog.getByRole('link', { name: 'MetaMask' }).waitFor();
    await holder.picture('no-wallet');
    await extension.install();
    await page.reload();
  },

  async 'an address appears only after a valid test signature'({ holder, extension, own }: Story) {
    await holder.start('Connect wallet');
    extension.signsOtherBytes = true;
    await holder.press('Connect MetaMask');
    await holder.sees('signed other bytes');
    assert.doesNotMatch(await holder.dialog.innerHTML(), /acme1/);
    await holder.inspect('connect');
    extension.signsOtherBytes = false;
    await holder.press('Connect MetaMask');
    await holder.sees(bech32(own));
  },

  async 'test funds take one click, and no other site gets any'({ holder, network, client, own }: Story) {
    const url = new URL(sendTestFunds.path, network.node(1).rpc_url);
    const rebound = { host: 'site.example', origin: 'http://site.example' };
    for (const foreign of [{}, { origin: rebound.origin }, { origin: 'http://127.0.0.1' }, rebound]) {
      const options = { method: 'POST', headers: { ...foreign, 'content-type': 'application/json' } };
      const status = await new Promise((resolve, reject) => {
        const sent = request(url, options, (response) => resolve(response.resume().statusCode));
        sent.on('error', reject).end(JSON.stringify({ address: own }));
      });
      assert.equal(status, 403);
    }
    await holder.press('Get test funds');
    await holder.sees('1,000 ACME');
    assert.equal(await client.balance(own), TEST_FUNDS_UPOKT);
  },

  async 'mistakes are caught before the wallet is asked'({ holder, extension, second }: Story) {
    const asked = extension.prompts.length;
    await holder.press('Pay');
    const mistakes = {
      Ethereum: `0x${second}`,
      Base58: extension.accounts[1]!.address,
      'another network': addressToBech32(second),
      'the referendum address': bech32(messages.REFERENDUM_ADDRESS),
      shortened: shortenBech32(bech32(second)),
      'The balance is 1,000 ACME, but 5,000.01 ACME are needed': bech32(second),
    };
    for (const [error, Recipient] of Object.entries(mistakes)) {
      await holder.review({ Recipient, Amount: '5,000' });
      await holder.sees(error);
    }
    await holder.inspect('pay');
    await holder.review({ Recipient: 'a1b2'.repeat(10), Amount: '1' });
    await holder.sees('has no checksum');
    assert.ok(await holder.dialog.getByRole('button', { name: 'Sign and send' }).isDisabled());
    await holder.inspect('review');
    await holder.press('Close');
    assert.equal(extension.prompts.length, asked);
  },

  async 'a refused prompt and a wrong signature send nothing'({ holder, extension, client, own, second }: Story) {
    await holder.start('Pay this account');
    await holder.review({ Amount: '1.5', Memo: 'Invoice 7' });
    await holder.sees('998.49 ACME');
    extension.answer = () => false;
    await holder.press('Sign and send');
    await holder.sees('The wallet refused');
    extension.answer = () => true;
    extension.signsOtherBytes = true;
    await holder.press('Sign and send');
    await holder.sees('signed other bytes');
    extension.signsOtherBytes = false;
    await holder.send();
    assert.ok(extension.prompts.at(-1)!.includes(`Pay: 1.5 ACME\nTo: ${bech32(second)}\nAccount: ${bech32(own)}\n`));
    assert.deepEqual(await client.balancesOf([own, second]), [998_490_000n, 1_500_000n]);
  },

  async 'a changed account is tested again, and ends an open prompt'({ holder, extension, own, second }: Story) {
    await holder.press('Pay');
    await holder.review({ Recipient: bech32(second), Amount: '100' });
    extension.answer = async () => {
      extension.answer = () => true;
      await extension.select(1);
      await holder.sees('has changed its account');
      return true;
    };
    await holder.press('Sign and send', 'Connect MetaMask', 'Back');
    await holder.sees(bech32(second));
    await holder.sees(/^1\.5 ACME/);
    assert.match(extension.prompts.at(-1)!, /wallet test/);
    const asked = extension.prompts.length;
    await extension.select(0);
    await holder.press('Connect MetaMask');
    await holder.sees(bech32(own));
    assert.equal(extension.prompts.length, asked, 'an account is tested once');
  },

  async 'reloads before and after the node has a payment pay it once'({ holder, extension, client, second }: Story) {
    const { page } = holder;
    const held: Route[] = [];
    await page.route(BROADCASTS, (route) => void held.push(route));
    await holder.press('Pay');
    await holder.review({ Recipient: bech32(second), Amount: '2' });
    const asked = extension.prompts.length;
    const [first] = await Promise.all([page.waitForRequest(BROADCASTS), holder.press('Sign and send')]);
    const [again] = await Promise.all([page.waitForRequest(BROADCASTS), page.reload()]);
    assert.equal(again.postDataJSON().raw_hex_bytes, first.postDataJSON().raw_hex_bytes);
    await holder.sees('Waiting for a block');
    await holder.inspect('pending');
    assert.equal(await client.balance(second), 1_500_000n);
    // The node gets the request, and the page never gets the response.
    await held.at(-1)!.fetch();
    await page.route(BROADCASTS, (route) => route.continue());
    await page.reload();
    await holder.sees(/^Succeeded$/);
    await holder.inspect('succeeded');
    assert.deepEqual([await client.balance(second), extension.prompts.length], [3_500_000n, asked + 1]);
    await holder.press('Done');
    await holder.sees('996.48 ACME');
  },
};
