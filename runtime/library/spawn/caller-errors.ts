/** Gives the error of a call the class and the stack trace that it would have had on one thread. */
import type { CodedError } from '../../errors.ts';
import { unwrapError } from '../values/errors.ts';

/** A frame of the built library or of Node.js. */
const FOREIGN_FRAME =
  /^\s+at (?:.*[\\/]actors(?:-(?:system|worker)-\w+)?\.c?js:\d+:\d+\)?|.*\bnode:(?:internal|async_hooks).*)$/;

/**
 * Returns a promise that rejects with the error. Resolve the call's own promise with it.
 *
 * Recording the stack at every call would cost a third of the call. Instead, V8 finds the functions that await the
 * promise, which it can do only within one of that promise's reactions.
 */
export async function rejectForCaller(caught: CodedError): Promise<never> {
  // By then the call's promise has been tied to this one.
  await Promise.resolve().then();
  const error = unwrapError(caught, { keepsClass: true });
  const here: { stack?: unknown } = {};
  Error.captureStackTrace(here);
  if (typeof error.stack === 'string' && typeof here.stack === 'string') {
    const own = error.stack.split('\n');
    // An error of this thread may have them already.
    const lines = [...own, ...here.stack.split('\n').filter((line, at) => at > 0 && !own.includes(line))];
    error.stack = lines.filter((line) => !FOREIGN_FRAME.test(line)).join('\n');
  }
  throw error;
}
