import type { Envelope } from '../../../../runtime/actor/actor.ts';
import { encodeValidatorSet } from '../../chain/consensus/validators.ts';
import { genesisValidators } from '../../chain/genesis/genesis.ts';
import { readValidatorSetChanges } from '../io/read-chain.ts';
import { extendChanges, findGap } from '../io/validator-changes/gaps.ts';
import { readSetBefore } from '../io/validator-changes/read.ts';
import type { Reply, Request, Store } from '../store.ts';

export function getValidatorSetChanges(
  { database, context }: Store,
  { from }: Request<'changes'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'changes'>> {
  return database.run(deadlineMs, async (sql) => ({
    ...(await readValidatorSetChanges(sql, from)),
    setBefore: (await readSetBefore(sql, from)) ?? encodeValidatorSet(genesisValidators(context.config.genesis)),
  }));
}

export function fillChangeGap(
  { database, context }: Store,
  { gap, changes }: Request<'fillChangeGap'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'fillChangeGap'>> {
  return database.transaction(deadlineMs, async (tx) => {
    const linkedTo = await extendChanges(tx, context.config.genesis, gap, changes);
    return { gap: await findGap(tx(), linkedTo) };
  });
}
