import { checkSetup, refuseProblems } from '#actors/pocket/ibc-relayer/check/check.ts';
import { describeFinding, isProblem } from '#actors/pocket/ibc-relayer/check/finding.ts';
import { hasAllIds, type Link } from '#actors/pocket/ibc-relayer/config.ts';
import { findExistingLink } from '#actors/pocket/ibc-relayer/existing-link.ts';
import { Chains } from '#actors/pocket/ibc-relayer/io/chains.ts';
import { completeLink, type LinkOptions } from '#actors/pocket/ibc-relayer/linker.ts';
import { type IbcConfig, loadIbcConfig, updateIbcConfig } from '#config/ibc.ts';
import { CodedError } from '#runtime/errors.ts';
import { note, usageError } from '../../terminal/terminal.ts';

/** Loads ibc.json, and closes the connections to its chains afterwards. */
export async function withChains<T>(file: string, use: (chains: Chains, config: IbcConfig) => Promise<T>): Promise<T> {
  const config = loadIbcConfig(file);
  await using chains = new Chains(config, (code, message) => note(`warning ${code}: ${message}`));
  return await use(chains, config);
}

/**
 * Links two chains of ibc.json, and saves each new ID in the file. It continues their latest link, if there is one.
 * @param options `isNew` begins another link instead, and `isChecked` checks both chains first
 */
export function linkChains(
  file: string,
  a: string,
  b: string,
  {
    isNew = false,
    isChecked = false,
    ...options
  }: Omit<LinkOptions, 'save'> & { isNew?: boolean; isChecked?: boolean },
): Promise<Link> {
  if (a === b) throw usageError('a link needs two different chains');
  return withChains(file, async (chains, config) => {
    const { links } = config;
    const joinsBoth = (link: Link): boolean => [link.a, link.b].every(({ chain }) => chain === a || chain === b);
    let index = isNew ? -1 : links.findLastIndex(joinsBoth);
    const start = links[index] ?? { a: { chain: a }, b: { chain: b } };
    await chains.unlock([a, b]);
    if (isChecked) {
      const findings = await checkSetup(chains, [a, b], [], hasAllIds(start) ? 'relay' : 'link');
      for (const one of findings) if (one.status === 'warning') note(`warning: ${describeFinding(one)}`);
      refuseProblems(findings.filter(isProblem));
    }
    if (index < 0 && !isNew) await refuseSecondChannel(chains, config.chains[a]?.type === 'potoroo' ? [a, b] : [b, a]);
    let progress = start;
    const save = (link: Link): void => {
      progress = link;
      updateIbcConfig(file, (content) => {
        const saved = content.links ?? [];
        if (index < 0) index = saved.length;
        return { ...content, links: saved.toSpliced(index, 1, link) };
      });
    };
    return completeLink(start, chains, { ...options, save }).catch((error: unknown) => {
      const sent = describeProgress(progress);
      if (sent === '' || !(error instanceof CodedError) || error.code === 'IBC_LINK_INVALID') throw error;
      const advice = `Sent so far: ${sent}. To continue, run \`potoroo ibc link ${a} ${b}\` again, without --new.`;
      throw new CodedError(error.code, `${error.message} ${advice}`, { link: progress });
    });
  });
}

/** @throws IBC_LINK_INVALID if the chains have an open channel, which ibc.json does not name */
async function refuseSecondChannel(chains: Chains, [listed, other]: readonly [string, string]): Promise<void> {
  const link = await findExistingLink(chains.get(listed), chains.get(other));
  if (link === null) return;
  const problem = `${listed} already has ${link.a.channel} to ${other}, and the vouchers of a second channel would be different tokens`;
  const fix = `To relay it, add this to links in ibc.json: ${JSON.stringify(link)}. To open another, pass --new`;
  throw new CodedError('IBC_LINK_INVALID', `${problem}. ${fix}. Nothing was sent.`, { link });
}

function describeProgress({ a, b }: Link): string {
  return [a, b]
    .flatMap(({ chain, client, connection, channel, pending_tx }) => {
      const sent = [client, connection, channel, pending_tx && `the unconfirmed transaction ${pending_tx}`].filter(
        Boolean,
      );
      return sent.length === 0 ? [] : `${sent.join(', ')} on ${chain}`;
    })
    .join('; ');
}
