import { heightTraceId } from '#chain/blocks/trace.ts';
import type { Clock } from '#runtime/clock.ts';
import type { Tracer } from '#runtime/tracing/span.ts';
import type { CoreEvent } from '../core/effect.ts';
import { PHASES } from './reporter.ts';

/** Records a span for each height and each of its steps, from the first view to the commit. */
export class HeightSpans {
  readonly #tracer: Tracer;
  readonly #clock: Clock;
  readonly #networkId: string;
  #height = -1n;
  #sinceNs = 0n;
  #step = { name: '', sinceNs: 0n };

  constructor(tracer: Tracer, clock: Clock, networkId: string) {
    this.#tracer = tracer;
    this.#clock = clock;
    this.#networkId = networkId;
  }

  record(event: CoreEvent): void {
    const nowNs = this.#clock.monotonicNs();
    if (event.kind === 'view' && event.height !== this.#height) {
      this.#height = event.height;
      this.#sinceNs = nowNs;
      this.#step = { name: '', sinceNs: nowNs };
    }
    if (event.kind === 'step') {
      this.#noteStep();
      this.#step = { name: PHASES[event.step]!, sinceNs: nowNs };
    }
    if (event.kind === 'committed' && event.height === this.#height) {
      this.#noteStep();
      const about = { height: Number(event.height), round: event.round, block: event.blockHash };
      this.#note({ name: 'height', sinceNs: this.#sinceNs, isRoot: true, about });
      this.#step = { name: '', sinceNs: nowNs };
    }
  }

  #note(work: Omit<Parameters<Tracer['note']>[0], 'trace'>): void {
    if (this.#tracer.isOn()) this.#tracer.note({ ...work, trace: heightTraceId(this.#networkId, this.#height) });
  }

  #noteStep(): void {
    const { name, sinceNs } = this.#step;
    if (name !== '') this.#note({ name, sinceNs });
  }
}
