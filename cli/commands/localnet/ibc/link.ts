import { type CompleteLink, hasAllIds } from '#actors/pocket/ibc-relayer/config.ts';
import { loadIbcConfig } from '#config/ibc.ts';
import type { IbcLocalnetLayout } from '#local-network/files.ts';
import { linkChains, withChains } from '../../ibc/link.ts';

/**
 * Links the two running networks, or continues an interrupted handshake.
 * @param report called between the steps. If it throws, no ID is lost.
 */
export async function linkNetworks(
  { relayerConfig: file }: IbcLocalnetLayout,
  report: (progress: string) => void,
): Promise<CompleteLink> {
  const [first] = loadIbcConfig(file).links;
  if (first !== undefined && hasAllIds(first)) return first;
  // `ibc link` would refuse the short unstaking time of a --genesis file that is meant to show an expiry.
  const unstakingNs = await withChains(file, (chains) => chains.get('a').unbondingPeriodNs());
  return (await linkChains(file, 'a', 'b', { trustingPeriodNs: unstakingNs / 2n, report })) as CompleteLink;
}
