/** The hazards of governance messages, whether an owner, a group or a referendum sends them. */

import { toHex } from '#chain/encoding/hex.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { FEATURES } from '#chain/governance/versions.ts';
import { checkParamValue } from '#chain/state/param-value.ts';
import { ACL_OWNER } from '#chain/state/params.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { DAY_MS, findParamRisks } from './param-risks.ts';
import type { Hazard, ReviewedChain, ReviewedGovernance, ReviewState } from './types.ts';

const UNSTAKING = 'validator_unstaking_blocks';
/** No state shows that an owner is the right one. */
const ONLY_ALLOW = 'Only --allow, or `allow` in a program, clears this hazard';

export function findGovernanceHazards(messages: readonly Message[], { chain }: ReviewState): Hazard[] {
  return [
    ...messages.flatMap((message) => findOwnerChange(message, chain)),
    ...findParamHazards(messages, chain),
    ...messages.flatMap((message) => findUnsupported(message, chain?.governance)),
  ];
}

/** The owner of one parameter is no hazard, because `acl_owner` can replace it again. */
function findOwnerChange(message: Message, chain: ReviewedChain | undefined): Hazard[] {
  const isParam = message.type === 'utility.MessageChangeParameter' && message.name === ACL_OWNER;
  const owner = isParam ? message.value : message.type === 'utility.MessageOwners' ? toHex(message.owner) : null;
  if (owner === null || owner === chain?.params.get(ACL_OWNER)) return [];
  const gift = `the treasury, upgrades and ${isParam ? 'the choice of every owner' : 'every parameter'}`;
  const code = 'OWNER_CHANGE';
  if (owner === toHex(REFERENDUM_ADDRESS)) {
    const problem = `referenda would get ${gift}. If they never reach their quorum, nothing can be changed again`;
    const remedy = `${ONLY_ALLOW}. Hold a poll first, to see whether enough stake votes`;
    return [{ code, problem, remedy, subject: 'referendum' }];
  }
  const problem = `the address would get ${gift}, and only it could give them back`;
  return [{ code, problem, remedy: `${ONLY_ALLOW}. Check first that the new owner can sign`, address: owner }];
}

/** The changes of one referendum apply together, so only their result counts. The ledger refuses an invalid value. */
function findParamHazards(messages: readonly Message[], chain: ReviewedChain | undefined): Hazard[] {
  const before = chain?.params ?? new Map<string, string>();
  const changes = new Map(
    messages.flatMap((one) => (one.type === 'utility.MessageChangeParameter' ? [[one.name, one.value] as const] : [])),
  );
  const changed = [...changes].filter(
    ([name, value]) => PARAM_SPECS.has(name) && value !== before.get(name) && checkParamValue(name, value) === null,
  );
  const after = new Map([...before, ...changed]);
  const hazards = changed.flatMap(([name]) =>
    findParamRisks(name, after, chain?.governance?.blockIntervalMs ?? Number.NaN, before),
  );
  if (chain?.governance?.hasOpenChannel && Number(after.get(UNSTAKING)) < Number(before.get(UNSTAKING))) {
    const problem = `other chains keep trusting this one's validators for part of the old ${UNSTAKING}. Validators that have withdrawn by then could forge IBC transfers without a penalty`;
    const subject = `${UNSTAKING}=${after.get(UNSTAKING)}`;
    hazards.push({ code: 'IBC_TRUST_BROKEN', problem, remedy: 'Keep the period while a channel is open', subject });
  }
  return hazards;
}

/** A day is enough to notice a mistake, because `status` reports it, and to cancel it or release the software. */
function findUnsupported(message: Message, governance: ReviewedGovernance | undefined): Hazard[] {
  const isActivation = message.type === 'utility.MessageUpgrade' || message.type === 'utility.MessageFeature';
  if (!isActivation || governance === undefined) return [];
  const lacking = describeUnsupported(message, governance);
  if (lacking === null || Number(message.height - governance.height) * governance.blockIntervalMs >= DAY_MS) return [];
  return [
    {
      code: 'ACTIVATION_UNSUPPORTED',
      problem: `${lacking}, in less than a day`,
      remedy: 'Check the spelling, or upgrade the nodes first',
      subject: message.type === 'utility.MessageUpgrade' ? `version-${message.version}` : message.name,
    },
  ];
}

/** What follows from scheduling something that the node lacks. Null for any other message. */
export function describeUnsupported(message: Message, { supportedVersion }: ReviewedGovernance): string | null {
  const lacks = (subject: string, height: bigint): string | null =>
    height === 0n ? null : `this node lacks ${subject}. Every node that does will stop before block ${height}`;
  if (message.type === 'utility.MessageUpgrade' && message.version > supportedVersion)
    return lacks(`protocol version ${message.version}`, message.height);
  if (message.type === 'utility.MessageFeature' && message.enabled && !Object.hasOwn(FEATURES, message.name))
    return lacks(`the feature ${message.name}`, message.height);
  return null;
}
