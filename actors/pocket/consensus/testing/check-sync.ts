import { STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { invariant } from '#runtime/errors.ts';
import { hasPendingRequest, type State } from '../core/state.ts';
import type { SnapshotSync } from '../core/sync/state.ts';

/** The invariants of sync that need a pass over the window, the peers or the pending requests. */
export function checkSync(s: State) {
  checkWindow(s);
  checkRequests(s);
  if (s.sync.snapshot) checkSnapshot(s, s.sync.snapshot);
  if (!s.catchup) return;
  invariant(!hasPendingRequest(s, 'sign', 'propose') && !s.timers.has('view'), 'a catch-up suspends the rounds');
}

function checkWindow({ sync }: State) {
  let windowBytes = 0;
  for (const [height, { bytes, hash, certified }] of sync.window) {
    windowBytes += bytes.length;
    if (!certified) continue;
    const { qc } = certified;
    const isOwn = qc.step === STEP_COMMIT && qc.height === height && equalBytes(qc.blockHash, hash);
    invariant(isOwn, 'a certified block has its own commit QC');
  }
  invariant(sync.windowBytes === windowBytes, 'the size of the window is that of its blocks');
}

function checkRequests({ sync, asks }: State) {
  for (const id of sync.flights.keys()) invariant(asks.has(id), 'a request to a peer is never cancelled');
  for (const peer of sync.peers.values()) {
    let count = 0;
    for (const flight of sync.flights.values())
      if (flight.peer === peer && flight.ask.kind !== 'fetchMetadata') count++;
    invariant(peer.inFlight === count, 'the load of a peer is its pending requests');
  }
}

function checkSnapshot(s: State, { stage, height, missing, storing }: SnapshotSync) {
  const writes = [...s.asks.values()].filter(({ kind }) => kind === 'restoreChunk' || kind === 'restoreChanges');
  invariant(storing === writes.length, 'a snapshot counts its pending writes');
  if (stage.kind === 'headers' || stage.kind === 'manifests') return;
  invariant(stage.chosen.manifest.header.height === height, 'the manifest is of the height of the snapshot');
  if (!hasPendingRequest(s, 'restoreEnd')) return;
  invariant(missing.length === 0 && storing === 0, 'the state is replaced only after the last chunk');
  invariant(!hasPendingRequest(s, 'execute', 'executeRun', 'commit'), 'no block runs while the state is replaced');
}
