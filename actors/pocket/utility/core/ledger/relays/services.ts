import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { copyPrices } from '#chain/pricing/price.ts';
import { relayPrice, retarget } from '#chain/relays/difficulty.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { ACL_OWNER, DEFAULT_OWNER } from '#chain/state/params.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { MessageService } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import { payIntoPool } from '../staking.ts';
import type { RelayOverlay } from './relay-overlay.ts';

const DAO = toHex(POOL_DAO);

/** Persistence keeps all services in memory. At the default fee, that many cost 65 million POKT. */
const MAX_SERVICES = 65_536;

/**
 * Adds a service, or changes its name and prices. The prices apply from the next session.
 * @throws SERVICE_TAKEN, SERVICES_FULL, INSUFFICIENT_FUNDS
 */
export function putService(state: BlockState, message: MessageService): void {
  const { id, name, signer } = message;
  const relays = state.relays!;
  const service = relays.service(id);
  if (service.owner === null) {
    requireFree(state, message);
    payIntoPool(state, DAO, signer, integerParam(state.rules.params, 'add_service_fee'), {
      reason: 'service_fee',
      detail: id,
    });
  } else if (!equalBytes(service.owner, signer)) {
    const owner = toHex(service.owner);
    throw new CodedError('SERVICE_TAKEN', `service ${id} belongs to ${owner}. Only its owner can change it`, { owner });
  }
  relays.services.put({ ...service, name, owner: signer, now: { ...copyPrices(message), target: service.now.target } });
}

/** Otherwise anyone could buy the right to set the price of what others already serve. */
function requireFree({ rules, relays }: BlockState, { id, signer }: MessageService): void {
  const isAclOwner = toHex(signer) === rules.params.get(ACL_OWNER) && toHex(signer) !== DEFAULT_OWNER;
  if (relays!.isServed(id) && !isAclOwner) {
    throw new CodedError('SERVICE_TAKEN', `servicers are already staked for ${id}, so only ${ACL_OWNER} can add it`, {
      id,
    });
  }
  if (relays!.serviceCount >= MAX_SERVICES) {
    throw new CodedError('SERVICES_FULL', `the limit of ${MAX_SERVICES} services is reached`, { id });
  }
}

/**
 * In the first block of a session, updates the difficulty of the services that were paid for or whose target is below
 * the base. A service without an owner leaves the state when it has only default values left.
 */
export function retargetServices(relays: RelayOverlay): void {
  const ended = hasRule(relays.rules.version, 'sessionPricedDifficulty') ? relays.sessions.at(-2) : undefined;
  for (const service of relays.services.list()) {
    if (service.paid > 0n || service.now.target !== null) {
      const price = ended ? relays.priceOf(service.id, ended) : relayPrice(service.now, relays.rules);
      relays.services.put(retarget(service, relays.rules, price));
    } else if (
      service.owner === null &&
      relays.sessions.every((session) => relays.settingsOf(service.id, session).target === null)
    ) {
      relays.services.remove(service);
    }
  }
}
