import { equivocate } from './equivocate.ts';
import { flood } from './flood.ts';
import { forge } from './forge.ts';
import type { BehaviourOf } from './liar.ts';
import { lie } from './lie.ts';
import { replay } from './replay.ts';
import { silent } from './silent.ts';
import { swap } from './swap.ts';
import { withhold } from './withhold.ts';

/** Byzantine behaviours by name, in the order in which they are applied to a message. */
export const BEHAVIOURS = { lie, equivocate, forge, withhold, silent, replay, flood, swap } satisfies Record<
  string,
  BehaviourOf
>;
export type BehaviourName = keyof typeof BEHAVIOURS;
