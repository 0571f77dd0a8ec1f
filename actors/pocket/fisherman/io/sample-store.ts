import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from 'pino';
import * as z from 'zod';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { hexSchema } from '#chain/encoding/schemas.ts';
import type { Sample } from '#chain/transactions/report-proof.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { readJsonFile } from './history-file.ts';

const SUFFIX = '.samples.json';

const addressSchema = hexSchema(20);
const fileSchema = z.object({
  id: z.object({
    fisherman: addressSchema,
    application: addressSchema,
    service: z.string(),
    session_height: z.string().regex(/^[0-9]+$/),
  }),
  closed: z.boolean(),
  /** By servicer. */
  samples: z.record(
    addressSchema,
    z.array(z.object({ record: z.hex().nullable(), correct: z.boolean(), latency_ms: z.int().min(0) })),
  ),
});
type SampleFile = z.infer<typeof fileSchema>;

/** One fisherman's assignment to one session. */
export type AssignmentId = SampleFile['id'];

/** The samples of one session. They change in memory only after they have changed on disk. */
export class SessionSamples {
  readonly #directory: string;
  #content: SampleFile;

  constructor(directory: string, content: SampleFile) {
    this.#directory = directory;
    this.#content = content;
  }

  get id(): AssignmentId {
    return this.#content.id;
  }

  /** The servicers that have samples. */
  get servicers(): string[] {
    return Object.keys(this.#content.samples);
  }

  samplesOf(servicer: string): Sample[] {
    return (this.#content.samples[servicer] ?? []).map(({ record, correct, latency_ms }) => ({
      record: record === null ? null : fromHex(record),
      isCorrect: correct,
      latencyMs: latency_ms,
    }));
  }

  /** Saves a round. Returns false if the session is closed. @throws file system errors */
  add(round: ReadonlyMap<string, Sample>): boolean {
    if (this.#content.closed) return false;
    const samples = { ...this.#content.samples };
    for (const [servicer, { record, isCorrect, latencyMs }] of round) {
      const entry = { record: record && toHex(record), correct: isCorrect, latency_ms: Math.round(latencyMs) };
      samples[servicer] = [...(samples[servicer] ?? []), entry];
    }
    this.#save({ ...this.#content, samples });
    return true;
  }

  /** Fixes the samples. Once it resolves, a report can be proved even after a power failure. */
  async close(): Promise<void> {
    if (!this.#content.closed) this.#save({ ...this.#content, closed: true });
    await syncDirectory(this.#directory);
  }

  #save(content: SampleFile): void {
    writeFileAtomically(join(this.#directory, nameOf(content.id)), JSON.stringify(content), 0o600);
    this.#content = content;
  }
}

/** Keeps one file for each session whose reports are not all finished. */
export class SampleStore {
  readonly #directory: string;
  readonly #sessions = new Map<string, SessionSamples>();

  /** A corrupt file is skipped, so that the other reports are still proved. @throws file system errors */
  constructor(directory: string, log: Logger) {
    this.#directory = directory;
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    for (const name of listDirectory(directory)) {
      // A write that a crash interrupted.
      if (name.endsWith('.new')) rmSync(join(directory, name));
      if (!name.endsWith(SUFFIX)) continue;
      try {
        const content = readJsonFile(join(directory, name), fileSchema);
        this.#sessions.set(nameOf(content.id), new SessionSamples(directory, content));
      } catch (error) {
        log.error(
          { error: toErrorRecord(error) },
          'cannot read the samples of a session: its reports cannot be proved',
        );
      }
    }
  }

  get sessions(): SessionSamples[] {
    return [...this.#sessions.values()];
  }

  /** Finds or creates a session's samples. The file is created by the first round. */
  open(id: AssignmentId): SessionSamples {
    const session =
      this.#sessions.get(nameOf(id)) ?? new SessionSamples(this.#directory, { id, closed: false, samples: {} });
    this.#sessions.set(nameOf(id), session);
    return session;
  }

  remove({ id }: SessionSamples): void {
    rmSync(join(this.#directory, nameOf(id)), { force: true });
    this.#sessions.delete(nameOf(id));
  }
}

/** The service is in hex, because its letter case matters and that of a file name may not. */
function nameOf({ fisherman, application, service, session_height }: AssignmentId): string {
  return `${session_height}-${Buffer.from(service).toString('hex')}-${application}-${fisherman}${SUFFIX}`;
}
