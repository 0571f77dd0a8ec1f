import { VOTING_PARAMS } from '../consensus/voting-rules.ts';
import { PARAM_SPECS } from '../governance/parameters.ts';
import { type Params, PROTOCOL_VERSION } from '../governance/protocol-state.ts';
import type { SessionParam } from '../state/relays/session-start.ts';
import { type RelayRules, readRelayRules } from './relay-rules.ts';

const parsed = new WeakMap<readonly SessionParam[], RelayRules>();

/** The parameters that a session keeps from its start, by ascending name. They include the protocol version. */
export function sessionParams(params: Params): SessionParam[] {
  // The voting parameters do not concern claims, and have their own entries in the state.
  const isKept = (name: string): boolean =>
    name === PROTOCOL_VERSION || (PARAM_SPECS.get(name)?.applies === 'session' && !VOTING_PARAMS.includes(name));
  return [...params.keys()]
    .filter(isKept)
    .sort()
    .map((name) => ({ name, value: params.get(name)! }));
}

/**
 * The rules of a session. In protocol version 1 parameters never change, so a session stores none.
 * @param network the network's rules at any height
 */
export function sessionRules(
  { params }: { readonly params: readonly SessionParam[] },
  network: RelayRules,
): RelayRules {
  if (params.length === 0) return network;
  let rules = parsed.get(params);
  if (rules === undefined) {
    const own = params.map(({ name, value }): [string, string] => [name, value]);
    rules = readRelayRules(new Map([...network.params, ...own]), network.from);
    parsed.set(params, rules);
  }
  return rules;
}
