import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type CosmosPeer, startCosmosPeer } from '../../../actors/pocket/ibc-relayer/testing/cosmos-peer.ts';
import { listKeys } from '../../../actors/pocket/keys/keystore.ts';
import { step } from '../../support/step.ts';
import { cli } from './cli.ts';
import { Link, type Party } from './link.ts';
import { type Network, withNetwork } from './network.ts';
import { buildProgram } from './programs.ts';
import { cosmosUser, potorooUser } from './users.ts';

/** The major versions of ibc-go. */
const VERSIONS = [8, 10] as const;

/** One Cosmos chain and its connection to Potoroo. Each has its own Potoroo user, so both can be tested at once. */
export interface Pair {
  readonly name: string;
  readonly potoroo: Party;
  readonly cosmos: Party;
  /** Potoroo opened the first, and the Cosmos chain the second. */
  readonly links: readonly [Link, Link];
}

export interface World {
  readonly network: Network;
  readonly pairs: readonly Pair[];
  /** As Link.open. The link is closed at the end. */
  openLink(a: Party, b: Party, trustingPeriod?: string): Promise<Link>;
}

/** Like Promise.all, but it lets all of them end before it rejects. */
export async function allEnded<T>(work: readonly Promise<T>[]): Promise<T[]> {
  const results = await Promise.allSettled(work);
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
  if (errors.length > 1) throw new AggregateError(errors);
  return Promise.all(work);
}

/** Runs a Potoroo network, and a linked Cosmos chain for each version of ibc-go, while `use` runs. */
export async function withWorld(directory: string, use: (world: World) => Promise<void>): Promise<void> {
  const programs = VERSIONS.map((version) => buildProgram(`chain${version}`));
  const keyFile = join(directory, 'cosmos-relayer.json');
  const key = await cli<{ cosmos_address: string }>('ibc', 'key', 'create', keyFile, '--unencrypted');
  const peers: CosmosPeer[] = [];
  const links: Promise<Link>[] = [];

  const openLink: World['openLink'] = (a, b, trustingPeriod) => {
    const name = `link-${links.length}-${a.user.chain}-${b.user.chain}`;
    links.push(Link.open(join(directory, name), a, b, { trustingPeriod }));
    return links.at(-1)!;
  };

  async function connect(network: Network, peer: CosmosPeer, index: number): Promise<Pair> {
    const name = `ibc-go ${peer.release}`;
    assert.match(peer.release, new RegExp(`^v?${VERSIONS[index]}\\b`));
    const { keys } = await listKeys(network.layout.accounts);
    const potoroo = {
      user: potorooUser(network, keys[index]!),
      endpoint: [network.url, '--key-file', network.layout.ownerKey],
    };
    const cosmos = { user: cosmosUser(peer), endpoint: [peer.url, '--key-file', keyFile, '--gas-price', '0.025stake'] };
    const first = await step(`${name}: Potoroo opens a channel`, () => openLink(potoroo, cosmos));
    const second = await step(`${name}: the Cosmos chain opens a channel`, () => openLink(cosmos, potoroo));
    return { name, potoroo, cosmos, links: [first, second] };
  }

  await withNetwork(directory, async (network) => {
    try {
      await step('start Potoroo without IBC', () => network.localnet.start().then(() => network.concentrateStake()));
      await step('turn IBC on by governance', () => network.activateIbc());
      await step('start the Cosmos chains', async () => {
        // The ID's last number is the revision of the chain's heights.
        for (const [index, program] of programs.entries()) {
          peers.push(await startCosmosPeer(program, `peer-${VERSIONS[index]}`, [key.cosmos_address]));
        }
      });
      await use({
        network,
        pairs: await allEnded(peers.map((peer, index) => connect(network, peer, index))),
        openLink,
      });
    } finally {
      await Promise.allSettled(links.map(async (link) => (await link).close()));
      await Promise.all(peers.map((peer) => peer.stop()));
    }
  });
}

/** Runs a step with both versions of ibc-go at the same time. */
export async function stepWithEach({ pairs }: World, title: string, run: (pair: Pair) => Promise<void>): Promise<void> {
  await allEnded(pairs.map((pair) => step(`${pair.name}: ${title}`, () => run(pair))));
}
