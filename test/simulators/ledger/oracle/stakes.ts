import { type Book, emptyBook, positionsWith } from '#actors/pocket/utility/testing/model/holders/book.ts';
import {
  burnTokens,
  COVER_BLOCKS,
  dropUnused,
  raiseCommissions,
  recordEvidence,
} from '#actors/pocket/utility/testing/model/holders/delegation.ts';
import { isHolderMessage } from '#actors/pocket/utility/testing/model/holders/plan.ts';
import { closeReferenda } from '#actors/pocket/utility/testing/model/holders/referenda.ts';
import type { Message } from '#chain/transactions/messages.ts';
import {
  addressOfKey,
  awaitsUpgrade,
  DOWNTIME_FLOOR,
  hex,
  isActive,
  isHonestAndRunning,
  isVersion5,
  param,
  stepsOf,
  VALIDATOR_TYPE,
} from './facts.ts';
import { checkWorth, EscapeCheck } from './guarantees.ts';
import { HolderModel } from './holders.ts';
import type { Observation, TransactionFacts, Truth, ValidatorFacts } from './observation.ts';
import { expect } from './violation.ts';

/** A validator's latest slash for evidence. */
interface Slash {
  /** The last height whose offences it covers. */
  readonly coveredUntil: bigint;
  /** It was before the upgrade, and gives only the cover of version 4. */
  readonly isEarlier: boolean;
  /** The validator has been paused ever since. */
  isServing: boolean;
}

/** A participant that always votes or proves loses no stake, and leaves only by its own message. */
export function checkFraming({ before, after, transactions }: Observation, truth: Truth): void {
  for (const [address, stake] of before.servicers) {
    const isFined = !truth.hostile.has(address) && (after.servicers.get(address) ?? 0n) < stake;
    expect(!isFined, 'framing', () => `servicer ${address} sent every proof, and was fined`);
  }
  for (const [address, was] of before.validators) {
    const now = after.validators.get(address);
    if (now === was || !isHonestAndRunning(truth, address) || truth.guilty.has(address)) continue;
    const isSlashed = now !== undefined && now.stake < was.stake;
    expect(!isSlashed, 'framing', () => `validator ${address} always voted, and was slashed`);
    const hasLeft = isActive(was) && !(now !== undefined && isActive(now));
    const hasSigned = transactions.some(({ signer }) => signer === address || signer === was.output);
    expect(!hasLeft || hasSigned, 'framing', () => `validator ${address} always voted, and was removed`);
  }
}

/** A second implementation of what one block does to the validators. It is told which messages succeeded. */
class BlockModel {
  readonly validators: Map<string, ValidatorFacts>;
  readonly holders: HolderModel;
  /** For evidence or downtime, in this block. */
  readonly slashed = new Set<string>();
  readonly #block: Observation;
  readonly #slashes: Map<string, Slash>;
  readonly #isEarlier: boolean;

  constructor(block: Observation, truth: Truth, slashes: Map<string, Slash>, book: Book) {
    this.validators = new Map(block.before.validators);
    this.holders = new HolderModel(book, block, this.validators);
    this.#block = block;
    this.#slashes = slashes;
    this.#isEarlier = awaitsUpgrade(block, truth);
  }

  countVotes(): void {
    const { before, voters, signers } = this.#block;
    const floor = isVersion5(this.#block) ? DOWNTIME_FLOOR : 0;
    const limit = Math.max(floor, Number(param(before, 'validator_maximum_missed_blocks')));
    for (const address of voters.keys()) {
      const validator = this.validators.get(address);
      if (validator === undefined || !isActive(validator)) continue;
      const missed = signers.has(address) ? 0 : validator.missedBlocks + 1;
      if (missed !== validator.missedBlocks) this.#change(address, { missedBlocks: missed < limit ? missed : 0 });
      if (missed >= limit) this.#burn(address, 'missed_blocks_burn_percentage');
    }
  }

  apply({ message, error }: TransactionFacts): void {
    if (isHolderMessage(message)) this.holders.apply(message, error);
    const offence = offenceIn(message);
    if (offence !== null) this.#slash(offence);
    if (!('actorType' in message) || message.actorType !== VALIDATOR_TYPE) return;
    const address = message.type === 'utility.MessageStake' ? addressOfKey(message.publicKey) : hex(message.address);
    if (message.type === 'utility.MessageEditStake') this.#checkRaise(address, message.amount, error);
    if (message.type === 'utility.MessageStake') this.#checkRetired(address, error);
    if (error !== null) return;
    if (message.type === 'utility.MessageStake') {
      const status = { missedBlocks: 0, isPaused: false, payoutHeight: null };
      this.validators.set(address, { stake: message.amount, output: hex(message.output), ...status });
    }
    if (message.type === 'utility.MessageEditStake') this.#change(address, { stake: message.amount });
    if (message.type === 'utility.MessageUnstake') this.#unstake(address);
    if (message.type === 'utility.MessagePause') this.#change(address, { isPaused: true });
    if (message.type === 'utility.MessageUnpause') {
      this.#change(address, { isPaused: false, missedBlocks: 0 });
      const slash = this.#slashes.get(address);
      if (slash !== undefined) slash.isServing = false;
    }
  }

  /** Evidence of a double sign at this very height is in time and new, so only cover excuses it. */
  checkRefusal(message: Message): void {
    const { height, before } = this.#block;
    if (message.type !== 'utility.MessageDoubleSign' || message.first.height !== height) return;
    const address = hex(message.address);
    const wasUnpaused = before.validators.get(address)?.isPaused && !this.validators.get(address)?.isPaused;
    const isExcused = !before.validators.has(address) || wasUnpaused || this.#isCovered(address, height);
    expect(isExcused, 'cover', () => `evidence against ${address} was refused, although no slash covers it`);
  }

  payOut(): void {
    for (const [address, { payoutHeight }] of this.validators) {
      if (payoutHeight !== this.#block.height) continue;
      this.validators.delete(address);
      this.#slashes.delete(address);
      dropUnused(this.holders);
    }
  }

  #checkRetired(address: string, error: string | null): void {
    const positions = positionsWith(this.holders.book, address).length;
    const isRight = error !== (positions > 0 ? null : 'VALIDATOR_RETIRED');
    expect(
      isRight,
      'delegations',
      () => `staking ${address}, which has ${positions} positions, gave ${error ?? 'no error'}`,
    );
  }

  #checkRaise(address: string, amount: bigint, error: string | null): void {
    const slash = this.#slashes.get(address);
    const isCovered = slash !== undefined && !slash.isEarlier && this.#block.height <= slash.coveredUntil;
    if (isCovered && amount > this.validators.get(address)!.stake) {
      expect(error !== null, 'cover', () => `${address} raised its stake under the cover of a slash`);
    } else expect(error !== 'VALIDATOR_SLASHED', 'cover', () => `${address} could not edit its stake`);
  }

  #isCovered(address: string, offenceHeight: bigint): boolean {
    const slash = this.#slashes.get(address);
    if (slash === undefined) return false;
    const isInTime = offenceHeight <= slash.coveredUntil || this.#block.height <= slash.coveredUntil;
    return isInTime || (slash.isServing && !slash.isEarlier);
  }

  #slash({ address, height }: Offence): void {
    expect(!this.#isCovered(address, height), 'cover', () => `${address} was slashed again for height ${height}`);
    const isServing = !this.#isLast(address);
    this.#burn(address, 'double_sign_burn_percentage');
    if (isVersion5(this.#block)) recordEvidence(this.holders, address);
    const isEarlier = this.#isEarlier;
    const coveredUntil = this.#block.height + (isEarlier ? 0n : COVER_BLOCKS);
    this.#slashes.set(address, { coveredUntil, isEarlier, isServing });
  }

  #burn(address: string, percentage: string): void {
    const { before } = this.#block;
    const { stake, payoutHeight } = this.validators.get(address)!;
    const left = stake - (stake * param(before, percentage)) / 100n;
    this.slashed.add(address);
    burnTokens(this.holders, address, param(before, percentage));
    if (this.#isLast(address)) {
      this.#change(address, { stake: left > 0n ? left : 1n });
      return;
    }
    this.#change(address, { stake: left, isPaused: true });
    if (left < param(before, 'validator_minimum_stake') && payoutHeight === null) this.#unstake(address);
  }

  #isLast(address: string): boolean {
    return [...this.validators].every(([other, validator]) => isActive(validator) === (other === address));
  }

  #unstake(address: string): void {
    const { height, before } = this.#block;
    this.#change(address, { payoutHeight: height + param(before, 'validator_unstaking_blocks') });
  }

  #change(address: string, changes: Partial<ValidatorFacts>): void {
    this.validators.set(address, { ...this.validators.get(address)!, ...changes });
  }
}

interface Offence {
  readonly address: string;
  readonly height: bigint;
}

function offenceIn(message: Message): Offence | null {
  if (message.type === 'utility.MessageDoubleSign')
    return { address: hex(message.address), height: message.first.height };
  if (message.type !== 'utility.MessageFalseCheckpoint') return null;
  return { address: hex(message.vote.address), height: message.vote.height };
}

/** Compares every validator, delegation and referendum with the model, which keeps its own history. */
export class StakeCheck {
  readonly #slashes = new Map<string, Slash>();
  readonly #book = emptyBook();
  readonly #escape = new EscapeCheck();

  check(block: Observation, truth: Truth): void {
    const model = new BlockModel(block, truth, this.#slashes, this.#book);
    raiseCommissions(model.holders);
    model.countVotes();
    for (const step of stepsOf(block)) model.apply(step);
    for (const message of block.refused) model.checkRefusal(message);
    checkWorth(block, model.slashed);
    this.#escape.check(block, model.slashed);
    model.holders.reward(truth);
    closeReferenda(model.holders);
    model.payOut();
    const { validators } = block.after;
    const { size } = model.validators;
    expect(validators.size === size, 'stakes', () => `there are ${validators.size} validators, not ${size}`);
    for (const [address, expected] of model.validators) {
      const found = validators.get(address);
      if (found === expected) continue;
      for (const field of Object.keys(expected) as (keyof ValidatorFacts)[]) {
        const [is, should] = [found?.[field], expected[field]];
        expect(is === should, 'stakes', () => `${field} of ${address} is ${is}, not ${should}`);
      }
    }
    model.holders.compare(truth);
  }
}
