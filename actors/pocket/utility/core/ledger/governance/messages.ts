import { withChanges } from '#chain/activation/activation.ts';
import { type ChainMoment, findConflict, sessionStartFrom } from '#chain/activation/conditions.ts';
import { VOTING_PARAMS } from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import {
  featureEntry,
  isProtocolState,
  listFeatures,
  type Params,
  pendingUpgrade,
  protocolVersion,
  readFeature,
  upgradeEntries,
} from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { checkParamValue, integerParam } from '#chain/state/param-value.ts';
import { ACL_OWNER, DEFAULT_OWNER, isOwnerParam, ownerOf, ownerParamsIn } from '#chain/state/params.ts';
import { isAnyPoolAddress, POOL_DAO } from '#chain/state/pools.ts';
import type {
  GovernanceMessage,
  MessageChangeParameter,
  MessageFeature,
  MessageUpgrade,
} from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import { ibcContextOf } from '../ibc/context.ts';
import { setRateLimit } from '../ibc/rate-limits.ts';
import { requireExistingOwner } from './owners.ts';
import { setParam } from './param-changes.ts';
import { type Electorate, electorateOf, keepsQuorum } from './voting.ts';

/** The most features that the state can name. Entries are never removed, and every node keeps them in memory. */
const MAX_FEATURES = 256;
const DAO = toHex(POOL_DAO);
const NO_QUORUM = 'the validators that are signing blocks would not hold more than two thirds of the votes';

/** The state that a governance message is checked against. */
export interface GovernanceView extends ChainMoment {
  readonly params: Params;
  readonly daoBalance: bigint;
  /** Called only for a change of a voting parameter. */
  electorate(): Electorate;
}

type Entries = [name: string, value: string][];

/**
 * Applies a governance message. It sees the block's earlier changes, so two changes in one block cannot together break
 * a condition, and a replaced owner loses its authority at once.
 * @throws as checkGovernanceMessage and setRateLimit, before it writes
 */
export function applyGovernanceMessage(state: BlockState, message: GovernanceMessage): void {
  const { rules, height, changedParams, pools, accounts } = state;
  const params = withChanges(rules.params, changedParams);
  const view = {
    height,
    params,
    sessions: state.relays!.sessions,
    daoBalance: pools.get(DAO),
    electorate: () => electorateOf(state),
  };
  const entries = checkGovernanceMessage(message, view);
  if (hasRule(rules.version, 'existingOwners')) requireExistingOwner(state.groups, message, rules.version);
  for (const [name, value] of entries) setParam(state, name, value);
  if (message.type === 'utility.MessageRateLimit') setRateLimit(ibcContextOf(state), message);
  if (message.type !== 'utility.MessageDaoTreasury') return;
  pools.add(DAO, -message.amount);
  if (message.action === 'send') accounts.add(toHex(message.to), message.amount, { reason: 'dao_payment' });
}

/**
 * Validates a message and returns its changes to the parameter trie.
 * @throws NOT_OWNER, PARAM_*, UPGRADE_VERSION_INVALID, FEATURE_INVALID, ACTIVATION_HEIGHT_INVALID,
 * DAO_FUNDS_INSUFFICIENT
 */
export function checkGovernanceMessage(message: GovernanceMessage, view: GovernanceView): Entries {
  checkAuthority(message, view.params);
  if (message.type === 'utility.MessageChangeParameter') return checkChange(message, view);
  if (message.type === 'utility.MessageOwners')
    return ownerParamsIn(view.params).map((name) => [name, toHex(message.owner)]);
  if (message.type === 'utility.MessageUpgrade') return checkUpgrade(message, view);
  if (message.type === 'utility.MessageFeature') return checkFeature(message, view);
  if (message.type === 'utility.MessageRateLimit') return [];
  const { daoBalance: balance } = view;
  if (message.amount <= balance) return [];
  throw new CodedError('DAO_FUNDS_INSUFFICIENT', `The DAO pool holds only ${balance} uPOKT.`, { balance });
}

/** @param owner the parameter that names the owner @throws NOT_OWNER */
function requireOwner(params: Params, owner: string, signer: Uint8Array): void {
  const address = params.get(owner);
  if (address === DEFAULT_OWNER) {
    throw new CodedError('NOT_OWNER', `${owner} is the built-in default, which can never govern.`, { owner });
  }
  if (address !== toHex(signer))
    throw new CodedError('NOT_OWNER', `Only ${owner}, ${address}, can sign this.`, { owner });
}

/**
 * The checks that do not depend on the moment: the signer is the owner, and a parameter's value is in its range.
 * @throws NOT_OWNER, PARAM_UNKNOWN, PARAM_VALUE_INVALID
 */
export function checkAuthority(message: GovernanceMessage, params: Params): void {
  if (message.type === 'utility.MessageChangeParameter') checkValue(message, params);
  else if (message.type === 'utility.MessageOwners')
    checkValue({ name: ACL_OWNER, value: toHex(message.owner), signer: message.signer }, params);
  else requireOwner(params, ACL_OWNER, message.signer);
}

function checkValue({ name, value, signer }: Omit<MessageChangeParameter, 'type'>, params: Params): void {
  if (!params.has(name) || isProtocolState(name)) {
    throw new CodedError('PARAM_UNKNOWN', `There is no parameter ${name}. List them with \`potoroo query params\`.`, {
      name,
    });
  }
  requireOwner(params, ownerOf(name), signer);
  const isPool = isOwnerParam(name) && hasRule(protocolVersion(params), 'noPoolOwners') && isAnyPoolAddress(value);
  const fix = isPool ? 'expected a key or a group, not a pool' : checkParamValue(name, value);
  if (fix !== null) throw new CodedError('PARAM_VALUE_INVALID', `The value of ${name} is invalid: ${fix}.`, { name });
}

function checkChange({ name, value }: MessageChangeParameter, view: GovernanceView): Entries {
  const { params } = view;
  const changed = new Map(params).set(name, value);
  const losesQuorum = VOTING_PARAMS.includes(name) && !keepsQuorum(changed, view.electorate());
  const conflict = losesQuorum ? NO_QUORUM : findConflict(name, changed, view);
  if (conflict !== null)
    throw new CodedError('PARAM_CONFLICT', `Cannot set ${name} to ${value}: ${conflict}.`, { name });
  return [[name, value]];
}

function checkUpgrade({ version, height }: MessageUpgrade, view: GovernanceView): Entries {
  const current = protocolVersion(view.params);
  if (height !== 0n && version <= current) {
    const text = `The network already runs protocol version ${current}, and versions only rise.`;
    throw new CodedError('UPGRADE_VERSION_INVALID', text, { version });
  }
  checkActivationHeight(height, pendingUpgrade(view.params) !== null, view);
  return upgradeEntries(height === 0n ? null : { version, height });
}

function checkFeature({ name, enabled, height }: MessageFeature, view: GovernanceView): Entries {
  const { params } = view;
  const feature = readFeature(params, name);
  checkActivationHeight(height, feature.switchHeight !== null, view);
  const isUnchanged = enabled === feature.isEnabled;
  if (isUnchanged && feature.switchHeight === null) {
    throw new CodedError('FEATURE_INVALID', `The feature ${name} is already ${enabled ? 'on' : 'off'}.`, { name });
  }
  const entry = featureEntry({ ...feature, switchHeight: height === 0n || isUnchanged ? null : height });
  if (!params.has(entry[0]) && listFeatures(params).length >= MAX_FEATURES) {
    throw new CodedError('FEATURE_INVALID', `A network can name at most ${MAX_FEATURES} features.`, { name });
  }
  return [entry];
}

/** Accepts a future session start, or 0 if there is something to cancel. */
function checkActivationHeight(height: bigint, isPending: boolean, { params, sessions }: GovernanceView): void {
  if (height === 0n && isPending) return;
  if (height === 0n) throw new CodedError('ACTIVATION_HEIGHT_INVALID', 'Height 0 cancels, but nothing is pending.');
  const session = sessions.at(-1)!;
  const start = sessionStartFrom(height, session.height + session.blocks, integerParam(params, 'blocks_per_session'));
  if (start === height) return;
  const text = `Height ${height} is not a future session start. The next one is ${start}.`;
  throw new CodedError('ACTIVATION_HEIGHT_INVALID', text, { height, next: start });
}
