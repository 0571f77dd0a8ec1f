import type { RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import type { Tag } from '../../core/rpc/methods.ts';
import type { BackendView } from './backend-view.ts';
import { type Height, lower, reaches } from './height.ts';
import { isFinalityTag, type Requirement } from './requirement.ts';
import { findStateBlock } from './verify.ts';

/** One call, as one try sends it. */
export interface Plan {
  readonly call: RpcCall;
  readonly requirement: Requirement;
  /** The number in place of its tag. */
  readonly pinned: Height;
  /** The view that its answer is expected to need. */
  readonly proof: Height;
  /** True if the backend's report will do for that, unless it is known to have several nodes. */
  readonly trustsReport: boolean;
  /** See `Evidence`. */
  readonly located?: Height;
}

export interface WantedView {
  readonly tag: Tag;
  readonly height: Height;
  /** If false, the report is worth a probe, but the call is sent without it too. */
  readonly isNeeded: boolean;
  /** True for the block of a call for state. Only a result needs that report, and an error of the backend does not. */
  readonly isForState?: boolean;
}

/** The reports that a backend should have made before it gets a call. @param isCached if final answers are stored */
export function findWantedViews(
  { requirement, pinned, proof }: Plan,
  view: BackendView,
  isCached: boolean,
): WantedView[] {
  const { subject, tag, announced, future } = requirement;
  const height = pinned ?? requirement.height;
  const isHead = subject.kind === 'head';
  const wanted: WantedView[] = [];
  // For B3.
  if (isFinalityTag(tag) && (!isHead || proof !== undefined)) wanted.push({ tag, height, isNeeded: true });
  // For B4, B5 and Z1.
  if (proof !== undefined) wanted.push({ tag: 'latest', height: proof, isNeeded: true });
  // For B4. A backend that lacks a future block still gets the call, so that the client gets its error.
  const stateBlock = future === 'far' ? undefined : findStateBlock(requirement, pinned);
  if (stateBlock !== undefined)
    wanted.push({ tag: 'latest', height: stateBlock, isNeeded: future === undefined, isForState: true });
  // For B1: the backend may have left the replaced branch by now.
  if (view.staleBranch !== undefined && !isHead)
    wanted.push({ tag: 'latest', height: lower(height, announced), isNeeded: typeof subject.block !== 'object' });
  // For R5.
  if (isCached && subject.isFixed) wanted.push({ tag: 'latest', height: findFinalView(requirement), isNeeded: false });
  return wanted;
}

/** The view with which the answer could be stored. If only the answer names its block, any report may do. */
function findFinalView({ subject: { kind, block }, agreed, finalityDepth }: Requirement): Height {
  if (typeof block !== 'bigint' && kind !== 'transaction' && kind !== 'range') return undefined;
  const height = typeof block === 'bigint' ? block + finalityDepth : 0n;
  return reaches(agreed, height) ? height : undefined;
}
