import type { Actor } from '../data/answers.ts';
import { number } from '../text/format.ts';

/** The status of a staked actor. */
export function Standing({ actor: { unstaking_height, paused_height } }: { actor: Actor }) {
  if (unstaking_height >= 0) return <span class="tag warn">unstaking until block {number(unstaking_height)}</span>;
  if (paused_height >= 0) return <span class="tag warn">paused since block {number(paused_height)}</span>;
  return <span class="tag up">active</span>;
}
