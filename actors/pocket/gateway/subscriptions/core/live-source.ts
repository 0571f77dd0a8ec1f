import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { type BlockId, parseBlockId, parseBlockNumber } from '../../core/rpc/block-number.ts';
import type { Anchor, EventHistory } from '../../events/core/event-history.ts';
import { type Log, parseLog } from '../../events/core/log.ts';

/** An event of a block. A header without a hash has only its number. */
export interface LiveEvent {
  readonly number: bigint;
  readonly text: string;
  readonly header?: BlockId | undefined;
  readonly log?: Log;
}

/** Returns undefined for an event that belongs to no block. */
export function parseLiveEvent(json: unknown, text: string, isLog: boolean): LiveEvent | undefined {
  if (isLog) {
    const log = parseLog(json, text);
    return log === null ? undefined : { number: log.number, text, log };
  }
  const number = isObject(json) ? parseBlockNumber(json.number) : null;
  return number === null ? undefined : { number, text, header: parseBlockId(json) ?? undefined };
}

/**
 * Puts the events of one socket into a history. Some nodes give a block one hash in subscriptions and another in calls,
 * and mixing the two would look like a reorganization. So a history has only the hashes of calls. Until a socket is
 * seen to use those, its events only signal that there is something to fetch.
 */
export class LiveSource {
  readonly #history: EventHistory;
  readonly #replayEnd: Anchor | undefined;
  /** Undefined until the first event has been compared. */
  #hasSameHashes: boolean | undefined;
  #previous: BlockId | undefined;

  /** @param mayReplay if true, the client also gets the socket's logs from before the history's present tip */
  constructor(history: EventHistory, mayReplay = false) {
    this.#history = history;
    this.#replayEnd = mayReplay ? history.tip : undefined;
  }

  get hasSameHashes(): boolean | undefined {
    return this.#hasSameHashes;
  }

  /** @param fetched the block that a call returns for the event's height */
  compare({ header, log }: LiveEvent, fetched: BlockId | undefined): void {
    // The block of a preconfirmed log cannot be fetched yet.
    this.#hasSameHashes = fetched === undefined ? log !== undefined : fetched.hash === (header ?? log)?.hash;
  }

  /** Returns the events to deliver, or null if only calls can tell. After those, the event may be added again. */
  add({ header, log, text }: LiveEvent): string[] | null {
    if (log !== undefined) return this.#addLog(log);
    if (header === undefined) return null;
    // Parent hashes are those of calls, so a header that names the previous one confirms the socket at no cost.
    if (header.parentHash === this.#previous?.hash || this.#history.hasBlock(header)) this.#hasSameHashes = true;
    this.#previous = header;
    return this.#hasSameHashes ? this.#history.addHeader(header, text) : null;
  }

  #addLog(log: Log): string[] | null {
    if (this.#history.hasBlock(log)) this.#hasSameHashes = true;
    const events = this.#hasSameHashes ? this.#history.addLog(log) : null;
    return events?.length === 0 && this.#isReplayed(log) ? [log.text] : events;
  }

  /** After a reorganization, the history has delivered the logs of such heights by itself. */
  #isReplayed({ number, isRemoved }: Log): boolean {
    const end = this.#replayEnd;
    return end !== undefined && !isRemoved && number <= end.number && this.#history.hashAt(end.number) === end.hash;
  }
}
