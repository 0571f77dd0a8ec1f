import { CodedError } from './coded-error.ts';

export { CodedError };

/** A bug found by `invariant`. It has no code, so it is reported as INTERNAL_ERROR and never blamed on a peer. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/**
 * Asserts a condition that only a bug can break. Never use it to validate input: the sender could crash the actor.
 * @param rule what must hold, such as 'messages are signed in order'
 */
export function invariant(condition: unknown, rule: string): asserts condition {
  if (!condition) throw new InvariantError(`Invariant violated: ${rule}`);
}

/** The parts of an error that are sent between threads or written to a report. */
export interface ErrorRecord {
  code: string;
  message: string;
  data: Readonly<Record<string, unknown>>;
}

/** The code for an error that has none. Such an error is reported as a bug. */
export const INTERNAL_ERROR = 'INTERNAL_ERROR';

/** True if `error` has this code, whether it is a CodedError or not. */
export function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && (error as { code?: unknown }).code === code;
}

/** Null if the promise rejects with one of these error codes. */
export async function orNull<T>(answer: Promise<T>, ...codes: string[]): Promise<T | null> {
  try {
    return await answer;
  } catch (error) {
    if (codes.some((code) => hasCode(error, code))) return null;
    throw error;
  }
}

/** True if a WebAssembly kernel trapped. Its memory must not be used afterwards. */
export function isTrap(error: unknown): boolean {
  // `--jitless` removes WebAssembly.
  return (
    (typeof WebAssembly !== 'undefined' && error instanceof WebAssembly.RuntimeError) || hasCode(error, KERNEL_TRAP)
  );
}

/** The code of a trap. */
export const KERNEL_TRAP = 'KERNEL_TRAP';

/** V8 reports a failed reservation of WebAssembly memory as a plain RangeError, in any thread and inside `fetch`. */
function isWasmReservationFailure(error: unknown): boolean {
  return (
    error instanceof RangeError && /^WebAssembly\..*(?:Out of memory|could not allocate memory)/.test(error.message)
  );
}

const ADDRESS_SPACE_EXHAUSTED =
  'Cannot reserve address space for WebAssembly memory. A node reserves up to 128 GB of virtual memory and uses little of it. ' +
  'Remove the limit (ulimit -v, LimitAS=) and limit resident memory instead (MemoryMax=, a container memory limit).';

/** Converts an error so that it keeps its code when it ends a thread. Properties survive that, but classes do not. */
export function withCode(error: unknown): unknown {
  if (!isTrap(error)) return error;
  const coded = fromErrorRecord(toErrorRecord(error));
  coded.stack = (error as Error).stack ?? '';
  return coded;
}

/** Converts any thrown value to a record that can be sent to another thread. Never throws. */
export function toErrorRecord(error: unknown): ErrorRecord {
  if (error instanceof CodedError && typeof error.code === 'string')
    return { code: error.code, message: error.message, data: error.data };
  if (isTrap(error)) return { code: KERNEL_TRAP, message: (error as Error).message, data: {} };
  if (isWasmReservationFailure(error))
    return { code: 'ADDRESS_SPACE_LIMIT', message: ADDRESS_SPACE_EXHAUSTED, data: {} };
  if (error instanceof Error) {
    // A coded error that ended a thread arrives without its class.
    const { code, data } = error as { code?: unknown; data?: unknown };
    const kept = typeof data === 'object' && data !== null ? { ...data } : {};
    return { code: typeof code === 'string' ? code : INTERNAL_ERROR, message: error.message, data: kept };
  }
  return { code: INTERNAL_ERROR, message: String(error), data: {} };
}

/** True for an error without a code, which has not been reported on another thread. */
export function isUnexpected(error: unknown): boolean {
  return !(error instanceof CodedError) && toErrorRecord(error).code === INTERNAL_ERROR;
}

/** Rebuilds an error from its record on the receiving thread. */
export function fromErrorRecord(record: ErrorRecord): CodedError {
  return new CodedError(record.code, record.message, { ...record.data });
}

/** Codes of the runtime itself. */
export const RUNTIME_ERRORS = {
  INTERNAL_ERROR: 'An unexpected error, which is a bug. The stack trace is in the log. Please report it.',
  ABORT_ERR: 'The caller cancelled the request with its `AbortSignal`.',
  ACTOR_RESTARTED:
    'The actor restarted or was down before it responded. It may have handled the request, so repeat it only if that is safe.',
  MAILBOX_FULL: 'The actor is overloaded. Slow down and retry.',
  DEAD_LETTER: 'The request crashed its actor twice and is refused for ten minutes. See `potoroo actor dead-letters`.',
  DEADLINE_EXCEEDED: 'The request timed out.',
  ACTOR_DOWN: 'The actor is currently down. Check its state with `potoroo actor list`.',
  ACTOR_EXITED: "An actor's thread exited without an error.",
  ACTOR_KILLED:
    "An actor's thread was terminated by an operator, or because an actor that it depends on was restarted.",
  ACTOR_OUT_OF_MEMORY:
    'An actor was restarted because its buffers and WebAssembly memory exceeded supervision.max_external_mb.',
  ACTOR_SPEC_INVALID:
    'An actor, its protocol or its supervision is declared incorrectly. The message says what to change.',
  ACTOR_STALLED:
    'An actor was restarted because its event loop was blocked for supervision.stall_timeout_ms, or it waited five minutes longer for a disk or a CPU core.',
  ADDRESS_SPACE_LIMIT:
    'The process cannot reserve enough virtual memory. WebAssembly reserves 128 GB, and uses little of it. Remove the limit (`ulimit -v`, `LimitAS=`).',
  BIND_TIMEOUT: 'A thread did not acknowledge a new connection from another thread.',
  CALL_CYCLE: 'A method called a handle whose object is waiting for that method, so the call could never begin.',
  CONTROL_TIMEOUT: 'An actor did not load, start, connect or become ready in time.',
  ERR_WORKER_OUT_OF_MEMORY: 'An actor was restarted because its heap exceeded supervision.max_heap_mb.',
  FAULT_INJECTED: 'An operator injected a fault to test the restart of an actor.',
  FRAME_MALFORMED: 'A peer sent an empty or malformed frame. Between threads, this is a bug.',
  HANDLER_STUCK: 'An actor was restarted because one of its handlers did not finish.',
  KERNEL_TRAP: 'A WebAssembly kernel trapped. The actor was restarted because its memory may be corrupt.',
  MACHINE_INVALID: 'POTOROO_MACHINE is not a JSON object with fields of a machine. The message lists them.',
  MESSAGES_ABANDONED:
    'A stop gave up messages that an actor had accepted, because none of them finished within `shutdownMs`, or the actor ended.',
  MESSAGE_UNKNOWN: 'An actor sent a message that its protocol does not declare. This is a bug.',
  INTENSITY_EXCEEDED:
    'An actor crashed too often in a short time, so the node exits. The message names the last cause.',
  PROFILE_FAILED:
    'A CPU profile could not be recorded, because another is running, or the thread crashed or is blocked in a system call. The message says which.',
  STATE_TOO_NEW:
    'A keyed object or its file was saved by a newer version of its class or of the library. Run that version.',
  STATE_UNSUPPORTED:
    'A field of a keyed object cannot be saved. Keep plain data in it, or list it in `static transient`.',
  STORE_FAILED:
    'The file of keyed objects cannot be opened, read or written. The message has the cause, such as a full disk or damage.',
  STORE_IN_USE:
    'Another handle or process owns the file of keyed objects. Dispose of that handle, or stop that process.',
  SUPERVISOR_FAILED: 'The main thread failed, so the node exits.',
  SUPERVISOR_STOPPED: 'The actors are stopping or have stopped.',
  INSTALLATION_CHANGED:
    'Potoroo was rebuilt, upgraded or removed under a running process, which then had to start a thread. Restart the process.',
  THREAD_UNAVAILABLE:
    'No thread could be created for an actor. Raise the limit of tasks (`TasksMax=`, `ulimit -u`, the PID limit of a pod) or free memory.',
  THREAD_STUCK:
    "An actor's thread is blocked in a system call and cannot be terminated, so the process must exit. An extension only stays down.",
  VALUE_UNSUPPORTED: 'A value cannot be sent to another actor. Send data that `structuredClone` can copy.',
  PORT_BUSY: 'Another program is listening on the port. Stop it, or change the configuration key named in the message.',
  PORT_FORBIDDEN: 'No permission to listen on the port. Use port 1024 or higher, or grant the permission.',
  HOST_UNKNOWN: 'This machine does not have that address. Change the configuration key named in the message.',
} as const;

/** For a detail that must not fail its caller: null if a node is too old or too busy, or a file is unusable. */
export async function unlessUnavailable<T>(detail: Promise<T>): Promise<T | null> {
  try {
    return await detail;
  } catch (error) {
    if (error instanceof CodedError) return null;
    throw error;
  }
}
