/** The ways in which a handler can deliver the result or the error of its work. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';

const ForeignPromise: PromiseConstructor = runInNewContext('Promise');

function later(work: () => unknown): Promise<unknown> {
  return nextTurn().then(work);
}

const HANDLERS = {
  sync: (work) => work(),
  async: async (work) => work(),
  later,
  // biome-ignore lint/suspicious/noThenProperty: like a query builder, it works only when it is awaited
  thenable: (work) => ({ then: (resolve: () => void, reject: () => void) => void later(work).then(resolve, reject) }),
  foreign: (work) => ForeignPromise.resolve(later(work)),
} satisfies Record<string, (work: () => unknown) => unknown>;

export type Style = keyof typeof HANDLERS;
export const STYLES = Object.keys(HANDLERS) as Style[];

export function inStyle<T>(style: Style, work: () => T): T {
  return HANDLERS[style](work) as T;
}
