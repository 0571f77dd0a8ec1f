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
  allow?: readonly AllowedCode[];
  /** Each of these three names a hazard too. */
  allowFailure?: boolean;
  force?: boolean;
  unreleased?: boolean;
  /** The hex addresses in the arguments and options, as they were typed. */
  typedAddresses?: readonly string[];
  /** With these three, the command asks nothing. `yes` is absent in a command that has no confirmation. */
  yes?: boolean;
  json: boolean;
  dryRun?: boolean;
}

const HEX_ADDRESSES = /\b(?:0x)?[0-9a-f]{40}\b/gi;

/**
 * Adds `--allow` to a command that reviews what it signs or writes. The typed addresses are collected here, so that no
 * argument can be left out of the review.
 */
export function withReview(command: Command): Command {
  const description = 'go on despite the hazard with this code, such as ADDRESS_UNKNOWN; repeatable';
  return command
    .addOption(new Option('--allow <hazard>', description).argParser(parseAllowed))
    .hook('preAction', (_, run) => {
      const words = [...run.args, ...Object.values(run.opts())].flat().filter((word) => typeof word === 'string');
      command.setOptionValue('typedAddresses', words.join(' ').match(HEX_ADDRESSES) ?? []);
    });
}

function parseAllowed(text: string, earlier: readonly AllowedCode[] = []): AllowedCode[] {
  const codes = text.split(',').map((word) => ALLOWED_CODES.find((code) => code === word.trim().toUpperCase()));
  if (codes.every((code) => code !== undefined)) return [...earlier, ...codes];
  throw new InvalidArgumentError(`Expected one of ${ALLOWED_CODES.join(', ')}.`);
}

export function isAllowed(code: AllowedCode, { allow = [], allowFailure, force, unreleased }: ReviewFlags): boolean {
  const byOwnOption: Partial<Record<AllowedCode, boolean | undefined>> = {
    TX_REFUSED: allowFailure,
    REFERENDUM_NOT_EXECUTABLE: force || allowFailure,
    ACTIVATION_UNSUPPORTED: unreleased,
  };
  return allow.includes(code) || byOwnOption[code] === true;
}
