import { randomBytes } from 'node:crypto';
import type { Logger } from 'pino';
import type { TracingOptions } from '#runtime/tracing/span.ts';

/** Sets the fraction of traces that a node records. All threads read it from shared memory, so none has to restart. */
export class TraceSampling {
  readonly options: TracingOptions = {
    sample: share(0),
    process: randomBytes(4).toString('hex'),
    epochUs: share((performance.timeOrigin + performance.now()) * 1_000 - Number(process.hrtime.bigint() / 1_000n)),
  };
  readonly #log: Logger;
  #configured: number;

  constructor(configured: number, log: Logger) {
    this.#log = log;
    this.#configured = configured;
    this.options.sample[0] = configured;
  }

  get sample(): number {
    return this.options.sample[0]!;
  }

  set(sample: number): void {
    this.options.sample[0] = sample;
    this.#log.info({ sample }, sample > 0 ? 'tracing is on' : 'tracing is off');
  }

  /** Log rotation reloads the configuration too, so an unchanged setting does not undo `set`. */
  reload(configured: number): void {
    if (configured !== this.#configured) this.set(configured);
    this.#configured = configured;
  }
}

function share(value: number): Float64Array {
  return new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT)).fill(value);
}
