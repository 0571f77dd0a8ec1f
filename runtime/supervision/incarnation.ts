import { fromErrorRecord, toErrorRecord } from '../errors.ts';
import type { Child } from './child.ts';
import type { ActorThread, Death } from './threads/thread.ts';

/** One incarnation of an actor. */
export interface Incarnation {
  readonly child: Child;
  readonly thread: ActorThread;
}

/** Identifies the incarnation that made a start fail, and the cause. */
export class StartFailure extends Error {
  readonly incarnation: Incarnation;
  readonly death: Death;

  constructor(incarnation: Incarnation, death: Death) {
    super(death.reason.message, { cause: death.reason });
    this.incarnation = incarnation;
    this.death = death;
  }
}

/** Runs one step of an actor's start. @throws StartFailure */
export async function attributeFailure(incarnation: Incarnation, step: () => Promise<void>): Promise<void> {
  try {
    await step();
  } catch (error) {
    throw new StartFailure(incarnation, failureOf(error));
  }
}

/** Converts the error of a start step into a death. */
export function failureOf(error: unknown): Death {
  const reason = fromErrorRecord(toErrorRecord(error));
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  return { selfInflicted: true, reason, stack, orderly: false, unforeseen: false };
}
