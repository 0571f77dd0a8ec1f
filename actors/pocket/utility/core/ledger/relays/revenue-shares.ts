import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import type { MessageRevenueShare } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { actorsOfType, type BlockState } from '../block-state.ts';
import { requireAuthorizedActor, requireNotUnstaking } from '../staking.ts';

/**
 * Replaces a servicer's revenue shares from the next session on. The operator may not: it could redirect its owner's
 * pay.
 * @throws ACTOR_UNKNOWN, ACTOR_STATUS, TX_SIGNER_INVALID
 */
export function setRevenueShares(state: BlockState, { servicer: address, shares, signer }: MessageRevenueShare): void {
  const servicers = actorsOfType(state, ACTOR_SERVICER);
  const servicer = requireAuthorizedActor(servicers, { type: ACTOR_SERVICER, address }, signer);
  if (!equalBytes(signer, servicer.output)) {
    const output = toHex(servicer.output);
    throw new CodedError('TX_SIGNER_INVALID', `only the output address ${output} can set revenue shares`, { output });
  }
  requireNotUnstaking(servicer);
  // Settlement creates the accounts of these addresses, and is never refused.
  const isNamed = (address: Uint8Array) => servicer.revenueShares?.some((old) => equalBytes(old.address, address));
  state.undoLog.prepay(ENTRY_BYTES * shares.filter(({ address }) => !isNamed(address)).length);
  servicers.put({ ...servicer, revenueShares: shares.length === 0 ? undefined : shares });
}
