/** As many rounds as http-policy.ts accepts. */
const MAX_DECODING_ROUNDS = 4;

/** What a server could read from the path and query of a request. */
export interface RequestTarget {
  /** Decoded, without empty segments, `;` parameters and a trailing slash. */
  readonly path: string;
  readonly segments: readonly string[];
  /** Query values that select a method on some servers, as in `?method=eth_call` and `?action=eth_call`. */
  readonly queryMethods: readonly string[];
  /** Decoded. */
  readonly query: string;
}

const ROOT: RequestTarget = { path: '/', segments: [], queryMethods: [], query: '' };

export function parseTarget(target: string): RequestTarget {
  if (target === '/') return ROOT;
  const [rawPath = ''] = target.split('?', 1);
  const query = decodePercents(target.slice(rawPath.length + 1));
  const segments = decodePercents(rawPath)
    .split(/[/\\]/)
    .map((segment) => segment.replace(/[;?#\0].*/s, '').trim())
    .filter((segment) => segment !== '');
  const queryMethods = [...query.matchAll(/(?:^|[&;])(?:method|action)=["\s+]*([^&;"\s+\0]*)/gi)].map(
    ([, method]) => method!,
  );
  return { path: `/${segments.join('/')}`, segments, queryMethods, query };
}

/** Method names are ASCII, so each escape is decoded as one character. */
function decodePercents(text: string): string {
  let decoded = text;
  for (let round = 0; round < MAX_DECODING_ROUNDS && decoded.includes('%'); round++) {
    decoded = decoded.replace(/%(?:u00)?([0-9a-f]{2})/gi, (_, hex: string) =>
      String.fromCharCode(Number.parseInt(hex, 16)),
    );
  }
  return decoded;
}
