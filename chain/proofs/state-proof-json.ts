import { blockHash, decodeHeader } from '../blocks/block.ts';
import { toHex } from '../encoding/hex.ts';
import type { Actor, Term } from '../state/actor.ts';
import { type ActorOptionsJson, actorOptionsJson } from '../state/actor-options.ts';
import {
  type DelegatorJson,
  delegatorJson,
  type ProfileJson,
  profileJson,
} from '../state/delegation/delegation-json.ts';
import { type GroupJson, groupJson, type ProposalJson, proposalJson } from '../state/groups/group-json.ts';
import {
  type BondJson,
  bondJson,
  type EpochJson,
  epochJson,
  type ReportCardsJson,
  type ReportJson,
  reportCardsJson,
  reportJson,
  type ServiceJson,
  serviceJson,
} from '../state/record-json.ts';
import {
  type ReferendumIndexJson,
  type ReferendumJson,
  referendumRecordJson,
} from '../state/referenda/referendum-json.ts';
import type { Claim } from '../state/relays/claim.ts';
import type { SessionStart } from '../state/relays/session-start.ts';
import {
  ACTOR_KINDS,
  decodeStateValue,
  hasTextKeys,
  type ProvableTree,
  type StateValue,
} from '../state/state-values.ts';
import type { StateProof } from './state-proof.ts';

/** The first field of a proof file. An incompatible format gets a new number. */
const FORMAT = 'potoroo-state-proof/1';

/** An account in a document; amounts are in uPOKT, base 10, and bytes are hex everywhere. */
interface AccountJson {
  address: string;
  amount: string;
}

/** An application, servicer, fisherman, validator or gateway. */
interface ActorJson extends ActorOptionsJson {
  address: string;
  actor_type: string;
  public_key: string;
  chains: string[];
  service_url: string;
  staked_amount: string;
  paused_height: number;
  unstaking_height: number;
  output_addr: string;
  missed_blocks: number;
  punished_height: number;
  /** Omitted if there are none. */
  gateways?: string[];
  terms?: ({ until: number; chains: string[]; staked_amount: string; gateways: string[] } & ActorOptionsJson)[];
}

interface ParamJson {
  parameter_name: string;
  parameter_value: string;
  height: number;
}

interface SessionJson {
  session_height: number;
  session_number: number;
  num_session_blocks: number;
  seed: string;
  proof_seed: string;
}

interface ClaimJson {
  servicer: string;
  application: string;
  service: string;
  session_height: number;
  root: string;
  amount: string;
  proved: boolean;
  settle_height: number;
}

/** A proof as it is served and saved to files. `state-proof-schema.ts` describes each field. */
export interface StateProofJson {
  format: typeof FORMAT;
  network_id: string;
  height: number;
  block_hash: string;
  state_hash: string;
  tree: ProvableTree;
  key: string;
  value: string | null;
  decoded:
    | AccountJson
    | ActorJson
    | ParamJson
    | SessionJson
    | ClaimJson
    | ServiceJson
    | ReportJson
    | ReportCardsJson
    | GroupJson
    | ProposalJson
    | EpochJson
    | BondJson
    | ProfileJson
    | DelegatorJson
    | ReferendumJson
    | ReferendumIndexJson
    | null;
  proof: string;
  header: string;
  commit_qc: string;
  validators: { address: string; public_key: string; power: string }[];
}

/**
 * Converts a proof to its JSON document.
 * @throws HEADER_*, STATE_* if a part is malformed
 */
export function stateProofJson(proof: StateProof): StateProofJson {
  const header = decodeHeader(proof.header);
  return {
    format: FORMAT,
    network_id: header.networkId,
    height: Number(header.height),
    block_hash: toHex(blockHash(header)),
    state_hash: toHex(header.stateHash),
    tree: proof.tree,
    key: keyText(proof.tree, proof.key),
    value: proof.value === null ? null : toHex(proof.value),
    decoded: proof.value === null ? null : stateValueJson(decodeStateValue(proof.tree, proof.value)),
    proof: toHex(proof.proof),
    header: toHex(proof.header),
    commit_qc: toHex(proof.commitQc),
    validators: proof.validators.map(({ address, publicKey, power }) => ({
      address: toHex(address),
      public_key: toHex(publicKey),
      power: power.toString(),
    })),
  };
}

/** The human-readable form of a value. */
export function stateValueJson(value: StateValue): NonNullable<StateProofJson['decoded']> {
  if ('account' in value) return { address: toHex(value.account.address), amount: value.account.amount.toString() };
  if ('actor' in value) return actorText(value.actor);
  if ('session' in value) return sessionText(value.session);
  if ('claim' in value) return claimText(value.claim);
  if ('service' in value) return serviceJson(value.service);
  if ('report' in value) return reportJson(value.report);
  if ('cards' in value) return reportCardsJson(value.cards);
  if ('group' in value) return groupJson(value.group);
  if ('proposal' in value) return proposalJson(value.proposal);
  if ('epoch' in value) return epochJson(value.epoch);
  if ('bond' in value) return bondJson(value.bond);
  if ('profile' in value) return profileJson(value.profile);
  if ('delegator' in value) return delegatorJson(value.delegator);
  if ('referendum' in value) return referendumRecordJson(value.referendum);
  const { name, value: text, height: changed } = value.param;
  return { parameter_name: name, parameter_value: text, height: Number(changed) };
}

function sessionText({ height, number, blocks, seed, proofSeed }: SessionStart): SessionJson {
  return {
    session_height: Number(height),
    session_number: Number(number),
    num_session_blocks: Number(blocks),
    seed: toHex(seed),
    proof_seed: toHex(proofSeed),
  };
}

function claimText(claim: Claim): ClaimJson {
  return {
    servicer: toHex(claim.servicer),
    application: toHex(claim.application),
    service: claim.service,
    session_height: Number(claim.sessionHeight),
    root: toHex(claim.root),
    amount: claim.amount.toString(),
    proved: claim.proved,
    settle_height: Number(claim.settleHeight),
  };
}

function actorText(actor: Actor): ActorJson {
  return {
    address: toHex(actor.address),
    actor_type: ACTOR_KINDS.find(({ type }) => type === actor.type)!.name,
    public_key: toHex(actor.publicKey),
    chains: actor.chains,
    service_url: actor.serviceUrl,
    staked_amount: actor.stakedAmount.toString(),
    paused_height: Number(actor.pausedHeight),
    unstaking_height: Number(actor.unstakingHeight),
    output_addr: toHex(actor.output),
    missed_blocks: Number(actor.missedBlocks),
    punished_height: Number(actor.punishedHeight),
    ...(actor.gateways.length === 0 ? {} : { gateways: actor.gateways.map(toHex) }),
    ...(actor.terms.length === 0 ? {} : { terms: actor.terms.map(termText) }),
    ...actorOptionsJson(actor),
  };
}

function termText({ until, chains, stake, gateways, ...options }: Term) {
  return {
    until: Number(until),
    chains,
    staked_amount: stake.toString(),
    gateways: gateways.map(toHex),
    ...actorOptionsJson(options),
  };
}

/** The text form of a key: a parameter's name, or otherwise hex. */
export function keyText(tree: ProvableTree, key: Uint8Array): string {
  return hasTextKeys(tree) ? new TextDecoder().decode(key) : toHex(key);
}
