/** Formats values with the address prefix and the token that the node has named. */
import { explainLedgerError } from '#api/text/ledger-errors.ts';
import { HEX_ADDRESS, toBech32 } from '#chain/encoding/address-text.ts';
import { formatPokt } from '../text/format.ts';
import { addressPrefix, token } from './live.ts';

/** Bech32, once the node has named the network's prefix. */
export function formatAddress(hex: string): string {
  return addressPrefix.value !== undefined && HEX_ADDRESS.test(hex) ? toBech32(hex, addressPrefix.value) : hex;
}

/** An amount within a sentence. */
export function formatAmount(upokt: string | bigint): string {
  return `${formatPokt(upokt)} ${token.value}`;
}

/** An error of the ledger, in whole tokens and Bech32. */
export function formatLedgerError(error: string): string {
  return explainLedgerError(error, { amount: formatAmount, address: formatAddress });
}
