/** The checks and defaults of what a program passes to the library. */
import { availableParallelism } from 'node:os';
import { LANES, type Protocol } from '../messaging/protocol.ts';
import { attempt } from '../util/attempt.ts';
import { moduleUrlOf } from './actor-module.ts';
import {
  type Check,
  expect,
  integer,
  listOf,
  object,
  oneOf,
  optional,
  recordOf,
  shapeOf,
  strictObject,
  withDefault,
} from './checks.ts';
import type { Logger } from './monitoring/types.ts';
import type { PoolOwner } from './pool/router.ts';
import { MAX_ACTORS } from './registry.ts';
import { Conversion, hasEmptyClone } from './values/convert.ts';

/** A timer with a longer delay fires at once, and the supervisor waits for a few multiples of some timeouts. */
export const MAX_DURATION_MS = 86_400_000;
export const SHUTDOWN_MS = 5_000;
export const duration = integer(1, MAX_DURATION_MS);
const callback = expect('a function', (value) => typeof value === 'function');
const strings = listOf(expect<string>('a string', (value) => typeof value === 'string'));
/** For a value that has a check of its own, later. */
export const anything: Check<unknown> = (value) => value;
export const boolean = expect<boolean>('true or false', (value) => typeof value === 'boolean');

const message = object({ lane: oneOf(LANES) }, 'the result of message()');
const request = object({ lane: oneOf(LANES), timeoutMs: duration }, 'the result of request()');
const name = expect<string>(
  'up to 64 letters, digits, - or _, and not "main"',
  (value) => typeof value === 'string' && /^(?!main$)[\w-]{1,64}$/.test(value),
);
const protocol = object(
  {
    name,
    tell: recordOf(message),
    ask: recordOf(request),
    emit: recordOf(message),
  },
  'the result of defineProtocol()',
);

export const checkActor = strictObject({
  protocol,
  uses: withDefault(listOf(protocol), []),
  listens: withDefault(listOf(protocol), []),
  start: callback,
});

/** The handlers of these emitters' events. */
export function listenersCheck(emitters: readonly Protocol[]): Check<unknown> {
  const listenerOf = (emit: object): Check<unknown> =>
    optional(strictObject(shapeOf(Object.keys(emit), optional(callback))));
  return optional(strictObject(Object.fromEntries(emitters.map(({ name, emit }) => [name, listenerOf(emit)]))));
}

/** What the `start` of an actor must return. */
export function handlersCheck({ tell, ask }: Protocol, listens: readonly Protocol[]): Check<unknown> {
  return strictObject({
    tell: withDefault(strictObject(shapeOf(Object.keys(tell), callback)), {}),
    ask: withDefault(strictObject(shapeOf(Object.keys(ask), callback)), {}),
    on: listenersCheck(listens),
    parallel: optional(strictObject(shapeOf(LANES, optional(integer(1))))),
    ready: optional(callback),
    rebound: optional(callback),
    stop: optional(callback),
  });
}

const url = expect<string>("a URL, such as import.meta.resolve('./actor.js'), or an absolute path", (value) =>
  URL.canParse(value as string),
);

export const checkModule: Check<string> = (value, path) => url(moduleUrlOf(value), path);

/** Unlike a message, it may have handles. It is kept if possible, because a restart sees the program's changes to it. */
export const checkConfig: Check<unknown> = (value, path) => {
  const conversion = attempt(() => new Conversion(value, hasEmptyClone));
  const data = conversion?.hasConverted ? conversion.result : value;
  return expect('data that structuredClone() can copy', isCloneable)(data, path);
};

export const checkSize = integer(1, MAX_ACTORS - 1);

const pool = strictObject({
  size: (value, path) => checkSize(value === undefined ? availableParallelism() : value, path),
  maxPending: withDefault(integer(1), 65_536),
});

export const checkChild = strictObject({
  protocol,
  module: optional(checkModule),
  actor: anything,
  config: checkConfig,
  pool: optional(pool),
  restart: withDefault(oneOf(['permanent', 'transient', 'temporary']), 'permanent'),
  failsAlone: withDefault(boolean, false),
  dependents: withDefault(strings, []),
  startTimeoutMs: withDefault(duration, 30_000),
  shutdownMs: withDefault(duration, SHUTDOWN_MS),
  stallMs: withDefault(integer(1_000, MAX_DURATION_MS), 5_000),
  handlerTimeoutMs: optional(duration),
  maxHeapMb: withDefault(integer(32), 1_024),
  maxExternalMb: withDefault(integer(32), 1_024),
});

/** `owner` is present for a spawned module. */
export type CheckedChild = ReturnType<typeof checkChild> & { readonly owner?: PoolOwner };

export const checkChildren = listOf(checkChild);

export const checkAddOptions = strictObject({ name: optional(name), on: anything });

const logger = expect<Logger>('an object with the methods debug, info, warn and error, such as console', (value) =>
  (['debug', 'info', 'warn', 'error'] as const).every(
    (level) => typeof (value as Logger | null)?.[level] === 'function',
  ),
);

/** The options that `spawn` shares with `supervise`. */
export const SUPERVISOR_OPTIONS = {
  maxRestarts: withDefault(integer(0), 10),
  restartPeriodMs: withDefault(duration, 60_000),
  logLevel: withDefault(oneOf(['debug', 'info', 'warn', 'error', 'silent']), 'warn'),
  logger: optional(logger),
  onCrash: optional(callback),
};

export const checkOptions = strictObject({ ...SUPERVISOR_OPTIONS, on: anything, onLoss: optional(callback) });

function isCloneable(value: unknown): boolean {
  try {
    structuredClone(value);
    return true;
  } catch {
    return false;
  }
}
