import { Packr } from 'msgpackr/pack';
import type { Logger } from 'pino';
import type { Peer } from '#runtime/actor/actor.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { MAX_NOTE_BYTES, type MainProtocol } from '#runtime/supervision/main-protocol.ts';
import { encodeWithinLimit } from '../core/checkpoint.ts';
import { Totals } from '../core/totals.ts';

/** The main thread is mostly idle. If it takes this long, the machine is overloaded. */
const KEPT_TIMEOUT_MS = 5_000;

const packr = new Packr({ useRecords: false });

/** Stores the counter totals in the main thread, where they survive a crash of telemetry. */
export class CheckpointStore {
  readonly #main: Peer<MainProtocol>;
  readonly #log: Logger;
  #hasLoggedTooLarge = false;
  #isKept = true;

  constructor(main: Peer<MainProtocol>, log: Logger) {
    this.#main = main;
    this.#log = log;
  }

  /** Loads the saved totals. Returns empty totals if they are unavailable. */
  async load(): Promise<Totals> {
    try {
      const { note } = await this.#main.ask('kept', {}, { timeoutMs: KEPT_TIMEOUT_MS });
      if (note === null) return new Totals();
      // Only a restarted actor pays for loading zod.
      const { checkpointSchema } = await import('../core/checkpoint-schema.ts');
      return new Totals(checkpointSchema.parse(packr.unpack(note)));
    } catch (error) {
      this.#log.warn(
        { code: toErrorRecord(error).code },
        'cannot load the saved counter totals; counters restart at 0',
      );
      return new Totals();
    }
  }

  /** Saves the totals. A failure is logged and does not reject. */
  async save(totals: Totals): Promise<void> {
    try {
      await this.#main.ask('keep', { note: this.#encode(totals) });
      this.#isKept = true;
    } catch (error) {
      if (this.#isKept)
        this.#log.warn(
          { code: toErrorRecord(error).code },
          'cannot save the counter totals; they may reset if telemetry restarts',
        );
      this.#isKept = false;
    }
  }

  #encode(totals: Totals): Uint8Array {
    const { bytes, missing } = encodeWithinLimit(totals.note(), MAX_NOTE_BYTES, (note) => packr.pack(note));
    if (missing > 0 && !this.#hasLoggedTooLarge) {
      this.#log.warn({ missing }, 'too many counter totals to save; some may reset if telemetry restarts');
      this.#hasLoggedTooLarge = true;
    }
    return bytes;
  }
}
