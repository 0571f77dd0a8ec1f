import { readFileSync } from 'node:fs';
import { writeMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { editGenesis, setConfig } from '#test/support/edit-config.ts';
import { ON_DEMAND } from '#test/support/networks/chain-driver.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';

const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

/**
 * Runs the only validator of a genesis that a test has written itself. The home takes the place of a test network's
 * node, and gets its ports and the accounts that drive the chain.
 */
export async function startHome(layout: HomeLayout): Promise<TestNetwork> {
  const template = await TestNetwork.create(temporaryDirectory());
  await template.stop();
  const { accounts, chain_id } = readJson(layout.genesis);
  editGenesis(layout, { ...ON_DEMAND, accounts: [...accounts, ...readJson(template.home(1).genesis).accounts] });
  editGenesis(template.home(1), { chain_id });
  setConfig(layout, readJson(template.home(1).config));
  // A test may have made the key from a seed.
  writeMark(layout.unusedKeyMark, (await readKeyInfo(layout.validatorKey)).address);
  const nodes = [{ ...template.node(1), home: layout.home }];
  const network = await TestNetwork.adopt(template.directory, { ...template.status, network_id: chain_id, nodes });
  try {
    await network.control('start', 1);
    await network.advanceTo(1);
    return network;
  } catch (error) {
    await network.stop();
    throw error;
  }
}
