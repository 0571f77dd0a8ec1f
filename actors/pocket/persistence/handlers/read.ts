import { beaconOf } from '#chain/blocks/beacon.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { checkpointOf, checkpointSet } from '#chain/ibc/checkpoint.ts';
import { checkpointDigest } from '#chain/ibc/checkpoint-vote.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_GATEWAY, ACTOR_SERVICER } from '#chain/state/actor.ts';
import type { ChainState, StateView } from '../core/chain-state.ts';
import { actorTree } from '../core/entries.ts';
import type { RecordReply, RecordRequest, RelayRequest, RelayStateReply } from '../protocol.ts';
import type { Reply, Request, Store } from '../store.ts';

/** The actor types that `relays` counts. */
const RELAY_ACTOR_TYPES = [ACTOR_APP, ACTOR_SERVICER, ACTOR_FISHERMAN, ACTOR_GATEWAY];

/**
 * Answers from memory and without an await, so that no commit comes between the parts. The next commit and the
 * database monitor notice a database that has diverged from memory.
 */
export function readState({ chain: { state }, metrics }: Store, request: Request<'read'>): Reply<'read'> {
  const done = metrics.readSeconds.startTimer();
  const view = state.view(request.at);
  const found = state.lookUp(view, request);
  metrics.cacheLookups.inc({ result: 'hit' }, request.accounts.length / ADDRESS_BYTES);
  done();
  const { height, timestamp_ms, stateHash } = view.header;
  const block = { blockHash: view.hash, height, timestamp_ms, stateHash, stateBytes: view.stateBytes };
  return { ...block, ...found, ...readRecords(state, view, request) };
}

function readRecords(state: ChainState, view: StateView, request: RecordRequest): RecordReply {
  const { validators, stakes, relays, groups, ibc, checkpoints } = request;
  const { actors, epoch } = view.validators;
  return {
    validators: validators ? { actors, epoch, voters: view.voters.list.map(({ address }) => address) } : undefined,
    stakes: stakes && state.stakes(view, stakes),
    relays: relays && readRelays(state, view, relays),
    groups: groups && state.relays(view.hash).view.groups(groups),
    ibc: ibc && state.ibc(view.hash, ibc),
    checkpoints: checkpoints && {
      parent: { height: view.header.height, digest: digestOf(view) },
      entries: state.ibc(view.hash, { keys: checkpoints, series: [] }),
    },
  };
}

function readRelays(state: ChainState, { hash, tries, header }: StateView, request: RelayRequest): RelayStateReply {
  const { view, rules } = state.relays(hash);
  const staked = RELAY_ACTOR_TYPES.map((type) => ({ type, count: tries.size(actorTree(type)) }));
  return { ...view.answer(request, rules), staked, beacon: beaconOf(header) };
}

function digestOf({ header, voters, validators }: StateView): Uint8Array {
  return checkpointDigest(checkpointOf(header, checkpointSet(voters), checkpointSet(validators.active)).signBytes);
}
