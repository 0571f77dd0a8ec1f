import type { Clock } from '../../../../runtime/clock.ts';
import type { Account } from '../accounts/account.ts';
import type { Tag } from '../core/rpc/methods.ts';
import type { Backend } from '../route-picker.ts';
import { NEVER } from './core/backend-view.ts';
import { reaches } from './core/height.ts';
import { findWantedViews, type Plan, type WantedView } from './core/plan.ts';
import type { Probes } from './probes.ts';
import type { TrackedCall } from './tracked-call.ts';

export type Plans = Map<TrackedCall, Plan>;

interface Preparation {
  readonly probes: Probes;
  readonly clock: Clock;
  readonly backend: Backend;
  /** Pays for the probes. */
  readonly account: Account | undefined;
  /** True if final answers are stored. */
  readonly isCached: boolean;
}

/** True if the calls need no probe, whatever the backend has reported. Most do not. */
export function arePrepared(plans: Plans, { view }: Backend, isCached: boolean): boolean {
  for (const [one, plan] of plans) {
    if (one.emptyBlock !== undefined || findWantedViews(plan, view, isCached).length > 0) return false;
  }
  return true;
}

/** Probes for the evidence that the calls will need, and removes those that the backend cannot answer. */
export async function prepare(plans: Plans, preparation: Preparation): Promise<void> {
  const { probes, clock, backend, account, isCached } = preparation;
  const unlocated = [...plans.keys()].filter(({ emptyBlock }) => emptyBlock !== undefined);
  if (unlocated.length > 0) await Promise.all(unlocated.map((one) => locate(one, plans, preparation)));
  const has = ({ tag, height }: WantedView): boolean =>
    reaches(backend.view.heightAt(tag, clock.monotonicMs()), height);
  const probed = new Set<Tag>();
  for (const [one, plan] of plans) {
    for (const wanted of findWantedViews(plan, backend.view, isCached)) {
      if (!has(wanted) && !probed.has(wanted.tag)) {
        probed.add(wanted.tag);
        await probes.askHead(backend, wanted.tag, NEVER, account);
      }
      if (!wanted.isNeeded || has(wanted)) continue;
      one.noteDenial();
      plans.delete(one);
    }
  }
}

/** For Z2. */
async function locate(one: TrackedCall, plans: Plans, { probes, backend, account }: Preparation): Promise<void> {
  const located = (await probes.locate(backend, one.emptyBlock!, account))?.number;
  if (located !== undefined) return void plans.set(one, { ...plans.get(one)!, located, proof: located });
  plans.delete(one);
  if (reaches(backend.view.height, one.requirement.height)) one.noteDenial();
}
