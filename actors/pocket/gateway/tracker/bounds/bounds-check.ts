import type { Clock } from '#runtime/clock.ts';
import type { Delivery } from '../../delivery.ts';
import type { Backend } from '../../route-picker.ts';
import { before, exceeds, lower, reaches } from '../core/height.ts';
import { findHistoryNeed } from '../core/history.ts';
import type { Plan } from '../core/plan.ts';
import { isExecuted } from '../core/summary.ts';
import { verify } from '../core/verify.ts';
import type { Exchange } from '../exchange.ts';
import type { Probes } from '../probes.ts';
import type { Reply } from '../replies.ts';
import { HistoryCheck } from './history-check.ts';
import { testRefusal } from './refusal-check.ts';
import { findMissingPart, readSample } from './samples.ts';

/**
 * An answer without data counts only within the blocks that its backend is known to have. This adds the evidence for
 * both ends to such replies. It describes the backend's software or lowers its view, so it may follow the call.
 */
export class BoundsCheck {
  readonly #clock: Clock;
  readonly #probes: Probes;
  readonly #history: HistoryCheck;

  constructor(clock: Clock, probes: Probes) {
    this.#clock = clock;
    this.#probes = probes;
    this.#history = new HistoryCheck(clock, probes);
  }

  /** Returns undefined if there is no probe to wait for, which is usual. */
  addEvidence(
    delivery: Delivery,
    { backend, plans, snapshot }: Exchange,
    replies: readonly (Reply | undefined)[],
  ): Promise<unknown> | undefined {
    if (delivery.call.isProbe) return undefined;
    const waits: Promise<void>[] = [];
    for (const [i, reply] of replies.entries()) {
      if (reply === undefined || reply.evidence.conflict === 'refuted') continue;
      // Most answers are results at a tag.
      if (reply.summary.outcome === 'result' && isAtTag(plans[i]!)) continue;
      const checkLowerEnd = () => this.#checkLowerEnd(delivery, backend, plans[i]!, reply);
      const lacksWitness = snapshot.isOneNode && plans[i]!.requirement.subject.first !== undefined;
      const upperEnd = lacksWitness
        ? this.#checkHead(delivery, backend, plans[i]!, reply)
        : this.#checkUpperEnd(delivery, backend, plans[i]!, reply);
      const wait = upperEnd?.then(checkLowerEnd) ?? checkLowerEnd();
      if (wait !== undefined) waits.push(wait);
    }
    return waits.length > 0 ? Promise.all(waits) : undefined;
  }

  /** The head may have gone back since its report, and have cut the range short. A probe stands in for the witness. */
  #checkHead(
    delivery: Delivery,
    backend: Backend,
    { proof }: Plan,
    { summary, evidence }: Reply,
  ): Promise<void> | undefined {
    const isNearHead = reaches(proof, before(evidence.view, backend.tracker.rules.allowance));
    if (!isExecuted(summary.outcome) || !isNearHead || reaches(summary.number, proof)) return undefined;
    const probe = this.#probes.askHead(backend, 'latest', this.#clock.monotonicMs(), delivery.call.account);
    return this.#after(probe, delivery, () => {
      evidence.view = lower(evidence.view, backend.view.height);
    });
  }

  #checkUpperEnd(
    delivery: Delivery,
    backend: Backend,
    plan: Plan,
    { summary, evidence }: Reply,
  ): Promise<void> | undefined {
    if (summary.outcome !== 'empty' || plan.requirement.future === 'far') return undefined;
    const rule = verify(plan.requirement, evidence, summary);
    if (rule !== 'Z1' && rule !== 'Z2') return undefined;
    const test = testRefusal(this.#probes, backend, plan, this.#clock.monotonicMs());
    return this.#after(test?.running, delivery, () => {
      evidence.refusesMissing = test?.refuses === true;
    });
  }

  #checkLowerEnd(delivery: Delivery, backend: Backend, plan: Plan, reply: Reply): Promise<void> | undefined {
    const { call, requirement, located } = plan;
    const { summary, evidence } = reply;
    const need = findHistoryNeed(call.method, requirement, located);
    if (need === undefined) return undefined;
    const head = requirement.announced!;
    const record = backend.view.historyOf(need.method, this.#clock.monotonicMs());
    if (summary.outcome === 'pruned') record.noteLack(need.first, false);
    if (record.covers(need.first, head)) return undefined;
    const sample = summary.outcome === 'result' ? readSample(plan, need, reply) : undefined;
    if (sample !== undefined && exceeds(requirement.recentFrom, sample.number)) record.noteSample(sample, head);
    if (verify(requirement, { ...evidence, history: 'unknown' }, summary) !== 'Z4') return undefined;
    const own = findMissingPart(plan, need, reply);
    const isEmpty = summary.outcome !== 'result';
    const query = { backend, seats: delivery.seats, need, head, own, isEmpty, account: delivery.call.account };
    return this.#after(this.#history.probe(query), delivery, () => {
      evidence.history = this.#history.assess(query);
    });
  }

  /** Concludes when the probes end, or earlier to leave time for another try. */
  #after(
    probes: Promise<unknown> | undefined,
    { servicersUntilMs }: Delivery,
    conclude: () => void,
  ): Promise<void> | undefined {
    if (probes === undefined) return void conclude();
    return new Promise<void>((resolve, reject) => {
      const cancel = this.#clock.after(
        Math.max(0, Math.ceil((servicersUntilMs - this.#clock.monotonicMs()) / 3)),
        resolve,
      );
      probes.finally(cancel).then(() => resolve(), reject);
    }).then(conclude);
  }
}

function isAtTag({ requirement }: Plan): boolean {
  return requirement.tag !== undefined && requirement.subject.kind !== 'range';
}
