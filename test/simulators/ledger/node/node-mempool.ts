import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import type { Answers, NodeFacts, RequestFacts } from '../oracle/observation.ts';
import type { Tactic } from '../tactics/tactic.ts';
import type { Draft, Executed } from '../world/chain.ts';
import type { SharedMempool } from '../world/mempool.ts';
import { forecastFacts, submissionFacts } from '../world/observe.ts';
import type { World } from '../world/world.ts';
import { type NodeTampering, UtilityNode } from './utility-node.ts';

/** The mempool of a real node. It makes the clients' calls, and records the answers for the oracle. */
export class NodeMempool implements SharedMempool {
  readonly #world: World;
  readonly #tampering: NodeTampering;
  readonly #node: UtilityNode;
  /** A node that never had the flood. It runs only while the first must have recovered, and gets the same calls. */
  #twin: UtilityNode | null = null;
  /** Of the block in progress. */
  #facts!: Omit<NodeFacts, 'pending'>;

  constructor(world: World, tampering: NodeTampering = {}) {
    this.#world = world;
    this.#tampering = tampering;
    this.#node = new UtilityNode(world.chain, tampering);
  }

  async admit(tactics: readonly Tactic[]): Promise<void> {
    const { chain, pending } = this.#world;
    if (chain.height === 1n || tactics.some((tactic) => tactic.restartsNode?.())) await this.#node.start();
    await (tactics.some((tactic) => tactic.expectsRecovery?.()) ? this.#startTwin() : this.#stopTwin());
    // Floods come first, so they get the room that the last block has made.
    const sent = [...this.#world.upgrade(), ...tactics.flatMap((tactic) => tactic.submit?.() ?? [])];
    const requests: RequestFacts[] = [];
    for (const { transaction, intent } of tactics.flatMap((tactic) => tactic.request?.() ?? [])) {
      const forecast = forecastFacts(await this.#node.forecast(transaction));
      requests.push({ ...submissionFacts(transaction), intent, forecast });
      if (forecast.error === null || intent === 'careless') sent.push(transaction);
    }
    const { refusals, longestTurn } = await this.#node.submit(sent);
    for (const [index, one] of sent.entries()) if (refusals[index] === null) pending.set(one.hashHex, one);
    this.#facts = {
      bytePrice: chain.rules.space?.bytePrice ?? 0n,
      requests,
      submissions: sent.map(submissionFacts),
      refusals,
      longestTurn,
      proposal: [],
      twin: this.#twin && { refusals: (await this.#twin.submit(sent)).refusals, proposal: [] },
    };
  }

  async propose(terms: Omit<Draft, 'transactions'>): Promise<PreparedTransaction[]> {
    const proposal = await this.#node.propose(terms);
    const twin: Answers | null = this.#twin && { ...this.#facts.twin!, proposal: await this.#twin.propose(terms) };
    this.#facts = { ...this.#facts, proposal, twin };
    return proposal.map((hash) => this.#world.pending.get(hash)!);
  }

  async commit(block: Executed): Promise<NodeFacts> {
    const pending = new Set(await this.#node.follow(block));
    await this.#twin?.follow(block);
    for (const hash of this.#world.pending.keys()) if (!pending.has(hash)) this.#world.pending.delete(hash);
    return { ...this.#facts, pending };
  }

  async stop(): Promise<void> {
    await this.#stopTwin();
    await this.#node.stop();
  }

  async #startTwin(): Promise<void> {
    if (this.#twin !== null) return;
    this.#twin = new UtilityNode(this.#world.chain, this.#tampering);
    await this.#twin.start();
    await this.#twin.submit([...this.#world.pending.values()]);
  }

  async #stopTwin(): Promise<void> {
    await this.#twin?.stop();
    this.#twin = null;
  }
}
