/** The errors of calls that got no answer. Each says whether the handler had begun, and none advises a retry. */
import { CodedError } from '../../errors.ts';
import { isClosing, type Member } from '../registry.ts';
import { copyError } from '../values/errors.ts';

/** Why a receiver takes no message. */
const REFUSALS = {
  SUPERVISOR_STOPPED: 'takes no more messages, because system.stop() was called.',
  ACTOR_DOWN: 'was stopped, was removed or has ended. Start it with system.startActor(), or add it again.',
  ACTOR_RESTARTED: 'is down, and its caller cannot wait for it while that starts or stops.',
  MAILBOX_FULL: 'is overloaded. Await room() before each message.',
};

export type Refusal = keyof typeof REFUSALS;

/** The code for a receiver that is stopped. The main thread knows whether it has stopped them all. */
export function stoppedCode(sender: Member): Refusal {
  return isClosing(sender) ? 'SUPERVISOR_STOPPED' : 'ACTOR_DOWN';
}

export function refused(code: Refusal, peer: string, cause?: Error): CodedError {
  return failure(code, `${peer} ${REFUSALS[code]}`, { peer, has_begun: false }, cause);
}

export function timedOutWaiting(peer: string, timeoutMs: number, cause: Error | undefined): CodedError {
  const data = { peer, timeout_ms: timeoutMs, has_begun: false };
  return failure('DEADLINE_EXCEEDED', `${peer} did not come back within ${timeoutMs} ms`, data, cause);
}

/** For a call whose receiver has ended. @param crash absent if that was stopped */
export function interrupted(code: Refusal, peer: string, hasBegun: boolean, crash: Error | undefined): CodedError {
  const ended = crash ? `${peer} crashed (${crash.message})` : `${peer} was stopped`;
  const outcome = hasBegun
    ? 'while it handled this call. The handler may have had its effects, so repeat the call only if that is safe.'
    : 'before it began this call.';
  return failure(code, `${ended} ${outcome}`, { peer, has_begun: hasBegun }, crash);
}

/** A handler that passes on the failure of a call of its own has begun, whatever that error says. */
export function asBegun(error: unknown): unknown {
  if (!Error.isError(error) || Object.getOwnPropertyDescriptor(error, 'data')?.value?.has_begun !== false) return error;
  const copy = copyError(error);
  return Object.assign(copy, { data: { ...copy.data, has_begun: true } });
}

function failure(code: string, message: string, data: Record<string, unknown>, cause: Error | undefined): CodedError {
  return new CodedError(code, message, data, cause && { cause });
}
