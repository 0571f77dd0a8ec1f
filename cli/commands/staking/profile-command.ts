import { toHex } from '#chain/encoding/hex.ts';
import { MAX_COMMISSION_RISE } from '#chain/state/delegation/profile.ts';
import { CodedError } from '#runtime/errors.ts';
import { validatorProfile } from '#sdk/client/transactions/messages.ts';
import { requireRule } from '../../client/require-rule.ts';
import { runsAtOnce } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { VALIDATOR } from './actor-types.ts';
import { formatCommission, parseCommission } from './commission.ts';
import { type ActorFlags, submitForActor, withActor } from './select-actor.ts';

interface Flags extends ActorFlags {
  name?: string;
  website?: string;
  commission?: number;
}

export function profileCommand(): Command {
  return withActor(VALIDATOR, new Command('profile'))
    .description("Set a validator's name, website and commission. Its first profile opens it to delegations")
    .argument('<key>', "key of the validator's output address: name, address, or path of a key file")
    .option('--name <text>', 'at most 64 bytes')
    .option('--website <url>', 'https://…, or "" for none')
    .option('--commission <percent>', "the validator's part of its delegators' rewards, such as 7.5%", parseCommission)
    .notes(`An option that is left out keeps its value. A cut of the commission applies at once. A rise is at most one
percentage point, and applies after commission_delay_blocks.`)
    .examples(
      'potoroo validator profile alice --name "Example Staking" --website https://example.org --commission 10% --wait',
      'potoroo validator profile alice --validator VALIDATOR --commission 8%',
    )
    .action(setProfile);
}

function setProfile(wanted: string, flags: Flags): Promise<void> {
  if ((flags.name ?? flags.website ?? flags.commission) === undefined)
    throw usageError('pass --name, --website or --commission. `potoroo validator status` shows the profile');
  return submitForActor(VALIDATOR, wanted, flags, async (validator, signer, client) => {
    await requireRule(client, 'delegation');
    const old = await client.actor('validator', validator);
    // The rate in force would cancel a pending rise.
    const kept = old?.pendingCommission ?? old?.commission;
    const { name = old?.name, website = old?.website, commission = kept } = flags;
    if (name === undefined || commission === undefined)
      throw usageError(`${toHex(validator)} has no profile yet. Pass --name and --commission, or another --validator`);
    if (old?.commission !== undefined && commission > old.commission && commission !== kept) {
      const highest = old.commission + MAX_COMMISSION_RISE;
      if (commission > highest && runsAtOnce(flags))
        throw new CodedError('COMMISSION_RISE', `the commission can rise to at most ${formatCommission(highest)} now`);
      const delay = (await client.params()).get('commission_delay_blocks');
      note(`the commission stays at ${formatCommission(old.commission)} for ${delay} blocks`);
    }
    return validatorProfile({ signer, validator, name, website, commission });
  });
}
