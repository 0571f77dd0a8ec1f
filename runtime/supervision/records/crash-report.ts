/**
 * A message that the actor had started to handle. The newest is listed last. Bodies are omitted, because they may
 * contain anything.
 */
interface ReportedMessage {
  readonly at: string;
  readonly from: string;
  /** `tell send`, `ask commit`, `event committed`. */
  readonly message: string;
  /** True if it was still being handled when the actor died. */
  readonly inHand: boolean;
}

/** The format of a crash report file, version 1. */
export interface CrashReport {
  readonly version: 1;
  readonly time: string;
  readonly software: string;
  readonly actor: string;
  readonly incarnation: number;
  readonly reason: {
    readonly code: string;
    readonly message: string;
    readonly data: Readonly<Record<string, unknown>>;
  };
  /** Empty if there was no stack trace: the thread exited, ran out of memory or stalled. */
  readonly stack: string;
  readonly lived_ms: number;
  /** The time since the last heartbeat. */
  readonly silent_ms: number;
  readonly cpu_s: number;
  readonly memory: {
    readonly heap_bytes: number;
    readonly heap_limit_bytes: number;
    readonly external_bytes: number;
    readonly process_rss_bytes: number;
  };
  /** The request that is blamed for the crash, if any. */
  readonly blamed: string | null;
  readonly messages: readonly ReportedMessage[];
  /** The supervisor's response to the crash. */
  readonly decision: string;
}
