import { parseReason } from '#api/health-reason.ts';
import { type Health, USUAL_EMPTY_INTERVAL_MS } from '#api/routes/node.ts';

/** Several failed rounds can delay a block of a running chain by less than this. */
const OVERDUE_MS = 15_000;

export type Connection = 'opening' | 'open' | 'disconnected';

/** Whether the page shows the present. Only while it is `live` may a figure look healthy. */
export interface Freshness {
  /** `halted`: the node responds, and gets no blocks. `behind`: it is syncing, or cannot follow the chain. */
  readonly state: 'connecting' | 'live' | 'halted' | 'behind' | 'disconnected';
  /** During a halt: the validators that the node waits for, the largest first. Only a validator's node knows them. */
  readonly silent: readonly string[];
  /** The number of further ones, which the node does not name. */
  readonly unnamed: number;
}

type Report = Pick<Health, 'ready' | 'reasons' | 'empty_block_interval_ms'>;

/** Whether a running chain would have had a block by now. @param waitedMs since the height last changed */
export function isOverdue({ empty_block_interval_ms = USUAL_EMPTY_INTERVAL_MS }: Report, waitedMs: number): boolean {
  return waitedMs > empty_block_interval_ms + OVERDUE_MS;
}

/** @param isBlockOverdue the page's own finding, because a full node reports a halt only after a minute */
export function assessFreshness(connection: Connection, health: Report | null, isBlockOverdue: boolean): Freshness {
  const nobody = { silent: [], unnamed: 0 };
  if (connection === 'disconnected') return { state: 'disconnected', ...nobody };
  if (connection === 'opening' || health === null) return { state: 'connecting', ...nobody };
  const reasons = health.reasons.map(parseReason);
  const halt = reasons.find(({ part }) => part === 'halt');
  if (halt !== undefined) {
    // The node that wrote this text has also served the page, so its wording is known.
    const unnamed = Number(/ and (\d+) more$/.exec(halt.detail)?.[1] ?? 0);
    return { state: 'halted', silent: halt.detail.match(/\b[0-9a-f]{40}\b/g) ?? [], unnamed };
  }
  if (!health.ready) return { state: 'behind', ...nobody };
  return { state: isBlockOverdue ? 'halted' : 'live', ...nobody };
}
