import { type CodePrefix, ensure } from '../../encoding/canonical.ts';
import { VOTE_OPTIONS, type VoteOption } from './vote-option.ts';

export function writeOption(option: VoteOption): number {
  return VOTE_OPTIONS.indexOf(option) + 1;
}

/** @throws *_MALFORMED */
export function readOption(number: number, prefix: CodePrefix): VoteOption {
  const option = VOTE_OPTIONS[number - 1];
  ensure(option !== undefined, prefix, 'option', 'must be yes (1), no (2) or abstain (3)');
  return option;
}
