import { CodedError } from '#runtime/errors.ts';
import { usageError } from '../../terminal/terminal.ts';

export const MEMBER_KEY = "a member's key: name, address, or path of a key file";
export const DELAY = 'blocks for which a proposal must hold the threshold before it can be executed';
export const VOTING_BLOCKS = 'a proposal expires this many blocks, plus the delay, after it was made';

/** @throws USAGE */
export function parseWhole(what: string, text: string): bigint {
  if (/^\d{1,15}$/.test(text)) return BigInt(text);
  throw usageError(`${what} must be a whole number, not "${text}"`);
}

/** @throws USAGE */
export function parseProposalId(text: string): bigint {
  const id = parseWhole('a proposal ID', text);
  if (id > 0n) return id;
  throw usageError('proposal IDs begin at 1');
}

/** Reports an invalid policy as a mistake in the arguments. @throws USAGE */
export function asUsage<T>(build: () => T): T {
  try {
    return build();
  } catch (error) {
    throw error instanceof CodedError && error.code === 'TX_GROUP_INVALID' ? usageError(error.message) : error;
  }
}
