import { min } from '#chain/encoding/bigint.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';
import type { Requirement } from '../tracker/core/requirement.ts';

const MAX_CLIENTS = 1_024;
const MAX_OWNERS = 64;
/** A backend may raise its limit, or leave the session. */
const REMEMBER_MS = 5 * 60_000;

interface ClientRecord {
  /** By owner. Each length exceeds `accepted`. */
  readonly refused: BoundedMap<string, bigint>;
  accepted: bigint;
  readonly untilMs: number;
}

/**
 * The number of blocks in a range of logs, if it is known to have several that exist.
 * @param pinned the number that replaces the tag at its end
 */
export function measureLogRange({ subject, future }: Requirement, pinned: bigint | undefined): bigint | undefined {
  const [first, last] = [subject.first, pinned ?? subject.block];
  if (subject.returns !== 'logs' || future !== undefined) return undefined;
  return typeof first === 'bigint' && typeof last === 'bigint' && first < last ? last - first + 1n : undefined;
}

/**
 * The shortest range of logs that each owner has recently refused for its length. Each client has its own record,
 * because a limit can depend on the filter, and one client must not make the ranges of others expensive.
 */
export class RangeLimits {
  readonly #clients = new BoundedMap<string, ClientRecord>(MAX_CLIENTS);

  noteRefusal(clientId: string, owner: string, length: bigint, nowMs: number): void {
    const record: ClientRecord = this.#find(clientId, nowMs) ?? {
      refused: new BoundedMap(MAX_OWNERS),
      accepted: 0n,
      untilMs: nowMs + REMEMBER_MS,
    };
    this.#clients.setNewest(clientId, record);
    if (length > record.accepted) record.refused.set(owner, min(length, record.refused.get(owner) ?? length));
  }

  /** A backend has served a range that another has refused. A second try costs less than the parts would. */
  noteAcceptance(clientId: string, length: bigint, nowMs: number): void {
    const record = this.#find(clientId, nowMs);
    if (record === undefined || length <= record.accepted) return;
    record.accepted = length;
    for (const [owner, refused] of record.refused) if (refused <= length) record.refused.delete(owner);
  }

  /** The shortest length that two owners refuse. Each part is paid, so one owner would gain by a lie. */
  findRefusedLength(clientId: string, hasOneOwner: boolean, nowMs: number): bigint | undefined {
    const refused = this.#find(clientId, nowMs)?.refused;
    return refused && [...refused.values()].sort((a, b) => Number(a - b))[hasOneOwner ? 0 : 1];
  }

  forget(clientId: string): void {
    this.#clients.delete(clientId);
  }

  #find(clientId: string, nowMs: number): ClientRecord | undefined {
    const record = this.#clients.get(clientId);
    return record !== undefined && nowMs < record.untilMs ? record : undefined;
  }
}
