import { CodedError } from '../../../../runtime/errors.ts';
import { fetchHead, fetchHeaders, fetchLogs } from './backfill.ts';
import { BlockHistory, TransactionHistory } from './core/event-history.ts';
import type { RpcAnswer, RpcSocket } from './rpc-socket.ts';

/** Live events that wait while missed ones are fetched. */
const MAX_HELD_BYTES = 4 * 2 ** 20;
/** A backend can report a block as its head before it has sent the block's events. */
const CHECKPOINT_MARGIN = 16n;

/** One `eth_subscribe` of a client. It outlives the backend sockets that feed it. */
export class Subscription {
  readonly #params: unknown;
  readonly #kind: unknown;
  readonly #filter: unknown;
  readonly #emit: (event: unknown) => void;
  #history: BlockHistory | TransactionHistory = new TransactionHistory();
  /** The backend's id for this subscription on each socket. */
  readonly #backendIds = new WeakMap<RpcSocket, unknown>();

  /** @param emit receives each event once, in order */
  constructor(params: unknown, emit: (event: unknown) => void) {
    this.#params = params;
    [this.#kind, this.#filter] = Array.isArray(params) ? params : [];
    this.#emit = emit;
  }

  get isForLogs(): boolean {
    return this.#kind === 'logs';
  }

  /**
   * Subscribes for the first time, and returns the backend's answer.
   * @param announced resolves once the client knows the subscription's id. Events wait until then.
   * @throws the errors of the socket
   */
  async start(socket: RpcSocket, announced: Promise<void>): Promise<RpcAnswer> {
    if (this.isForLogs || this.#kind === 'newHeads') this.#history = new BlockHistory(await fetchHead(socket));
    const { answer, release } = await this.#subscribe(socket);
    void announced.then(release);
    return answer;
  }

  /**
   * Subscribes on another socket, and delivers what was missed before any live event. The previous socket may still deliver.
   * @throws GATEWAY_EVENTS_LOST, ANSWER_FAULTY, and the errors of the socket
   */
  async resume(socket: RpcSocket): Promise<void> {
    const { answer, release } = await this.#subscribe(socket);
    if ('error' in answer) throw new CodedError('ANSWER_FAULTY', 'The backend refused the subscription.');
    await this.#backfill(socket);
    release();
  }

  stop(socket: RpcSocket): void {
    socket.unsubscribe(this.#backendIds.get(socket));
  }

  /** Shortens the next backfill of a subscription that has had no event for a long time. @param head of its backend */
  checkpoint(head: bigint): void {
    if (this.#history instanceof BlockHistory) this.#history.complete(head - CHECKPOINT_MARGIN);
  }

  /** Live events are held until `release` is called. */
  async #subscribe(socket: RpcSocket): Promise<{ answer: RpcAnswer; release: () => void }> {
    let held: unknown[] | null = [];
    let heldBytes = 0;
    const answer = await socket.subscribe(this.#params, (event, bytes) => {
      if (held === null) return this.#deliver(event);
      heldBytes += bytes;
      if (heldBytes > MAX_HELD_BYTES) socket.close();
      else held.push(event);
    });
    if ('result' in answer) this.#backendIds.set(socket, answer.result);
    const release = (): void => {
      for (const event of held ?? []) this.#deliver(event);
      held = null;
    };
    return { answer, release };
  }

  async #backfill(socket: RpcSocket): Promise<void> {
    const history = this.#history;
    if (!(history instanceof BlockHistory)) return;
    const last = await fetchHead(socket);
    if (history.isFarAheadOf(last)) throw new CodedError('GATEWAY_EVENTS_LOST', 'The backend is far behind.');
    const range = { first: history.resumeAt, last };
    const pages = this.isForLogs ? fetchLogs(socket, this.#filter, range) : fetchHeaders(socket, range);
    for await (const events of pages) for (const event of events) this.#deliver(event);
    history.complete(last);
  }

  #deliver(event: unknown): void {
    if (this.#history.add(event)) this.#emit(event);
  }
}
