import type { SyncedBlock } from '../../../actors/pocket/chain/blocks/sync.ts';
import type { ConsensusMessage } from '../../../actors/pocket/chain/consensus/consensus.ts';
import { equalBytes } from '../../../actors/pocket/chain/encoding/hex.ts';
import type { Rules } from '../../../actors/pocket/consensus/core/rules.ts';
import type { BlockRange, ByzantineHooks, SimulatedMessage, SimulatedNode } from '../node/node.ts';
import type { RandomSource } from '../world/random-source.ts';
import type { World } from '../world/world.ts';
import type { Coalition } from './coalition.ts';

/** One Byzantine behaviour. Without a hook, the node behaves as its core does. */
export interface Behaviour {
  /** Replaces a message from the core or from an earlier behaviour. */
  onSend?(outgoing: SimulatedMessage): readonly SimulatedMessage[];
  onReceive?(message: ConsensusMessage): void;
  /** Replaces a message that the node forwards. Null drops it. */
  onForward?(message: ConsensusMessage): ConsensusMessage | null;
  claims?(height: bigint): bigint;
  serves?(blocks: readonly SyncedBlock[], asked: BlockRange): SyncedBlock[];
  /** Called periodically. */
  onTick?(): void;
}

/** Makes the behaviour of one node. */
export type BehaviourOf = (liar: Liar) => Behaviour;

/** The interval of `onTick`, in virtual time. */
const TICK_MS = 150;

/** A Byzantine node: a real core whose messages are altered by behaviours. */
export class Liar implements ByzantineHooks {
  readonly node: SimulatedNode;
  readonly world: World;
  readonly random: RandomSource;
  readonly coalition: Coalition;
  /** How often its behaviours acted, for the report. */
  actions = 0;
  readonly #behaviours: Behaviour[];

  constructor(
    node: SimulatedNode,
    world: World,
    random: RandomSource,
    coalition: Coalition,
    behaviours: BehaviourOf[],
  ) {
    this.node = node;
    this.world = world;
    this.random = random;
    this.coalition = coalition;
    this.#behaviours = behaviours.map((behaviour) => behaviour(this));
    if (this.#behaviours.some(({ onTick: acts }) => acts)) this.#act();
  }

  get rules(): Rules {
    return this.node.options.rules;
  }

  get others(): Uint8Array[] {
    return this.world.keys.all
      .map(({ address }) => address)
      .filter((address) => !equalBytes(address, this.node.options.address));
  }

  onSend(outbound: readonly SimulatedMessage[]): readonly SimulatedMessage[] {
    let outgoing = outbound;
    for (const { message } of outbound.slice(0, 1)) this.coalition.learn(this.rules, message);
    for (const { onSend: says } of this.#behaviours)
      if (says) outgoing = outgoing.flatMap((envelope) => says(envelope));
    if (
      outgoing !== outbound &&
      (outgoing.length !== outbound.length || outgoing.some((one, at) => one !== outbound[at]))
    ) {
      this.actions++;
    }
    return outgoing;
  }

  onReceive(message: ConsensusMessage) {
    this.coalition.learn(this.rules, message);
    for (const { onReceive: hears } of this.#behaviours) hears?.(message);
  }

  onForward(message: ConsensusMessage): ConsensusMessage | null {
    const passed = this.#behaviours.reduce<ConsensusMessage | null>(
      (outgoing, { onForward: passes }) => (outgoing && passes ? passes(outgoing) : outgoing),
      message,
    );
    if (passed !== message) this.actions++;
    return passed;
  }

  claims(height: bigint): bigint {
    return this.#behaviours.reduce((claimed, { claims }) => claims?.(claimed) ?? claimed, height);
  }

  serves(blocks: readonly SyncedBlock[], asked: BlockRange): SyncedBlock[] {
    const serve = (served: SyncedBlock[], { serves }: Behaviour) => serves?.(served, asked) ?? served;
    return this.#behaviours.reduce(serve, [...blocks]);
  }

  /** Sends a message directly, bypassing the core and the other behaviours. */
  send(message: ConsensusMessage, to: readonly Uint8Array[]) {
    if (!this.node.up) return;
    this.actions++;
    this.world.post(
      this.node,
      to.map((address) => ({ to: address, message })),
    );
  }

  #act() {
    this.world.after(this.random.between(1, 2 * TICK_MS), () => {
      if (this.node.up) for (const { onTick: acts } of this.#behaviours) acts?.();
      this.#act();
    });
  }
}
