import { Readable } from 'node:stream';
import { CodedError } from '#runtime/errors.ts';
import type { RelayStream } from './pending-relay.ts';

/** Presents a stream as an HTTP response body. It fails unless the servicer signs that the backend completed it. */
export function toStreamedBody(stream: RelayStream): Readable {
  let failure: Error | undefined;
  /** True between a call of `read` and the next part. */
  let isWanted = false;
  const body = new Readable({
    // Without a buffer of its own, the body cannot lose data when it fails.
    highWaterMark: 0,
    read() {
      isWanted = true;
      if (failure === undefined) stream.resume();
      else body.destroy(failure);
    },
    destroy(error, done) {
      stream.close();
      done(error);
    },
  });
  stream.connect({
    onPart(data) {
      if (data.length === 0) return;
      isWanted = false;
      stream.pause();
      body.push(data);
    },
    onEnd({ reason }) {
      if (reason === 'RELAY_BACKEND_CLOSED') return void body.push(null);
      failure = new CodedError(reason, `The stream ended early: ${reason}.`);
      if (isWanted) body.destroy(failure);
    },
  });
  // The body can fail while nobody listens.
  return body.on('error', () => undefined);
}
