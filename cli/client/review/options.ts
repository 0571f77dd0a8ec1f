import { InvalidArgumentError, Option } from 'commander';
import { HAZARD_ERRORS } from '#sdk/client/errors.ts';
import type { HazardCode } from '#sdk/client/review/types.ts';
import type { Command } from '../../command.ts';

/** The hazards of lists lie in a file or a journal, and not in a message. */
const LIST_CODES = ['PAYMENTS_REPEATED', 'PAYMENTS_MEMO_IGNORED'] as const;

export type AllowedCode = HazardCode | (typeof LIST_CODES)[number] | 'LAUNCH_RISK';

export const ALLOWED_CODES: readonly AllowedCode[] = [
  ...(Object.keys(HAZARD_ERRORS) as (keyof typeof HAZARD_ERRORS)[]),
  'REFERENDUM_NOT_EXECUTABLE',
  'TX_REFUSED',
  ...LIST_CODES,
  'LAUNCH_RISK',
];

export interface ReviewFlags {
  /** Each is a code, with or without `:SUBJECT`. */
  allow?: readonly string[];
  /** Each of these three is another name of a code alone. */
  allowFailure?: boolean;
  force?: boolean;
  unreleased?: boolean;
  /** The addresses in the arguments and options, as they were typed. */
  typedAddresses?: readonly string[];
  /** With these three, the command asks nothing. `yes` is absent in a command that has no confirmation. */
  yes?: boolean;
  json: boolean;
  dryRun?: boolean;
}

const ADDRESSES = /\b(?:(?:0x)?[0-9a-f]{40}|[a-z]{2,16}1[0-9a-z]{38})\b/gi;

/**
 * Adds `--allow` to a command that reviews what it signs or writes. The typed addresses are collected here, so that no
 * argument can be left out of the review.
 */
export function withReview(command: Command): Command {
  const description = 'go on despite this hazard, named as its error says: CODE:SUBJECT; repeatable';
  return command
    .addOption(new Option('--allow <hazard>', description).argParser(parseAllowed))
    .hook('preAction', (_, run) => {
      // An address in an allowance is not one that the command uses.
      const words = [...run.args, ...Object.values({ ...run.opts(), allow: [] })]
        .flat()
        .filter((word) => typeof word === 'string');
      command.setOptionValue('typedAddresses', words.join(' ').match(ADDRESSES) ?? []);
    });
}

function parseAllowed(text: string, earlier: readonly string[] = []): string[] {
  const allowances = text.split(',').map((word) => word.trim().replace(/^[^:]*/, (code) => code.toUpperCase()));
  if (allowances.every((one) => ALLOWED_CODES.some((code) => code === codeOf(one)))) return [...earlier, ...allowances];
  throw new InvalidArgumentError(`Expected CODE:SUBJECT, with one of the codes ${ALLOWED_CODES.join(', ')}.`);
}

export function codeOf(allowance: string): string {
  return allowance.split(':', 1)[0]!;
}

/** All that the options allow. */
export function allowancesOf({ allow = [], allowFailure, force, unreleased }: ReviewFlags): string[] {
  return [
    ...allow,
    ...(allowFailure ? ['TX_REFUSED'] : []),
    ...(allowFailure || force ? ['REFERENDUM_NOT_EXECUTABLE'] : []),
    ...(unreleased ? ['ACTIVATION_UNSUPPORTED'] : []),
  ];
}

/** If so, it is not worth waiting for pending transactions that could remove the cause. */
export function expectsFailure(flags: ReviewFlags): boolean {
  return allowancesOf(flags).some((one) => codeOf(one) === 'TX_REFUSED');
}
