import assert from 'node:assert/strict';
import { type LoadedKey, loadKey } from '#keys/keystore.ts';
import type { LocalnetLayout } from '#local-network/files.ts';
import type { Actor } from '#sdk/client/queries/types.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { PREVIOUS_VERSION } from '#test/e2e/releases.ts';
import { ON_DEMAND } from '#test/support/networks/chain-driver.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { cli } from './cli.ts';

/** The blocks of a day, as the relayer counts them. */
export const DAY_BLOCKS = 86_400_000 / ON_DEMAND.block_interval_ms;
const GENESIS = { params: { validator_unstaking_blocks: String(4 * DAY_BLOCKS) } };

/** A running Potoroo network that begins without IBC. All requests go to its last node. */
export class Network {
  readonly layout: LocalnetLayout;
  readonly chain: TestNetwork;
  readonly url: string;
  readonly client: NodeClient;
  /** The name of its token in packets. */
  readonly tokenPath: string;

  private constructor(chain: TestNetwork, tokenPath: string) {
    this.tokenPath = tokenPath;
    this.layout = chain.layout;
    this.chain = chain;
    this.url = chain.nodes.at(-1)!.rpc_url;
    this.client = chain.client(chain.nodes.length);
  }

  /** @param released the `potoroo` script of a release of the previous protocol version, which then runs the nodes */
  static async start(directory: string, validators: number, released?: string): Promise<Network> {
    const older = released && {
      mode: { script: released },
      genesis: { ...GENESIS, protocol_version: PREVIOUS_VERSION },
    };
    // The release cannot name its token.
    const options = older || { genesis: { ...GENESIS, token: 'ACME' } };
    return new Network(await TestNetwork.start(directory, { validators, ...options }), older ? 'upokt' : 'uacme');
  }

  async advance(blocks = 1): Promise<void> {
    await this.chain.advance(blocks, { via: this.chain.nodes.length });
  }

  /** Runs a command that sends a transaction, until that has succeeded in a block. */
  submit(...parameters: string[]): Promise<{ fee: string | number; height: string | number }> {
    return cli(...parameters, '--node', this.url, '--wait');
  }

  validatorKey(number: number): Promise<LoadedKey> {
    return loadKey(this.chain.home(number).validatorKey);
  }

  async validator(number: number): Promise<Actor> {
    const { address } = this.chain.node(number);
    return (await this.client.actor('validator', address)) ?? assert.fail(`${address} is not a validator`);
  }

  /** Gives validator 1 ten times the stake of each other one. */
  async concentrateStake(): Promise<void> {
    const [{ path, address }, { stakedAmount, serviceUrl }] = [await this.validatorKey(1), await this.validator(1)];
    const stake = `${10n * stakedAmount}${this.tokenPath}`;
    await this.submit('account', 'send', this.layout.ownerKey, address, stake, '--allow', 'ADDRESS_OF_VALIDATOR');
    await this.submit('validator', 'edit', path, stake, serviceUrl);
  }

  /** Turns the feature on, and lets the owner recover clients. */
  async activateIbc(): Promise<void> {
    const { owner, address } = this.chain.status.governance!;
    const hasIbc = async (): Promise<boolean> => (await this.client.params()).has('ibc_recovery_address');
    assert.equal(await hasIbc(), false);
    await this.submit('governance', 'feature', owner, 'ibc', 'on', 'next');
    await this.chain.advanceUntil('the feature is on', hasIbc);
    await this.submit('governance', 'change-parameter', owner, 'ibc_recovery_address', address);
  }
}
