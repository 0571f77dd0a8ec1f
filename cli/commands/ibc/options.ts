import { dirname } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { ADDRESS_PREFIX, ID_FORMATS } from '#actors/pocket/ibc-relayer/config.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import type { Command } from '../../command.ts';
import { useHome } from '../../terminal/home-owner.ts';
import { parseDuration } from '../peer/duration.ts';

export interface ConfigFlags {
  config: string;
  json: boolean;
}

/** Adds the options of a command that works on the chains of ibc.json. */
export function withConfig(command: Command): Command {
  return command
    .option('--config <file>', "the relayer's configuration", 'ibc.json')
    .jsonOption()
    .hook('preAction', () => useHome(dirname(command.opts<{ config: string }>().config)));
}

/** In nanoseconds. */
export interface PeriodFlags {
  trustingPeriod?: bigint;
  unbondingPeriod?: bigint;
  maxClockDrift?: bigint;
}

/** Adds the options of a command that creates clients. */
export function withPeriods(command: Command, unbondingHelp: string): Command {
  const parse = (text: string): bigint => BigInt(parseDuration(text)) * NS_PER_MS;
  return command
    .option(
      '--trusting-period <duration>',
      'how long a client stays usable without an update, such as 10m or 7d (default: half of the unstaking time, which must give a day or more)',
      parse,
    )
    .option('--unbonding-period <duration>', unbondingHelp, parse)
    .option(
      '--max-clock-drift <duration>',
      "how far a header may be ahead of the receiving chain's latest block; raise it for a Cosmos chain with rare blocks (default: 60s)",
      parse,
    );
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
