import type { Peer } from '../../../../runtime/actor/actor.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import { type GroupsRead, groupRequest } from '../core/overlays/group-view.ts';
import type { PreparedTransaction } from '../core/prepared-transaction.ts';
import type { LedgerRules } from '../core/rules.ts';

/** Reads the groups and proposals that transactions name, if any. @param at a staged block, or null for the tip */
export async function readGroups(
  persistence: Peer<PersistenceProtocol>,
  at: Uint8Array | null,
  transactions: readonly PreparedTransaction[],
  rules: LedgerRules,
): Promise<GroupsRead | undefined> {
  const request = groupRequest(transactions, rules);
  return request === null ? undefined : { request, found: await persistence.ask('groups', { at, ...request }) };
}
