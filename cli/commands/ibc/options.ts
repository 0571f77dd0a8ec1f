import { type Command, InvalidArgumentError } from 'commander';
import { ADDRESS_PREFIX, ID_FORMATS } from '../../../actors/pocket/ibc-relayer/config.ts';

export interface ConfigFlags {
  config: string;
  json: boolean;
}

/** Adds the options of a command that works on the chains of ibc.json. */
export function withConfig(command: Command): Command {
  return command
    .option('--config <file>', "the relayer's configuration", 'ibc.json')
    .option('--json', 'print JSON', false);
}

/** Returns a parser that accepts only text of this format. */
export function matching(format: RegExp, expected: string): (text: string) => string {
  return (text) => {
    if (!format.test(text)) throw new InvalidArgumentError(`Expected ${expected}.`);
    return text;
  };
}

export const parseClientId = matching(ID_FORMATS.client, 'an ID like 07-tendermint-0');
export const parseChannelId = matching(ID_FORMATS.channel, 'an ID like channel-0');
export const parsePrefix = matching(ADDRESS_PREFIX, 'lower-case letters and digits, such as cosmos');
