import { formatTokens } from '#api/text/amounts.ts';
import { HEX_ADDRESS, toBech32 } from '#chain/encoding/address-text.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { connect } from '../network/connect.ts';
import { resolveNode, type TargetFlags } from '../resolve-node.ts';
import { type FormatHeight, readDates } from './dates.ts';

/**
 * Tables and receipts show Bech32 and POKT, as the page does. A list of an API's fields keeps each value first, where
 * scripts find it, and adds the form for people.
 */

/** Writes a hex address in Bech32. Other text, such as a dash, is unchanged. */
export type FormatAddress = (hex: string) => string;

export interface Display {
  readonly address: FormatAddress;
  readonly height: FormatHeight;
}

/** Addresses stay in hex if the node does not tell its prefix. */
export async function readAddressFormat(client: NodeClient): Promise<FormatAddress> {
  const prefix = await unlessUnavailable(client.addressPrefix());
  return (hex) => (prefix !== null && HEX_ADDRESS.test(hex) ? toBech32(hex, prefix) : hex);
}

export function addressFormatOf(flags: TargetFlags): Promise<FormatAddress> {
  return connect(resolveNode(flags), readAddressFormat);
}

export async function displayOf(flags: TargetFlags): Promise<Display> {
  return connect(resolveNode(flags), async (client) => {
    const [address, height] = await Promise.all([readAddressFormat(client), readDates(client)]);
    return { address, height };
  });
}

export function withBech32(hex: string, formatAddress: FormatAddress): string {
  const bech32 = formatAddress(hex);
  return bech32 === hex ? hex : `${hex} (${bech32})`;
}

/** Text that is not a number of uPOKT, such as `all` or a voucher's amount, is unchanged. */
export function withPokt(upokt: string): string {
  return /^[1-9]\d*$/.test(upokt) ? `${upokt} (${formatTokens(upokt)})` : upokt;
}
