import { addressOf } from '../../../chain/encoding/address.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { ACTOR_APP, ACTOR_SERVICER, type Actor } from '../../../chain/state/actor.ts';
import { claimKey } from '../../../chain/state/claim.ts';
import { isClaimOrProof, type Message } from '../../../chain/transactions/messages.ts';
import type { ActorKey, RelayRequest, RelayStateReply } from '../../../persistence/protocol.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { LedgerRules } from '../rules.ts';
import type { RelayView } from './relay-overlay.ts';

const TYPES = [ACTOR_APP, ACTOR_SERVICER];

/** The relay state that a block with these transactions must read. */
export function relayRequest(
  transactions: readonly PreparedTransaction[],
  { staking }: LedgerRules,
  height: bigint,
): RelayRequest {
  const messages = transactions.map(({ transaction }) => transaction.message);
  const pausedSince = TYPES.map((type) => ({ type, height: height - staking.get(type)!.maxPauseBlocks - 1n }));
  return {
    height,
    pausedSince: pausedSince.filter((one) => one.height >= 0n),
    actors: messages.flatMap(actorsOf),
    claims: messages.filter(isClaimOrProof).map(({ servicer, application, service, sessionHeight }) => ({
      ...{ servicer, application, service, sessionHeight },
    })),
  };
}

export function relayView({ claims: asked }: RelayRequest, answer: RelayStateReply): RelayView {
  const byType = (type: number): [number, ReadonlyMap<string, Actor>] => {
    const actors = answer.actors.filter((actor) => actor.type === type);
    return [type, new Map(actors.map((actor) => [toHex(actor.address), actor]))];
  };
  return {
    actors: new Map(TYPES.map(byType)),
    staked: new Map(answer.staked.map(({ type, count }) => [type, count])),
    sessions: answer.sessions,
    claims: new Map(answer.claims.map((claim) => [toHex(claimKey(claim)), claim])),
    seats: new Map(asked.map((place, i) => [toHex(claimKey(place)), answer.seats[i]!])),
    beacon: answer.beacon,
  };
}

/** The actors that a message refers to. */
function actorsOf(message: Message): ActorKey[] {
  switch (message.type) {
    case 'utility.MessageSend':
    case 'utility.MessageDoubleSign':
    case 'utility.MessageService':
    case 'utility.MessageRevenueShare':
    case 'utility.MessageReport':
    case 'utility.MessageReportProof':
      return [];
    case 'utility.MessageStake':
      return [{ type: message.actorType, address: addressOf(message.publicKey) }];
    case 'utility.MessageDelegate':
    case 'utility.MessageUndelegate':
      return [{ type: ACTOR_APP, address: message.application }];
    case 'utility.MessageClaim':
    case 'utility.MessageProof':
      return [
        { type: ACTOR_APP, address: message.application },
        { type: ACTOR_SERVICER, address: message.servicer },
      ];
    default:
      return [{ type: message.actorType, address: message.address }];
  }
}
