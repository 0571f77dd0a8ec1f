import type { Notice, Quarantined } from '../../actor/control.ts';
import { isSample } from '../../actor/dispatch/fingerprint.ts';
import type { Clock } from '../../clock.ts';
import { fileTime, RetainedFiles } from './retained-files.ts';

/** A request is quarantined after causing this many crashes. */
const DEATHS = 2;
/** How long a crash is remembered, and how long a request stays quarantined. */
const MEMORY_MS = 600_000;
/** The most requests tracked at once. Actors cannot crash this often within ten minutes. */
const MAX_SUSPECTS = 256;
/** The most files kept. */
const MAX_FILES = 100;

/** The format of a dead letter file, version 1. */
export interface DeadLetter {
  readonly version: 1;
  readonly id: string;
  readonly time: string;
  readonly actor: string;
  readonly from: string;
  readonly message: string;
  readonly deaths: readonly { readonly time: string; readonly code: string }[];
  /** The body as base64 of msgpack. Null until the request arrives again, because a dead thread cannot be read. */
  readonly body: string | null;
  readonly text: string | null;
}

/** A request that crashed an actor. */
export interface FatalRequest {
  readonly actor: string;
  readonly from: string;
  readonly message: string;
  readonly fingerprint: number;
  readonly code: string;
}

interface Suspect {
  readonly request: FatalRequest;
  /** Oldest first. */
  deaths: { timeMs: number; code: string }[];
  letter: DeadLetter | null;
  /** When the entry expires, on the monotonic clock. */
  untilMs: number;
}

/** Tracks which requests crashed which actors, and quarantines those that did so twice. */
export class DeadLetters {
  readonly #files: RetainedFiles | null;
  readonly #suspects = new Map<string, Suspect>();

  /** @param directory where dead letters are stored, or null to store none */
  constructor(directory: string | null) {
    this.#files = directory === null ? null : new RetainedFiles(directory, MAX_FILES);
  }

  /** Counts a crash. Returns the dead letter if the request is now quarantined. @throws file system errors */
  count(request: FatalRequest, clock: Clock): DeadLetter | null {
    const nowMs = clock.now();
    this.#forget(clock.monotonicMs());
    const key = keyOf(request.actor, request.fingerprint);
    const suspect = this.#suspects.get(key) ?? { request, deaths: [], letter: null, untilMs: 0 };
    this.#suspects.delete(key);
    this.#suspects.set(key, suspect);
    suspect.untilMs = clock.monotonicMs() + MEMORY_MS;
    suspect.deaths.push({ timeMs: nowMs, code: request.code });
    if (suspect.deaths.length < DEATHS || isSample(request.fingerprint)) return null;
    suspect.letter = letterOf(suspect, nowMs);
    this.#write(suspect.letter);
    return suspect.letter;
  }

  /** The requests that the actor's next incarnation must refuse, and the samples of those that it must read in full. */
  quarantine(actor: string, nowMs: number): Quarantined[] {
    this.#forget(nowMs);
    return [...this.#suspects.values()]
      .filter(({ request, letter }) => request.actor === actor && (letter !== null || isSample(request.fingerprint)))
      .map(({ request, untilMs }) => ({ fingerprint: request.fingerprint, untilMs }));
  }

  /** Stores the body of a quarantined request that arrived again. @throws file system errors */
  complete(actor: string, { fingerprint, body, text }: Extract<Notice, { notice: 'deadLetter' }>): void {
    const suspect = this.#suspects.get(keyOf(actor, fingerprint));
    if (!suspect?.letter) return;
    suspect.letter = { ...suspect.letter, body: Buffer.from(body).toString('base64'), text };
    this.#write(suspect.letter);
  }

  #write(letter: DeadLetter): void {
    this.#files?.write(`${letter.id}.json`, letter);
  }

  #forget(nowMs: number): void {
    for (const [key, { untilMs }] of this.#suspects) {
      if (untilMs <= nowMs || this.#suspects.size > MAX_SUSPECTS) this.#suspects.delete(key);
    }
  }
}

function letterOf({ request, deaths, letter }: Suspect, nowMs: number): DeadLetter {
  const { actor, from, message, fingerprint } = request;
  return {
    version: 1,
    id: letter?.id ?? `${fileTime(nowMs)}-${actor}-${fingerprint.toString(16)}`,
    time: new Date(nowMs).toISOString(),
    actor,
    from,
    message,
    deaths: deaths.map(({ timeMs, code }) => ({ time: new Date(timeMs).toISOString(), code })),
    body: letter?.body ?? null,
    text: letter?.text ?? null,
  };
}

function keyOf(actor: string, fingerprint: number): string {
  return `${actor} ${fingerprint}`;
}
