import type { ServerResponse } from 'node:http';

/** A client gets one extra millisecond for this many bytes, which is 100 kB/s. */
const MIN_BYTES_PER_MS = 100;

/** Responses that their clients have not read yet. Limits how long and how much memory slow readers can hold. */
export class UnsentResponses {
  readonly #maxBytes: number;
  readonly #timeoutMs: number;
  /** For each response, oldest first: the function that closes its connection. */
  readonly #disconnects = new Set<() => void>();
  #bytes = 0;

  /** @param timeoutMs the time to read a small response; larger ones get more */
  constructor(maxBytes: number, timeoutMs: number) {
    this.#maxBytes = maxBytes;
    this.#timeoutMs = timeoutMs;
  }

  /** Call after `response.end()`. Over the memory limit, the clients that have read longest are disconnected. */
  track(response: ServerResponse, bytes: number): void {
    if (response.writableFinished) return;
    for (const disconnect of this.#disconnects) {
      if (this.#bytes + bytes <= this.#maxBytes) break;
      disconnect();
    }
    const release = (): void => {
      clearTimeout(timer);
      if (this.#disconnects.delete(disconnect)) this.#bytes -= bytes;
    };
    const disconnect = (): void => {
      release();
      response.req.socket.destroy();
    };
    const timer = setTimeout(disconnect, this.#timeoutMs + bytes / MIN_BYTES_PER_MS).unref();
    this.#disconnects.add(disconnect);
    this.#bytes += bytes;
    response.once('close', release);
  }
}
