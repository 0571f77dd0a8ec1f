import type { Envelope } from '../../actor/behaviour.ts';
import type { Claim } from './claim.ts';

/** The second argument of a request's handler. */
export class RequestEnvelope implements Envelope {
  readonly from: string;
  readonly trace: string;
  readonly deadlineMs: number;
  readonly #claim: Claim;

  constructor(from: string, { trace, deadlineMs }: Envelope, claim: Claim) {
    this.from = from;
    this.trace = trace;
    this.deadlineMs = deadlineMs;
    this.#claim = claim;
  }

  /** Call this when the handler has ended. The signal does not change afterwards. */
  static end(envelope: RequestEnvelope): void {
    envelope.#claim.end();
  }

  get signal(): AbortSignal {
    return this.#claim.signal;
  }
}
