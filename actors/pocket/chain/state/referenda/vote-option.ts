import { type CodePrefix, ensure } from '../../encoding/canonical.ts';

/** In the order of their numbers on the wire, which begin at 1. */
export const VOTE_OPTIONS = ['yes', 'no', 'abstain'] as const;
export type VoteOption = (typeof VOTE_OPTIONS)[number];

export function writeOption(option: VoteOption): number {
  return VOTE_OPTIONS.indexOf(option) + 1;
}

/** @throws *_MALFORMED */
export function readOption(number: number, prefix: CodePrefix): VoteOption {
  const option = VOTE_OPTIONS[number - 1];
  ensure(option !== undefined, prefix, 'option', 'must be yes (1), no (2) or abstain (3)');
  return option;
}

/** Converts the count of each option. */
export function mapOptions<A, B>(counts: Record<VoteOption, A>, convert: (count: A) => B): Record<VoteOption, B> {
  return { yes: convert(counts.yes), no: convert(counts.no), abstain: convert(counts.abstain) };
}
