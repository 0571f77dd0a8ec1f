import type { Link } from '../../../actors/pocket/ibc-relayer/config.ts';
import { Chains } from '../../../actors/pocket/ibc-relayer/io/chains.ts';
import { completeLink, type LinkOptions } from '../../../actors/pocket/ibc-relayer/linker.ts';
import { type IbcConfig, loadIbcConfig, updateIbcConfig } from '../../../config/ibc.ts';
import { usageError } from '../../terminal/terminal.ts';

/** Loads ibc.json, and closes the connections to its chains afterwards. */
export async function withChains<T>(file: string, use: (chains: Chains, config: IbcConfig) => Promise<T>): Promise<T> {
  const config = loadIbcConfig(file);
  const chains = new Chains(config);
  try {
    return await use(chains, config);
  } finally {
    await chains.close();
  }
}

/**
 * Links two chains of ibc.json, and saves each new ID in the file. It continues their latest link, if there is one.
 * @param options `isNew` begins another link instead
 */
export function linkChains(
  file: string,
  a: string,
  b: string,
  { isNew = false, ...options }: Omit<LinkOptions, 'save'> & { readonly isNew?: boolean },
): Promise<Link> {
  if (a === b) throw usageError('a link needs two different chains');
  return withChains(file, async (chains, { links }) => {
    const joinsBoth = (link: Link): boolean => [link.a, link.b].every(({ chain }) => chain === a || chain === b);
    let index = isNew ? -1 : links.findLastIndex(joinsBoth);
    const start = links[index] ?? { a: { chain: a }, b: { chain: b } };
    await chains.unlock([start]);
    const save = (link: Link): void =>
      updateIbcConfig(file, (content) => {
        const saved = content.links ?? [];
        if (index < 0) index = saved.length;
        return { ...content, links: saved.toSpliced(index, 1, link) };
      });
    return completeLink(start, chains, { ...options, save });
  });
}
