import { HEX_ADDRESS } from '../encoding/address-text.ts';
import { normalizeHex, toHex } from '../encoding/hex.ts';
import { findTypeFix } from '../governance/param-spec.ts';
import { PARAM_SPECS } from '../governance/parameters.ts';
import type { Params } from '../governance/protocol-state.ts';
import { DEFAULT_OWNER, isOwnerParam } from './params.ts';
import { isPoolAddress } from './pools.ts';

/** Longer than any valid value. */
export const MAX_PARAM_CHARACTERS = 4_096;

/** How to fix a value that has the wrong type or is out of range; null if it is valid. @param name a known parameter */
export function checkParamValue(name: string, value: string): string | null {
  if (isOwnerParam(name)) return checkOwner(value);
  const { type, unit } = PARAM_SPECS.get(name)!;
  return findTypeFix(type, unit, value);
}

/**
 * The state stores values as text, so each has one spelling: lower-case addresses without 0x, in ascending order.
 * @param toHexText converts an address that may be in another form
 */
export function normalizeParamValue(name: string, text: string, toHexText = (one: string): string => one): string {
  if (isOwnerParam(name)) return normalizeHex(toHexText(text));
  if (PARAM_SPECS.get(name)?.type.kind !== 'addresses') return text;
  const addresses = text.split(',').map((one) => normalizeHex(toHexText(one.trim())));
  return [...new Set(addresses)]
    .filter((one) => one !== '')
    .sort()
    .join(',');
}

/** How to fix an address that could never govern; null if it can. */
export function checkOwner(address: string): string | null {
  if (!HEX_ADDRESS.test(address)) return 'expected an address: 40 hex digits';
  if (address === DEFAULT_OWNER)
    return 'expected another address: the private key of the built-in default owner is public';
  const hasNoKey = /^0+$/.test(address) || isPoolAddress(address);
  return hasNoKey ? 'expected an address that has a key' : null;
}

/** The value of an integer parameter. The caller knows that the network has it. */
export function integerParam(params: Params, name: string): bigint {
  return BigInt(params.get(name)!);
}

/** True if a parameter that lists addresses contains this one. */
export function listsAddress(params: Params, name: string, address: Uint8Array): boolean {
  return splitAddresses(params.get(name) ?? '').includes(toHex(address));
}

export function splitAddresses(value: string): string[] {
  return value === '' ? [] : value.split(',');
}
