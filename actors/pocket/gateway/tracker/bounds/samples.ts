import { outlineJson } from '#actors/pocket/relay/wire/json-outline.ts';
import { isObject, splitJson } from '#actors/pocket/relay/wire/json-text.ts';
import { formatBlockNumber, parseBlockNumber, parseHash } from '../../core/rpc/block-number.ts';
import type { Height } from '../core/height.ts';
import { type HistoryNeed, LOGS, TRANSACTIONS, toLogSample } from '../core/history.ts';
import type { Sample } from '../core/history-record.ts';
import type { Plan } from '../core/plan.ts';
import type { Reply } from '../replies.ts';

/** A longer call is not kept as a sample. */
const MAX_SAMPLE_LENGTH = 2_048;

/** A client's result is a sample too. */
export function readSample(plan: Plan, need: HistoryNeed, { summary, text }: Reply): Sample | undefined {
  const params = findRepeatableParams(plan, need);
  if (need.method === LOGS || plan.requirement.subject.kind === 'range')
    return readRangeSample(need.method, params?.[0], readFirstItem(text));
  return toSample(params, summary.number ?? (need.isExact ? need.first : undefined));
}

/** Asks only for the block of a range's first item: a backend that has pruned it may still have the rest. */
export function readRangeSample(method: string, filter: unknown, item: unknown): Sample | undefined {
  const number = readBlockNumber(item);
  if (number === null) return undefined;
  if (method === LOGS) return toLogSample(number, item);
  if (!isObject(filter)) return undefined;
  const block = formatBlockNumber(number);
  return { number, params: [{ ...filter, fromBlock: block, toBlock: block, blockHash: undefined, after: undefined }] };
}

/** The call that asks another backend for what this reply may lack. */
export function findMissingPart(plan: Plan, need: HistoryNeed, { summary, text }: Reply): Sample | undefined {
  const { call, requirement } = plan;
  const hash = need.method === TRANSACTIONS && Array.isArray(call.params) ? parseHash(call.params[0]) : null;
  if (hash !== null && call.text.length <= MAX_SAMPLE_LENGTH) return toSample([hash], requirement.recentFrom);
  const params = findRepeatableParams(plan, need);
  if (summary.outcome !== 'result') return toSample(params, need.isExact ? need.first : requirement.recentFrom);
  const [filter, shown] = [params?.[0], readBlockNumber(readFirstItem(text))];
  if (!isObject(filter) || shown === null || shown <= need.first) return undefined;
  return { number: need.first, params: [{ ...filter, toBlock: formatBlockNumber(shown - 1n) }] };
}

export function readBlockNumber(item: unknown): bigint | null {
  return isObject(item) ? parseBlockNumber(item.blockNumber) : null;
}

/** Takes the response's text, because only the end of a long list is parsed. */
function readFirstItem(response: string): unknown {
  const start = response.search(/"result"\s*:\s*\[/);
  return start < 0 ? undefined : outlineJson(splitJson(response.slice(response.indexOf('[', start)), 1)[0] ?? '');
}

function findRepeatableParams({ call: { method, params, text } }: Plan, need: HistoryNeed): unknown[] | undefined {
  return method === need.method && Array.isArray(params) && text.length <= MAX_SAMPLE_LENGTH ? params : undefined;
}

function toSample(params: readonly unknown[] | undefined, number: Height): Sample | undefined {
  return params === undefined || number === undefined ? undefined : { number, params };
}
