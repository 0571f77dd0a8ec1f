/**
 * `npm run test:e2e -- wallet`
 *
 * Holders with MetaMask's signer use the page in Chromium, in English and in German, at the width of a phone, on a
 * network with its own token.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { Client, createMnemonic } from '#sdk/client.ts';
import { potorooJson } from '#test/support/command.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { launchBrowser, skip } from '../page/browser.ts';
import { PHONE, siteOf } from '../page/site.ts';
import { EXPLORING } from './exploring.ts';
import { Extension } from './extension.ts';
import { leaveInGerman, stakeInGerman } from './german.ts';
import { Holder } from './holder.ts';
import { PAYING } from './paying.ts';
import { RECONSIDERING } from './reconsidering.ts';
import { REDRAFTING } from './redrafting.ts';
import { LEAVING, STAKING } from './staking.ts';
import type { Story } from './story.ts';
import { WAITING } from './waiting.ts';

const directory = temporaryDirectory();
const mnemonic = createMnemonic();

async function recover(index: number): Promise<{ address: string; path: string }> {
  const words = join(directory, 'words');
  writeFileSync(words, mnemonic, { mode: 0o600 });
  const options = [
    '--index',
    `${index}`,
    '--mnemonic-file',
    words,
    '--unencrypted',
    '--keys-dir',
    join(directory, 'keys'),
  ];
  const { address, path } = await potorooJson('keys', 'recover', '--solana', ...options);
  return { address: String(address), path: String(path) };
}

async function play(story: Story, steps: Record<string, (story: Story) => Promise<void>>): Promise<void> {
  for (const [name, step] of Object.entries(steps)) {
    console.log(name);
    await step(story).catch(async (error: unknown) => {
      console.log(await story.holder.page.locator('body').textContent());
      throw error;
    });
  }
}

test('a wallet in the browser', { skip }, async (t) => {
  const [{ address: own, path: ownKey }, { address: second }] = [await recover(0), await recover(1)];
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
    const client = new Client(network.node(1).rpc_url);
    const storyIn = async (locale: string): Promise<Story> => {
      // Some steps cut the page off from its node.
      const options = { viewport: PHONE, locale, tolerated: /ERR_CONNECTION_REFUSED/ };
      const page = await siteOf(browser, network).open(suite, '', options);
      return {
        network,
        client,
        holder: new Holder(page),
        extension: new Extension(page, mnemonic),
        own,
        second,
        ownKey,
      };
    };
    const english = await storyIn('en-GB');
    await play(english, PAYING);
    const german = await storyIn('de-DE');
    await Promise.all([play(english, STAKING), play(german, { 'a holder in German stakes': stakeInGerman })]);
    // The blocks that unbonding takes would end the referendum, so both have voted by now.
    await Promise.all([play(english, LEAVING), play(german, { 'a holder in German leaves': leaveInGerman })]);
    await play(english, EXPLORING);
    await play(english, RECONSIDERING);
    await play(english, REDRAFTING);
    await play(english, WAITING);
  });
});
