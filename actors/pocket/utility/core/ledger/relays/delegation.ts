import { compareBytes, equalBytes, toHex } from '#chain/encoding/hex.ts';
import { ACTOR_APP, type Actor } from '#chain/state/actor.ts';
import type { MessageDelegate, MessageUndelegate } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { actorsOfType, type BlockState } from '../block-state.ts';
import { requireEditableActor } from '../staking.ts';

/**
 * Lets a gateway sign for an application from the next session on.
 * @throws GATEWAYS_TOO_MANY, ACTOR_UNKNOWN, ACTOR_STATUS, TX_SIGNER_INVALID
 */
export function delegate(state: BlockState, message: MessageDelegate): void {
  const application = authorizedActor(state, message);
  const others = without(application, message.gateway);
  const { maxGateways } = state.relays!.rules;
  if (others.length >= maxGateways) {
    const text = `an application can delegate to at most ${maxGateways} gateways. Undelegate one first`;
    throw new CodedError('GATEWAYS_TOO_MANY', text, { max_gateways: maxGateways });
  }
  const gateways = [...others, message.gateway].sort(compareBytes);
  actorsOfType(state, ACTOR_APP).put({ ...application, gateways });
}

/** @throws NOT_DELEGATED, ACTOR_UNKNOWN, ACTOR_STATUS, TX_SIGNER_INVALID */
export function undelegate(state: BlockState, message: MessageUndelegate): void {
  const application = authorizedActor(state, message);
  const gateways = without(application, message.gateway);
  if (gateways.length === application.gateways.length) {
    const gateway = toHex(message.gateway);
    throw new CodedError('NOT_DELEGATED', `the application has not delegated to gateway ${gateway}`, { gateway });
  }
  actorsOfType(state, ACTOR_APP).put({ ...application, gateways });
}

function authorizedActor(state: BlockState, { application, signer }: MessageDelegate | MessageUndelegate): Actor {
  return requireEditableActor(state, { actorType: ACTOR_APP, address: application, signer });
}

function without({ gateways }: Actor, gateway: Uint8Array): Uint8Array[] {
  return gateways.filter((one) => !equalBytes(one, gateway));
}
