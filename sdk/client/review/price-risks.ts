/** Fees and prices that are far too high. A sender's default maximum fee follows them, so it gives no protection. */

import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import type { Hazard } from './types.ts';

type Params = ReadonlyMap<string, string>;

/** One zero too many. */
const STEEP_RISE = 10;
/** It also ends a series of smaller rises. Most fees can be set a hundred times higher still. */
const ABOVE_DEFAULT = 100;

const PRICES = /_fee$|^ibc_fee_per_byte$|^state_byte_price$|^referendum_deposit$/;
/** The price of a compute unit is their quotient. */
const RELAY_PRICE = ['compute_units_to_tokens_multiplier', 'compute_unit_cost_granularity'];

/** @param before the values that `params` replace. Empty for a new network, and on an offline machine */
export function findPriceRisks(name: string, params: Params, before: Params): Hazard[] {
  const isRelayPrice = RELAY_PRICE.includes(name);
  if (!isRelayPrice && !PRICES.test(name)) return [];
  const names = isRelayPrice ? RELAY_PRICE : [name];
  const priceIn = (read: (name: string) => string | undefined): number =>
    Number(read(names[0]!)) / (isRelayPrice ? Number(read(names[1]!)) : 1);
  const defaultOf = (one: string): string => PARAM_SPECS.get(one)!.defaultValue;
  const standard = priceIn(defaultOf);
  const old = priceIn((one) => before.get(one));
  const price = priceIn((one) => params.get(one) ?? defaultOf(one));
  // A cut is no risk, nor is a return to the default.
  if (price <= old || price <= standard) return [];
  const isSteep = old > 0 && price >= STEEP_RISE * old;
  if (!isSteep && price < ABOVE_DEFAULT * standard) return [];
  const [basis, base] = isSteep ? ['they do now', old] : ['the default', standard];
  const payers = isRelayPrice ? 'applications' : 'senders';
  const remedy =
    price < ABOVE_DEFAULT * standard
      ? `Check the unit, or stay below ${STEEP_RISE} times the present price`
      : `Check the unit, or stay below ${ABOVE_DEFAULT} times the default${old > 0 ? ` and ${STEEP_RISE} times the present price` : ''}`;
  return [
    {
      code: 'PARAM_RISK',
      problem: `with this ${name}, ${payers} pay ${Math.floor(price / base).toLocaleString('en-US')} times as much as ${basis}`,
      remedy,
      subject: names.flatMap((one) => (params.has(one) ? `${one}=${params.get(one)}` : [])).join(':'),
    },
  ];
}
