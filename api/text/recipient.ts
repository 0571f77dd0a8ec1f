import { hex } from '@scure/base';
import { fromBech32, looksLikeBech32, normalizeAddress } from '#chain/encoding/address-text.ts';
import { CodedError } from '#runtime/errors.ts';

/**
 * The check of an address that is about to receive tokens. The page bundles this file, so it repeats the chain's special
 * addresses instead of importing its codecs. A test compares them.
 */

const PROBLEMS = {
  pool: 'the address is a pool of the ledger, which no key can spend from',
  referendum: 'the address is that of referenda, which cannot spend tokens',
  keyless: 'the address is a placeholder that has no key, so nobody can spend its tokens',
  missingGroup: 'the address is that of a group that does not exist, so nobody can spend its tokens',
  publishedKey: 'the private key of the address is public, so anybody can take its tokens',
  ethereum:
    "the address is written like Ethereum's, with 0x or in mixed case. An Ethereum key cannot spend on this network, so ask its holder for an address of this one",
  validator:
    "the address is a validator's signing key, which is kept on a server. Tokens that go there are not delegated",
} as const;

/** The problem of an address without a checksum that the chain does not know. */
export const UNCHECKED_HEX =
  'the address is new, and is in hex, which has no checksum. One wrong digit would go unnoticed';

type RecipientKind = keyof typeof PROBLEMS;

interface RecipientProblem {
  readonly kind: RecipientKind;
  /** Begins in lower case, and has no final full stop. */
  readonly text: string;
}

export interface Recipient {
  /** 40 lower-case hex digits. */
  readonly address: string;
  /** False for hex, in which a mistyped digit goes unnoticed. */
  readonly hasChecksum: boolean;
  readonly problem: RecipientProblem | null;
}

/** What only the network knows about a hex address. */
export interface KnownAddresses {
  /** Asked only if `hasGroupPrefix`. */
  hasGroup(address: string): boolean;
  isValidator(address: string): boolean;
}

const asciiHex = (name: string): string => hex.encode(new TextEncoder().encode(name));
const namedAddress = (name: string): string => asciiHex(name).padEnd(40, '0');

const GROUP_PREFIX = asciiHex('Group:');
const REFERENDUM = namedAddress('Group:Referendum');
const STAKE_POOLS = ['App', 'Servicer', 'Validator', 'Fisherman', 'Gateway'].map((role) => `${role}StakePool`);
const POOLS = new Set(['DAO', 'FeeCollector', 'ProposerReward', 'IbcEscrow', ...STAKE_POOLS].map(namedAddress));
/** Zero, and the usual burn addresses such as 00…dead. No search finds a key for so many chosen digits. */
const PLACEHOLDER = /0{24}|f{24}/;

const PUBLISHED_KEYS = new Set([
  // The built-in default owner.
  'da034209758b78eaea06dd99c07909ab54c99b45',
  // The test vectors of docs/reference/transactions.md and docs/protocol/signed-text.md.
  'bd269de25aabd18550a68c8ccb0d2f1995d5695a',
  'bfd3cfb855321b70e8c15df04e20aae57bd83cd3',
  '0d44038d3af8775082843b8d800ec84fd033aa11',
  '07c9c96b7616d4602b44022dae11e0f7e05db1e7',
  // The first account of the mnemonics "abandon … art" and "test … junk", at our path and at Solana's.
  'db5783e932e6e610053b96488707701820bcaca5',
  '5907d57eb194068d6c34e3db43b9f629166d2e2b',
  '5a138d51ce2628b55282ca77cb53e799e1783c69',
  '5bba4b0dd13623fa04e8f06ae670d74a66551d9f',
  // The seed of 32 zero bytes, and the first one of RFC 8032.
  '139e3940e64b5491722088d9a0d741628fc826e0',
  '21fe31dfa154a261626bf854046fd2271b7bed4b',
]);

/**
 * Reads an address, and finds what its text alone shows. `withNetworkProblem` completes the check.
 * @throws ADDRESS_INVALID, also for the forms that only other chains have
 */
export function readRecipient(text: string, prefix: string): Recipient {
  refuseShortened(text);
  refuseForeignForm(text, prefix);
  const address = normalizeAddress(text, prefix);
  const hasChecksum = looksLikeBech32(text);
  const kind = kindOf(address) ?? (!hasChecksum && isEthereumForm(text) ? 'ethereum' : null);
  return { address, hasChecksum, problem: kind && problemOf(kind) };
}

/** Lists leave out the middle of an address. @throws ADDRESS_INVALID */
export function refuseShortened(text: string): void {
  if (!text.includes('…')) return;
  const message = 'the address is shortened, and so is ambiguous. Copy the whole address with the icon beside it';
  throw new CodedError('ADDRESS_INVALID', message, { length: text.length });
}

export function withNetworkProblem(recipient: Recipient, known: KnownAddresses): Recipient {
  const { address, problem } = recipient;
  if (problem !== null) return recipient;
  if (hasGroupPrefix(address) && !known.hasGroup(address)) return { ...recipient, problem: problemOf('missingGroup') };
  return known.isValidator(address) ? { ...recipient, problem: problemOf('validator') } : recipient;
}

export function isPoolAddress(address: string): boolean {
  return POOLS.has(address);
}

export function hasGroupPrefix(address: string): boolean {
  return address.startsWith(GROUP_PREFIX);
}

function problemOf(kind: RecipientKind): RecipientProblem {
  return { kind, text: PROBLEMS[kind] };
}

function kindOf(address: string): RecipientKind | null {
  if (isPoolAddress(address)) return 'pool';
  if (address === REFERENDUM) return 'referendum';
  if (PUBLISHED_KEYS.has(address)) return 'publishedKey';
  return PLACEHOLDER.test(address) ? 'keyless' : null;
}

/** Potoroo prints neither form. Mixed case counts even with a wrong EIP-55 checksum, which is no safer. */
export function isEthereumForm(text: string): boolean {
  return /^0x/i.test(text) || (/[a-f]/.test(text) && /[A-F]/.test(text));
}

/** The error does not quote the text, which could be a private key. */
function refuseForeignForm(text: string, prefix: string): void {
  const form = describeForeignForm(text, prefix);
  if (form === null) return;
  throw new CodedError('ADDRESS_INVALID', `${form}. Ask for the account's address on this network`, {
    length: text.length,
  });
}

export function describeForeignForm(text: string, prefix: string): string | null {
  if (/^(?:0x)?[0-9a-f]{64}$/i.test(text))
    return 'an address is 40 hex digits, not 64: this is a key, a hash or an address of another chain';
  // Hex with a mistyped digit has few other letters, and Bech32 has one letter case.
  const isBase58 = /^[1-9A-HJ-NP-Za-km-z]{32,64}$/.test(text) && /[g-z]/.test(text) && /[G-Z]/.test(text);
  const lower = text.toLowerCase();
  if (!isBase58 || lower.startsWith(`${prefix}1`) || fromBech32(lower) !== null) return null;
  return "the address is in Base58, so it belongs to another chain such as Solana. A wallet's account has another address here";
}
