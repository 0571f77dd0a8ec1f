import { encodeAnswersFrame, FORM, MAX_INLINE_BYTES } from '#actors/pocket/relay/wire/frames.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { MAX_RELAYS } from '#chain/relays/relay.ts';
import type { FrameChannel } from '#runtime/io/http/frame-channel.ts';
import type { AnswerSigner, RelayAnswer } from '../answer-signer.ts';
import type { ServedSession } from '../core/served-session.ts';

export interface QueuedAnswer extends RelayAnswer {
  readonly id: number;
  /** One of FORM. */
  readonly form: number;
}

/** The answers that will share a signature and a frame. */
interface Group {
  readonly answers: QueuedAnswer[];
  readonly sent: Promise<void>;
  bytes: number;
}

/** Gathers a session's answers that become ready in one turn of the event loop, and sends them under one signature. */
export class AnswerQueue {
  readonly #signer: AnswerSigner;
  readonly #channel: FrameChannel;
  readonly #groups = new Map<ServedSession, Group>();

  constructor(signer: AnswerSigner, channel: FrameChannel) {
    this.#signer = signer;
    this.#channel = channel;
  }

  /** Resolves once the answer is recorded and handed to the socket. @throws RELAY_NOT_RECORDED */
  send(answer: QueuedAnswer): Promise<void> {
    const { session } = answer.relay.batch;
    const bytes = answer.form === FORM.PARTS ? HASH_BYTES : answer.payload.length;
    let group = this.#groups.get(session);
    if (group === undefined || group.answers.length === MAX_RELAYS || group.bytes + bytes > MAX_INLINE_BYTES) {
      const answers: QueuedAnswer[] = [];
      const sent = new Promise((resolve) => setImmediate(resolve)).then(() => this.#flush(session, answers));
      group = { answers, sent, bytes: 0 };
      this.#groups.set(session, group);
    }
    group.answers.push(answer);
    group.bytes += bytes;
    return group.sent;
  }

  async #flush(session: ServedSession, queued: readonly QueuedAnswer[]): Promise<void> {
    if (this.#groups.get(session)?.answers === queued) this.#groups.delete(session);
    const { signature, payloadHashes } = await this.#signer.sign(queued);
    const answers = queued.map(({ id, relay, code, form, payload }, i) => {
      const data = form === FORM.PARTS ? payloadHashes[i]! : payload;
      return { id, code, form, requestHash: relay.hash, length: payload.length, data };
    });
    this.#channel.send(encodeAnswersFrame({ signature, answers }));
  }
}
