import { toHex } from '#chain/encoding/hex.ts';
import type { GovernanceMessage } from '#chain/transactions/messages.ts';
import { REFERENDUM_OWNER } from './holders/book.ts';
import type { PlainGroups } from './plain-groups.ts';
import { numberIn, type PlainState, windowsOf } from './plain-state.ts';
import type { PlainVoting } from './plain-voting.ts';

/** Governance in the plain model, for the parameters that the random messages change and the feature `burn_fees`. */
export class PlainGovernance {
  burnsFees = false;
  #switchHeight: bigint | null = null;
  #upgradeHeight: bigint | null = null;
  readonly #state: PlainState;
  readonly #voting: PlainVoting;
  readonly #groups: PlainGroups;

  constructor(state: PlainState, voting: PlainVoting, groups: PlainGroups) {
    this.#groups = groups;
    this.#voting = voting;
    this.#state = state;
  }

  begin(): void {
    if (this.#switchHeight !== this.#state.height) return;
    this.burnsFees = !this.burnsFees;
    this.#switchHeight = null;
  }

  /** Returns a function that restores what is pending. */
  save(): () => void {
    const saved = [this.#switchHeight, this.#upgradeHeight] as const;
    return () => {
      [this.#switchHeight, this.#upgradeHeight] = saved;
    };
  }

  /** Returns false if the message fails. */
  apply(message: GovernanceMessage): boolean {
    const state = this.#state;
    if (!state.isOwner(message)) return false;
    switch (message.type) {
      case 'utility.MessageOwners':
        if (this.#isMissing(toHex(message.owner))) return false;
        for (const name of state.params.keys())
          if (name.endsWith('_owner')) state.params.set(name, toHex(message.owner));
        return true;
      case 'utility.MessageChangeParameter':
        if (message.name.endsWith('_owner') && this.#isMissing(message.value)) return false;
        if (!this.#isConsistent(message.name, new Map(state.params).set(message.name, message.value))) return false;
        state.params.set(message.name, message.value);
        return true;
      case 'utility.MessageDaoTreasury':
        return state.move('DAO', message.action === 'send' ? toHex(message.to) : null, message.amount);
      case 'utility.MessageRateLimit':
        throw new Error('The model has no IBC.');
      case 'utility.MessageUpgrade':
        return this.#scheduleUpgrade(message);
      case 'utility.MessageFeature':
        return this.#scheduleSwitch(message);
    }
  }

  /** A height of 0 cancels. */
  #scheduleUpgrade({ version, height }: Extract<GovernanceMessage, { type: 'utility.MessageUpgrade' }>): boolean {
    const isAllowed =
      height === 0n
        ? this.#upgradeHeight !== null
        : version > numberIn(this.#state.params, 'protocol_version') && this.#isStart(height);
    if (isAllowed) this.#upgradeHeight = height || null;
    return isAllowed;
  }

  #scheduleSwitch({ enabled, height }: Extract<GovernanceMessage, { type: 'utility.MessageFeature' }>): boolean {
    const isUnchanged = enabled === this.burnsFees;
    if (this.#switchHeight === null && (isUnchanged || height === 0n)) return false;
    if (height !== 0n && !this.#isStart(height)) return false;
    this.#switchHeight = isUnchanged ? null : height || null;
    return true;
  }

  #isMissing(owner: string): boolean {
    if (owner === REFERENDUM_OWNER) return false;
    return (
      this.#state.isVersion5 && owner.startsWith(Buffer.from('Group:').toString('hex')) && !this.#groups.all.has(owner)
    );
  }

  #isStart(height: bigint, params: ReadonlyMap<string, string> = this.#state.params): boolean {
    const { next } = windowsOf(this.#state.sessions.at(-1)!);
    return height >= next && (height - next) % numberIn(params, 'blocks_per_session') === 0n;
  }

  #isConsistent(name: string, params: ReadonlyMap<string, string>): boolean {
    const { sessions, height } = this.#state;
    const value = (of: string): bigint => numberIn(params, of);
    const [blocks, ppm] = [value('blocks_per_session'), value('proof_request_probability_ppm')];
    const { claimClose, last } = windowsOf({ height: 0n, params });
    const current = windowsOf(sessions.at(-1)!);
    const pending = [this.#switchHeight, this.#upgradeHeight].filter((at) => at !== null);
    return [
      value('proposer_percentage_of_fees') <= 100n && value('target_num_relays') > 0n,
      !['vote_weight', 'validator_allow_list'].includes(name) || this.#voting.keepsQuorum(params),
      claimClose < 2n * blocks,
      value('proof_window_close_offset') >= value('claim_window_close_offset'),
      value('proofs_per_block') >= value('claims_per_block'),
      value('proof_missing_penalty') * ppm >= value('proof_requirement_threshold') * (1_000_000n - ppm),
      value('app_unstaking_blocks') > last && value('servicer_unstaking_blocks') > last,
      !/^(app|servicer)_unstaking/.test(name) || sessions.every((one) => windowsOf(one).last <= height + value(name)),
      name !== 'blocks_per_session' ||
        (current.claimClose < current.next + blocks && pending.every((at) => this.#isStart(at, params))),
    ].every(Boolean);
  }
}
