import type { ChainState } from '../core/observation.ts';
import type { PlannedTransaction } from '../core/resource.ts';

interface ModelStake {
  readonly pausedHeight: bigint | undefined;
  readonly payoutHeight: bigint | undefined;
  readonly punishedHeight: bigint;
  readonly missed: number;
}

interface ModelBlock {
  readonly stakes: ReadonlyMap<string, ModelStake>;
  readonly members: readonly string[];
  readonly signers: readonly string[];
}

const NEW_STAKE: ModelStake = { pausedHeight: undefined, payoutHeight: undefined, punishedHeight: 0n, missed: 0 };
const RECENT_BLOCKS = 5;

/** The staking rules of actors/pocket/utility/core, and consensus reduced to its quorum. */
export class ModelChain {
  readonly params = {
    minimumPauseBlocks: 12n,
    maxPauseBlocks: 5_000n,
    minimumStake: 10n,
    needsKeyProof: false,
    unstakingBlocks: 5_000n,
  };
  maxMissedBlocks = 60;
  treasuryBalance = 1_000_000_000n;
  /** Makes every transaction fail with this error. */
  refusal = '';
  readonly committed: { key: string; type: string; address: string; height: bigint; error: string }[] = [];
  readonly slashed: string[] = [];
  readonly #blocks: ModelBlock[];
  readonly #mempool = new Map<string, PlannedTransaction & { address: string }>();
  readonly #evidence: string[] = [];

  constructor(addresses: readonly string[]) {
    this.#blocks = [{ stakes: new Map(addresses.map((address) => [address, NEW_STAKE])), members: [], signers: [] }];
  }

  get height(): bigint {
    return BigInt(this.#blocks.length - 1);
  }

  /** The validator set of the next block. */
  get active(): string[] {
    return activeIn(this.#blocks.at(-1)!.stakes);
  }

  /** The validator set of the latest block. */
  get lastMembers(): readonly string[] {
    return this.#blocks.at(-1)!.members;
  }

  get paused(): string[] {
    const stakes = [...this.#blocks.at(-1)!.stakes];
    return stakes.filter(([, one]) => one.pausedHeight !== undefined && !one.payoutHeight).map(([address]) => address);
  }

  submit(transaction: PlannedTransaction, address: string): void {
    const key = keyOf(transaction);
    if (!this.committed.some((one) => one.key === key)) this.#mempool.set(key, { ...transaction, address });
  }

  reportDoubleSign(address: string): void {
    this.#evidence.push(address);
  }

  /** Commits a block if the voters are a quorum. @param isFull whether the block has no room for transactions */
  advance(voters: ReadonlySet<string>, isFull: boolean): boolean {
    const members = this.active;
    const signers = members.filter((address) => voters.has(address));
    if (3 * signers.length <= 2 * members.length) return false;
    const height = this.height + 1n;
    const stakes = new Map(this.#blocks.at(-1)!.stakes);
    const slash = (address: string): void => {
      this.slashed.push(address);
      const active = activeIn(stakes);
      if (active.includes(address) && active.length > 1)
        changeStake(stakes, address, { pausedHeight: height, missed: 0 });
    };
    for (const address of members) {
      changeStake(stakes, address, { missed: voters.has(address) ? 0 : stakes.get(address)!.missed + 1 });
      if (stakes.get(address)!.missed >= this.maxMissedBlocks) slash(address);
    }
    for (const address of this.#evidence.splice(0).filter((address) => stakes.has(address))) {
      changeStake(stakes, address, { punishedHeight: height });
      slash(address);
    }
    if (!isFull) this.#commitMempool(stakes, height);
    for (const [address, { pausedHeight = height, payoutHeight }] of stakes) {
      if (payoutHeight !== undefined && payoutHeight <= height) stakes.delete(address);
      if (payoutHeight === undefined && height - pausedHeight > this.params.maxPauseBlocks) {
        changeStake(stakes, address, { payoutHeight: height + this.params.unstakingBlocks });
      }
    }
    this.#blocks.push({ stakes, members, signers });
    return true;
  }

  #commitMempool(stakes: Map<string, ModelStake>, height: bigint): void {
    for (const [key, { type, address, validUntilHeight }] of this.#mempool) {
      this.#mempool.delete(key);
      if (height > validUntilHeight) continue;
      const error = this.refusal || this.#findError(stakes, type, address, height);
      this.committed.push({ key, type, address, height, error });
      if (error !== '') continue;
      if (type === 'stake') stakes.set(address, NEW_STAKE);
      else if (type === 'unstake') changeStake(stakes, address, { payoutHeight: height + this.params.unstakingBlocks });
      else changeStake(stakes, address, { pausedHeight: type === 'pause' ? height : undefined, missed: 0 });
    }
  }

  #findError(stakes: ReadonlyMap<string, ModelStake>, type: string, address: string, height: bigint): string {
    const stake = stakes.get(address);
    if (type === 'stake') return stake === undefined ? '' : 'ACTOR_EXISTS';
    if (stake === undefined) return 'ACTOR_UNKNOWN';
    if (stake.payoutHeight !== undefined) return 'ACTOR_STATUS';
    if (type === 'unpause') {
      if (stake.pausedHeight === undefined) return 'ACTOR_NOT_PAUSED';
      return height < stake.pausedHeight + this.params.minimumPauseBlocks ? 'UNPAUSE_TOO_EARLY' : '';
    }
    if (type === 'pause' && stake.pausedHeight !== undefined) return 'ACTOR_PAUSED';
    return activeIn(stakes).join() === address ? 'LAST_VALIDATOR' : '';
  }

  /** What a node at that height reports. */
  stateAt(height: bigint, transaction: PlannedTransaction | undefined): ChainState {
    const end = Number(height) + 1;
    const recent = this.#blocks.slice(Math.max(0, end - RECENT_BLOCKS), end);
    const stakes = [...recent.at(-1)!.stakes].map(
      ([address, stake]) => [address, { ...stake, isUnstaking: stake.payoutHeight !== undefined }] as const,
    );
    const key = transaction && keyOf(transaction);
    return {
      height,
      ...this.params,
      treasuryBalance: this.treasuryBalance,
      stakes: new Map(stakes),
      recentMembers: new Set(recent.flatMap(({ members }) => members)),
      recentSigners: new Set(recent.flatMap(({ signers }) => signers)),
      receipt: this.committed.find((one) => one.key === key && one.height <= height),
    };
  }
}

function keyOf({ type, id, validUntilHeight }: PlannedTransaction): string {
  return `${type} ${id} ${validUntilHeight}`;
}

function activeIn(stakes: ReadonlyMap<string, ModelStake>): string[] {
  return [...stakes]
    .filter(([, { pausedHeight, payoutHeight }]) => pausedHeight === undefined && payoutHeight === undefined)
    .map(([address]) => address);
}

function changeStake(stakes: Map<string, ModelStake>, address: string, changes: Partial<ModelStake>): void {
  stakes.set(address, { ...stakes.get(address)!, ...changes });
}
