import type { Behaviour, Liar } from './liar.ts';

/** Sends nothing in every second view. */
export function silent(liar: Liar): Behaviour {
  let view = '';
  let mute = false;
  return {
    says(letter) {
      const { height, round } = letter.message;
      const spoken = `${height}/${round}`;
      if (spoken !== view) {
        view = spoken;
        mute = liar.chance.happens(0.5);
      }
      return mute ? [] : [letter];
    },
  };
}
