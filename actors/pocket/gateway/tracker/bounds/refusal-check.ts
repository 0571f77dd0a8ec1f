import { isObject } from '#actors/pocket/relay/wire/json-text.ts';
import { formatBlockNumber } from '../../core/rpc/block-number.ts';
import { findMethod } from '../../core/rpc/methods.ts';
import type { Backend } from '../../route-picker.ts';
import type { RefusalTest } from '../core/backend-view.ts';
import type { Plan } from '../core/plan.ts';
import type { Probes } from '../probes.ts';

/** A servicer rarely changes its backend's software. A probe that has failed is repeated sooner. */
const TEST_LIFE_MS = 10 * 60_000;
const RETRY_MS = 10_000;
/** No backend has a block this far past every report, or one with this hash. */
const MISSING_BLOCKS = 1_000n;
const MISSING_HASH = `0x${'f'.repeat(64)}`;

/**
 * Tests whether a backend refuses this method for a block that it lacks. Most do, and then a zero needs no further
 * evidence. Returns undefined if that would prove nothing for the call.
 */
export function testRefusal(probes: Probes, backend: Backend, plan: Plan, nowMs: number): RefusalTest | undefined {
  const { call, requirement, pinned } = plan;
  const { kind, block } = requirement.subject;
  const isByHash = typeof block === 'object';
  const namesBlock = isByHash ? kind === 'state' : typeof (pinned ?? block) === 'bigint';
  if (kind === 'range' || !namesBlock) return undefined;
  const key = isByHash ? `${call.method} by hash` : call.method!;
  const known = backend.view.refusalTests.get(key);
  if (known !== undefined && nowMs < known.untilMs) return known;
  const test: RefusalTest = { refuses: false, untilMs: nowMs + RETRY_MS };
  test.running = probes.send(backend, 'height', call.method!, nameMissingBlock(plan, backend)).then((response) => {
    test.running = undefined;
    test.refuses = response?.refusal === 'no-block' || response?.result === null;
    if (response !== undefined) test.untilMs = nowMs + TEST_LIFE_MS;
  });
  backend.view.refusalTests.set(key, test);
  return test;
}

function nameMissingBlock({ call, requirement }: Plan, { tracker }: Backend): unknown[] {
  const params = [...(call.params as unknown[])];
  const position = findMethod(call.method)!.position!;
  if (typeof requirement.subject.block === 'object')
    params[position] = isObject(params[position]) ? { blockHash: MISSING_HASH } : MISSING_HASH;
  else params[position] = formatBlockNumber((tracker.highest ?? 0n) + MISSING_BLOCKS);
  return params;
}
