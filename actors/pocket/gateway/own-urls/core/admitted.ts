import type { Verdict } from './assessment.ts';
import type { Chain } from './chain-name.ts';

export interface AssessedUrl {
  readonly servicer: string;
  readonly isSocket: boolean;
  /** Undefined until its first check has ended. */
  readonly verdict: Verdict | undefined;
}

/** The servicers that get calls. A backend's WebSocket may be down, but not on another chain. */
export function listAdmitted(urls: readonly AssessedUrl[], chain: Chain | undefined, followsChain: boolean): string[] {
  const backends = urls.filter(({ isSocket }) => !isSocket);
  const foreign = urls.filter(({ verdict }) => verdict?.state === 'wrong_chain').map(({ servicer }) => servicer);
  const hasChoice = backends.some(({ servicer, verdict }) => verdict?.getsCalls && !foreign.includes(servicer));
  const getsCalls = ({ verdict }: AssessedUrl): boolean => {
    if (hasChoice) return verdict?.getsCalls === true;
    // With nowhere else to go, a call is tried anyway. It may pass a rate limit, or get the backend's own error.
    if (backends.length > 1) return verdict?.isLastResort === true;
    return followsChain || (verdict !== undefined && (verdict.chain ?? chain) === chain);
  };
  return backends.filter((url) => getsCalls(url) && !foreign.includes(url.servicer)).map(({ servicer }) => servicer);
}
