import type { Backend } from '../route-picker.ts';
import { type Height, higher, reaches } from './core/height.ts';
import { findHistoryNeed, type HistoryNeed } from './core/history.ts';
import { findStateBlock } from './core/verify.ts';
import type { TrackedCall } from './tracked-call.ts';

/** What the tracker knows about the choice of a backend for a call. No guarantee depends on it. */

type BackendTest = (backend: Backend) => boolean;
type Choice = <T extends Backend>(tied: readonly T[], chance: number, nowMs: number) => T;

/** How a first try chooses among equally suited backends. Undefined unless it reads state at a reported block. */
export function preferReporters(calls: readonly TrackedCall[]): Choice | undefined {
  let block: Height;
  for (const { requirement } of calls)
    if (requirement.future === undefined) block = higher(block, findStateBlock(requirement, requirement.target));
  if (block === undefined) return undefined;
  return (tied, chance, nowMs) => tied[0]!.tracker.stateShares.choose(tied, block, chance, nowMs);
}

/** The backends that should get the calls only if no other is as healthy. Undefined if there are none. */
export function testUnsuited(calls: readonly TrackedCall[], nowMs: number): BackendTest | undefined {
  const tests: BackendTest[] = [];
  for (const one of calls) {
    const { poll } = one.requirement;
    const need = findHistoryNeed(one.call.method, one.requirement);
    if (need?.isExact) tests.push((backend) => hasPruned(backend, need, nowMs));
    // Otherwise one stuck backend could answer every poll.
    if (poll !== undefined && one.plan().proof === undefined) tests.push(({ owner }) => owner === poll.owner);
  }
  return tests.length === 0 ? undefined : (backend) => tests.some((test) => test(backend));
}

/** After a backend has lacked old data: the candidates that are known to have it, or else those that may. */
export function findArchives<T extends Backend>(
  calls: readonly TrackedCall[],
  candidates: readonly T[],
  nowMs: number,
): readonly T[] {
  const seeking = calls.find((one) => one.seeksHistory);
  const need = seeking && findHistoryNeed(seeking.call.method, seeking.requirement);
  if (need === undefined) return [];
  const head = seeking!.requirement.announced!;
  const recordOf = ({ view }: Backend) => view.historyOf(need.method, nowMs);
  const usable = candidates.filter(
    (one) => !one.reputation.isDown(nowMs) && !reaches(recordOf(one).lacked, need.first),
  );
  const untested = usable.filter((one) => recordOf(one).lacked === undefined);
  const choices = [
    usable.filter((one) => recordOf(one).covers(need.first, head)),
    untested.filter((one) => recordOf(one).sample !== undefined),
    untested,
  ];
  // Nodes prune at different depths. Each refusal halves the age that is worth a try, so few are paid in vain.
  const twiceAsOld = 2n * need.first - head;
  return choices.find(({ length }) => length > 0) ?? usable.filter((one) => !reaches(recordOf(one).lacked, twiceAsOld));
}

/** True if a call for old data deserves a try beyond the usual number. */
export function mayFindArchive(calls: readonly TrackedCall[], untried: readonly Backend[], nowMs: number): boolean {
  const refused = calls.filter(({ attempts }) => attempts.at(-1)?.reply.summary.outcome === 'pruned');
  if (findArchives(refused, untried, nowMs).length > 0) return true;
  // An answer without data may be right, so only a backend that is known to reach back is worth paying.
  return calls.some(({ call, requirement, best }) => {
    const need = best?.rule === 'Z4' ? findHistoryNeed(call.method, requirement) : undefined;
    return (
      need && untried.some(({ view }) => view.historyOf(need.method, nowMs).covers(need.first, requirement.announced!))
    );
  });
}

function hasPruned({ view }: Backend, { method, first }: HistoryNeed, nowMs: number): boolean {
  const record = view.historyOf(method, nowMs);
  return reaches(record.lacked, first) || (record.isSilent && !record.hasShown(first));
}
