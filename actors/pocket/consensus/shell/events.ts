import { toHex } from '#chain/encoding/hex.ts';
import type { CoreEvent } from '../core/effect.ts';
import { STEP_SUBSCRIPTION_MS } from '../protocol.ts';
import type { ConsensusContext } from './context.ts';
import type { Driver } from './driver.ts';
import { HeightSpans } from './height-spans.ts';

/** Publishes the progress of the core as `view` and `step` events, and as spans if tracing is enabled. */
export class EventPublisher {
  readonly #context: ConsensusContext;
  readonly #driver: Driver;
  readonly #spans: HeightSpans | undefined;
  #subscribedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(context: ConsensusContext, driver: Driver) {
    const { clock, tracer, config } = context;
    this.#context = context;
    this.#driver = driver;
    this.#spans = tracer && new HeightSpans(tracer, clock, config.genesis.networkId);
  }

  /** Starts or renews the subscription to `step` events. */
  subscribeToSteps(): void {
    this.#subscribedUntilMs = this.#context.clock.monotonicMs() + STEP_SUBSCRIPTION_MS;
  }

  publish(event: CoreEvent): void {
    if (event.kind === 'step') this.#publishStep(event.step);
    if (event.kind === 'view' || event.kind === 'elected') {
      const { height, round, leader } = event;
      this.#context.emit('view', { height, round, leader });
    }
    this.#spans?.record(event);
  }

  #publishStep(step: number): void {
    const { state } = this.#driver;
    if (!state || this.#context.clock.monotonicMs() > this.#subscribedUntilMs) return;
    const { height, view } = state;
    this.#context.emit('step', { height, round: view.round, step, leader: toHex(view.leader.address) });
  }
}
