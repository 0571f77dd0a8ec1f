import { toHex } from '#chain/encoding/hex.ts';
import type { FullGenesis } from '#chain/genesis/genesis.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_GATEWAY, ACTOR_SERVICER, ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { ClaimId } from '#chain/state/relays/claim.ts';
import { encodeMessage } from '#chain/transactions/message-codecs.ts';
import {
  effectiveMessage,
  executableBy,
  isGovernanceMessage,
  isMemberMessage,
  needsIbc,
} from '#chain/transactions/message-kinds.ts';
import type {
  EvidenceMessage,
  Message,
  MessageDoubleSign,
  MessageService,
  MessageStake,
} from '#chain/transactions/messages.ts';
import type { OptionalFields } from '../chain.ts';
import type { TestKey } from '../fixtures.ts';
import { bytesOf, positionsWith, sum } from './holders/book.ts';
import {
  burnTokens,
  dropUnused,
  raiseCommissions,
  recordEvidence,
  releaseOf,
  shareReward,
} from './holders/delegation.ts';
import { type HolderMessage, isHolderMessage, planMessage } from './holders/plan.ts';
import { closeReferenda } from './holders/referenda.ts';
import { PlainGovernance } from './plain-governance.ts';
import { PlainGroups } from './plain-groups.ts';
import { PlainGrowth } from './plain-growth.ts';
import { beginSessions, claim, prove, report, settle } from './plain-relays.ts';
import { isActive, numberIn, type PlainActor, PlainState, STAKE_POOLS, TYPE_NAMES } from './plain-state.ts';
import { PlainVoting } from './plain-voting.ts';

/** A transaction either invalidates its block, fails and pays its fee, or succeeds. */
export type Verdict = 'invalid' | 'failed' | 'done';

const NEW_ACTOR = { paused: null, leaves: null, punished: 0n, covered: 0n, missed: 0n, gateways: [], shares: [] };

/** The rules of the ledger, written as plainly as possible. The model test compares the real ledger with it. */
export class PlainLedger {
  readonly state: PlainState;
  readonly groups: PlainGroups;
  readonly #growth: PlainGrowth;
  readonly #voting: PlainVoting;
  readonly #governance: PlainGovernance;
  readonly #keys: ReadonlyMap<string, TestKey>;
  /** The claims, reports and proofs of this block, by type and session. */
  readonly #taken = new Map<string, bigint>();

  /** @param genesis with accounts, a treasury, validators and groups only */
  constructor({ params, accounts, pools, validators, groups }: FullGenesis, keys: readonly TestKey[]) {
    this.state = new PlainState(params);
    this.#growth = new PlainGrowth(this.state);
    this.#voting = new PlainVoting(this.state);
    this.groups = new PlainGroups(this.state);
    this.#governance = new PlainGovernance(this.state, this.#voting, this.groups);
    for (const { address, policy } of groups) this.groups.add(address, policy);
    this.#keys = new Map(keys.map((key) => [toHex(key.publicKey), key]));
    for (const { address, amount } of accounts) this.state.balances.set(toHex(address), amount);
    this.state.balances.set('DAO', pools.find(({ address }) => toHex(address) === toHex(POOL_DAO))!.amount);
    for (const validator of validators)
      this.#add({ ...validator, actorType: ACTOR_VALIDATOR, amount: validator.stakedAmount });
    this.state.balances.set(
      'ValidatorStakePool',
      validators.reduce((sum, one) => sum + one.stakedAmount, 0n),
    );
  }

  begin(height: bigint, beacon: Uint8Array, stateBytes: number, absent: readonly string[]): void {
    const { state } = this;
    state.height = height;
    state.inForce = new Map(state.params);
    state.before = new Map([...state.actors].map(([name, actor]) => [name, { ...actor }]));
    this.#taken.clear();
    state.failed.clear();
    this.#governance.begin();
    raiseCommissions(state);
    for (const voter of this.#voting.begin(absent)) {
      voter.missed = absent.includes(voter.key.hex) ? voter.missed + 1n : 0n;
      if (voter.missed < state.param('validator_maximum_missed_blocks') || (state.isVersion5 && voter.missed < 500n))
        continue;
      voter.missed = 0n;
      this.#punish(voter, 'missed_blocks_burn_percentage');
    }
    this.#growth.begin(stateBytes);
    beginSessions(state, beacon);
  }

  /** @param isSound for a proof: true if its record was signed and priced as the session requires */
  apply(message: Message, isSound: boolean, { memo, maxFee }: OptionalFields): Verdict {
    const { state } = this;
    if (message.type === 'utility.MessageDoubleSign') return this.#slash(message) ? 'done' : 'invalid';
    // The model has no feature `ibc`.
    if (message.type === 'utility.MessageFalseCheckpoint') return 'invalid';
    if (!this.#isAllowed(message, memo !== undefined || maxFee !== undefined)) return 'invalid';
    const signer = toHex('from' in message ? message.from : message.signer);
    const proposed = executableBy(message);
    const steps = message.type === 'utility.MessageGroupPropose' ? encodeMessage(message.message).length / 256 : 1;
    const fee = feeIn(state, message) * BigInt(Math.ceil(steps)) + (proposed === null ? 0n : feeIn(state, proposed));
    if (state.balance(signer) < fee) return 'invalid';
    const accountPrice = message.type === 'utility.MessageSend' ? this.#growth.accountPrice(toHex(message.to)) : 0n;
    if (maxFee !== undefined && fee + accountPrice > maxFee) return 'invalid';
    if ('sessionHeight' in message && !this.#submit(message, isSound)) return 'invalid';
    state.move(signer, 'FeeCollector', fee);
    if ('sessionHeight' in message) return 'done';
    const saved = [state.save(), this.#governance.save()];
    this.#growth.added = 0;
    const allowance = maxFee === undefined ? null : maxFee - fee;
    if (this.#execute(message, signer) && this.#growth.charge(signer, allowance)) return 'done';
    for (const restore of saved) restore();
    return 'failed';
  }

  end(): void {
    const { state } = this;
    const validators = [...state.before.values()].filter((one) => one.type === ACTOR_VALIDATOR && isActive(one));
    const leader = validators.sort((a, b) => a.key.hex.localeCompare(b.key.hex))[0]!;
    const proposer = state.isVersion5 ? leader.output : leader.key.hex;
    const reward = (pool: string, amount: bigint): void => {
      const delegated = shareReward(state, leader.key.hex, amount);
      state.move(pool, 'ValidatorStakePool', delegated);
      state.move(pool, proposer, amount - delegated);
    };
    const fees = state.balance('FeeCollector') - (state.isVersion6 ? this.#growth.charged : 0n);
    reward('FeeCollector', (fees * state.param('proposer_percentage_of_fees')) / 100n);
    state.move('FeeCollector', this.#governance.burnsFees ? null : 'DAO', state.balance('FeeCollector'));
    const blocks = numberIn(state.sessions.at(-1)!.params, 'blocks_per_session');
    reward('ProposerReward', state.balance('ProposerReward') / blocks);
    settle(state);
    state.move('DAO', 'ProposerReward', releaseOf(state.balance('DAO'), state.inForce, 1_000n));
    closeReferenda(state);
    for (const [name, actor] of state.actors) {
      const { type, key, paused, leaves } = actor;
      if (leaves === state.height) {
        state.move(STAKE_POOLS[type]!, actor.output, actor.stake);
        state.actors.delete(name);
        for (const card of state.results.keys())
          if (type === ACTOR_SERVICER && card.startsWith(key.hex)) state.results.delete(card);
      } else if (
        paused !== null &&
        leaves === null &&
        state.height - paused > state.param(`${TYPE_NAMES[type]}_max_pause_blocks`)
      ) {
        state.unstake(actor);
      }
    }
    dropUnused(state);
    this.#voting.end();
    if (state.isVersion5 && state.height === state.epochEnd) state.epochEnd += state.param('validator_epoch_blocks');
  }

  /** The rules that do not depend on a balance: the protocol version, membership, and the number of chains. */
  #isAllowed(message: Message, hasOptionalFields: boolean): boolean {
    const { state } = this;
    if (!state.isVersion4 && hasOptionalFields) return false;
    if (!state.isVersion2 && needsVersion2(message)) return false;
    if (!state.isVersion5 && needsVersion5(message)) return false;
    if (isMemberMessage(message) && !this.groups.isMember(message)) return false;
    const effective = effectiveMessage(message);
    if (!('chains' in effective) || effective.chains.length === 0) return true;
    return effective.chains.length <= state.param(`${TYPE_NAMES[effective.actorType]}_max_chains`);
  }

  #submit(message: Extract<Message, ClaimId>, isSound: boolean): boolean {
    const { state } = this;
    const { type, sessionHeight } = message;
    const limit = type.includes('Report') ? 'reports' : type === 'utility.MessageClaim' ? 'claims' : 'proofs';
    const params = state.session(sessionHeight)?.params;
    const quota = `${type} ${state.isVersion2 ? sessionHeight : 0}`;
    const taken = this.#taken.get(quota) ?? 0n;
    if (params === undefined || taken >= numberIn(params, `${limit}_per_block`)) return false;
    const isAccepted =
      type === 'utility.MessageClaim'
        ? claim(state, message)
        : type === 'utility.MessageReport'
          ? report(state, message)
          : prove(state, message, isSound);
    if (isAccepted) this.#taken.set(quota, taken + 1n);
    return isAccepted;
  }

  #execute(message: Exclude<Message, ClaimId | EvidenceMessage>, signer: string): boolean {
    const { state } = this;
    if (isGovernanceMessage(message)) return this.#governance.apply(message);
    if (isMemberMessage(message)) return this.groups.apply(message, (one, group) => this.#execute(one, group));
    if (message.type === 'utility.MessageGroupCreate') return this.groups.create(message);
    if (message.type === 'utility.MessageGroupUpdate') throw new Error('Only a proposal can change a group.');
    if (message.type === 'utility.MessageBatch') return message.messages.every((one) => this.#execute(one, signer));
    if (isHolderMessage(message)) return this.#executeForHolder(message, signer);
    if (needsIbc(message)) throw new Error('The model has no IBC.');
    if (message.type === 'utility.MessageSend') return this.#growth.send(signer, toHex(message.to), message.amount);
    if (message.type === 'utility.MessageStake') return this.#stake(message, signer);
    if (message.type === 'utility.MessageService') return this.#putService(message, signer);
    const [type, address] =
      'actorType' in message
        ? [message.actorType, message.address]
        : 'servicer' in message
          ? [ACTOR_SERVICER, message.servicer]
          : [ACTOR_APP, message.application];
    const actor = state.actorFor(type, address, message.signer);
    if (actor === undefined || actor.leaves !== null) return false;
    const change = (isAllowed: boolean, fields: Partial<PlainActor>): boolean =>
      isAllowed && Boolean(Object.assign(actor, fields));
    switch (message.type) {
      case 'utility.MessageEditStake': {
        const { amount: stake, chains, geoZone: zone = '' } = message;
        if (stake > actor.stake && state.height <= actor.covered) return false;
        return change(stake >= actor.stake && state.move(signer, STAKE_POOLS[type]!, stake - actor.stake), {
          stake,
          chains,
          zone,
        });
      }
      case 'utility.MessageUnstake':
        if (this.#isLastValidator(actor)) return false;
        state.unstake(actor);
        return true;
      case 'utility.MessagePause':
        return change(actor.paused === null && !this.#isLastValidator(actor), { paused: state.height });
      case 'utility.MessageUnpause': {
        if (!this.#voting.permits(type, actor.key.hex)) return false;
        const blocks = state.param(`${TYPE_NAMES[type]}_minimum_pause_blocks`);
        return change(actor.paused !== null && state.height >= actor.paused + blocks, { paused: null, missed: 0n });
      }
      case 'utility.MessageRevenueShare':
        return change(signer === actor.output, {
          shares: message.shares.map((one) => [toHex(one.address), one.basisPoints]),
        });
      default: {
        const others = actor.gateways.filter((one) => one !== toHex(message.gateway));
        if (message.type === 'utility.MessageUndelegate')
          return change(others.length < actor.gateways.length, { gateways: others });
        return change(others.length < state.param('app_max_gateways'), {
          gateways: [...others, toHex(message.gateway)].sort(),
        });
      }
    }
  }

  #executeForHolder(message: HolderMessage, signer: string): boolean {
    const { state } = this;
    const { errors, cost, apply } = planMessage(state, message);
    if (errors.length > 0 || !state.move(signer, 'ValidatorStakePool', cost)) return false;
    const bytes = bytesOf(state.book);
    apply();
    if (message.type === 'utility.MessageReferendumSubmit') return message.messages.every((one) => state.isOwner(one));
    if (message.type === 'utility.MessageReferendumExecute') {
      const isDone = message.messages.every((one) => this.#governance.apply(one));
      if (!isDone) state.failed.add(message.id);
      return isDone;
    }
    const added = bytesOf(state.book) - bytes;
    const delegator = message.type === 'utility.MessageStakeWithdraw' ? toHex(message.delegator) : signer;
    // A record that shrinks makes room for the rest of a batch. One that is deleted does not.
    if (added < 0 && state.book.positions.some((one) => one.delegator === delegator)) this.#growth.added -= 512;
    if (added > 0 && message.type !== 'utility.MessageReferendumVote') this.#growth.added += added;
    return true;
  }

  #stake(message: MessageStake, signer: string): boolean {
    const { state } = this;
    const { actorType: type, amount } = message;
    const key = this.#keys.get(toHex(message.publicKey))!;
    if (state.actor(type, key.address) !== undefined || amount < state.param(`${TYPE_NAMES[type]}_minimum_stake`))
      return false;
    if (!this.#voting.permits(type, key.hex)) return false;
    if (type === ACTOR_VALIDATOR && positionsWith(state.book, key.hex).length > 0) return false;
    if (!this.#voting.hasConsent(message, key)) return false;
    if (type === ACTOR_FISHERMAN && !state.inForce.get('fisherman_allow_list')!.includes(key.hex)) return false;
    if (!this.#growth.stake(signer, STAKE_POOLS[type]!, message)) return false;
    this.#add(message);
    return true;
  }

  #add({
    actorType: type,
    publicKey,
    output,
    amount,
    chains,
    geoZone = '',
  }: Omit<MessageStake, 'type' | 'signer'>): void {
    const key = this.#keys.get(toHex(publicKey))!;
    this.state.actors.set(`${type}/${key.hex}`, {
      ...NEW_ACTOR,
      type,
      key,
      output: toHex(output),
      stake: amount,
      chains,
      zone: geoZone,
    });
  }

  #putService({ id, computeUnits, methods }: MessageService, signer: string): boolean {
    const { state } = this;
    const owner = state.services.get(id)?.owner ?? null;
    if (owner === null) {
      const isServed = [...state.before.values()].some(
        ({ type, chains }) => type === ACTOR_SERVICER && chains.includes(id),
      );
      if (isServed && signer !== state.inForce.get('acl_owner')) return false;
      if (!state.move(signer, 'DAO', state.param('add_service_fee'))) return false;
    } else if (owner !== signer) return false;
    const lowestUnits = BigInt(Math.min(...[computeUnits, ...methods.map(({ units }) => units)].map(Number)));
    Object.assign(state.service(id), { owner: signer, units: computeUnits, lowestUnits });
    return true;
  }

  #slash({ address, first }: MessageDoubleSign): boolean {
    const { state } = this;
    const actor = state.actor(ACTOR_VALIDATOR, address);
    if (
      actor === undefined ||
      !state.before.has(`${ACTOR_VALIDATOR}/${toHex(address)}`) ||
      actor.punished >= first.height
    )
      return false;
    const isServing = actor.covered > 0n && actor.paused !== null && actor.paused <= actor.punished;
    if (first.height <= actor.covered || isServing) return false;
    actor.punished = state.isVersion4 ? state.height : first.height;
    if (state.isVersion5) {
      actor.covered = state.height + 100_000n;
      recordEvidence(state, actor.key.hex);
    }
    if (state.isVersion4 && actor.leaves !== null) actor.paused ??= state.height;
    this.#punish(actor, 'double_sign_burn_percentage');
    return true;
  }

  #punish(actor: PlainActor, percentage: string): void {
    const { state } = this;
    const burned = (actor.stake * state.param(percentage)) / 100n;
    state.move('ValidatorStakePool', null, burned);
    actor.stake -= burned;
    burnTokens(state, actor.key.hex, state.param(percentage));
    if (this.#isLastValidator(actor)) return;
    if (isActive(actor)) actor.paused = state.height;
    if (actor.leaves === null && actor.stake < state.param('validator_minimum_stake')) state.unstake(actor);
  }

  #isLastValidator(actor: PlainActor): boolean {
    const active = [...this.state.actors.values()].filter((one) => one.type === ACTOR_VALIDATOR && isActive(one));
    return active.length === 1 && active[0] === actor;
  }
}

function needsVersion2(message: Message): boolean {
  if ('actorType' in message)
    return 'geoZone' in message || [ACTOR_FISHERMAN, ACTOR_GATEWAY].includes(message.actorType);
  return isGovernanceMessage(message) || /Service|Share|Report/.test(message.type);
}

function needsVersion5(message: Message): boolean {
  if (isMemberMessage(message)) return needsVersion5(message.message);
  if (isHolderMessage(message) || message.type === 'utility.MessageBatch') return true;
  return message.type === 'utility.MessageOwners' || 'keyProof' in message;
}

function feeIn(state: PlainState, message: Message): bigint {
  if (message.type === 'utility.MessageBatch') return sum(message.messages.map((one) => feeIn(state, one)));
  const fee = state.param(feeName(message));
  if (!state.isVersion4 || !('sessionHeight' in message)) return fee;
  if (message.type === 'utility.MessageClaim') return fee + state.param('message_proof_fee');
  return message.type === 'utility.MessageReport' ? fee + state.param('message_report_proof_fee') : 0n;
}

function feeName(message: Message): string {
  if (message.type === 'utility.MessageOwners') return 'message_change_parameter_fee';
  if (isHolderMessage(message))
    return message.type.includes('Referendum') ? 'message_referendum_fee' : 'message_stake_delegation_fee';
  const words = message.type.slice('utility.Message'.length).split(/(?=[A-Z])/);
  if ('actorType' in message) words.push(TYPE_NAMES[message.actorType]!);
  return `message_${words.join('_').toLowerCase()}_fee`;
}
