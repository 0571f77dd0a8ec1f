import type { CheckpointerProtocol } from '#actors/pocket/checkpointer/protocol.ts';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { MAX_SYNC_SNAPSHOTS, type SyncMetadata, type SyncRequest, type SyncResponse } from '#chain/sync/sync.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { MAX_SERVED_BLOCKS, MAX_SERVED_BYTES } from '../../core/sync-response.ts';

/** Reads the responses to sync requests from the other actors. */
export class ResponseReader {
  readonly #persistence: Peer<PersistenceProtocol>;
  readonly #checkpointer: Peer<CheckpointerProtocol>;
  /** The read in progress. Concurrent polls share it, so all of them together use one database connection. */
  #metadata: Promise<SyncMetadata> | undefined;

  constructor(persistence: Peer<PersistenceProtocol>, checkpointer: Peer<CheckpointerProtocol>) {
    this.#persistence = persistence;
    this.#checkpointer = checkpointer;
  }

  async read(request: SyncRequest): Promise<SyncResponse> {
    const persistence = this.#persistence;
    switch (request.kind) {
      case 'block': {
        const { block } = await persistence.ask('block', { blockHash: request.blockHash });
        return { kind: 'block', block };
      }
      case 'blocks': {
        const count = Math.min(request.count, MAX_SERVED_BLOCKS);
        const { blocks } = await persistence.ask('blocks', { from: request.from, count, maxBytes: MAX_SERVED_BYTES });
        return { kind: 'blocks', blocks };
      }
      case 'metadata':
        this.#metadata ??= this.#readMetadata().finally(() => {
          this.#metadata = undefined;
        });
        return { kind: 'metadata', metadata: await this.#metadata };
      case 'headers': {
        const count = Math.min(request.count, MAX_SERVED_BLOCKS);
        const { headers } = await persistence.ask('headers', { from: request.from, count });
        return { kind: 'headers', headers };
      }
      case 'manifest': {
        const { manifest } = await persistence.ask('manifest', { height: request.height });
        return { kind: 'manifest', manifest };
      }
      case 'chunk': {
        const { height, index } = request;
        const { chunk } = await persistence.ask('chunk', { height, index });
        return { kind: 'chunk', chunk };
      }
      case 'checkpoint': {
        // The request fails while the feature `ibc` is off, and then there are no votes.
        const reply = await this.#checkpointer.ask('votes', { height: request.height }).catch(() => null);
        return { kind: 'checkpoint', votes: reply?.votes ?? [] };
      }
    }
  }

  async #readMetadata(): Promise<SyncMetadata> {
    const { heights, earliest } = await this.#persistence.ask('snapshots', {});
    // Read the tip after the snapshots, so that it is not older than they are.
    const { height, blockHash } = await this.#persistence.ask('tip', {});
    const snapshots = heights.slice(-MAX_SYNC_SNAPSHOTS);
    return { minHeight: earliest, maxHeight: height, tipHash: blockHash, snapshots };
  }
}
