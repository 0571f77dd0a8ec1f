import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { hasCode, isTrap } from '#runtime/errors.ts';
import type { ReplyOf, RequestOf } from '#runtime/messaging/protocol.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { BlockExecutor } from './block-executor.ts';

type Persistence = Peer<PersistenceProtocol>;
type Requests = PersistenceProtocol['ask'];
type Options = Parameters<Persistence['ask']>[2];

/**
 * Executes a run of decided blocks on top of each other, with one round trip to persistence per block instead of two.
 * @param executorFor creates an executor that reads and stages through the given peer
 * @returns how many blocks succeeded before the first failure
 */
export async function executeRun(
  blocks: readonly Uint8Array[],
  persistence: Persistence,
  executorFor: (persistence: Persistence) => BlockExecutor,
  trace: string,
): Promise<number> {
  const pipeline = new RunPipeline(persistence);
  const executor = executorFor(pipeline);
  try {
    if (blocks.length > 1) await executor.preverify(blocks);
    for (const block of blocks) await executor.execute(block, true, trace);
  } catch (error) {
    // The block that failed is executed again on its own, which reports the reason.
    if (isTrap(error)) throw error;
  }
  return pipeline.countStaged();
}

/**
 * Persistence as the executor of a run sees it. The hash of a decided block is known in advance, so `stage` is not
 * awaited, and the reads for the next block follow it at once.
 */
class RunPipeline implements Persistence {
  readonly #persistence: Persistence;
  /** Whether each block so far was staged. */
  readonly #staged: Promise<boolean>[] = [];

  constructor(persistence: Persistence) {
    this.#persistence = persistence;
  }

  get ready(): boolean {
    return this.#persistence.ready;
  }

  readonly tell: Persistence['tell'] = (...message) => this.#persistence.tell(...message);

  readonly ask = ((type: keyof Requests, body: never, options: Options) => {
    if (type === 'stage') return Promise.resolve(this.#stage(body, options));
    return this.#read(type, body, options);
  }) as Persistence['ask'];

  /** Waits for the blocks that were sent. A block whose parent failed fails too. */
  async countStaged(): Promise<number> {
    const outcomes = await Promise.all(this.#staged);
    return outcomes.includes(false) ? outcomes.indexOf(false) : outcomes.length;
  }

  #stage(block: RequestOf<Requests['stage']>, options: Options): ReplyOf<Requests['stage']> {
    const reply = this.#persistence.ask('stage', block, options);
    this.#staged.push(
      reply.then(
        () => true,
        () => false,
      ),
    );
    return { header: block.header, blockHash: sha256(block.header), hashMs: 0 };
  }

  /** Requests are handled concurrently, so a read can overtake the staging of its block. It is then repeated. */
  async #read<K extends keyof Requests>(type: K, body: RequestOf<Requests[K]>, options: Options) {
    try {
      return await this.#persistence.ask(type, body, options);
    } catch (error) {
      if (!hasCode(error, 'PARENT_UNKNOWN') || !(await this.#staged.at(-1))) throw error;
      return this.#persistence.ask(type, body, options);
    }
  }
}
