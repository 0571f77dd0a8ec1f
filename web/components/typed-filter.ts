import { currentRoute } from '../data/location.ts';

/**
 * A text filter applies when it loses the focus. A control that acts on a filtered list takes `keepTyping` as its
 * `onMouseDown`, and calls `applyTyping` first when it is clicked.
 */

/** Otherwise the list would reload when the mouse button goes down, and the control would move before it comes up. */
export function keepTyping(event: Event): void {
  if (document.activeElement instanceof HTMLInputElement) event.preventDefault();
}

/** Puts a typed filter into `currentRoute`, and returns whether there was one. A tap need not move the focus. */
export function applyTyping({ currentTarget }: Event): boolean {
  const before = currentRoute.peek();
  (currentTarget as HTMLElement).focus({ preventScroll: true });
  return currentRoute.peek() !== before;
}
