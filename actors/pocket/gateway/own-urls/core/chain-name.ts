/**
 * A family of protocols and a chain's name, as in `ethereum:1` or `cometbft:cosmoshub-4`. The name is empty if the
 * node does not allow the method that returns it.
 */
export type Chain = `${string}:${string}`;

/** btcd and bcoin have their own names for the networks of Bitcoin Core. */
const SYNONYMS: Readonly<Record<Chain, Chain>> = {
  'bitcoin:mainnet': 'bitcoin:main',
  'bitcoin:testnet': 'bitcoin:test',
  'bitcoin:testnet3': 'bitcoin:test',
};

export function normalizeChain(chain: Chain): Chain {
  return SYNONYMS[chain] ?? chain;
}

export function isNamed(chain: Chain): boolean {
  return !chain.endsWith(':');
}

/** False if the names alone tell two chains apart. */
export function mayBeSame(a: Chain, b: Chain): boolean {
  return a === b || (!isNamed(a) && b.startsWith(a)) || (!isNamed(b) && a.startsWith(b));
}

/** The chains that their names tell apart. One without a name counts only if its family has no other. */
export function listDistinct(chains: readonly Chain[]): Chain[] {
  const all = [...new Set(chains)];
  return all.filter((one) => isNamed(one) || !all.some((other) => other !== one && mayBeSame(one, other)));
}

/** @param chainId a service's `chain_id` */
export function toEthereumChain(chainId: number | undefined): Chain | undefined {
  return chainId === undefined ? undefined : `ethereum:${chainId}`;
}

export function toEthereumId(chain: Chain | undefined): bigint | undefined {
  return chain?.startsWith('ethereum:') && isNamed(chain) ? BigInt(formatChain(chain)) : undefined;
}

/** For people, as in `1` or `cosmoshub-4`. */
export function formatChain(chain: Chain): string {
  return chain.slice(chain.indexOf(':') + 1);
}
