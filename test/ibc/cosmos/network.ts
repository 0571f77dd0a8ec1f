import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { homeLayout } from '../../../actors/home-layout.ts';
import { type LoadedKey, loadKey } from '../../../actors/pocket/keys/keystore.ts';
import { type LocalnetLayout, localnetLayout } from '../../../local-network/files.ts';
import type { Localnet } from '../../../local-network/localnet.ts';
import { withLocalnet } from '../../../local-network/open.ts';
import type { Actor } from '../../../sdk/client/queries/types.ts';
import { NodeClient } from '../../../sdk/node/node-client.ts';
import { BIN, until } from '../../support/command.ts';
import { cli, WAIT_LIMIT_MS } from './cli.ts';

/** Validator 1 gets most of the stake and later unstakes. It signs false checkpoints with 2. Validator 3 is honest. */
const VALIDATORS = 3;
/** Unstaking takes two weeks. */
const GENESIS = { vote_weight: 'stake', params: { validator_unstaking_blocks: '2419200' } };

/** A running Potoroo network that begins without IBC. All requests go to its last node. */
export class Network {
  readonly layout: LocalnetLayout;
  readonly localnet: Localnet;
  readonly url: string;
  readonly client: NodeClient;

  constructor(layout: LocalnetLayout, localnet: Localnet) {
    this.layout = layout;
    this.localnet = localnet;
    this.url = localnet.status.nodes.at(-1)!.rpc_url;
    this.client = new NodeClient(this.url, { timeoutMs: WAIT_LIMIT_MS });
  }

  /** Runs a command that sends a transaction, until that has succeeded in a block. */
  submit(...parameters: string[]): Promise<{ fee: string | number; height: string | number }> {
    return cli(...parameters, '--node', this.url, '--wait');
  }

  validatorKey(number: number): Promise<LoadedKey> {
    return loadKey(homeLayout(this.layout.home(number)).validatorKey);
  }

  async validator(number: number): Promise<Actor> {
    const { address } = this.localnet.member(number).node.status;
    return (await this.client.actor('validator', address)) ?? assert.fail(`${address} is not a validator`);
  }

  /** Gives validator 1 ten times the stake of each other one. */
  async concentrateStake(): Promise<void> {
    const [{ path, address }, { stakedAmount, serviceUrl }] = [await this.validatorKey(1), await this.validator(1)];
    const stake = String(10n * stakedAmount);
    await this.submit('account', 'send', this.layout.ownerKey, address, stake);
    await this.submit('validator', 'edit', path, stake, serviceUrl);
  }

  /** Turns the feature on, and lets the owner recover clients. */
  async activateIbc(): Promise<void> {
    const { owner, address } = this.localnet.status.governance!;
    const hasIbc = async (): Promise<boolean> => (await this.client.params()).has('ibc_recovery_address');
    assert.equal(await hasIbc(), false);
    await this.submit('governance', 'feature', owner, 'ibc', 'on', 'next');
    await until('the feature is on', hasIbc, WAIT_LIMIT_MS);
    await this.submit('governance', 'change-parameter', owner, 'ibc_recovery_address', address);
  }
}

/** Creates a network in the directory. `use` starts it, and it is stopped afterwards. */
export function withNetwork(
  directory: string,
  use: (network: Network) => Promise<void>,
  validators = VALIDATORS,
  genesisEntries: object = {},
): Promise<void> {
  const layout = localnetLayout(join(directory, 'potoroo'));
  const genesis = join(directory, 'genesis.json');
  writeFileSync(genesis, JSON.stringify({ ...GENESIS, ...genesisEntries }));
  const options = { validators, databaseUrl: undefined, genesis, relays: false };
  return withLocalnet(layout, options, { script: BIN, note: console.log }, async (localnet) => {
    const network = new Network(layout, localnet);
    await use(network).finally(() => network.client.close());
  });
}
