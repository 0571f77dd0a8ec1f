import { min } from '../encoding/bigint.ts';
import { BASE_TARGET, encodeTarget, nextAverage, nextTarget } from '../pricing/relay-mining.ts';
import { integerParam } from '../state/param-value.ts';
import type { Service, ServiceSettings } from '../state/relays/service.ts';
import type { RelayRules } from './relay-rules.ts';

/** Keeps the moving average, with its rounding, below 2^64. */
const MAX_RELAYS_PER_SESSION = 2n ** 63n;

/** What a relay at a service's default price is worth: `worth / granularity` uPOKT. */
export interface RelayPrice {
  readonly worth: bigint;
  readonly granularity: bigint;
}

export function relayPrice({ computeUnits }: ServiceSettings, { multiplier, granularity }: RelayRules): RelayPrice {
  return { worth: multiplier * computeUnits, granularity };
}

/** What the relays that earned `amount` at one price would earn at another. */
export function reprice(amount: bigint, from: RelayPrice, to: RelayPrice): bigint {
  return from.worth === 0n ? 0n : (amount * from.granularity * to.worth) / (from.worth * to.granularity);
}

/**
 * The service after the first block of a session: what was paid since the last start enters the average, and the target
 * for the next session follows from it. Relays are counted from payments, because no proof checks the count in a
 * claim's root.
 * @param price the price at which `service.paid` is counted
 */
export function retarget(service: Service, { params }: RelayRules, { worth, granularity }: RelayPrice): Service {
  const relays = worth === 0n ? 0n : min((service.paid * granularity) / worth, MAX_RELAYS_PER_SESSION);
  const average = service.average === 0n ? relays : nextAverage(service.average, relays);
  const wanted = integerParam(params, 'target_num_relays');
  const target = average <= wanted ? null : encodeTarget(nextTarget(BASE_TARGET, wanted, average));
  return { ...service, now: { ...service.now, target }, average, paid: 0n };
}
