import { getGovernance } from '#api/routes/governance/governance.ts';
import { parseParam, parsePeriodMs } from '#api/text/params.ts';
import { convertIfBech32 } from '#chain/encoding/address-text.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { normalizeParamValue } from '#chain/state/param-value.ts';
import { isOwnerParam } from '#chain/state/params.ts';
import { REFERENDUM_ADDRESS } from '#sdk/client/transactions/messages.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { prefixFor, withoutName } from '../../client/address.ts';
import type { TargetFlags } from '../../client/resolve-node.ts';

export function withoutReferendum(owner: string): string {
  return owner === 'referendum' ? REFERENDUM_ADDRESS : owner;
}

/** Converts a value as it was typed to the text that the state stores. @throws PARAM_VALUE_INVALID, ADDRESS_INVALID */
export async function resolveParamValue(
  client: NodeClient,
  name: string,
  text: string,
  flags: TargetFlags,
): Promise<string> {
  if (isOwnerParam(name)) return resolveAddressList(name, withoutReferendum(text), flags);
  if (PARAM_SPECS.get(name)?.type.kind === 'addresses') return resolveAddressList(name, text, flags);
  // Only a period depends on the interval.
  const intervalMs = parsePeriodMs(text) === null ? 1 : (await client.call(getGovernance, {})).block_interval_ms;
  return parseParam(name, text, intervalMs);
}

async function resolveAddressList(name: string, text: string, flags: TargetFlags): Promise<string> {
  const items = text.split(',').map((one) => one.trim());
  const list = (await Promise.all(items.map(async (one) => (one === '' ? one : withoutName(one, flags))))).join();
  const prefix = await prefixFor([list], flags);
  return normalizeParamValue(name, list, (one) => convertIfBech32(one, prefix));
}
