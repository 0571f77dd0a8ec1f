/** The checks and defaults of what a program passes to the library. */
import * as z from 'zod';
import { CodedError } from '../errors.ts';
import { LANES, type Protocol } from '../messaging/protocol.ts';

/** A timer with a longer delay fires at once, and the supervisor waits for a few multiples of some timeouts. */
const MAX_DURATION_MS = 86_400_000;
const duration = z.int().min(1).max(MAX_DURATION_MS);
const callback = z.custom((value) => typeof value === 'function', 'expected a function');

const fields = z.array(z.string());
const message = z.object({ lane: z.enum(LANES), fields }, 'expected the result of message()');
const request = z.object({ ...message.shape, timeoutMs: duration, reply: fields }, 'expected the result of request()');
const protocol = z.object(
  {
    name: z.string().regex(/^(?!main$)[\w-]{1,64}$/, 'expected up to 64 letters, digits, - or _, and not "main"'),
    tell: z.record(z.string(), message),
    ask: z.record(z.string(), request),
    emit: z.record(z.string(), message),
    records: z.array(fields),
  },
  'expected the result of defineProtocol()',
);

export const actorSchema = z.strictObject({
  protocol,
  uses: z.array(protocol).default([]),
  listens: z.array(protocol).default([]),
  start: callback,
});

/** @param names the declared messages, each of which needs a handler */
function handlersOf(names: object) {
  return z.strictObject(Object.fromEntries(Object.keys(names).map((name) => [name, callback])));
}

/** The handlers of these emitters' events. */
export function listenersSchema(emitters: readonly Protocol[]): z.ZodType {
  const listeners = Object.fromEntries(emitters.map(({ name, emit }) => [name, handlersOf(emit).partial()]));
  return z.strictObject(listeners).partial().optional();
}

/** What the `start` of this actor must return. */
export function handlersSchema({ protocol, listens }: { protocol: Protocol; listens: readonly Protocol[] }): z.ZodType {
  return z.strictObject({
    tell: handlersOf(protocol.tell).prefault({}),
    ask: handlersOf(protocol.ask).prefault({}),
    on: listenersSchema(listens),
    parallel: z.partialRecord(z.enum(LANES), z.int().min(1)).optional(),
    ready: callback.optional(),
    rebound: callback.optional(),
    stop: callback.optional(),
  });
}

const child = z.strictObject({
  protocol,
  module: z.coerce
    .string()
    .refine((url) => URL.canParse(url), "expected a URL, such as import.meta.resolve('./actor.js')")
    .optional(),
  actor: z.unknown().optional(),
  config: z.unknown().refine(isCloneable, 'expected data that structuredClone() can copy').optional(),
  restart: z.enum(['permanent', 'transient', 'temporary']).default('permanent'),
  dependents: z.array(z.string()).default([]),
  startTimeoutMs: duration.default(30_000),
  shutdownMs: duration.default(5_000),
  stallMs: duration.min(1_000).default(5_000),
  handlerTimeoutMs: duration.optional(),
  maxHeapMb: z.int().min(32).default(1_024),
  maxExternalMb: z.int().min(32).default(1_024),
});

export const childrenSchema = z.array(child).min(1);

export const optionsSchema = z.strictObject({
  maxRestarts: z.int().min(0).default(10),
  restartPeriodMs: duration.default(60_000),
  logLevel: z.enum(['debug', 'info', 'warn', 'error', 'silent']).default('warn'),
  on: z.unknown().optional(),
  onCrash: callback.optional(),
  onLoss: callback.optional(),
});

function isCloneable(value: unknown): boolean {
  try {
    structuredClone(value);
    return true;
  } catch {
    return false;
  }
}

/** @param subject names the value in the error @throws ACTOR_SPEC_INVALID */
export function parseSpec<T>(subject: string, schema: z.ZodType<T>, value: unknown): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  const { path, message } = result.error.issues[0]!;
  throw invalidSpec(`${[subject, ...path].join('.')}: ${message}`);
}

export function invalidSpec(message: string): CodedError {
  return new CodedError('ACTOR_SPEC_INVALID', message);
}
