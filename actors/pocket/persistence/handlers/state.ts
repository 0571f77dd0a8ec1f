import { paramsAt } from '../../chain/activation/activation.ts';
import { beaconOf } from '../../chain/blocks/beacon.ts';
import { ADDRESS_BYTES } from '../../chain/encoding/address.ts';
import { protocolVersion } from '../../chain/governance/protocol-state.ts';
import { hasRule } from '../../chain/governance/versions.ts';
import { readRelayRules } from '../../chain/relays/relay-rules.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_GATEWAY, ACTOR_SERVICER } from '../../chain/state/actor.ts';
import { actorTree } from '../core/entries.ts';
import type { Reply, Request, Store } from '../store.ts';

/** The actor types that `relays` counts. */
const RELAY_ACTOR_TYPES = [ACTOR_APP, ACTOR_SERVICER, ACTOR_FISHERMAN, ACTOR_GATEWAY];

export function getValidators({ chain }: Store, { at, stakes }: Request<'validators'>): Reply<'validators'> {
  const view = chain.state.view(at);
  const { actors, epoch } = view.validators;
  const voters = view.voters.list.map(({ address }) => address);
  return { actors, voters, epoch, stakes: stakes && chain.state.stakes(view, stakes) };
}

export function getParams({ chain }: Store, { at }: Request<'params'>): Reply<'params'> {
  const { header, params, stateBytes } = chain.state.view(at);
  return { height: header.height, params: [...params], stateBytes };
}

export function getRelayState({ chain }: Store, { at, ...request }: Request<'relays'>): Reply<'relays'> {
  const { view, rules } = chain.state.relays(at);
  const { tries, header } = chain.state.view(at);
  const staked = RELAY_ACTOR_TYPES.map((type) => ({ type, count: tries.size(actorTree(type)) }));
  return { ...view.answer(request, rules), staked, beacon: beaconOf(header) };
}

export function getSession(store: Store, request: Request<'session'>): Reply<'session'> {
  const { view, rules, tip } = relaysAtTip(store);
  return view.session(request, rules, tip);
}

export function listSessions(store: Store): Reply<'sessions'> {
  const { view, rules, tip } = relaysAtTip(store);
  return { height: tip.height, sessions: view.sessionsWithNext(rules, tip) };
}

export function getFishermanSessions(store: Store, request: Request<'fishermanSessions'>): Reply<'fishermanSessions'> {
  const { view, rules, tip } = relaysAtTip(store);
  return view.fishermanSessions(request, rules, tip);
}

/** The committed relay state, with the rules of the next block. */
function relaysAtTip({ chain, context }: Store) {
  const { view, rules } = chain.state.relays(null);
  const { header } = chain.state.tip;
  const tip = { height: header.height, beacon: beaconOf(header) };
  const next = paramsAt(chain.state.tip.params, tip.height + 1n, context.config);
  const isGoverned = hasRule(protocolVersion(next), 'governance');
  return { view, rules: isGoverned ? readRelayRules(next, rules.from) : rules, tip };
}

/** Answers from memory. The next commit and the database monitor notice a database that has diverged from it. */
export function readState({ chain, metrics }: Store, request: Request<'read'>): Reply<'read'> {
  const done = metrics.readSeconds.startTimer();
  const view = chain.state.view(request.at);
  const found = chain.state.lookUp(view, request);
  metrics.cacheLookups.inc({ result: 'hit' }, request.accounts.length / ADDRESS_BYTES);
  done();
  const { height, timestamp_ms, stateHash } = view.header;
  return { height, timestamp_ms, stateHash, stateBytes: view.stateBytes, ...found };
}

export function readParent(store: Store, request: Request<'readParent'>): Reply<'readParent'> {
  const relays = request.relays && getRelayState(store, { ...request.relays, at: request.at });
  return { ...readState(store, request), validators: getValidators(store, request), relays };
}

/** Memory equals the database only while the shared tip is shown. */
export function readBalances({ chain, sharedTip }: Store, { accounts }: Request<'balances'>): Reply<'balances'> {
  return { tip: sharedTip.height === null ? null : chain.state.tipBalances(accounts) };
}
