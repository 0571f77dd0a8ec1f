import type { Installer, Proposal, Version, Vote } from '#actors/byron/chain/governance.ts';
import { PARAMETERS, type Parameters, WHOLE } from '#actors/byron/chain/parameters.ts';
import { toHex } from '#wasm/bytes.ts';
import { ledgerError } from './ledger-error.ts';

export const APPLICATION_NAME_MAX = 12;
export const SYSTEM_TAG_MAX = 10;

/** Slots of Cardano's staging network whose proposals change nothing but are on the chain anyway. */
const EMPTY_PROPOSALS: Readonly<Record<number, readonly bigint[]>> = { 633343913: [969_188n, 1_915_231n] };

/** The update state: protocol version, parameters and pending proposals. Immutable: a block produces a new one. */
export interface UpdateState {
  readonly version: Version;
  readonly parameters: Parameters;
  readonly applications: Readonly<Record<string, number>>;
  /** Details of those application versions. No rule uses them, but clients can query them. */
  readonly releases: readonly Release[];
  readonly proposals: readonly Pending[];
  /** Versions with enough endorsements, newest first. */
  readonly candidates: readonly Candidate[];
}

interface Release {
  readonly name: string;
  /** The slot in which the version was confirmed. */
  readonly slot: bigint;
  readonly installers: readonly Installer[];
}

interface Pending {
  readonly id: string;
  readonly slot: bigint;
  /** `undefined` if the proposal does not change the protocol. */
  readonly protocol: { readonly version: Version; readonly parameters: Parameters } | undefined;
  readonly application:
    | { readonly name: string; readonly version: number; readonly installers: readonly Installer[] }
    | undefined;
  /** Genesis keys, as in `endorsers`. */
  readonly voters: readonly string[];
  readonly confirmed: bigint | undefined;
  /** Genesis keys that issued a block with the proposed version after its confirmation became stable. */
  readonly endorsers: readonly string[];
}

interface Candidate {
  readonly slot: bigint;
  readonly version: Version;
  readonly parameters: Parameters;
}

/** The `rule` field of a proposal error. */
export type ProposalRule =
  | 'proposer'
  | 'signature'
  | 'nothing'
  | 'size'
  | 'protocol'
  | 'protocol_twice'
  | 'script'
  | 'block_size'
  | 'transaction_size'
  | 'application'
  | 'application_twice'
  | 'application_name'
  | 'system_name';

/** The `rule` field of a vote error. */
export type VoteRule = 'proposal' | 'voter' | 'once' | 'signature';

export function initialUpdateState(parameters: Parameters): UpdateState {
  return { version: [0, 0, 0], parameters, applications: {}, releases: [], proposals: [], candidates: [] };
}

/** At an epoch boundary, adopts the newest stable candidate and discards all other proposals. */
export function adoptUpdate(updates: UpdateState, firstSlot: bigint, k: bigint): UpdateState {
  const due = updates.candidates.find(({ slot }) => slot + 4n * k <= firstSlot);
  if (due === undefined) return updates;
  const { version, parameters } = due;
  return { ...updates, version, parameters, proposals: [], candidates: [] };
}

/** @param isStrict apply the narrower rules of the mempool @throws CodedError BYRON_PROPOSAL */
export function registerProposal(
  updates: UpdateState,
  proposal: Proposal,
  id: Uint8Array,
  { slot, magic, isStrict = false }: { readonly slot: bigint; readonly magic: number; readonly isStrict?: boolean },
  isSigned: boolean,
): UpdateState {
  if (!isSigned) throw refuse('signature', 'its signature is invalid');
  const protocol = protocolChange(updates, proposal, isStrict);
  const application = applicationChange(updates, proposal, isStrict);
  if (protocol === undefined && application === undefined && !EMPTY_PROPOSALS[magic]?.includes(slot))
    throw refuse('nothing', 'it changes nothing');
  const added = { id: toHex(id), slot, protocol, application, voters: [], confirmed: undefined, endorsers: [] };
  return { ...updates, proposals: [...updates.proposals, added] };
}

function protocolChange(
  updates: UpdateState,
  { version, changes, bytes }: Proposal,
  isStrict: boolean,
): Pending['protocol'] {
  const old = updates.parameters;
  const keeps = (name: keyof Parameters): boolean => changes[name] === undefined || changes[name] === old[name];
  // cardano-ledger compares the rounded summand. A stored chain may rely on the unrounded one.
  const keepsFee = isStrict ? keeps('baseFee') && keeps('summand') : keeps('baseFee') || keeps('summand');
  const isSame = keepsFee && PARAMETERS.every((name) => name === 'summand' || keeps(name));
  if (isSame && compareVersions(version, updates.version) === 0) return undefined;
  if (updates.proposals.some(({ protocol }) => protocol && compareVersions(protocol.version, version) === 0))
    throw refuse('protocol_twice', `protocol version ${version.join('.')} is already proposed`);
  const [major, minor] = updates.version;
  const isNext = (version[0] === major + 1 && version[1] === 0) || (version[0] === major && version[1] === minor + 1);
  if (!isNext)
    throw refuse('protocol', `protocol version ${version.join('.')} does not follow ${updates.version.join('.')}`);
  if (BigInt(bytes.length) > old.maxProposalSize)
    throw refuse('size', `it has ${bytes.length} bytes; the limit is ${old.maxProposalSize}`);
  const parameters = { ...old, ...changes };
  if (parameters.maxBlockSize > 2n * old.maxBlockSize) throw refuse('block_size', 'it more than doubles maxBlockSize');
  if (parameters.maxTxSize >= parameters.maxBlockSize)
    throw refuse('transaction_size', 'maxTxSize is not less than maxBlockSize');
  const step = parameters.scriptVersion - old.scriptVersion;
  if (step !== 0n && step !== 1n) throw refuse('script', 'scriptVersion changes by more than one');
  return { version, parameters };
}

function applicationChange(updates: UpdateState, proposal: Proposal, isStrict: boolean): Pending['application'] {
  const { application: name, applicationVersion: version, installers } = proposal;
  const old = Object.hasOwn(updates.applications, name) ? updates.applications[name] : undefined;
  if (version === old) return undefined;
  const misnamed = installers.find(({ system }) => !isName(system, SYSTEM_TAG_MAX, isStrict));
  if (misnamed !== undefined)
    throw refuse('system_name', 'a system tag must be at most 10 ASCII characters', { system: misnamed.system });
  if (updates.proposals.some(({ application, confirmed }) => application?.name === name && confirmed === undefined))
    throw refuse('application_twice', `a version of ${JSON.stringify(name)} is already proposed`);
  if (!isName(name, APPLICATION_NAME_MAX, isStrict))
    throw refuse('application_name', 'the application name must be at most 12 ASCII characters');
  if (old === undefined ? version > 1 : version !== old + 1)
    throw refuse('application', `version ${version} of ${JSON.stringify(name)} does not follow ${old ?? 'none'}`);
  return { name, version, installers };
}

/** The mempool refuses control characters. */
function isName(name: string, longest: number, isStrict: boolean): boolean {
  return name.length <= longest && (isStrict ? /^[ -~]*$/ : /^\p{ASCII}*$/u).test(name);
}

/**
 * @param voter the genesis key that the vote counts for, if any
 * @param keys the number of genesis keys, or `undefined` to record the vote without confirming its proposal
 * @throws CodedError BYRON_VOTE
 */
export function registerVote(
  updates: UpdateState,
  { proposal }: Vote,
  voter: string | undefined,
  isSigned: boolean,
  slot: bigint,
  keys: number | undefined,
): UpdateState {
  const id = toHex(proposal);
  const pending = updates.proposals.find((one) => one.id === id);
  const refuse = (rule: VoteRule, message: string) => ledgerError('BYRON_VOTE', message, { rule, voter, proposal: id });
  if (pending === undefined) throw refuse('proposal', `There is no proposal ${id} to vote on.`);
  if (voter === undefined) throw refuse('voter', 'The vote was not cast by the delegate of a genesis key.');
  if (pending.voters.includes(voter)) throw refuse('once', `${voter} already voted on ${id}.`);
  if (!isSigned) throw refuse('signature', `The vote of ${voter} has an invalid signature.`);
  const voters = [...pending.voters, voter];
  const isConfirmed =
    keys !== undefined && pending.confirmed === undefined && voters.length >= threshold(updates, keys);
  const confirmed = isConfirmed ? slot : pending.confirmed;
  return replace(isConfirmed ? release(updates, pending, slot) : updates, { ...pending, voters, confirmed });
}

/** Adopts the software version of a confirmed proposal. */
function release(updates: UpdateState, { application }: Pending, slot: bigint): UpdateState {
  if (application === undefined) return updates;
  const { name, version, installers } = application;
  return {
    ...updates,
    applications: { ...updates.applications, [name]: version },
    releases: [...updates.releases.filter((one) => one.name !== name), { name, slot, installers }],
  };
}

/** Records a block's endorsement of its protocol version, and drops expired proposals. */
export function registerEndorsement(
  updates: UpdateState,
  version: Version,
  maker: string,
  slot: bigint,
  k: bigint,
  keys: number,
): UpdateState {
  if (updates.proposals.length === 0) return updates;
  const { updateImplicit } = updates.parameters;
  const isKept = (one: Pending): boolean => one.confirmed !== undefined || one.slot + updateImplicit >= slot;
  const kept = updates.proposals.every(isKept) ? updates : { ...updates, proposals: updates.proposals.filter(isKept) };
  const pending = kept.proposals.find(({ protocol }) => protocol && compareVersions(protocol.version, version) === 0);
  if (pending?.protocol === undefined || pending.confirmed === undefined) return kept;
  if (pending.confirmed + 2n * k > slot || pending.endorsers.includes(maker)) return kept;
  const endorsers = [...pending.endorsers, maker];
  const endorsed = replace(kept, { ...pending, endorsers });
  const newest = kept.candidates[0];
  const isNewer = newest === undefined || compareVersions(version, newest.version) > 0;
  if (endorsers.length < threshold(kept, keys) || !isNewer) return endorsed;
  return { ...endorsed, candidates: [{ slot, ...pending.protocol }, ...kept.candidates] };
}

function threshold({ parameters }: UpdateState, keys: number): number {
  return Number((parameters.minThd * BigInt(keys)) / WHOLE);
}

function replace(updates: UpdateState, pending: Pending): UpdateState {
  return { ...updates, proposals: updates.proposals.map((one) => (one.id === pending.id ? pending : one)) };
}

export function compareVersions(a: Version, b: Version): number {
  return a[0] - b[0] || a[1] - b[1] || a[2] - b[2];
}

function refuse(rule: ProposalRule, reason: string, data: object = {}): Error {
  return ledgerError('BYRON_PROPOSAL', `Invalid update proposal: ${reason}.`, { rule, ...data });
}
