import type { P2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import type { NextHeight, PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import type { NextLeader, UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { CHANGES_OFFSET } from '#chain/blocks/validator-changes.ts';
import { decodeSyncResponse, encodeSyncRequest, type SyncRequest } from '#chain/sync/sync.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import type { CoreRequest, PeerRequest, RestoreRequest } from '../core/effect.ts';
import type { Input } from '../core/input.ts';
import type { BeaconProver } from './beacon-prover.ts';

export interface Peers {
  readonly signer: Peer<SignerProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly utility: Peer<UtilityProtocol>;
  readonly p2p: Peer<P2pProtocol>;
  /** The signer's beacon proofs. */
  readonly beacons: BeaconProver;
}

/**
 * Temporary failures: an actor is restarting or overloaded, or the remote signer is unreachable. All requests here are
 * safe to retry.
 */
const TRANSIENT_CODES: ReadonlySet<string> = new Set([
  'ACTOR_RESTARTED',
  'MAILBOX_FULL',
  'DEADLINE_EXCEEDED',
  'SIGNER_UNREACHABLE',
]);
/** Also covers database outages, for requests that the core does not retry itself. */
export const UNAVAILABLE_CODES: ReadonlySet<string> = new Set([
  ...TRANSIENT_CODES,
  'DATABASE_UNREACHABLE',
  'DATABASE_REFUSED',
  'DISK_FULL',
  'SNAPSHOT_RESTORING',
]);
/** A restarted actor responds after about 40 ms. */
const FIRST_DELAY_MS = 25;
const LAST_DELAY_MS = 1_000;

/**
 * Retries a request with exponential backoff. Returns null once the response is no longer wanted, and throws on a
 * permanent failure.
 * @param retriedCodes the error codes to retry
 */
export async function retryWhileWanted<T>(
  clock: Clock,
  isWanted: () => boolean,
  once: () => Promise<T>,
  retriedCodes = TRANSIENT_CODES,
): Promise<T | null> {
  for (let retries = 0; isWanted(); retries++) {
    try {
      return await once();
    } catch (error) {
      if (!retriedCodes.has(toErrorRecord(error).code)) throw error;
    }
    const delayMs = exponentialDelayMs(retries, FIRST_DELAY_MS, LAST_DELAY_MS);
    await new Promise<void>((resolve) => clock.after(delayMs, resolve));
  }
  return null;
}

/**
 * Sends one request of the core to the responsible actor, and returns the response as an input.
 * @param next for a block that is built or executed
 */
export async function sendRequest(
  peers: Peers,
  id: number,
  ask: CoreRequest,
  trace: string,
  next?: NextLeader,
): Promise<Input> {
  switch (ask.kind) {
    case 'sign': {
      const { signature } = await peers.signer.ask('sign', ask.request, { trace });
      return { kind: 'signed', id, signature };
    }
    case 'prove': {
      const { kind, ...draw } = ask;
      const { proof } = await peers.signer.ask(kind, draw, { trace });
      return { kind: 'proved', id, proof };
    }
    case 'propose':
      return { kind: 'proposed', id, block: await propose(peers, ask, trace, next) };
    case 'execute':
      await peers.utility.ask('execute', { block: ask.block, isDecided: ask.isDecided, next }, { trace });
      return { kind: 'executed', id };
    case 'save':
      await peers.persistence.ask('save', { blockHash: ask.blockHash }, { trace });
      return { kind: 'stored', id };
    case 'executeRun': {
      const blocks = ask.blocks.map(({ bytes }) => bytes);
      const { executed } = await peers.utility.ask('executeRun', { blocks }, { trace });
      return { kind: 'executedRun', id, count: executed };
    }
    case 'commit':
      return { kind: 'committed', id, ...(await commit(peers, ask, trace)) };
    case 'load': {
      const { block } = await peers.persistence.ask('block', { blockHash: ask.blockHash });
      return { kind: 'block', id, block };
    }
    case 'tip':
      return { kind: 'tip', id, tip: await peers.persistence.ask('tip', {}) };
    case 'restoreChanges':
    case 'restoreBegin':
    case 'restoreChunk':
    case 'restoreEnd':
      return restore(peers, id, ask);
    default:
      return fetchFrom(peers, id, ask);
  }
}

/** Has the ledger build a block, with the signer's beacon proof if it needs one. */
async function propose(
  { beacons, utility }: Peers,
  {
    kind,
    previousBeacon: previous,
    lateVotes,
    maxBytes,
    timeoutMs,
    share,
    ...terms
  }: Extract<CoreRequest, { kind: 'propose' }>,
  trace: string,
  next: NextLeader | undefined,
): Promise<Uint8Array> {
  const beacon = previous && {
    proof: await beacons.prove({ proposer: terms.proposer, height: terms.height, previous }, trace),
    previous,
  };
  const { block } = await utility.ask(
    kind,
    { ...terms, beacon, lateVotes, maxBytes, timeoutMs, share, next },
    { trace },
  );
  return block;
}

/** Writes the parts of a snapshot to the database. */
async function restore({ persistence }: Peers, id: number, ask: RestoreRequest): Promise<Input> {
  if (ask.kind === 'restoreBegin') {
    const { missing } = await persistence.ask('restoreBegin', { manifest: ask.manifest });
    return { kind: 'missing', id, missing };
  }
  if (ask.kind === 'restoreEnd') return { kind: 'tip', id, tip: await persistence.ask('restoreEnd', {}) };
  if (ask.kind === 'restoreChanges')
    await persistence.ask('restoreChanges', { after: ask.after, changes: ask.changes });
  else await persistence.ask('restoreChunk', { index: ask.index, chunk: ask.chunk });
  return { kind: 'stored', id };
}

/** @returns the terms of the next height */
async function commit(peers: Peers, ask: Extract<CoreRequest, { kind: 'commit' }>, trace: string): Promise<NextHeight> {
  const { blockHash, commitQc } = ask;
  const { height: _, ...next } = await peers.persistence.ask('commit', { blockHash, commitQc }, { trace });
  return next;
}

/** The timeout for fetching the block of a round from one validator. After that, the next validator is asked. */
const BLOCK_TIMEOUT_MS = 10_000;
/** About 1 MB with a hundred validators. */
const CHANGES_PER_REQUEST = 32;

/** A failure is never retried here, because the core asks another peer instead. */
async function fetchFrom({ p2p }: Peers, id: number, ask: PeerRequest): Promise<Input> {
  try {
    const request = requestOf(ask);
    const idleTimeoutMs = 'timeoutMs' in ask ? ask.timeoutMs : BLOCK_TIMEOUT_MS;
    const { response } = await p2p.ask('request', { to: ask.from, request: encodeSyncRequest(request), idleTimeoutMs });
    const answer = decodeSyncResponse(response);
    if (answer.kind === request.kind && answer.kind !== 'checkpoint') return { ...answer, id };
    return { kind: 'failed', id, code: 'PEER_PROTOCOL', message: 'the peer sent a response of the wrong type' };
  } catch (error) {
    return toFailureInput(id, error);
  }
}

function requestOf(ask: PeerRequest): SyncRequest {
  switch (ask.kind) {
    case 'fetchBlock':
      return { kind: 'block', blockHash: ask.blockHash };
    case 'fetchBlocks':
      return { kind: 'blocks', from: ask.height, count: ask.count };
    case 'fetchMetadata':
      return { kind: 'metadata' };
    case 'fetchHeader':
      if (ask.select === 'changes')
        return { kind: 'headers', from: CHANGES_OFFSET + ask.height, count: CHANGES_PER_REQUEST };
      // A request for a single header is never answered with another height.
      return { kind: 'headers', from: ask.height, count: ask.select === 'next' ? 2 : 1 };
    case 'fetchManifest':
      return { kind: 'manifest', height: ask.height };
    case 'fetchChunk':
      return { kind: 'chunk', height: ask.height, index: ask.index };
  }
}

export function toFailureInput(id: number, error: unknown): Input {
  const { code, message } = toErrorRecord(error);
  return { kind: 'failed', id, code, message };
}
