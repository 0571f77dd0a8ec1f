/**
 * Saves the changes of one thread's objects, many in each transaction.
 *
 * A reply does not wait here. It follows the note `changed`, and the owner holds it until the note `committed`. So the
 * owner has every reply before its change can be saved, and after a crash needs only the number of the last commit.
 * Invariant: a commit runs in a task of its own, and so after the replies of all its changes have left.
 */
import { afterIo, type Clock } from '../../../clock.ts';
import type { Mailbox } from '../../../messaging/mailbox.ts';
import { NOTE } from '../protocol.ts';
import { failure, type ObjectFile, type SavedObject } from './object-file.ts';

/** While further calls wait in the mailbox, a commit waits for them, up to these limits. */
const MAX_CHANGES = 1_024;
const MAX_DELAY_MS = 20;

interface Parts {
  readonly clock: Clock;
  readonly mailbox: Pick<Mailbox, 'size' | 'isOpen'>;
  note(id: number, body: unknown): void;
  /** Crashes the thread, whose objects are ahead of the file. */
  fail(error: unknown): void;
}

export class GroupCommit {
  readonly #file: ObjectFile;
  readonly #parts: Parts;
  #unsaved = new Map<string, SavedObject>();
  #changes = 0;
  #sinceMs = 0;
  /** The error of the commit that is crashing the thread. */
  #error: unknown;

  constructor(file: ObjectFile, parts: Parts) {
    this.#file = file;
    this.#parts = parts;
  }

  /** The latest state of an object, whether it is committed or not. @throws STORE_FAILED */
  load(key: string): SavedObject | undefined {
    return this.#unsaved.get(key) ?? this.#file.load(key);
  }

  /** Call this before the reply of the call that made the change. @throws the error of a commit that has failed */
  save(key: string, object: SavedObject): void {
    // That commit may yet prove to be saved. The owner then releases its replies, and this one would be among them.
    if (this.#error !== undefined) throw this.#error;
    this.#unsaved.set(key, object);
    if (this.#changes++ > 0) return;
    this.#sinceMs = this.#parts.clock.monotonicMs();
    afterIo(this.#commitWhenDue);
    this.#parts.note(NOTE.changed, this.#file.nextCommit);
  }

  close(): void {
    this.#file.close();
  }

  readonly #commitWhenDue = (): void => {
    const { clock, mailbox, fail } = this.#parts;
    // The thread has crashed or is stopping.
    if (!mailbox.isOpen) return;
    const waitedMs = clock.monotonicMs() - this.#sinceMs;
    const mayGrow = mailbox.size > 0 && this.#changes < MAX_CHANGES && waitedMs < MAX_DELAY_MS;
    try {
      if (mayGrow || !this.#tryCommit(waitedMs)) afterIo(this.#commitWhenDue);
    } catch (error) {
      this.#error = error;
      this.close();
      fail(error);
    }
  };

  /** Returns false if another connection is writing. */
  #tryCommit(waitedMs: number): boolean {
    const { path, timeoutMs } = this.#file.access;
    if (!this.#file.commit(this.#unsaved)) {
      if (waitedMs < timeoutMs) return false;
      throw failure('write', path, new Error(`another connection has kept it locked for ${timeoutMs} ms`));
    }
    this.#unsaved = new Map();
    this.#changes = 0;
    this.#parts.note(NOTE.committed, null);
    return true;
  }
}
