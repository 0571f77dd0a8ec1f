import { divideUp, min } from '#chain/encoding/bigint.ts';
import { GAS_PRICE } from '../../config.ts';

/** The Cosmos SDK's decimals have 18 places. */
const PLACES = 18;
const SCALE = 10n ** BigInt(PLACES);

export interface GasPrice {
  /** In units of 10^-18. */
  readonly scaled: bigint;
  readonly denom: string;
}

/** @param text must match GAS_PRICE */
export function parseGasPrice(text: string): GasPrice {
  const [, whole, fraction = '', denom] = GAS_PRICE.exec(text)!;
  return { scaled: BigInt(whole + fraction.padEnd(PLACES, '0')), denom: denom! };
}

export function formatGasPrice({ scaled, denom }: GasPrice): string {
  const fraction = String(scaled % SCALE).padStart(PLACES, '0');
  return `${scaled / SCALE}${`.${fraction}`.replace(/\.?0*$/, '')}${denom}`;
}

/** The prices or coins in a list such as `0.005uatom,1stake`. */
export function parseGasPrices(list: string): GasPrice[] {
  return list.split(',').flatMap((text) => (GAS_PRICE.test(text) ? parseGasPrice(text) : []));
}

/** Rounded up. */
export function feeFor(gas: bigint, price: string): bigint {
  return divideUp(gas * parseGasPrice(price).scaled, SCALE);
}

/**
 * The price to offer after a refusal for a low fee: a tenth above what the node requires, because a fee market keeps
 * rising. If the node does not name the fee, the price doubles. Null if the maximum is too low.
 */
export function raiseGasPrice(offered: string, maximum: string, gasLimit: bigint, log: string): string | null {
  const { scaled, denom } = parseGasPrice(offered);
  const highest = parseGasPrice(maximum).scaled;
  const coins = parseGasPrices(/required(?: fees?)?: ?([^\s;]+?)[:,.;]?(?:\s|$)/.exec(log)?.[1] ?? '');
  const required = coins.find((coin) => coin.denom === denom)?.scaled;
  if (scaled >= highest || (coins.length > 0 && required === undefined)) return null;
  // A simulation has a gas limit of 1, so the fee that it requires does not give the price.
  const isNamed = required !== undefined && gasLimit > 1n;
  if (isNamed && required > feeFor(gasLimit, maximum) * SCALE) return null;
  const asked = isNamed ? (required * 11n) / (gasLimit * 10n) : 0n;
  const wanted = asked > scaled ? asked : 2n * scaled || highest / 16n || highest;
  return formatGasPrice({ scaled: min(wanted, highest), denom });
}
