import type { Rules } from '#actors/pocket/consensus/core/rules.ts';
import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { SyncedBlock } from '#chain/sync/sync.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { BlockRange, ByzantineHooks, SimulatedMessage, SimulatedNode } from '../node/node.ts';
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

/** Makes a choice for the first message of a view, and repeats it until a message of another view comes. */
export function oncePerView<T>(choose: (message: ConsensusMessage) => T): (message: ConsensusMessage) => T {
  let last: { view: string; choice: T } | undefined;
  return (message) => {
    const view = `${message.height}/${message.round}`;
    if (last?.view !== view) last = { view, choice: choose(message) };
    return last.choice;
  };
}

/** The interval of `onTick`, in virtual time. */
const TICK_MS = 150;

/** A Byzantine node: a real core whose messages are altered by behaviours. */
export class Liar implements ByzantineHooks {
  readonly node: SimulatedNode;
  readonly world: World;
  readonly random: RandomSource;
  readonly coalition: Coalition;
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
    if (this.#behaviours.some(({ onTick }) => onTick)) this.#scheduleTick();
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
    for (const { onSend } of this.#behaviours) if (onSend) outgoing = outgoing.flatMap((one) => onSend(one));
    return outgoing;
  }

  onReceive(message: ConsensusMessage) {
    this.coalition.learn(this.rules, message);
    for (const { onReceive } of this.#behaviours) onReceive?.(message);
  }

  onForward(message: ConsensusMessage): ConsensusMessage | null {
    return this.#behaviours.reduce<ConsensusMessage | null>(
      (outgoing, { onForward }) => (outgoing && onForward ? onForward(outgoing) : outgoing),
      message,
    );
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
    this.world.post(
      this.node,
      to.map((address) => ({ to: address, message })),
    );
  }

  #scheduleTick() {
    this.world.after(this.random.between(1, 2 * TICK_MS), () => {
      if (this.node.up) for (const { onTick } of this.#behaviours) onTick?.();
      this.#scheduleTick();
    });
  }
}
