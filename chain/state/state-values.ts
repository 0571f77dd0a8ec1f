import { sha3_256 } from '#wasm/hash/hash.ts';
import { type Account, decodeAccount } from './account.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_GATEWAY,
  ACTOR_SERVICER,
  ACTOR_TYPE_NAMES,
  ACTOR_VALIDATOR,
  type Actor,
  decodeActor,
} from './actor.ts';
import { type Bond, decodeBond } from './bond.ts';
import { type Delegator, decodeDelegator } from './delegation/delegator.ts';
import { decodeProfile, type Profile } from './delegation/profile.ts';
import { decodeEpoch, type Epoch } from './epoch.ts';
import { decodeGroup, type Group } from './groups/group.ts';
import { decodeProposal, type Proposal } from './groups/proposal.ts';
import { decodeParam } from './params.ts';
import type { RecordTree } from './records.ts';
import { decodeReferendumRecord, type ReferendumRecord } from './referenda/referendum.ts';
import { type Claim, decodeClaim } from './relays/claim.ts';
import { decodeReport, type Report } from './relays/report.ts';
import { decodeReportCards, type ReportCards } from './relays/report-cards.ts';
import { decodeService, type Service } from './relays/service.ts';
import { decodeSessionStart, type SessionStart } from './relays/session-start.ts';

/** The tries for which proofs can be requested. */
export const PROVABLE_TREES = [
  'account',
  'app',
  'bond',
  'card',
  'claim',
  'delegator',
  'epoch',
  'fish',
  'gateway',
  'group',
  'params',
  'profile',
  'proposal',
  'referendum',
  'report',
  'service',
  'servicer',
  'session',
  'val',
] as const;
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
  | { readonly tree: 'claim'; readonly claim: Claim }
  | { readonly tree: 'service'; readonly service: Service }
  | { readonly tree: 'report'; readonly report: Report }
  | { readonly tree: 'group'; readonly group: Group }
  | { readonly tree: 'proposal'; readonly proposal: Proposal }
  | { readonly tree: 'epoch'; readonly epoch: Epoch }
  | { readonly tree: 'bond'; readonly bond: Bond }
  | { readonly tree: 'profile'; readonly profile: Profile }
  | { readonly tree: 'delegator'; readonly delegator: Delegator }
  | { readonly tree: 'referendum'; readonly referendum: ReferendumRecord }
  | { readonly tree: 'card'; readonly cards: ReportCards };

type ActorTree = Exclude<ProvableTree, 'account' | 'params' | 'session' | RecordTree>;

/** Tries that a header lists only while they are not empty, so the state hashes of older networks do not change. */
export const OPTIONAL_TREES: ReadonlySet<string> = new Set([
  'bond',
  'card',
  'claim',
  'delegator',
  'epoch',
  'gateway',
  'group',
  'profile',
  'proposal',
  'referendum',
  'replay',
  'report',
  'service',
  'session',
  'token',
]);

/** The actor tries, with their display names and actor types. */
export const ACTOR_KINDS = [
  kind('app', ACTOR_APP),
  kind('servicer', ACTOR_SERVICER),
  kind('fish', ACTOR_FISHERMAN),
  kind('val', ACTOR_VALIDATOR),
  kind('gateway', ACTOR_GATEWAY),
];

function kind(tree: ActorTree, type: number) {
  return { name: ACTOR_TYPE_NAMES[type]!, tree, type };
}

/**
 * The trie key for an address, a parameter name, a session or a record.
 * @param key 20 bytes, the name in UTF-8, sessionKey, or the key of the record
 */
export function trieKeyOf(tree: ProvableTree, key: Uint8Array): Uint8Array {
  return tree === 'params' ? sha3_256(key) : key;
}

/** True for a trie whose keys are shown as text. The others are shown in hex. */
export function hasTextKeys(tree: ProvableTree): boolean {
  return tree === 'params' || tree === 'epoch';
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
  if (tree === 'service') return { tree, service: decodeService(bytes) };
  if (tree === 'report') return { tree, report: decodeReport(bytes) };
  if (tree === 'card') return { tree, cards: decodeReportCards(bytes) };
  if (tree === 'group') return { tree, group: decodeGroup(bytes) };
  if (tree === 'proposal') return { tree, proposal: decodeProposal(bytes) };
  if (tree === 'epoch') return { tree, epoch: decodeEpoch(bytes) };
  if (tree === 'bond') return { tree, bond: decodeBond(bytes) };
  if (tree === 'profile') return { tree, profile: decodeProfile(bytes) };
  if (tree === 'delegator') return { tree, delegator: decodeDelegator(bytes) };
  if (tree === 'referendum') return { tree, referendum: decodeReferendumRecord(bytes) };
  return { tree, actor: decodeActor(bytes) };
}
