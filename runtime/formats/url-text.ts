/** Compares and displays the URLs of backends. A provider may put a key of any form into any part of such a URL. */

/** Words of which hosts, paths and error messages are commonly made. Only a name made of these is surely no key. */
const COMMON_WORDS: ReadonlySet<string> = new Set(
  `abci amoy api aptos arb arbitrum archival archive aurora avalanche avax backend backup balance base beacon berachain besu
  beta bitcoin blast block blocks bnb bsc call celo chain chains chat client cloud code comet cometbft completions core
  cosmos cosmoshub cronos data debug default dev devnet east endpoint endpoints erigon error eth ethereum eu evm
  execution ext false fantom fast filecoin free fuji full fullnode gateway geth gnosis goerli grpc holesky hoodi http
  https id internal json jsonrpc latest lb lcd light limit linea live local main mainnet mantle matic message method
  models moonbeam near net nethermind network node nodes nonce nova null one op openai opt optimism osmosis params polygon
  primary private prod proxy pruned public query range request rest result reth rpc scroll secondary sepolia server
  sol solana sonic staging state status sui svc tendermint test testnet timeout trace transaction tron true unichain us v wallet
  websocket west ws wss zkevm zksync`.split(/\s+/),
);
/** A shorter text cannot protect anything. */
const MIN_KEY_LENGTH = 4;
const MAX_WORDS = 5;
/** A port, a version or a small chain ID. */
const SMALL_NUMBER = /^\d{1,5}$/;
/** Below these, the first label is chosen by the user, and is not a provider's domain. */
const OPEN_DOMAIN = /\.(?:localhost|onion)$/;
/** Of a URL's host name. */
export const IP_ADDRESS = /^[0-9.]+$|^\[/;
const LONG_KEY = /^(?=.*\d).{16,}$/;

/** False for a name such as `eth-mainnet`, `node2` or `v1`. True for any other text, because it may be a key. */
export function mayBeKey(text: string): boolean {
  if (text.length < MIN_KEY_LENGTH || SMALL_NUMBER.test(text)) return false;
  const words = text.toLowerCase().split(/[-_.]/);
  const isCommon = (word: string): boolean => /^\d{1,2}$/.test(word) || COMMON_WORDS.has(word.replace(/\d{1,2}$/, ''));
  return words.length > MAX_WORDS || !words.every(isCommon);
}

/** The labels of a host name that may be keys. The provider's domain is none, and neither is an IP address. */
export function findKeyLabels(hostname: string): string[] {
  if (IP_ADDRESS.test(hostname)) return [];
  const labels = hostname.split('.');
  const subdomains = labels.length - (OPEN_DOMAIN.test(hostname) ? 1 : 2);
  return labels.filter((label, index) => mayBeKey(label) && (index < subdomains || LONG_KEY.test(label)));
}

/** Makes a URL safe for a terminal, a log or a metric, as in `https://eth-mainnet.….example.com/…`. */
export function maskUrl(text: string): string {
  const { protocol, hostname, port, origin, href } = new URL(text);
  const keys = findKeyLabels(hostname);
  const host = hostname.split('.').map((label) => (keys.includes(label) ? '…' : label));
  return `${protocol}//${host.join('.')}${port && `:${port}`}${href === `${origin}/` ? '' : '/…'}`;
}

/** True if the URLs differ at most in their spelling. */
export function isSameUrl(one: string, other: string): boolean {
  return normalize(one) === normalize(other);
}

function normalize(text: string): string {
  const url = new URL(text);
  url.hostname = url.hostname.replace(/\.$/, '').replace(/^localhost$/, '127.0.0.1');
  url.pathname = url.pathname.replace(/\/+$/, '');
  url.hash = '';
  url.searchParams.sort();
  return url.href;
}
