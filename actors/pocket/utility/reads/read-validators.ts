import type { Peer } from '../../../../runtime/actor/actor.ts';
import { DELEGATORS_PER_STEP } from '../../chain/state/delegation/delegator.ts';
import { mergeStakeRecords, type StakeRequest } from '../../chain/state/stake-records.ts';
import type { PersistenceProtocol, ValidatorsReply } from '../../persistence/protocol.ts';

/** Reads the validators and stake records. A block can name 10,000 delegators, so those come in pages. */
export async function readValidators(
  persistence: Peer<PersistenceProtocol>,
  at: Uint8Array | null,
  request: StakeRequest | undefined,
  trace = '',
): Promise<ValidatorsReply> {
  const read = (stakes: StakeRequest | undefined) => persistence.ask('validators', { at, stakes }, { trace });
  if (request === undefined || request.delegators.length <= DELEGATORS_PER_STEP) return read(request);
  const reply = await read({ ...request, delegators: [] });
  const pages = [reply.stakes!];
  for (let from = 0; from < request.delegators.length; from += DELEGATORS_PER_STEP) {
    const delegators = request.delegators.slice(from, from + DELEGATORS_PER_STEP);
    pages.push((await read({ validators: [], delegators, referenda: [], block: null })).stakes!);
  }
  return { ...reply, stakes: mergeStakeRecords(pages) };
}
