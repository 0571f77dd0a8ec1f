import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareNetwork } from '#local-network/setup/network.ts';
import type { Mode } from '#test/support/networks/test-node.ts';
import type { DelayedLink } from './link.ts';
import type { Member } from './member.ts';
import type { Network } from './network.ts';

/** In the order of `localnet --sentries --full-nodes 2`. */
const ROLES = ['validator-a', 'validator-b', 'validator-c', 'hidden', 'sentry-a', 'sentry-b', 'bridge', 'entry'];
/** The role that an earlier release has, if there is one. */
const RELEASED_ROLE = 'validator-b';
/** A newcomer has its first turns after one to two epochs. */
const GENESIS = { params: { validator_epoch_blocks: '4' } };
/** The scenario drives the chain. Its few blocks between the steps make nodes join a chain that moves. */
const PACE = { empty_block_interval_ms: 8_000 };

/** One set of nodes that is a complete network. */
export interface Generation {
  readonly validators: readonly [Member, Member, Member];
  readonly hidden: Member;
  readonly sentries: readonly [Member, Member];
  /** The full node between the entry node and the public nodes. */
  readonly bridge: Member;
  /** The full node that receives all transactions. Its only peer is the bridge. */
  readonly entry: Member;
  /** The link from the entry node to the bridge. */
  readonly entryLink: DelayedLink;
}

export function membersOf({ validators, hidden, sentries, bridge, entry }: Generation): Member[] {
  return [...validators, hidden, ...sentries, bridge, entry];
}

/** The nodes that anyone may dial. */
export function publicNodesOf({ validators, sentries }: Generation): Member[] {
  return [...validators, ...sentries];
}

/** Creates the local network. @param released the `potoroo` script of an earlier release */
export async function createFounders(network: Network, released: string | undefined): Promise<Generation> {
  const options = { validators: 4, sentries: true, fullNodes: 2, relays: false, databaseUrl: undefined };
  const genesis = join(network.layout.directory, 'entries.json');
  writeFileSync(genesis, JSON.stringify({ ...PACE, ...GENESIS }));
  const { nodes } = await prepareNetwork(network.layout, { ...options, genesis });
  // These sentries are killed.
  const founders = await assemble(network, (role, index) =>
    network.adopt(`${role}-1`, nodes[index]!.ports, role.startsWith('sentry') ? 'process' : modeOf(role, released)),
  );
  for (const member of [...publicNodesOf(founders), founders.bridge]) setPeers(member, publicNodesOf(founders));
  // The first newcomers get their snapshots from this pruned node.
  founders.validators[0].configure({ database: { retention: network.size.snapshotThresholdBlocks, proof_heights: 0 } });
  return founders;
}

/** Creates the homes of a later generation. Its public nodes and its bridge have no peers yet. */
export function createSuccessors(network: Network, number: number, released: string | undefined): Promise<Generation> {
  return assemble(network, (role) => network.create(`${role}-${number}`, modeOf(role, released)));
}

function modeOf(role: string, released: string | undefined): Mode {
  return role === RELEASED_ROLE && released !== undefined ? { script: released } : 'shared';
}

export function setPeers(member: Member, peers: readonly Member[]): void {
  member.configure({ p2p: { peers: peers.filter((peer) => peer !== member).map(({ multiaddr }) => multiaddr) } });
}

/** Connects the hidden validator to its sentries, and the entry node to the bridge. */
async function assemble(network: Network, add: (role: string, index: number) => Promise<Member>): Promise<Generation> {
  const members: Member[] = [];
  for (const [index, role] of ROLES.entries()) members.push(await add(role, index));
  const [a, b, c, hidden, sentryA, sentryB, bridge, entry] = members as [
    ...[Member, Member, Member, Member],
    ...[Member, Member, Member, Member],
  ];
  // Sentries stand next to their validator, so it dials them without a delay.
  const sentries = [sentryA, sentryB].map(({ ports, peerId }) => `/ip4/127.0.0.1/tcp/${ports.p2p}/p2p/${peerId}`);
  hidden.configure({ p2p: { announce: [], sentries } });
  // Both ways to name a private peer.
  sentryA.configure({ p2p: { private_peers: [hidden.peerId] } });
  sentryB.configure({ p2p: { private_peers: [hidden.signer.address] } });
  const entryLink = await network.openLink(bridge.ports);
  bridge.configure({ p2p: { discover: false } });
  entry.configure({ p2p: { discover: false, peers: [`${entryLink.multiaddr}/p2p/${bridge.peerId}`] } });
  return { validators: [a, b, c], hidden, sentries: [sentryA, sentryB], bridge, entry, entryLink };
}
