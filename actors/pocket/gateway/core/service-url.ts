import { isServiceUrl } from '#chain/transactions/service-url.ts';

/**
 * Parses a staked service URL; null if it is unusable. The URL parser turns octal, hexadecimal and short IPv4 forms
 * such as `0x7f.1` into dotted decimal, and rejects some hosts that the chain accepts, such as `999.0.0.1`.
 */
export function parseServiceUrl(text: string): URL | null {
  const url = text.includes('://') ? text : `http://${text}`;
  return isServiceUrl(text) && URL.canParse(url) ? new URL(url) : null;
}
