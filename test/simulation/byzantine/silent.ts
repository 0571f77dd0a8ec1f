import type { Behaviour, Liar } from './liar.ts';

/** Sends nothing in every second view. */
export function silent(liar: Liar): Behaviour {
  let view = '';
  let mute = false;
  return {
    onSend(outgoing) {
      const { height, round } = outgoing.message;
      const viewKey = `${height}/${round}`;
      if (viewKey !== view) {
        view = viewKey;
        mute = liar.random.happens(0.5);
      }
      return mute ? [] : [outgoing];
    },
  };
}
