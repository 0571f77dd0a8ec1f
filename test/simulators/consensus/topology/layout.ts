import type { GossipRole } from '#actors/pocket/p2p/core/gossip/routes.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { Link } from '../world/links.ts';
import { drawStakes } from '../world/stakes.ts';

/** A full node dials until it has this many peers. */
const FULL_NODE_PEERS = 8;
/** Sentries and full nodes get an announcement from every peer, which is most of the CPU time of a large run. */
const MAX_HIDDEN = 8;

/** A machine, as its operator has set it up. Machines are named by their index, and the validators come first. */
export interface Site {
  readonly role: GossipRole;
  /** `p2p.sentries` of a hidden validator, or the peers that any other node dials first. */
  readonly peers: readonly number[];
  /** False if it can only dial out. */
  readonly isListening: boolean;
}

export interface Layout {
  /** The stake of each validator. */
  readonly stakes: readonly bigint[];
  readonly sites: readonly Site[];
  /** The pairs that a firewall separates. */
  readonly blocked: readonly Link<number>[];
}

/** Every member of the mesh can reach validator 0 or its sentries, so the validators form a connected graph. */
export function drawLayout(random: RandomSource, validators: number): Layout {
  const stakes = drawStakes(random, validators);
  const sites = stakes.map((): Site => ({ role: 'validator', peers: [], isListening: true }));
  const hidden = random.sample([...stakes.keys()], random.between(1, Math.min(validators, MAX_HIDDEN) + 1));
  const addSentry = () => sites.push({ role: 'sentry', peers: [], isListening: true }) - 1;
  let previous: number[] = [];
  for (const validator of hidden) {
    const shared = random.happens(0.25) ? previous.slice(-1) : [];
    previous = [...shared, ...Array.from({ length: random.pick([1, 2, 2, 3]) - shared.length }, addSentry)];
    sites[validator] = { role: 'hidden', peers: previous, isListening: false };
  }
  const hub = [0, ...sites[0]!.peers];
  const members = [...sites.keys()].filter((index) => sites[index]!.role !== 'hidden');
  const others = members.filter((index) => !hub.includes(index));
  const dialling = random.sample(others, random.pick([0, 1, 1, 2, 3]));
  const listening = members.filter((index) => !dialling.includes(index));
  for (const index of dialling)
    sites[index] = { ...sites[index]!, peers: [random.pick(listening)], isListening: false };
  const [one, other] = random.sample(others, random.pick([0, 0, 2]));
  sites.push(...drawFullNodes(random, listening, sites.length));
  return { stakes, sites, blocked: one === undefined || other === undefined ? [] : [[one, other]] };
}

/** Up to three layers, each of which reaches only the one above it. */
function drawFullNodes(random: RandomSource, members: readonly number[], firstIndex: number): Site[] {
  const sites: Site[] = [];
  let above = members;
  for (let layers = random.between(1, 4); layers > 0; layers--) {
    above = Array.from({ length: random.between(1, 3) }, () => {
      const peers = random.sample(above, random.between(2, FULL_NODE_PEERS + 1));
      return firstIndex + sites.push({ role: 'full_node', peers, isListening: true }) - 1;
    });
  }
  return sites;
}

/** The validators that a site is or carries. */
export function validatorsAt({ sites, stakes }: Layout, index: number): number[] {
  if (index < stakes.length) return [index];
  return [...stakes.keys()].filter((one) => sites[one]!.role === 'hidden' && sites[one]!.peers.includes(index));
}
