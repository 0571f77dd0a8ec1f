import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type CosmosPeer, startCosmosPeer } from '#actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { listKeys } from '#keys/keystore.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { allEnded } from '../support/all-ended.ts';
import { cli } from './cli.ts';
import { Link, type Party } from './link.ts';
import { Network } from './network.ts';
import { buildProgram } from './programs.ts';
import { cosmosUser, potorooUser } from './users.ts';

/** The lowest gas price of the chain with ibc-go 11. */
export const GAS_PRICE = '0.05stake';
/** By the major version of ibc-go. Like Potoroo, the chain with version 11 makes blocks only for transactions. */
const CHAIN_FLAGS = {
  11: ['--idle', '--block', '100ms', '--min-gas-price', GAS_PRICE],
  10: [],
};

type Version = keyof typeof CHAIN_FLAGS;

/** One Cosmos chain and its connection to Potoroo. Each has its own Potoroo user, so both can be tested at once. */
export interface Pair {
  readonly name: string;
  readonly peer: CosmosPeer;
  readonly potoroo: Party;
  readonly cosmos: Party;
  /** Potoroo opened the first, and the Cosmos chain the second. */
  readonly links: readonly [Link, Link];
}

export interface World extends ScenarioContext {
  readonly network: Network;
  /** The first has ibc-go 11. */
  readonly pairs: readonly Pair[];
  /** The relayer's key on Cosmos chains, and its address. */
  readonly keyFile: string;
  readonly relayerAddress: string;
  /** The channels on Potoroo whose client expired too early. A packet may be left in them. */
  readonly abandoned: Set<string>;
  /** As Link.open, in a new directory. The link is closed at the end. */
  openLink(a: Party, b: Party, trustingPeriod?: string): Promise<Link>;
}

/** Starts a Potoroo network, and a linked Cosmos chain for each version of ibc-go. */
export async function startWorld(
  scenario: ScenarioContext,
  validators: number,
  versions: readonly Version[],
  released?: string,
): Promise<World> {
  const { directory, defer } = scenario;
  const keyFile = join(directory, 'cosmos-relayer.json');
  const key = await cli<{ cosmos_address: string }>('ibc', 'key', 'create', keyFile, '--unencrypted');
  const network = await step('start Potoroo without IBC', () =>
    Network.start(join(directory, 'potoroo'), validators, released),
  );
  defer(() => network.chain.stop());
  if (validators > 1) await network.concentrateStake();
  await step('turn IBC on by governance', () => network.activateIbc());
  const { keys } = await listKeys(network.layout.accounts);
  let links = 0;

  const openLink: World['openLink'] = async (a, b, trustingPeriod) => {
    const name = `link-${links++}-${a.user.chain}-${b.user.chain}`;
    const link = await Link.open(join(directory, name), a, b, { trustingPeriod });
    defer(() => link.close());
    return link;
  };

  async function connect(version: Version, index: number): Promise<Pair> {
    const program = buildProgram(`chain${version}`);
    // The ID's last number is the revision of the chain's heights.
    const peer = await startCosmosPeer(program, `peer-${version}`, [key.cosmos_address], CHAIN_FLAGS[version]);
    defer(peer.stop);
    const name = `ibc-go ${peer.release}`;
    assert.match(peer.release, new RegExp(`^v?${version}\\b`));
    const potoroo = {
      user: potorooUser(network, keys[index]!),
      endpoint: [network.url, '--key-file', network.layout.ownerKey],
    };
    const cosmos = { user: cosmosUser(peer), endpoint: [peer.url, '--key-file', keyFile, '--gas-price', GAS_PRICE] };
    const first = await step(`${name}: Potoroo opens a channel`, () => openLink(potoroo, cosmos));
    const second = await step(`${name}: the Cosmos chain opens a channel`, () => openLink(cosmos, potoroo));
    return { name, peer, potoroo, cosmos, links: [first, second] };
  }

  return {
    ...scenario,
    network,
    pairs: await allEnded(versions.map(connect)),
    keyFile,
    relayerAddress: key.cosmos_address,
    abandoned: new Set(),
    openLink,
  };
}

/** Runs a step with each version of ibc-go at the same time. */
export async function stepWithEach({ pairs }: World, title: string, run: (pair: Pair) => Promise<void>): Promise<void> {
  await allEnded(pairs.map((pair) => step(`${pair.name}: ${title}`, () => run(pair))));
}
