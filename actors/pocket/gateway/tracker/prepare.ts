import type { Clock } from '#runtime/clock.ts';
import type { Account } from '../accounts/account.ts';
import type { Tag } from '../core/rpc/methods.ts';
import type { Backend } from '../route-picker.ts';
import { NEVER } from './core/backend-view.ts';
import { lower, reaches } from './core/height.ts';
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
  /** When the request's time ends. */
  readonly untilMs: number;
}

/** True if the calls need no probe. Most do not. */
export function arePrepared(plans: Plans, backend: Backend, isCached: boolean, nowMs: number): boolean {
  for (const [one, plan] of plans) {
    if (one.emptyBlock !== undefined) return false;
    for (const wanted of findWantedViews(plan, backend.view, isCached))
      if (!hasView(backend, wanted, nowMs)) return false;
  }
  return true;
}

/** Probes for the evidence that the calls will need, and removes those that the backend cannot answer. */
export async function prepare(plans: Plans, preparation: Preparation): Promise<void> {
  const { clock, backend, isCached } = preparation;
  const unlocated = [...plans.keys()].filter(({ emptyBlock }) => emptyBlock !== undefined);
  if (unlocated.length > 0) await Promise.all(unlocated.map((one) => locate(one, plans, preparation)));
  const has = (wanted: WantedView): boolean => hasView(backend, wanted, clock.monotonicMs());
  const probed = new Map<Tag, { readonly isRefused: boolean }>();
  for (const [one, plan] of plans) {
    for (const wanted of findWantedViews(plan, backend.view, isCached)) {
      if (has(wanted)) continue;
      if (!probed.has(wanted.tag)) probed.set(wanted.tag, await probe(one, wanted, preparation));
      // What has refused the probe, such as a quota, will refuse the call too, and the client should get that error.
      if (!wanted.isNeeded || has(wanted) || (wanted.isForState && probed.get(wanted.tag)!.isRefused)) continue;
      one.noteDenial();
      plans.delete(one);
    }
  }
}

function hasView({ view }: Backend, { tag, height }: WantedView, nowMs: number): boolean {
  return reaches(view.heightAt(tag, nowMs), height);
}

/** A probe is refused if it fails well before its timeout. */
async function probe(
  one: TrackedCall,
  wanted: WantedView,
  { probes, clock, backend, account, untilMs }: Preparation,
): Promise<{ isRefused: boolean }> {
  const nowMs = clock.monotonicMs();
  const usualMs = probes.timeoutMs(backend.service);
  // After the first backend, all may be slow. The probe, the call and one more try then share the time that is left.
  const timeoutMs = wanted.isForState && one.isLacking ? Math.max(usualMs, (untilMs - nowMs) / 3) : usualMs;
  const sinceMs = canShareProbe(backend, wanted) ? NEVER : nowMs;
  const hasReported = await probes.askHead(backend, wanted.tag, sinceMs, account, timeoutMs);
  return { isRefused: !hasReported && clock.monotonicMs() - backend.view.askedMs(wanted.tag) < usualMs / 2 };
}

/** On a fast chain, a probe that was sent before the wanted block was known would probably deny it. */
function canShareProbe({ view, tracker }: Backend, { tag, height }: WantedView): boolean {
  return tag !== 'latest' || reaches(view.probes.latest?.newest, lower(height, tracker.tags.latest.newest));
}

/** For Z2. */
async function locate(one: TrackedCall, plans: Plans, { probes, backend, account }: Preparation): Promise<void> {
  const located = (await probes.locate(backend, one.emptyBlock!, account))?.number;
  if (located !== undefined) return void plans.set(one, { ...plans.get(one)!, located, proof: located });
  if (one.mayHaveDroppedBlock(backend)) {
    // The right answer is now a null, which only the call itself can bring.
    one.emptyBlock = undefined;
    return;
  }
  plans.delete(one);
  if (reaches(backend.view.height, one.requirement.height)) one.noteDenial();
}
