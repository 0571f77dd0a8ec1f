import { askHash, type Landmarks } from './blocks.ts';
import { type Chain, isNamed, mayBeSame } from './chain-name.ts';
import { examine } from './check.ts';
import { protocolsFor } from './protocols.ts';
import { type Ask, type Failure, SYNCING } from './reply.ts';

export interface Identity extends Landmarks {
  readonly chain: Chain;
}

/**
 * Whether a URL is still on the service's chain, usually from one call.
 * @param shown its chain in the last check, which has no name if the node does not tell one
 */
export async function confirmIdentity(
  ask: Ask,
  { chain, genesis, checkpoint }: Identity,
  shown: Chain | undefined,
): Promise<boolean | Failure> {
  const protocols = protocolsFor(chain);
  const query = protocols[0]?.blocks;
  const tellsName = shown === undefined || isNamed(shown);
  if (query !== undefined && (query.isGenesisFixed || !tellsName)) {
    for (const block of [checkpoint ?? [], genesis === undefined ? [] : { height: 0n, hash: genesis }].flat()) {
      const hash = await askHash(ask, query, block.height);
      if (hash !== undefined) return typeof hash === 'string' ? hash === block.hash : hash;
    }
  }
  if (!tellsName) return true;
  const finding = await examine(ask, protocols, ['name']);
  if (finding.chain === undefined) return finding.failure!;
  return mayBeSame(finding.chain, chain) && (finding.isSyncing ? SYNCING : true);
}
