import type { Input } from '#actors/pocket/consensus/core/input.ts';
import { Chain, member } from '#actors/pocket/consensus/testing/chain.ts';
import { SyncWorld } from '#actors/pocket/consensus/testing/sync-world.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { RandomSource } from '../../kit/random-source.ts';
import { Violation } from '../invariants.ts';
import type { Trace } from '../world/trace.ts';
import { checkPeersForgiven, checkRecovery, FORGOTTEN_MS } from './checks.ts';

/** `slow` lasts until the node has joined. The others hit one request. */
const LAPSES = ['wrong', 'slow', 'silent', 'reconnects'] as const;
const MAX_LAPSES = 3;
/** About as many as a join needs. */
const REQUESTS = 14;
/** Three penalties in a row take 210 s. */
const JOIN_MS = 600_000;

/** A new node joins from the snapshot of one or two pruned peers, which are honest but have lapses. @throws Violation */
export function runJoin(seed: number, trace: Trace) {
  const random = RandomSource.of(seed, 'join');
  const chain = new Chain(24, [random.between(1, 20)]);
  const peers = random.pick([[41], [41], [41, 42]]).map((at) => ({ ...member(at), behaviour: 'pruned' as const }));
  const world = new SyncWorld({ chain, peers, self: member(99).address, snapshotAt: 20n });
  const wrongPeers = injectLapses(world, random, trace);
  const hasJoined = world.run(JOIN_MS, () => world.height === chain.height);
  if (world.wrong.length > 0) throw new Violation('agreement', `a new node ${world.wrong.join(', ')}`);
  checkRecovery(hasJoined, `a new node is at height ${world.height} of ${chain.height} after ${JOIN_MS} ms`);
  if (!world.accused.isSubsetOf(wrongPeers)) {
    throw new Violation('accusation', 'a new node accuses a peer that was only late');
  }
  world.distort = null;
  world.run(FORGOTTEN_MS);
  checkPeersForgiven('a new node', world.state);
}

/** @returns the hex addresses of the peers that have been wrong so far */
function injectLapses(world: SyncWorld, random: RandomSource, trace: Trace): ReadonlySet<string> {
  const length = random.between(1, MAX_LAPSES + 1);
  const lapses = new Map(Array.from({ length }, () => [random.between(0, REQUESTS), random.pick(LAPSES)]));
  const wrongPeers = new Set<string>();
  let [requests, extraMs] = [0, 0];
  world.distort = ({ kind, from }, response) => {
    const lapse = lapses.get(requests++);
    if (lapse) trace.note(world.nowMs, '--', `${kind}: ${lapse}`);
    if (lapse === 'wrong') wrongPeers.add(toHex(from));
    if (lapse === 'slow') extraMs = random.between(500, 8_000);
    if (lapse === 'reconnects') {
      world.after(1, () => world.input({ kind: 'peers', addresses: [] }));
      world.after(random.between(2, 20_000), () => world.join([]));
    }
    return {
      response: lapse === 'wrong' ? damage(response) : response,
      extraMs: lapse === 'silent' ? Number.POSITIVE_INFINITY : extraMs,
    };
  };
  return wrongPeers;
}

function damage(response: Input): Input {
  const junk = Uint8Array.of(1, 2, 3);
  switch (response.kind) {
    case 'chunk':
      return { ...response, chunk: junk };
    case 'manifest':
      return { ...response, manifest: junk };
    case 'headers':
      return { ...response, headers: response.headers.map((one) => ({ ...one, commitQc: junk })) };
    case 'blocks':
      return { ...response, blocks: response.blocks.map((one) => ({ ...one, commitQc: junk })) };
    default:
      return response;
  }
}
