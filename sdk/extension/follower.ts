import { setImmediate } from 'node:timers/promises';
import { positionOf } from '#api/client/subscriber.ts';
import {
  type Cursor,
  createCursor,
  cursorPath,
  firstStartPath,
  readCursor,
  writeCursor,
} from '#nodes/extensions/cursor-files.ts';
import type { HangDetector } from '#runtime/actor/dispatch/hang-detector.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { type BlockSource, type Resumption, readBlocks } from './blocks.ts';
import type { CheckedFilter } from './filter.ts';
import type { StoredEvent } from './types.ts';

/** Blocks without a matching event are saved this much later, so that a backlog does not flush the disk for each. */
const IDLE_SAVE_MS = 1_000;

interface FollowerOptions extends BlockSource {
  readonly filter: CheckedFilter;
  readonly handler: (event: StoredEvent) => unknown;
  readonly home: string;
  /** That of the extension. */
  readonly directory: string;
  readonly clock: Clock;
  /** Its own, with the filter's limit. */
  readonly hangs: HangDetector;
  /** True once the extension has called `fail`. Its running handlers then do not count as finished. */
  readonly hasFailed: () => boolean;
}

/** One `follow`: it calls the handler, and keeps the cursor. */
export class Follower {
  readonly #options: FollowerOptions;
  readonly #file: string;
  #unsaved: Cursor | null = null;
  #cancelSave: (() => void) | null = null;

  constructor(options: FollowerOptions) {
    this.#options = options;
    this.#file = cursorPath(options.directory, options.filter.name);
  }

  /**
   * Resolves after the signal has aborted and the running handler has finished.
   * @param started no handler is called before this resolves
   */
  async run(started: Promise<void>): Promise<void> {
    const { signal } = this.#options;
    const resumption = await this.#open();
    const { cursor } = resumption;
    await started;
    try {
      for await (const { block, events } of readBlocks(this.#options, resumption)) {
        const complete = { height: Number(block.height), block_hash: block.blockHash };
        const handled = complete.height === cursor.height ? cursor.position! : -1;
        for (const event of events.filter((one) => positionOf(one) > handled)) {
          if (signal.aborted) return;
          await this.#handle(event);
          if (this.#options.hasFailed()) return;
          this.#unsaved = event === events.at(-1) ? complete : { ...complete, position: positionOf(event) };
          this.#save();
          // Queued events and a synchronous handler would otherwise block the event loop for a whole backlog.
          await setImmediate();
        }
        if (events.length === 0) this.#saveLater(complete);
      }
    } catch (error) {
      // An event whose handler fails during a stop is delivered again.
      if (!signal.aborted) throw error;
    } finally {
      this.#options.hangs.stop();
      this.#save();
    }
  }

  /** `from` is stored at once, because the next incarnation may compute a later one. */
  async #open(): Promise<Resumption> {
    const { filter, client, directory, home } = this.#options;
    if (filter.from !== undefined) await createCursor(this.#file, Math.max(0, Number(filter.from) - 1), home);
    const cursor = readCursor(this.#file);
    if (cursor !== null) return { cursor, file: this.#file, isChosen: cursor.block_hash === undefined };
    const file = firstStartPath(directory);
    // An operator has deleted it since the node started.
    if (readCursor(file) === null) await createCursor(file, Number(await client.height()), home);
    return { cursor: readCursor(file)!, file, isChosen: false };
  }

  #handle(event: StoredEvent): Promise<unknown> {
    const { hangs, filter, handler } = this.#options;
    const { name, handlerTimeoutMs } = filter;
    return new Promise((resolve, reject) => {
      const end = (): void => {
        const message = `The handler of follow "${name}" did not finish an event of block ${event.height} within ${handlerTimeoutMs} ms. Give its requests a timeout, or raise handlerTimeoutMs.`;
        reject(new CodedError('HANDLER_STUCK', message));
      };
      // The cursor is computed from the event, so the handler gets a copy.
      const running = Promise.resolve(handler({ ...event }));
      const unwatch = hangs.watch({ name: `follow "${name}"`, lane: 'normal', deadlineMs: Infinity, end }, running);
      running.finally(unwatch).then(resolve, reject);
    });
  }

  #saveLater(cursor: Cursor): void {
    this.#unsaved = cursor;
    this.#cancelSave ??= this.#options.clock.after(IDLE_SAVE_MS, () => this.#save());
  }

  #save(): void {
    this.#cancelSave?.();
    this.#cancelSave = null;
    if (this.#unsaved !== null) writeCursor(this.#file, this.#unsaved);
    this.#unsaved = null;
  }
}
