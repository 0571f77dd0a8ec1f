import type { Logger } from 'pino';
import type { HttpCallResult } from '#runtime/io/http/client.ts';
import type { BackendClient, BackendRequest } from './backend-client.ts';
import type { BackendConfig } from './config.ts';
import { type JoinableCall, joinCalls, splitResponses, toJoinableCall } from './core/joined-calls.ts';

/** Cheap reads take milliseconds. After this part of `timeout_ms`, one is delaying the rest, so all are sent singly. */
const JOINED_TIMEOUT_PART = 1 / 20;
const MIN_JOINED_TIMEOUT_MS = 250;
/** The same applies to a joined response of this size. */
const MAX_JOINED_BYTES = 2 ** 20;
/** Joining pauses this long after a joined call fails, because each failure doubles the backend's work. */
const PAUSE_MS = 10_000;
/** The pause after the backend has refused a batch. It ends, because a client's path or header may be the cause. */
const REFUSED_PAUSE_MS = 600_000;
/** Statuses that say nothing about whether the backend accepts batches. */
const TRANSIENT_STATUSES: ReadonlySet<number> = new Set([408, 429, 502, 503, 504]);
/** These describe the joined body, not its parts. */
const WHOLE_BODY_HEADERS = {
  etag: undefined,
  digest: undefined,
  'content-md5': undefined,
  'content-digest': undefined,
};

interface Waiting {
  readonly call: JoinableCall;
  resolve(result: HttpCallResult | null): void;
}

interface Group {
  readonly request: BackendRequest;
  readonly waiting: Waiting[];
}

export interface CallJoinerOptions {
  readonly config: BackendConfig;
  readonly client: Pick<BackendClient, 'send' | 'timeoutMs'>;
  readonly log: Logger;
  /** Counts the calls that joined requests have answered. */
  readonly joined: { inc(calls: number): void };
}

/** Sends the cheap reads of one event-loop turn as one JSON-RPC batch. An HTTP request costs far more than a read. */
export class CallJoiner {
  readonly #options: CallJoinerOptions;
  /** Calls are joined only if their paths and headers are identical, so no client's headers apply to another's call. */
  #groups = new Map<string, Group>();
  #lastGroup: Group | undefined;
  readonly #timeoutMs: number;
  #pausedUntilMs: number;
  #hasLoggedRefusal = false;

  constructor(options: CallJoinerOptions) {
    const { timeoutMs } = options.client;
    this.#options = options;
    this.#timeoutMs = Math.min(Math.max(MIN_JOINED_TIMEOUT_MS, timeoutMs * JOINED_TIMEOUT_PART), timeoutMs / 2);
    this.#pausedUntilMs = options.config.backend_batch < 2 ? Number.POSITIVE_INFINITY : 0;
  }

  /** Returns null, or resolves with null, if the caller must send the request by itself. */
  join(request: BackendRequest, limitMs: number): Promise<HttpCallResult | null> | null {
    if (limitMs < 2 * this.#timeoutMs) return null;
    if (request.method !== 'POST' || request.body === null || performance.now() < this.#pausedUntilMs) return null;
    const call = toJoinableCall(request.body);
    if (call === null) return null;
    if (this.#groups.size === 0) setImmediate(() => this.#flush());
    const { waiting } = this.#findGroup(request);
    return new Promise((resolve) => waiting.push({ call, resolve }));
  }

  /** Usually all calls of a turn are of one group, and need no key. */
  #findGroup(request: BackendRequest): Group {
    if (this.#lastGroup !== undefined && hasSameHead(this.#lastGroup.request, request)) return this.#lastGroup;
    const key = `${request.path}\n${request.headers.join('\n')}`;
    this.#lastGroup = this.#groups.get(key) ?? { request, waiting: [] };
    this.#groups.set(key, this.#lastGroup);
    return this.#lastGroup;
  }

  #flush(): void {
    const groups = this.#groups;
    this.#groups = new Map();
    this.#lastGroup = undefined;
    const size = this.#options.config.backend_batch;
    for (const { request, waiting } of groups.values()) {
      for (let at = 0; at < waiting.length; at += size) void this.#answer(request, waiting.slice(at, at + size));
    }
  }

  async #answer(request: BackendRequest, waiting: readonly Waiting[]): Promise<void> {
    const calls = waiting.map(({ call }) => call);
    const results = calls.length < 2 ? [] : await this.#send(request, calls).catch(() => this.#pause());
    for (const [i, { resolve }] of waiting.entries()) resolve(results[i] ?? null);
  }

  async #send(request: BackendRequest, calls: readonly JoinableCall[]): Promise<(HttpCallResult | null)[]> {
    const { client, config, joined } = this.#options;
    const { status, headers, body } = await client.send(
      { ...request, body: joinCalls(calls) },
      {
        timeoutMs: this.#timeoutMs,
        maxBytes: Math.min(MAX_JOINED_BYTES, config.max_answer_bytes),
      },
    );
    if (TRANSIENT_STATUSES.has(status)) return this.#pause();
    const bodies = status === 200 ? splitResponses(calls, body) : null;
    if (bodies === null) return this.#onRefusal(status);
    const answered = bodies.filter((one) => one !== null).length;
    if (answered === 0) return this.#pause();
    joined.inc(answered);
    const shared = { ...headers, ...WHOLE_BODY_HEADERS };
    return bodies.map((one) => one && { status, headers: shared, body: one });
  }

  #pause(durationMs = PAUSE_MS): [] {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, performance.now() + durationMs);
    return [];
  }

  #onRefusal(status: number): [] {
    if (!this.#hasLoggedRefusal)
      this.#options.log.info({ status }, 'backend refused a JSON-RPC batch: joining pauses for ten minutes each time');
    this.#hasLoggedRefusal = true;
    return this.#pause(REFUSED_PAUSE_MS);
  }
}

function hasSameHead(a: BackendRequest, b: BackendRequest): boolean {
  return (
    a.path === b.path && a.headers.length === b.headers.length && a.headers.every((one, i) => one === b.headers[i])
  );
}
