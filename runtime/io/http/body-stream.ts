import { finished, Readable } from 'node:stream';

/** A body that can break off without losing what has arrived. `destroy` would discard the buffered data. */
export class BodyStream extends Readable {
  #failure: Error | undefined;

  constructor(source: { resume(): void; destroy(): void }) {
    super({
      read: () => source.resume(),
      destroy: (error, done) => {
        source.destroy();
        done(error);
      },
    });
    // The stream can fail before its reader has attached a listener.
    this.on('error', () => undefined);
  }

  /** Fails the stream once its buffered data has been read. */
  breakOff(error: Error): void {
    this.#failure = error;
    this.#failIfEmpty();
  }

  override read(size?: number): Buffer | null {
    const chunk = super.read(size);
    this.#failIfEmpty();
    return chunk;
  }

  #failIfEmpty(): void {
    if (this.#failure !== undefined && this.readableLength === 0) this.destroy(this.#failure);
  }
}

/** Destroying the result destroys the source. @param map takes each chunk, and null at the end */
export function mapBody(source: Readable, map: (chunk: Uint8Array | null) => Uint8Array): Readable {
  const body = new BodyStream(source);
  source.on('data', (chunk: Buffer) => {
    if (!body.push(map(chunk))) source.pause();
  });
  finished(source, (error) => {
    if (error) return body.breakOff(error);
    body.push(map(null));
    body.push(null);
  });
  return body;
}
