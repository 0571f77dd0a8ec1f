import assert from 'node:assert/strict';
import { listValidatorPerformance } from '#api/routes/holders/explorer.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import { createMnemonic, messages, signerFromMnemonic } from '#sdk/client.ts';
import { region } from '../page/browser.ts';
import { commit } from '../page/examples.ts';
import type { Story } from './story.ts';

export const EXPLORING = {
  async "a validator's old link leads with its figures"({ holder, network, client }: Story) {
    const { page } = holder;
    const { address } = network.node(1);
    await network.until('a yield', async () => {
      const { validators } = await client.call(listValidatorPerformance);
      return validators.some((one) => one.address === address && one.annual_yield! > 0);
    });
    await holder.visit(`account/${address}`);
    await page.getByRole('heading', { level: 1, name: 'Node 1' }).waitFor();
    const hasText = /Voting power5[\d.]+ %.*Commission10 %.*Uptime100 %.*Annual yield[1-9][\d,.]* %/;
    await region(page, 'Key figures').filter({ hasText }).waitFor();
    await region(page, 'Balance history').getByText('Validator reward').first().waitFor();
    await holder.inspect('validator');
    assert.equal(await page.getByText(/Leads from|No transactions/).count(), 0);
  },

  async "a founder's stake counts among the top holders, and leads to its validator"({ holder, network }: Story) {
    const { page } = holder;
    const [founder, key] = [network.accounts[2]!, signerFromMnemonic(createMnemonic())];
    // It has the most tokens, but not one of the hundred largest balances.
    await commit(network, 1, ({ address: from }) => messages.send({ from, to: founder, amount: 5_000_000_000n }));
    const stake = { actorType: 'validator', amount: 15_000_000_000n, serviceUrl: '127.0.0.1:1' } as const;
    const profile = { validator: key.address, name: 'Acme Labs', website: 'https://acme.example', commission: 500 };
    for (const message of [
      messages.stake({ ...stake, signer: founder, output: founder, publicKey: key.publicKey }),
      messages.validatorProfile({ ...profile, signer: founder }),
    ])
      assert.equal((await commit(network, 2, () => message)).error, '');
    await holder.visit('holders');
    const first = page.locator('tbody tr').first().filter({ hasText: '15,000 ACME' });
    await first.waitFor();
    await holder.inspect('holders');
    await first.getByRole('link').click();
    const link = region(page, 'Own validators').getByRole('link');
    await link.waitFor();
    await holder.inspect('founder');
    await link.click();
    await page.getByText('Leads from height').waitFor();
    await holder.inspect('new-validator');
  },

  async 'no view says POKT'({ holder, client, own }: Story) {
    const sent = await collect(client.history(own));
    for (const view of [
      ...['explore', 'network', 'node', 'broadcasts', 'relays', 'blocks', 'block/0', `block/${sent[0]!.height}`],
      ...['transactions', 'balances', `balances/${own}`, 'staked/validators', 'staked/apps', 'search?name=node'],
      ...['referenda', 'groups', 'proposals', 'services', 'reports', 'ibc', 'supply', 'parameters'],
      ...sent.map(({ hash }) => `transaction/${hash}`),
    ]) {
      await holder.visit(view);
      await holder.checkView(view);
    }
  },
};
