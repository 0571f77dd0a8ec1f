import type { Peer } from '../../../../runtime/actor/actor.ts';
import { DELEGATORS_PER_STEP } from '../../chain/state/delegation/delegator.ts';
import { mergeStakeRecords } from '../../chain/state/stake-records.ts';
import type { ParentReply, ParentRequest, PersistenceProtocol } from '../../persistence/protocol.ts';

/** Reads the state that a block builds on. A block can name 10,000 delegators, so those come in pages. */
export async function readParent(
  persistence: Peer<PersistenceProtocol>,
  request: ParentRequest,
  trace: string,
): Promise<ParentReply> {
  const { at, stakes } = request;
  if (stakes === undefined || stakes.delegators.length <= DELEGATORS_PER_STEP) {
    return persistence.ask('readParent', request, { trace });
  }
  const reply = await persistence.ask('readParent', { ...request, stakes: { ...stakes, delegators: [] } }, { trace });
  const pages = [reply.validators.stakes!];
  for (let from = 0; from < stakes.delegators.length; from += DELEGATORS_PER_STEP) {
    const delegators = stakes.delegators.slice(from, from + DELEGATORS_PER_STEP);
    const page = { validators: [], delegators, referenda: [], block: null };
    pages.push((await persistence.ask('validators', { at, stakes: page }, { trace })).stakes!);
  }
  return { ...reply, validators: { ...reply.validators, stakes: mergeStakeRecords(pages) } };
}
