import { min } from '#chain/encoding/bigint.ts';
import { isHonestAndRunning } from '../oracle/facts.ts';
import type { Observation } from '../oracle/observation.ts';
import { expect } from '../oracle/violation.ts';
import type { Tactic } from '../tactics/tactic.ts';
import type { Draft, Executed } from './chain.ts';
import { withSet } from './election.ts';
import type { SharedMempool } from './mempool.ts';
import { transactionFacts, workOf } from './observe.ts';
import { MAX_ROUNDS, type World } from './world.ts';

/** Most heights end in round 0. At every 16th, the oracle sees the leaders of 8 rounds all the same. */
const SAMPLED_EVERY = 16n;
const SAMPLED_ROUNDS = 8;

export interface Produced {
  readonly round: number;
  readonly block: Executed;
  readonly observation: Observation;
}

/** Stands for consensus: finds each height's proposer, and lets the tactics shape its block. */
export class Producer {
  readonly #world: World;
  readonly #tactics: readonly Tactic[];
  readonly #mempool: SharedMempool;

  constructor(world: World, tactics: readonly Tactic[], mempool: SharedMempool) {
    this.#world = world;
    this.#tactics = tactics;
    this.#mempool = mempool;
  }

  /** Commits one block. @throws Violation if the height has no leader */
  async next(): Promise<Produced> {
    const world = this.#world;
    const { chain, voters, state: before } = world;
    const { height, election } = chain;
    await this.#mempool.admit(this.#tactics);
    const hidesLocks = this.#tactics.some((tactic) => tactic.hidesLocks);
    const leaders = world.leadersAt(height, hidesLocks);
    const round = this.#decidingRound(leaders);
    while (height % SAMPLED_EVERY === 0n && leaders.length < SAMPLED_ROUNDS) {
      leaders.push(chain.leader(election, height, leaders.length));
    }
    const taken = await this.#draft(leaders[round]!);
    const draft = world.withinBudget(taken);
    const block = world.build(draft);
    world.commit(block);
    const observation: Observation = {
      height,
      before,
      after: world.state,
      leaders,
      proposer: block.proposer,
      voters,
      signers: block.signers,
      transactions: transactionFacts(block),
      refused: draft.transactions.flatMap((one) => (block.transactions.includes(one) ? [] : one.transaction.message)),
      ...workOf(block),
      node: await this.#mempool.commit(block, taken),
      leaderWith: (set) => chain.leader(withSet(election, set), height, 0),
    };
    this.#skipIdleBlocks();
    return { round, block, observation };
  }

  #skipIdleBlocks(): void {
    const { chain } = this.#world;
    const heights = this.#tactics.map((tactic) => tactic.idleUntil?.() ?? chain.height);
    if (heights.length > 0 && heights.every((height) => height > chain.height)) chain.skipTo(heights.reduce(min));
  }

  #decidingRound(leaders: readonly string[]): number {
    const world = this.#world;
    const hasHonest = leaders.some((leader) => isHonestAndRunning(world, leader));
    expect(hasHonest, 'halt', () => `no honest leader runs in ${MAX_ROUNDS} rounds`);
    const running = leaders.filter((leader) => !world.dead.has(leader));
    let proposer = running[0]!;
    if (running.length > 1) for (const tactic of this.#tactics) proposer = tactic.chooseProposer?.(running) ?? proposer;
    return leaders.indexOf(proposer);
  }

  async #draft(proposer: string): Promise<Draft> {
    const world = this.#world;
    let signers: ReadonlySet<string> = new Set([...world.voters.keys()].filter((voter) => !world.dead.has(voter)));
    for (const tactic of this.#tactics) signers = tactic.limitVotes?.(signers, proposer) ?? signers;
    let draft: Draft = { proposer, signers, transactions: await this.#mempool.propose({ proposer, signers }) };
    if (world.hostile.has(proposer)) for (const tactic of this.#tactics) draft = tactic.propose?.(draft) ?? draft;
    // An adversary that has taken over version 4 would censor the upgrade, so it is scheduled before that can begin.
    return world.hasNode ? draft : { ...draft, transactions: [...world.upgrade(), ...draft.transactions] };
  }
}
