import { sha3_256 } from '../../../../wasm/hash/hash.ts';
import { type Account, decodeAccount } from './account.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_SERVICER,
  ACTOR_TYPE_NAMES,
  ACTOR_VALIDATOR,
  type Actor,
  decodeActor,
} from './actor.ts';
import { type Claim, decodeClaim } from './claim.ts';
import { decodeParam } from './params.ts';
import { decodeSessionStart, type SessionStart } from './session-start.ts';

/** The tries for which proofs can be requested. */
export const PROVABLE_TREES = ['account', 'app', 'claim', 'fish', 'params', 'servicer', 'session', 'val'] as const;
export type ProvableTree = (typeof PROVABLE_TREES)[number];

/** A governance parameter as it is in its trie. */
export interface Param {
  readonly name: string;
  readonly value: string;
  /** The height of its last change. */
  readonly height: bigint;
}

/** A decoded state value. */
export type StateValue =
  | { readonly tree: 'account'; readonly account: Account }
  | { readonly tree: ActorTree; readonly actor: Actor }
  | { readonly tree: 'params'; readonly param: Param }
  | { readonly tree: 'session'; readonly session: SessionStart }
  | { readonly tree: 'claim'; readonly claim: Claim };

type ActorTree = Exclude<ProvableTree, 'account' | 'params' | 'session' | 'claim'>;

/** The actor tries, with their display names and actor types. */
export const ACTOR_KINDS = [
  kind('app', ACTOR_APP),
  kind('servicer', ACTOR_SERVICER),
  kind('fish', ACTOR_FISHERMAN),
  kind('val', ACTOR_VALIDATOR),
];

function kind(tree: ActorTree, type: number) {
  return { name: ACTOR_TYPE_NAMES[type]!, tree, type };
}

/**
 * The trie key for an address, a parameter name, a session or a claim.
 * @param key 20 bytes, the name in UTF-8, sessionKey or claimKey
 */
export function trieKeyOf(tree: ProvableTree, key: Uint8Array): Uint8Array {
  return tree === 'params' ? sha3_256(key) : key;
}

/**
 * Reads the value that a state trie holds.
 * @throws STATE_*, ADDRESS_INVALID, AMOUNT_INVALID, HEX_INVALID
 */
export function decodeStateValue(tree: ProvableTree, bytes: Uint8Array): StateValue {
  if (tree === 'account') return { tree, account: decodeAccount(bytes) };
  if (tree === 'params') return { tree, param: decodeParam(bytes) };
  if (tree === 'session') return { tree, session: decodeSessionStart(bytes) };
  if (tree === 'claim') return { tree, claim: decodeClaim(bytes) };
  return { tree, actor: decodeActor(bytes) };
}
