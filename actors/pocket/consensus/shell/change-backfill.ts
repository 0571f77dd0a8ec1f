import type { Logger } from 'pino';
import type { ChangeGap } from '#actors/pocket/persistence/protocol.ts';
import { CHANGES_OFFSET } from '#chain/blocks/validator-changes.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { decodeSyncResponse, encodeSyncRequest } from '#chain/sync/sync.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import type { Peers } from './requests.ts';

/** Changes per request. Persistence verifies their certificates between two commits. */
const PAGE = 16;
const TIMEOUT_MS = 10_000;
/** The pause after all peers were asked in vain. It doubles each time. */
const RETRY_MS = { first: 1_000, last: 60_000 };
/** The codes with which persistence refuses a false change. */
const FALSE_CHANGE = /^(LIGHT|QC|HEADER|VALIDATORS)_/;
const GAP_WARNING =
  'this node lacks changes of the validator set from before its snapshot. It cannot prove its snapshots to new nodes until a peer serves them';

interface BackfillOptions extends Pick<Peers, 'persistence' | 'p2p'> {
  readonly clock: Clock;
  readonly log: Logger;
  /** The addresses of the connected peers. */
  peers(): readonly Uint8Array[];
  onFilled(): void;
}

/** Fetches the validator set changes that a snapshot has skipped, in the background and one request at a time. */
export class ChangeBackfill {
  readonly #options: BackfillOptions;
  /** Identifies the current run. An earlier one ends at its next step. */
  #run = 0;
  #cancelRetry = (): void => undefined;

  constructor(options: BackfillOptions) {
    this.#options = options;
  }

  /** Call it at startup and after each restore. It ends when the record has no gap. */
  start(): void {
    this.stop();
    void this.#pass(this.#run, null, 0);
  }

  stop(): void {
    this.#run++;
    this.#cancelRetry();
  }

  /** Asks each peer in turn. @param known the gap that the previous pass left */
  async #pass(run: number, known: ChangeGap | null, retries: number): Promise<void> {
    const { persistence, clock, log, peers, onFilled } = this.#options;
    let gap = known;
    try {
      gap ??= (await persistence.ask('changeGap', {})).gap;
      if (gap === null) return;
      if (known === null) log.warn(gap, GAP_WARNING);
      for (const peer of peers()) gap &&= await this.#fillFrom(run, peer, gap);
      if (gap === null) {
        log.info('this node has all changes of the validator set');
        return onFilled();
      }
    } catch (error) {
      log.warn(toErrorRecord(error), 'cannot check the changes of the validator set: retrying');
    }
    if (run !== this.#run) return;
    const delayMs = exponentialDelayMs(retries, RETRY_MS.first, RETRY_MS.last);
    this.#cancelRetry = clock.after(delayMs, () => void this.#pass(run, gap, retries + 1));
  }

  /** Fetches pages for as long as they narrow the gap. @returns the gap that is left */
  async #fillFrom(run: number, peer: Uint8Array, first: ChangeGap): Promise<ChangeGap | null> {
    const { persistence, p2p, log } = this.#options;
    let gap: ChangeGap | null = first;
    try {
      for (let after = -1n; gap !== null && gap.after > after && run === this.#run;) {
        after = gap.after;
        const request = encodeSyncRequest({ kind: 'headers', from: CHANGES_OFFSET + after + 1n, count: PAGE });
        const answer = decodeSyncResponse(
          (await p2p.ask('request', { to: peer, request, idleTimeoutMs: TIMEOUT_MS })).response,
        );
        if (answer.kind !== 'headers' || answer.headers.length === 0) break;
        ({ gap } = await persistence.ask('fillChangeGap', { gap, changes: answer.headers }));
      }
    } catch (error) {
      const { code } = toErrorRecord(error);
      log.debug({ peer: toHex(peer), code }, 'peer did not serve the changes of the validator set');
      if (FALSE_CHANGE.test(code)) p2p.tell('accuse', { address: peer, reason: 'header_forged' });
    }
    return gap;
  }
}
