import { paramsAt } from '#chain/activation/activation.ts';
import { beaconOf } from '#chain/blocks/beacon.ts';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { readRelayRules } from '#chain/relays/relay-rules.ts';
import type { Reply, Request, Store } from '../store.ts';

export function getParams({ chain }: Store, { at }: Request<'params'>): Reply<'params'> {
  const { hash, header, params, stateBytes } = chain.state.view(at);
  return { blockHash: hash, height: header.height, params: [...params], stateBytes };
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

/** Memory equals the database only while the shared tip is shown. */
export function readBalances({ chain, sharedTip }: Store, { accounts }: Request<'balances'>): Reply<'balances'> {
  return { tip: sharedTip.height === null ? null : chain.state.tipBalances(accounts) };
}
