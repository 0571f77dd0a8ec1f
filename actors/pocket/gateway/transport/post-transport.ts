import type { Readable } from 'node:stream';
import { MAX_ANSWER_HEADER, PART_BYTES, RELAYS_PATH } from '#actors/pocket/relay/wire/frames.ts';
import { ANSWER, decodeRelayAnswers, encodeRelayResult } from '#chain/relays/relay.ts';
import { sha256Each } from '#chain/relays/relay-leaves.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { BodyBuffer } from '#runtime/io/http/body-buffer.ts';
import { LARGE_SHARE } from '#runtime/io/http/byte-budget.ts';
import { HttpClient } from '#runtime/io/http/client.ts';
import { describeCause, failureOfCode, failureOfRefusal, INVALID_ANSWER } from './failures.ts';
import type { TransportOptions } from './options.ts';
import type { PendingRelay } from './pending-relay.ts';
import { recordOf, type SignedRelay } from './relay-signer.ts';

/** Relays travel alone below this many requests in progress. Beyond it they share requests, and wait for each other. */
const MAX_SINGLE_REQUESTS = 256;
const CONNECTIONS = 2 * MAX_SINGLE_REQUESTS;
/** The most that a RelayAnswers adds to its payloads. */
const FRAMING_BYTES = 4_096;
/** The longest timeout that a relay can have. A request is aborted as soon as all its relays have given up. */
const MAX_TIMEOUT_MS = 600_000;
/** Failures that happen before the batch is sent. */
const NOT_SENT: ReadonlySet<string> = new Set(['HTTP_UNREACHABLE', 'HTTP_ADDRESS_BLOCKED']);

/** Sends relays with `POST /v1/relays`, to a servicer that accepts no WebSocket. One response has all the answers. */
export class PostTransport {
  readonly #options: TransportOptions;
  readonly #client: HttpClient;
  #requests = 0;
  #lastId = 0;

  constructor(url: URL, options: TransportOptions) {
    this.#options = options;
    this.#client = new HttpClient(url.href, {
      connections: CONNECTIONS,
      maxBytes: FRAMING_BYTES,
      guard: options.guard,
    });
  }

  send(relays: readonly PendingRelay[]): void {
    const singles = Math.max(0, MAX_SINGLE_REQUESTS - this.#requests);
    for (const relay of relays.slice(0, singles)) void this.#post([relay]);
    if (relays.length > singles) void this.#post(relays.slice(singles));
  }

  close(): Promise<void> {
    return this.#client.close();
  }

  async #post(pending: readonly PendingRelay[]): Promise<void> {
    const { signer, config, budget } = this.#options;
    const controller = new AbortController();
    const abortIfUnwanted = (): void => {
      if (pending.every(({ isSettled }) => isSettled)) controller.abort();
    };
    const received = { bytes: 0 };
    this.#requests++;
    try {
      const id = ++this.#lastId;
      const { relays, bytes } = signer.sign(id, pending);
      for (const relay of pending) {
        relay.isSent = true;
        relay.onAbandon = abortIfUnwanted;
      }
      const { stream } = await this.#client.call({
        method: 'POST',
        path: RELAYS_PATH,
        body: bytes,
        timeoutMs: MAX_TIMEOUT_MS,
        signal: controller.signal,
        headers: ['content-type', 'application/x-protobuf', MAX_ANSWER_HEADER, String(config.max_answer_bytes)],
        isStream: () => true,
      });
      await this.#deliver(id, relays, await this.#readBody(stream!, received));
    } catch (error) {
      const { code } = toErrorRecord(error);
      for (const relay of pending)
        relay.settle({ reason: code, mayBeDone: !NOT_SENT.has(code), cause: describeCause(error) });
    } finally {
      this.#requests--;
      budget.release(received.bytes);
    }
  }

  /** @param received counts the bytes reserved in the budget. @throws RELAY_ANSWER_TOO_LARGE, GATEWAY_FULL, HTTP_* */
  async #readBody(stream: Readable, received: { bytes: number }): Promise<Uint8Array> {
    const { config, budget } = this.#options;
    const body = new BodyBuffer();
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      const bytes = received.bytes + chunk.length;
      if (bytes > config.max_answer_bytes + FRAMING_BYTES)
        throw new CodedError('RELAY_ANSWER_TOO_LARGE', 'The response exceeds gateway.max_answer_bytes.');
      if (!budget.take(chunk.length, bytes > PART_BYTES ? LARGE_SHARE : 1))
        throw new CodedError('GATEWAY_FULL', 'The response does not fit into gateway.max_buffered_bytes.');
      received.bytes = bytes;
      body.add(chunk);
    }
    return body.bytes();
  }

  /** @throws RELAY_MALFORMED, RELAY_NOT_CANONICAL */
  async #deliver(id: number, relays: readonly SignedRelay[], body: Uint8Array): Promise<void> {
    const { answers, signature, error, id: answeredId } = decodeRelayAnswers(body);
    const indexes = new Set(answers.map(({ index }) => index));
    const isWhole = answers.length === relays.length && relays.every(({ index }) => indexes.has(index));
    if (error !== '' || answeredId !== BigInt(id) || !isWhole) {
      for (const { pending } of relays) {
        if (error === '') pending.settle(INVALID_ANSWER);
        else pending.refuse(failureOfRefusal(error));
      }
      return;
    }
    const payloadHashes = sha256Each(answers.map(({ payload }) => payload));
    const results = answers.map(({ index, code }, i) =>
      encodeRelayResult({ requestHash: relays[index]!.hash, code, payloadHash: payloadHashes[i]! }),
    );
    const verified = await this.#options.signer.verify(
      relays[0]!.pending.route.servicer.public_key,
      results,
      signature,
    );
    for (const [i, { index, code, payload }] of answers.entries()) {
      const relay = relays[index]!;
      if (verified === null) relay.pending.settle(INVALID_ANSWER);
      else if (code !== ANSWER.SERVED) relay.pending.refuse(failureOfCode(code));
      else relay.pending.settle({ payload, record: recordOf(relay, verified, i) });
    }
  }
}
