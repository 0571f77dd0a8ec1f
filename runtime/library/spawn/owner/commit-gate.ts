/** What has been answered, and may not reach its caller before a commit. */
export interface HeldReply {
  release(): void;
  /** The commit will never happen, or nobody knows. */
  discard(error: Error): void;
}

/** Holds the replies of each thread that has unsaved changes, like the output gate of Durable Objects. See `GroupCommit`. */
export class CommitGate {
  readonly #batches = new Map<string, { readonly commit: number; readonly replies: HeldReply[] }>();

  /** The threads whose commits are awaited. */
  get threads(): string[] {
    return [...this.#batches.keys()];
  }

  changed(thread: string, commit: number): void {
    this.#batches.set(thread, { commit, replies: [] });
  }

  /** Returns false, and keeps nothing, if all that the reply's call may have seen is saved. */
  hold(thread: string, reply: HeldReply): boolean {
    const batch = this.#batches.get(thread);
    batch?.replies.push(reply);
    return batch !== undefined;
  }

  /** @param findFailure returns the error of the held replies, if the commit with this number has not been saved */
  settle(thread: string, findFailure?: (commit: number) => (() => Error) | undefined): void {
    const batch = this.#batches.get(thread);
    if (batch === undefined) return;
    this.#batches.delete(thread);
    const createError = findFailure?.(batch.commit);
    for (const reply of batch.replies) {
      if (createError === undefined) reply.release();
      else reply.discard(createError());
    }
  }
}
