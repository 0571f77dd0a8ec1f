import { printable } from '#api/client/node-error.ts';
import { CodedError } from '#runtime/errors.ts';
import { type CompleteLink, hasAllIds, type Link } from '../config.ts';
import type { Chains } from '../io/chains.ts';
import { CosmosChain } from '../io/cosmos-chain.ts';
import type { PotorooChain } from '../io/potoroo-chain.ts';
import { LightClient } from '../light-client.ts';
import { cosmosChecks } from './cosmos-checks.ts';
import { type Checks, describeFinding, type Finding, isProblem, type Purpose, runChecks } from './finding.ts';
import { linkChecks } from './link-checks.ts';
import { potorooChecks } from './potoroo-checks.ts';

/** Checks every endpoint of the chains, and then the complete links between usable ones. It sends no transaction. */
export async function checkSetup(
  chains: Chains,
  names: readonly string[],
  links: readonly Link[],
  purpose: Purpose,
): Promise<Finding[]> {
  const findings = (await Promise.all([...new Set(names)].map((name) => checkChain(chains, name, purpose)))).flat();
  const isUsable = ({ chain }: CompleteLink['a']): boolean =>
    names.includes(chain) && !findings.some((finding) => finding.chain === chain && isProblem(finding));
  for (const { a, b } of links.filter(hasAllIds).filter(({ a, b }) => isUsable(a) && isUsable(b))) {
    const checkEnd = (own: typeof a, other: typeof a): Promise<Finding[]> => {
      const client = new LightClient(chains.get(own.chain), chains.get(other.chain), own.client);
      return runChecks(own.chain, own.channel, linkChecks(client, own, other));
    };
    findings.push(...(await Promise.all([checkEnd(a, b), checkEnd(b, a)])).flat());
  }
  return findings;
}

/** Checks the links of a relayer, and their chains. */
export function checkLinks(chains: Chains, links: readonly CompleteLink[]): Promise<Finding[]> {
  const names = links.flatMap(({ a, b }) => [a.chain, b.chain]);
  return checkSetup(chains, names, links, 'relay');
}

/** @throws IBC_CHECK_FAILED if there are any */
export function refuseProblems(problems: readonly Finding[]): void {
  if (problems.length === 0) return;
  throw new CodedError('IBC_CHECK_FAILED', `Nothing was sent. ${problems.map(describeFinding).join(' ')}`);
}

async function checkChain(chains: Chains, name: string, purpose: Purpose): Promise<Finding[]> {
  const endpoints = chains.eachEndpoint(name);
  const checksOf = (chain: CosmosChain | PotorooChain): Checks =>
    chain instanceof CosmosChain ? cosmosChecks(chain, purpose) : potorooChecks(chain, purpose);
  const results = await Promise.all(endpoints.map(({ host, chain }) => runChecks(name, host, checksOf(chain))));
  // The relayer does without an endpoint that is down, if it has another.
  const usable = endpoints.filter((_, i) => !results[i]!.some(isProblem));
  if (usable.length === 0) return results.flat();
  const findings = results
    .flat()
    .map((one): Finding => (one.status === 'unavailable' ? { ...one, status: 'warning' } : one));
  if (usable.length === 1) return findings;
  const compare = async (): Promise<['ok' | 'failed', string]> => {
    const ids = await Promise.all(usable.map(async ({ chain }) => (await chain.head()).chainId));
    if (new Set(ids).size === 1) return ['ok', `all serve ${ids[0]}`];
    return ['failed', `They serve different chains: ${printable(ids.join(', '))}. Correct fallback_urls.`];
  };
  return [...findings, ...(await runChecks(name, 'all endpoints', { chain: compare }))];
}
