import type {
  MessageStakeDelegate,
  MessageStakeRedelegate,
  MessageStakeUndelegate,
  MessageStakeWithdraw,
  MessageValidatorProfile,
} from '#chain/transactions/messages.ts';
import {
  type Book,
  type Holders,
  hex,
  openBond,
  type PlainEntry,
  type PlainPosition,
  type Plan,
  planOf,
  positionsWith,
  sharesOf,
  sum,
  tokensOf,
  worthOf,
} from './book.ts';

export const COVER_BLOCKS = 100_000n;

/** At the start of a block. */
export function raiseCommissions({ book, height }: Holders): void {
  for (const profile of book.profiles.values()) {
    if (profile.rise === null || profile.rise.height > height) continue;
    profile.commission = profile.rise.commission;
    profile.rise = null;
  }
}

export function planProfile(holders: Holders, message: MessageValidatorProfile): Plan {
  const { book, height, validators } = holders;
  const { name, website, commission } = message;
  const validator = hex(message.validator);
  const old = book.profiles.get(validator) ?? { commission, rise: null };
  const broken = {
    ACTOR_UNKNOWN: !validators.has(validator),
    TX_SIGNER_INVALID: validators.get(validator)?.output !== hex(message.signer),
    COMMISSION_RISE: commission > old.commission + 100,
  };
  return planOf(broken, () => {
    const later = { commission, height: height + holders.param('commission_delay_blocks') };
    const rise = old.rise?.commission === commission ? old.rise : later;
    const rates = commission > old.commission ? { commission: old.commission, rise } : { commission, rise: null };
    book.profiles.set(validator, { name, website, ...rates });
    openBond(book, validator);
  });
}

export function planDelegation(holders: Holders, message: Omit<MessageStakeDelegate, 'type'>): Plan {
  const { book, height, validators } = holders;
  const [delegator, validator, amount] = [hex(message.signer), hex(message.validator), message.amount];
  const [tokens, shares] = [tokensOf(book, validator), sharesOf(book, validator)];
  const issued = shares === 0n ? amount * 10n ** 9n : tokens === 0n ? 0n : (amount * shares) / tokens;
  const position = findPosition(book, delegator, validator);
  const broken = {
    ACTOR_UNKNOWN: !validators.has(validator),
    ACTOR_STATUS: validators.get(validator)?.payoutHeight !== null,
    VALIDATOR_SLASHED: book.bonds.get(validator)?.slashes.some((slash) => height <= slash + COVER_BLOCKS) ?? false,
    DELEGATION_TOO_SMALL: amount < holders.param('minimum_delegation'),
    DELEGATION_CLOSED:
      !book.profiles.has(validator) ||
      issued <= 0n ||
      shares + issued >= 2n ** 128n ||
      (issued * (tokens + amount)) / (shares + issued) < amount - 1n,
    UNBONDINGS_TOO_MANY: position?.entries.length === 8,
    DELEGATIONS_TOO_MANY: !position && book.positions.filter((one) => one.delegator === delegator).length >= 16,
  };
  const apply = (): void => {
    openBond(book, validator).tokens += amount;
    if (position) position.shares += issued;
    else book.positions.push({ delegator, validator, shares: issued, entries: [] });
  };
  return planOf(broken, apply, amount);
}

export function planExit(holders: Holders, message: MessageStakeUndelegate | MessageStakeRedelegate): Plan {
  const { book, validators, epochEnd } = holders;
  const validator = hex(message.validator);
  const position = findPosition(book, hex(message.signer), validator);
  const held = position?.shares ?? 0n;
  const worth = worthOf(book, validator, held);
  const taken = message.amount === 'all' ? worth : message.amount;
  const sold = taken < worth ? divideUp(taken * sharesOf(book, validator), tokensOf(book, validator)) : held;
  const atRisk = divideUp(taken * holders.param('double_sign_burn_percentage'), 100n);
  const isMove = message.type === 'utility.MessageStakeRedelegate';
  const amount = isMove ? atRisk || 1n : taken;
  const arrival = isMove
    ? planDelegation(holders, { signer: message.signer, validator: message.destination, amount: taken - amount })
    : null;
  const broken = {
    ACTOR_UNKNOWN: !validators.has(validator),
    DELEGATION_UNKNOWN: held === 0n,
    DELEGATION_EXCEEDED: taken > worth,
    DELEGATION_TOO_SMALL: taken < worth && (worth - taken < holders.param('minimum_delegation') || sold === held),
    UNBONDINGS_TOO_MANY: amount > 0n && position?.entries.length === 7 && !(holders.isVersion6 && taken === worth),
    ...Object.fromEntries(arrival?.errors.map((code) => [code, true]) ?? []),
  };
  return planOf(broken, () => {
    position!.shares -= sold;
    openBond(book, validator).tokens -= taken;
    const release = epochEnd + holders.param('validator_unstaking_blocks');
    if (amount > 0n) position!.entries.push({ amount, atRisk, release, isSlashed: false });
    arrival?.apply();
    dropUnused(holders);
  });
}

export function planWithdrawal(holders: Holders, message: MessageStakeWithdraw): Plan {
  const { book, height, validators } = holders;
  const [delegator, validator] = [hex(message.delegator), hex(message.validator)];
  const position = findPosition(book, delegator, validator);
  const isRetired = !validators.has(validator);
  const isDue = ({ release }: PlainEntry): boolean => isRetired || release < height;
  const due = position?.entries.filter(isDue) ?? [];
  const broken = {
    DELEGATION_UNKNOWN: position === undefined,
    NOTHING_TO_WITHDRAW: position !== undefined && !isRetired && due.length === 0,
  };
  return planOf(broken, () => {
    const shares = isRetired ? position!.shares : 0n;
    const worth = worthOf(book, validator, shares);
    const lost = sum(due.map(({ atRisk, isSlashed }) => (isSlashed ? atRisk : 0n)));
    holders.release(delegator, worth + sum(due.map(({ amount }) => amount)) - lost);
    holders.release(null, lost);
    openBond(book, validator).tokens -= worth;
    position!.shares -= shares;
    position!.entries = position!.entries.filter((entry) => !isDue(entry));
    dropUnused(holders);
  });
}

/** Adds the delegators' part of one reward to the bond, and returns it. */
export function shareReward(
  { book, validators, height, isVersion6 }: Holders,
  validator: string,
  reward: bigint,
): bigint {
  const tokens = tokensOf(book, validator);
  if (tokens === 0n) return 0n;
  const staked = validators.get(validator)!.stake + tokens;
  const kept = BigInt(10_000 - book.profiles.get(validator)!.commission);
  const net = isVersion6
    ? roundAt(height, reward * tokens * kept, staked * 10_000n)
    : (((reward * tokens) / staked) * kept) / 10_000n;
  openBond(book, validator).tokens += net;
  return net;
}

/** Rounds up if the quotient's fraction and that of the height add up to 1. */
function roundAt(height: bigint, dividend: bigint, divisor: bigint): bigint {
  const missing = 2n ** 32n - ((height * 2_654_435_761n) % 2n ** 32n);
  return dividend / divisor + ((dividend % divisor) * 2n ** 32n >= missing * divisor ? 1n : 0n);
}

/** What the treasury releases in a block, on a network whose empty blocks are a second apart. */
export function releaseOf(treasury: bigint, params: ReadonlyMap<string, string>, elapsedMs: bigint): bigint {
  const yearly = treasury * BigInt(params.get('treasury_reward_ppm') ?? 0);
  return (yearly * (elapsedMs > 61_000n ? 61_000n : elapsedMs)) / BigInt(365.25 * 86_400_000) / 1_000_000n;
}

/** For both kinds of slash. */
export function burnTokens(holders: Holders, validator: string, percentage: bigint): void {
  const bond = holders.book.bonds.get(validator);
  if (bond === undefined) return;
  const left = (bond.tokens * (100n - percentage)) / 100n;
  holders.release(null, bond.tokens - left);
  bond.tokens = left;
}

/** Only evidence reaches what is unbonding. */
export function recordEvidence({ book, height }: Holders, validator: string): void {
  openBond(book, validator).slashes.push(height);
  for (const { entries } of positionsWith(book, validator))
    for (const entry of entries) entry.isSlashed ||= height <= entry.release;
}

/** Drops empty positions, and what delegators without a position and paid-out validators leave behind. */
export function dropUnused({ book, validators }: Holders): void {
  book.positions = book.positions.filter(({ shares, entries }) => shares > 0n || entries.length > 0);
  keepOnly(book.profiles, (validator) => validators.has(validator));
  keepOnly(book.bonds, (validator) => validators.has(validator) || positionsWith(book, validator).length > 0);
  for (const { validatorVotes, delegatorVotes } of book.referenda.values()) {
    keepOnly(validatorVotes, (validator) => book.bonds.has(validator));
    keepOnly(delegatorVotes, (voter) => book.positions.some(({ delegator }) => delegator === voter));
  }
}

function keepOnly(map: Map<string, unknown>, isKept: (key: string) => boolean): void {
  for (const key of map.keys()) if (!isKept(key)) map.delete(key);
}

function findPosition(book: Book, delegator: string, validator: string): PlainPosition | undefined {
  return positionsWith(book, validator).find((one) => one.delegator === delegator);
}

function divideUp(dividend: bigint, divisor: bigint): bigint {
  return dividend / divisor + (dividend % divisor > 0n ? 1n : 0n);
}
