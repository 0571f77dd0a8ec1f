import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { NETWORK, type TestKey, upgradeOf } from '#actors/pocket/utility/testing/fixtures.ts';
import type { HolderRecords } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { addressOf } from '#chain/encoding/address.ts';
import { max } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import type { UnbondingEntry } from '#chain/state/delegation/delegator.ts';
import { shareValue } from '#chain/state/delegation/shares.ts';
import { effectiveMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { memoize } from '../../kit/memoize.ts';
import { isHonestAndRunning, sum, weightOf } from '../oracle/facts.ts';
import type { StateFacts, Truth, Weights } from '../oracle/observation.ts';
import { FLOODERS, HOSTILE_GROUPS, HOSTILE_KEYS, KEYS, OWNER, type Party, VALIDATOR_KEYS } from './cast.ts';
import type { Chain, Draft, Executed } from './chain.ts';
import type { Election } from './election.ts';
import { TX_WINDOW_BLOCKS } from './genesis.ts';
import { type Network, type Role, stakeBudget } from './networks.ts';
import { stateFacts } from './observe.ts';
import { transactionOf } from './transactions.ts';

/** A height without a running honest leader in this many rounds counts as a halt. */
export const MAX_ROUNDS = 100;

/** A position, as the tactics see it. */
export interface Holding {
  readonly delegator: Party;
  readonly validator: TestKey;
  readonly worth: bigint;
  readonly entries: readonly UnbondingEntry[];
}

const holdingsIn = memoize(({ delegator, bond }: HolderRecords): Holding[] =>
  [...delegator].flatMap(([hex, { address, positions }]) =>
    positions.map(({ validator, shares, entries }) => ({
      delegator: { hex, address },
      validator: KEYS.get(toHex(validator))!,
      worth: shareValue(bond.get(toHex(validator))!, shares),
      entries,
    })),
  ),
);

/** A chain and its participants. It keeps the adversary within the premises of the guarantee. */
export class World implements Truth {
  readonly networkId = NETWORK;
  readonly setLimit: number;
  readonly activation: Truth['activation'];
  readonly upgradeHeight: bigint | null;
  readonly hostile: ReadonlySet<string>;
  readonly dead = new Set<string>();
  readonly guilty = new Set<string>();
  readonly chain: Chain;
  readonly hasNode: boolean;
  /** What the node has accepted and still holds, by hex hash. */
  readonly pending = new Map<string, PreparedTransaction>();
  /** The validator keys of each role, by ascending address. */
  readonly keys: Readonly<Record<Role, readonly TestKey[]>>;
  /** After the last block. */
  state: StateFacts;
  /** The validator set of the last block. */
  voters: Weights = new Map();
  readonly #budget: bigint;
  /** The validators whose delegations count as the adversary's: its own, and those that may stop. */
  readonly #unreliable: ReadonlySet<string>;
  #nonce = 0;

  constructor(chain: Chain, { seats, setLimit = Infinity, hasNode = false }: Network, activation: Truth['activation']) {
    const keysOf = (role: Role): TestKey[] => VALIDATOR_KEYS.filter((_, index) => seats[index]?.role === role);
    this.chain = chain;
    this.hasNode = hasNode;
    this.setLimit = setLimit;
    this.activation = activation;
    this.upgradeHeight = activation !== null && chain.rules.version < 5 ? activation.height : null;
    this.keys = {
      steady: keysOf('steady'),
      spare: keysOf('spare'),
      mortal: keysOf('mortal'),
      hostile: keysOf('hostile'),
    };
    this.hostile = new Set(
      [...HOSTILE_KEYS, ...FLOODERS, ...HOSTILE_GROUPS, ...this.keys.hostile].map(({ hex }) => hex),
    );
    this.state = stateFacts(chain);
    this.#budget = stakeBudget(seats);
    this.#unreliable = new Set([...this.keys.hostile, ...this.keys.mortal].map(({ hex }) => hex));
  }

  /** True before an upgrade from version 4. */
  get awaitsUpgrade(): boolean {
    return this.upgradeHeight !== null && this.chain.height < this.upgradeHeight;
  }

  /** The uPOKT that the adversary may still stake, delegate or have delegated to it. */
  get headroom(): bigint {
    const { records, epoch } = this.state;
    const lent = this.holdings.filter(
      (one) => this.hostile.has(one.delegator.hex) && !this.#unreliable.has(one.validator.hex),
    );
    const used = sum([
      ...this.keys.hostile.map(({ hex }) => this.stakeOf(hex)),
      ...[...this.#unreliable].map((hex) => max(records.bond.get(hex)?.tokens ?? 0n, epoch?.delegated.get(hex) ?? 0n)),
      ...lent.map(({ worth }) => worth),
    ]);
    return max(0n, this.#budget - used);
  }

  get holdings(): readonly Holding[] {
    return holdingsIn(this.state.records);
  }

  /** Those that are staked. */
  get honestValidators(): { key: TestKey; output: TestKey }[] {
    return [...this.state.validators]
      .filter(([, { output }]) => !this.hostile.has(output))
      .map(([hex, { output }]) => ({ key: KEYS.get(hex)!, output: KEYS.get(output)! }));
  }

  stakeOf(address: string): bigint {
    return this.state.validators.get(address)?.stake ?? 0n;
  }

  sign(message: Message, validUntilHeight = this.chain.height + TX_WINDOW_BLOCKS): PreparedTransaction {
    return transactionOf(
      message,
      String(++this.#nonce),
      validUntilHeight,
      this.chain.rules.maxEvidenceAge,
      this.hasNode,
    );
  }

  /** The transaction that schedules the upgrade, if the next block is the first of a run that has one. */
  upgrade(): PreparedTransaction[] {
    const { activation, chain } = this;
    return activation === null || chain.height > 1n
      ? []
      : [this.sign(upgradeOf(activation.version, activation.height, OWNER))];
  }

  hasTurn(election: Election, height: bigint): boolean {
    return this.hostile.has(this.chain.leader(election, height, 0));
  }

  /** Rule V16. As the leader of a round 0 with two phases, the adversary can lock one honest validator on its block. */
  canHideLock(election: Election, height: bigint): boolean {
    return hasRule(this.chain.rules.version, 'twoPhases') && this.hasTurn(election, height);
  }

  /**
   * The leaders of a height whose block can be decided. The adversary cannot get past an honest one that is running,
   * except with a hidden lock. It gets past one then, and by rule V17 the next proposes the locked block again.
   */
  leadersAt(height: bigint, hidesLocks = false): string[] {
    const leaders: string[] = [];
    const next = (): string => this.chain.leader(this.chain.election, height, leaders.length);
    do leaders.push(next());
    while (!isHonestAndRunning(this, leaders.at(-1)!) && leaders.length < MAX_ROUNDS);
    if (hidesLocks && this.canHideLock(this.chain.election, height))
      while (!isHonestAndRunning(this, next()) && leaders.length < MAX_ROUNDS) leaders.push(next());
    return leaders;
  }

  /** Leaves out as many of these votes, in their order, as the parent's certificate can do without. */
  withoutVotes(signers: ReadonlySet<string>, unwanted: readonly TestKey[]): Set<string> {
    const left = new Set(signers);
    let spare = 3n * weightOf(this.voters, (address) => signers.has(address)) - 2n * sum(this.voters.values());
    for (const { hex } of unwanted) {
      const cost = 3n * (this.voters.get(hex) ?? 0n);
      if (cost < spare && left.delete(hex)) spare -= cost;
    }
    return left;
  }

  /** Drops the stakes and delegations that could take the adversary above its budget. */
  withinBudget(draft: Draft): Draft {
    if (draft.transactions.length === 0 || this.hasNode) return draft;
    let { headroom } = this;
    const transactions = draft.transactions.filter(({ transaction }) => {
      const raise = this.#raiseBy(effectiveMessage(transaction.message));
      if (raise > headroom) return false;
      headroom -= raise;
      return true;
    });
    return { ...draft, transactions };
  }

  /** Executes what is valid of a draft. The adversary also includes transactions that it cannot pay in full. */
  build(draft: Draft): Executed {
    // A node's proposal must be valid as it is.
    if (this.hasNode) return this.chain.execute(draft);
    try {
      if (this.hostile.has(draft.proposer)) return this.chain.execute(draft);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
    }
    return this.chain.execute(this.chain.select(draft));
  }

  commit(block: Executed): void {
    this.chain.commit(block);
    this.voters = this.state.set;
    this.state = stateFacts(this.chain);
  }

  #raiseBy(message: Message): bigint {
    if (message.type === 'utility.MessageBatch') return sum(message.messages.map((one) => this.#raiseBy(one)));
    if (message.type === 'utility.MessageStakeDelegate')
      return this.hostile.has(toHex(message.signer)) || this.#unreliable.has(toHex(message.validator))
        ? message.amount
        : 0n;
    if (message.type === 'utility.MessageStakeRedelegate') {
      // The adversary's own tokens count wherever they are. What `all` means for others depends on earlier messages.
      if (this.hostile.has(toHex(message.signer)) || !this.#unreliable.has(toHex(message.destination))) return 0n;
      return message.amount === 'all' ? this.#budget + 1n : message.amount;
    }
    if (message.type !== 'utility.MessageStake' && message.type !== 'utility.MessageEditStake') return 0n;
    if (message.actorType !== ACTOR_VALIDATOR || !this.hostile.has(toHex(message.signer))) return 0n;
    const address = message.type === 'utility.MessageStake' ? addressOf(message.publicKey) : message.address;
    return max(0n, message.amount - this.stakeOf(toHex(address)));
  }
}
