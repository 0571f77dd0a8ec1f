/**
 * `npm run test:e2e -- wallet`
 *
 * A holder with MetaMask's signer uses the page in Chromium, at the width of a phone, on a network with its own token.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { Client, createMnemonic } from '../../sdk/client.ts';
import { launchBrowser, skip } from '../page/browser.ts';
import { PHONE, siteOf } from '../page/site.ts';
import { potorooJson } from '../support/command.ts';
import { TestNetwork } from '../support/networks/test-network.ts';
import { EXPLORING } from './exploring.ts';
import { Extension } from './extension.ts';
import { Holder } from './holder.ts';
import { PAYING } from './paying.ts';
import { STAKING } from './staking.ts';

const directory = temporaryDirectory();
const mnemonic = createMnemonic();

async function recover(index: number): Promise<string> {
  const words = join(directory, 'words');
  writeFileSync(words, mnemonic);
  const options = [
    '--index',
    `${index}`,
    '--mnemonic-file',
    words,
    '--unencrypted',
    '--keys-dir',
    join(directory, 'keys'),
  ];
  return String((await potorooJson('keys', 'recover', '--solana', ...options)).address);
}

test('a wallet in the browser', { skip }, async (t) => {
  const [own, second] = [await recover(0), await recover(1)];
  const browser = await launchBrowser();
  t.after(() => browser.close());
  const network = await TestNetwork.start(join(directory, 'net'), {
    validators: 2,
    genesis: { token: 'ACME', address_prefix: 'acme', params: { treasury_reward_ppm: '100' } },
    // Even so, no other site gets test funds.
    config: { rpc: { cors_origins: ['*'] } },
  });
  t.after(() => network.stop());

  await t.test('the story of a holder', async (suite) => {
    const page = await siteOf(browser, network).open(suite, '', { viewport: PHONE, locale: 'en-GB' });
    const [client, extension] = [new Client(network.node(1).rpc_url), new Extension(page, mnemonic)];
    const story = { network, client, holder: new Holder(page), extension, own, second };
    for (const [name, step] of Object.entries({ ...PAYING, ...STAKING, ...EXPLORING })) {
      console.log(name);
      await step(story).catch(async (error: unknown) => {
        console.log(await page.locator('body').textContent());
        throw error;
      });
    }
  });
});
