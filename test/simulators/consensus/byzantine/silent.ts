import { type Behaviour, type Liar, oncePerView } from './liar.ts';

/** Sends nothing in every second view. */
export function silent(liar: Liar): Behaviour {
  const isMuteIn = oncePerView(() => liar.random.happens(0.5));
  return { onSend: (outgoing) => (isMuteIn(outgoing.message) ? [] : [outgoing]) };
}
