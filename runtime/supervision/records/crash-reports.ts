import type { DeclaredActor } from '../../actor/control.ts';
import { type RecordedMessage, readBlamed, readMessages, readThreadStats } from '../../actor/vitals/flight-recorder.ts';
import type { Clock } from '../../clock.ts';
import { OP } from '../../messaging/wire.ts';
import type { Incarnation } from '../incarnation.ts';
import { isCausedByMachine } from '../limits/watchdog.ts';
import type { Death } from '../threads/thread.ts';
import type { CrashReport } from './crash-report.ts';
import type { FatalRequest } from './dead-letters.ts';
import { fileTime, RetainedFiles } from './retained-files.ts';

/** The most reports kept. This covers months of normal operation in a few MB. */
const MAX_FILES = 200;

/** The context of a crash. */
interface CrashContext {
  /** The names of all actors, in the order in which the thread received them. */
  readonly names: readonly string[];
  readonly clock: Clock;
  readonly software: string;
  /** The supervisor's decision, as text. */
  readonly decision: string;
}

/** Builds a crash report from a dead thread's shared memory, and identifies the request to blame, if any. */
export function buildCrashReport(
  { child, number, thread, bornMs, declared }: Incarnation,
  death: Death,
  { names, clock, software, decision }: CrashContext,
): { report: CrashReport; request: FatalRequest | null } {
  const nowMs = clock.monotonicMs();
  const figures = readThreadStats(thread.box);
  const blamed = readBlamed(thread.box, names, death.unforeseen && !isCausedByMachine(death.reason));
  const blamedName = blamed === null ? '' : messageName(blamed, declared);
  const { code, message, data } = death.reason;
  const actor = child.spec.name;
  const report: CrashReport = {
    version: 1,
    time: new Date(clock.now()).toISOString(),
    software,
    actor,
    incarnation: number,
    reason: { code, message, data },
    stack: death.stack,
    lived_ms: nowMs - bornMs,
    silent_ms: figures.beats > 0 ? Math.max(0, nowMs - figures.beatMs) : 0,
    cpu_s: figures.cpuSeconds,
    memory: {
      heap_bytes: figures.heapBytes,
      heap_limit_bytes: figures.heapLimitBytes,
      external_bytes: figures.externalBytes,
      process_rss_bytes: process.memoryUsage.rss(),
    },
    blamed: blamed === null ? null : `${blamedName} from ${blamed.from}`,
    messages: readMessages(thread.box, names).map((one) => ({
      at: new Date(one.atMs).toISOString(),
      from: one.from,
      message: messageName(one, declared),
      inHand: one.inHand,
    })),
    decision,
  };
  const isKnown = blamed !== null && blamed.fingerprint !== 0;
  const request = isKnown
    ? { actor, from: blamed.from, message: blamedName, fingerprint: blamed.fingerprint, code }
    : null;
  return { report, request };
}

/** The crash reports of a node. */
export class CrashReports {
  readonly #files: RetainedFiles | null;

  /** @param directory where reports are stored, or null to store none */
  constructor(directory: string | null) {
    this.#files = directory === null ? null : new RetainedFiles(directory, MAX_FILES, actorOfFile);
  }

  /** Writes a report. Returns its file name, or null if reports are not stored. @throws file system errors */
  write(report: CrashReport): string | null {
    if (this.#files === null) return null;
    const name = `${fileTime(Date.parse(report.time))}-${report.actor}-${report.incarnation}.json`;
    this.#files.write(name, report);
    return name;
  }
}

function actorOfFile(name: string): string {
  return name.slice(name.indexOf('Z-') + 2, name.lastIndexOf('-'));
}

function messageName({ op, type, from }: RecordedMessage, { vocabulary }: DeclaredActor): string {
  if (op === OP.observe) return 'ask observe';
  if (op === OP.event) return `event ${vocabulary.event[from]?.[type] ?? type}`;
  const [kind, names] = op === OP.ask ? ['ask', vocabulary.ask] : ['tell', vocabulary.tell];
  return `${kind} ${names[type] ?? type}`;
}
