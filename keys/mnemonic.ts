import { generateMnemonic, mnemonicToSeedSync, validateMnemonic } from '@scure/bip39';
import { wordlist } from '@scure/bip39/wordlists/english.js';
import { CodedError } from '#runtime/errors.ts';
import { deriveChildSeed, deriveSolanaSeed, MAX_CHILD_INDEX } from './derive-key.ts';

/** BIP-39 mnemonics in English. This file also runs in browsers. No error message contains a word of a mnemonic. */

const WORD_COUNTS = [12, 15, 18, 21, 24];
/** 24 words, as strong as the key. */
const ENTROPY_BITS = 256;

export interface MnemonicOptions {
  /** Selects the account: the key is at m/44'/635'/index'. Default: 0. */
  readonly index?: number | undefined;
  /** The optional BIP-39 passphrase. Every passphrase gives a different, valid key. */
  readonly passphrase?: string | undefined;
  /** Derives the key of a Solana wallet instead, at m/44'/501'/index'/0'. */
  readonly solana?: boolean | undefined;
}

/** Returns 24 random words. */
export function createMnemonic(): string {
  return generateMnemonic(wordlist, ENTROPY_BITS);
}

/**
 * Derives an Ed25519 seed with BIP-39 and SLIP-0010. Letter case and white space in the mnemonic are ignored.
 * @throws MNEMONIC_INVALID
 */
export function seedOfMnemonic(
  mnemonic: string,
  { index = 0, passphrase = '', solana }: MnemonicOptions = {},
): Uint8Array {
  if (!Number.isInteger(index) || index < 0 || index > MAX_CHILD_INDEX)
    throw invalid(`the index must be a whole number from 0 to ${MAX_CHILD_INDEX}`);
  const deriveSeed = solana ? deriveSolanaSeed : deriveChildSeed;
  return deriveSeed(mnemonicToSeedSync(normalizeMnemonic(mnemonic), passphrase), index);
}

/** Checks a mnemonic, and returns its words in lower case, separated by one space. @throws MNEMONIC_INVALID */
export function normalizeMnemonic(mnemonic: string): string {
  const words = String(mnemonic).normalize('NFKD').toLowerCase().match(/\S+/g) ?? [];
  if (!WORD_COUNTS.includes(words.length))
    throw invalid(`a mnemonic has 12, 15, 18, 21 or 24 words, but this one has ${words.length}`);
  const unknown = words.findIndex((word) => !wordlist.includes(word));
  if (unknown >= 0) throw invalid(`word ${unknown + 1} is not in the English BIP-39 word list: check its spelling`);
  const text = words.join(' ');
  if (!validateMnemonic(text, wordlist)) throw invalid('the checksum is wrong: check the words and their order');
  return text;
}

/**
 * True if a text has enough words of the list in a row, whatever separates them. Prose has not, because the list lacks
 * "the", "of" and "and". The checksum is ignored: a mnemonic with one wrong word still gives the key away.
 */
export function containsMnemonic(text: string): boolean {
  const words =
    text
      .normalize('NFKD')
      .toLowerCase()
      .match(/[a-z]+/g) ?? [];
  let run = 0;
  return words.some((word) => {
    run = wordlist.includes(word) ? run + 1 : 0;
    return run === WORD_COUNTS[0];
  });
}

function invalid(message: string): CodedError {
  return new CodedError('MNEMONIC_INVALID', message);
}
