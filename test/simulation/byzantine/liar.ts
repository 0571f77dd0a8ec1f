import type { SyncedBlock } from '../../../actors/pocket/chain/blocks/sync.ts';
import type { ConsensusMessage } from '../../../actors/pocket/chain/consensus/consensus.ts';
import { equalBytes } from '../../../actors/pocket/chain/encoding/hex.ts';
import type { Rules } from '../../../actors/pocket/consensus/core/rules.ts';
import type { BlockRange, Mask, SimulatedMessage, SimulatedNode } from '../node/node.ts';
import type { RandomSource } from '../world/random-source.ts';
import type { World } from '../world/world.ts';
import type { Coalition } from './coalition.ts';

/** One Byzantine behaviour. Without a hook, the node behaves as its core does. */
export interface Behaviour {
  /** Replaces a message from the core or from an earlier behaviour. */
  says?(letter: SimulatedMessage): readonly SimulatedMessage[];
  hears?(message: ConsensusMessage): void;
  /** Replaces a message that the node forwards. Null drops it. */
  passes?(message: ConsensusMessage): ConsensusMessage | null;
  claims?(height: bigint): bigint;
  serves?(blocks: readonly SyncedBlock[], asked: BlockRange): SyncedBlock[];
  /** Called periodically. */
  acts?(): void;
}

/** Makes the behaviour of one node. */
export type BehaviourOf = (liar: Liar) => Behaviour;

/** The interval of `onTick`, in virtual time. */
const ACTS_EVERY_MS = 150;

/** A Byzantine node: a real core whose messages are altered by behaviours. */
export class Liar implements Mask {
  readonly node: SimulatedNode;
  readonly world: World;
  readonly chance: RandomSource;
  readonly coalition: Coalition;
  /** How often its behaviours acted, for the report. */
  deeds = 0;
  readonly #behaviours: Behaviour[];

  constructor(
    node: SimulatedNode,
    world: World,
    chance: RandomSource,
    coalition: Coalition,
    behaviours: BehaviourOf[],
  ) {
    this.node = node;
    this.world = world;
    this.chance = chance;
    this.coalition = coalition;
    this.#behaviours = behaviours.map((behaviour) => behaviour(this));
    if (this.#behaviours.some(({ acts }) => acts)) this.#act();
  }

  get rules(): Rules {
    return this.node.options.rules;
  }

  get others(): Uint8Array[] {
    return this.world.keys.all
      .map(({ address }) => address)
      .filter((address) => !equalBytes(address, this.node.options.address));
  }

  says(letters: readonly SimulatedMessage[]): readonly SimulatedMessage[] {
    let said = letters;
    for (const { message } of letters.slice(0, 1)) this.coalition.learn(this.rules, message);
    for (const { says } of this.#behaviours) if (says) said = said.flatMap((letter) => says(letter));
    if (said !== letters && (said.length !== letters.length || said.some((one, at) => one !== letters[at]))) {
      this.deeds++;
    }
    return said;
  }

  hears(message: ConsensusMessage) {
    this.coalition.learn(this.rules, message);
    for (const { hears } of this.#behaviours) hears?.(message);
  }

  passes(message: ConsensusMessage): ConsensusMessage | null {
    const passed = this.#behaviours.reduce<ConsensusMessage | null>(
      (said, { passes }) => (said && passes ? passes(said) : said),
      message,
    );
    if (passed !== message) this.deeds++;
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
    this.deeds++;
    this.world.post(
      this.node,
      to.map((address) => ({ to: address, message })),
    );
  }

  #act() {
    this.world.after(this.chance.between(1, 2 * ACTS_EVERY_MS), () => {
      if (this.node.up) for (const { acts } of this.#behaviours) acts?.();
      this.#act();
    });
  }
}
