import { countComputeUnits, type Prices } from '#chain/pricing/price.ts';
import { gatewayError } from '../errors.ts';

/**
 * The compute units to pay for a request. A service's owner sets its prices, so the gateway limits what it pays.
 * @throws GATEWAY_PRICE_TOO_HIGH
 */
export function priceWithin(maxUnits: number, body: Uint8Array, prices: Prices): bigint {
  const units = countComputeUnits(body, prices);
  if (units <= maxUnits) return units;
  throw gatewayError('GATEWAY_PRICE_TOO_HIGH', `It costs ${units}, and the limit is ${maxUnits}.`);
}
