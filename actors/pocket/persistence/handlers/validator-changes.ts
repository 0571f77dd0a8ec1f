import { encodeValidatorSet } from '#chain/consensus/validators.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import type { Envelope } from '#runtime/actor/actor.ts';
import { readValidatorSetChanges } from '../io/read-chain.ts';
import { extendChanges, findGap } from '../io/validator-changes/gaps.ts';
import { readSetBefore } from '../io/validator-changes/read.ts';
import type { Reply, Request, Store } from '../store.ts';

export function getValidatorSetChanges(
  { database, context, changes }: Store,
  { from }: Request<'changes'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'changes'>> {
  return database.run(deadlineMs, async (sql) => ({
    ...(await readValidatorSetChanges(sql, from, () => changes.require(sql, from))),
    setBefore: (await readSetBefore(sql, from)) ?? encodeValidatorSet(genesisValidators(context.config.genesis)),
  }));
}

export function getChangeGap({ database, changes }: Store, { deadlineMs }: Envelope): Promise<Reply<'changeGap'>> {
  return database.run(deadlineMs, async (sql) => ({ gap: (await changes.findDamage(sql)) ?? (await findGap(sql)) }));
}

export function fillChangeGap(
  { database, context, changes: served }: Store,
  { gap, changes }: Request<'fillChangeGap'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'fillChangeGap'>> {
  return database.transaction(deadlineMs, async (tx) => {
    const linkedTo = await extendChanges(tx, context.config.genesis, gap, changes);
    if (!served.isDamaged) return { gap: await findGap(tx(), linkedTo) };
    // A repair says nothing about the record below it.
    return { gap: (await served.findDamage(tx())) ?? (await findGap(tx())) };
  });
}
