import { Option } from 'commander';
import { formatTokens } from '#api/text/amounts.ts';
import { min } from '#chain/encoding/bigint.ts';
import { CodedError } from '#runtime/errors.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { ADDRESS_FORMS, resolveOptionalAddress } from '../../client/address.ts';
import { AMOUNT_FORMS, parseAmountOrAll } from '../../client/amount.ts';
import { readPosition } from '../../client/position.ts';
import { requireHeight } from '../../client/require-height.ts';
import { requireRule } from '../../client/require-rule.ts';
import { resolveAmount } from '../../client/sending/whole-balance.ts';
import { runsAtOnce, type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { withDates } from '../../client/text/dates.ts';
import { readAddressFormat } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { quoted } from '../../terminal/columns.ts';
import { note } from '../../terminal/terminal.ts';
import { formatCommission } from '../staking/commission.ts';
import { describeRedelegation, describeUndelegation, describeWithdrawal } from './effects.ts';
import { listCommand } from './list-command.ts';
import { type LeavingFlags, reviewAmount } from './review.ts';
import { resolveValidator } from './validator-name.ts';

const AMOUNT_OR_ALL = `\`all\`, or an amount ${AMOUNT_FORMS}`;
const FORCE = 'send exactly this amount, even if that would fail on the latest state';
const TAKE_ALL = 'take all without asking, if the amount would leave less than minimum_delegation';

export function stakeCommand(): Command {
  return new Command('stake')
    .description('Delegate tokens to validators, move them, and withdraw them')
    .notes('`potoroo validator list` shows the validators. To run one, see `potoroo validator stake`.')
    .examples('potoroo stake delegate alice VALIDATOR 1000pokt --wait', 'potoroo stake list alice')
    .addCommand(delegateCommand())
    .addCommand(undelegateCommand())
    .addCommand(redelegateCommand())
    .addCommand(withdrawCommand())
    .addCommand(listCommand());
}

function positionCommand(name: string, description: string): Command {
  return withSubmit(new Command(name))
    .description(description)
    .argument('<key>', 'key that signs and pays: name, address, or path of a key file')
    .argument('<validator>', `address of the validator: ${ADDRESS_FORMS}; to leave it, also its name`);
}

function delegateCommand(): Command {
  return positionCommand('delegate', 'Delegate tokens to a validator. They share its rewards and its slashes')
    .argument('<amount>', AMOUNT_OR_ALL)
    .notes('`all` keeps the fees to undelegate and to withdraw.')
    .examples('potoroo stake delegate alice VALIDATOR 1000pokt --wait')
    .action(async (wanted: string, given: string, text: string, flags: SubmitFlags) => {
      const asked = parseAmountOrAll(text);
      const { address: validator, namedValidators } = await resolveValidator(given, flags);
      await submitMessage(wanted, flags, async ({ address: signer }, client) => {
        await reviewValidator(client, validator, flags);
        const build = (amount: bigint) => messages.delegateStake({ signer, validator, amount });
        const amount = await resolveAmount(client, asked, { address: signer, keptFees: 2n, build }, flags);
        return {
          message: build(amount),
          namedValidators,
          shown: { signer, validator, amount },
          describeEffect: async () => `${formatTokens(amount)} delegated`,
        };
      });
    });
}

function undelegateCommand(): Command {
  return positionCommand('undelegate', 'Start to unbond delegated tokens. `stake withdraw` pays them out later')
    .argument('<amount>', AMOUNT_OR_ALL)
    .addOption(new Option('--force', FORCE).default(false).implies({ allowFailure: true }))
    .addOption(new Option('--yes', TAKE_ALL).conflicts('force'))
    .notes(`They are released validator_unstaking_blocks after the end of the epoch.
You can have 7 unbonding amounts with a validator. The command warns at the sixth.
An eighth must take all that is left, and needs protocol version 6.
Rounding can make a delegation worth 1 uPOKT less than you paid. If you ask for what you paid, all of it is taken.`)
    .examples('potoroo stake undelegate alice VALIDATOR all --wait')
    .action(async (wanted: string, given: string, text: string, flags: LeavingFlags) => {
      const asked = parseAmountOrAll(text);
      const { address: validator } = await resolveValidator(given, flags);
      await submitMessage(wanted, flags, async ({ address: signer }, client) => {
        const amount = await reviewAmount(client, { delegator: signer, validator }, asked, flags);
        const shown = { signer, validator, amount };
        return {
          message: messages.undelegateStake(shown),
          shown,
          describeEffect: (height) => describeUndelegation(client, { delegator: signer, validator }, height),
        };
      });
    });
}

function redelegateCommand(): Command {
  return positionCommand('redelegate', 'Move delegated tokens to another validator')
    .argument('<destination>', 'address of the new validator')
    .argument('<amount>', AMOUNT_OR_ALL)
    .addOption(new Option('--force', FORCE).default(false).implies({ allowFailure: true }))
    .addOption(new Option('--yes', TAKE_ALL).conflicts('force'))
    .notes('What a slash could take (double_sign_burn_percentage) stays behind and unbonds. Withdraw it later.')
    .examples('potoroo stake redelegate alice OLD_VALIDATOR NEW_VALIDATOR all --wait')
    .action(async (wanted: string, from: string, to: string, text: string, flags: LeavingFlags) => {
      const asked = parseAmountOrAll(text);
      const { address: validator } = await resolveValidator(from, flags);
      const { address: destination, namedValidators } = await resolveValidator(to, flags);
      await submitMessage(wanted, flags, async ({ address: signer }, client) => {
        await reviewValidator(client, destination, flags);
        const amount = await reviewAmount(client, { delegator: signer, validator }, asked, flags);
        const shown = { signer, validator, destination, amount };
        return {
          message: messages.redelegateStake(shown),
          namedValidators,
          shown,
          describeEffect: (height) => describeRedelegation(client, { delegator: signer, validator }, height),
        };
      });
    });
}

function withdrawCommand(): Command {
  return positionCommand('withdraw', 'Pay out the tokens that have finished unbonding from a validator')
    .option('--delegator <address>', 'withdraw for this account, which receives the tokens (default: <key>)')
    .notes('With --wait, it first waits for the earliest release.')
    .examples('potoroo stake withdraw alice VALIDATOR --wait')
    .action(async (wanted: string, given: string, flags: SubmitFlags & { delegator?: string }) => {
      const { address: validator } = await resolveValidator(given, flags);
      const named = await resolveOptionalAddress(flags.delegator, flags);
      await submitMessage(wanted, flags, async ({ address: signer }, client) => {
        const position = { validator, delegator: named ?? signer };
        if (runsAtOnce(flags)) await requireReleased(client, position, flags);
        return {
          message: messages.withdrawStake({ signer, ...position }),
          shown: { signer, ...position },
          describeEffect: (height) => describeWithdrawal(client, position, height),
        };
      });
    });
}

/** Shows its terms. @throws ACTOR_UNKNOWN, DELEGATION_CLOSED */
async function reviewValidator(client: NodeClient, address: string, flags: SubmitFlags): Promise<void> {
  await requireRule(client, 'delegation');
  const validator = await client.actor('validator', address);
  if (validator?.commission === undefined) {
    const problem = `${address} is not a validator that accepts delegations. See \`potoroo validator list\``;
    if (runsAtOnce(flags)) throw new CodedError(validator === null ? 'ACTOR_UNKNOWN' : 'DELEGATION_CLOSED', problem);
    return note(`warning: ${problem}`);
  }
  const { name = '', commission, pendingCommission: next, pendingCommissionHeight } = validator;
  const rise = next === undefined ? '' : `, and ${formatCommission(next)} from height ${pendingCommissionHeight}`;
  const who = `${(await readAddressFormat(client))(address)} (${quoted(name)})`;
  note(`${who} takes a commission of ${formatCommission(commission)}${await withDates(client, rise)}`);
}

/** @throws DELEGATION_UNKNOWN, NOTHING_TO_WITHDRAW */
async function requireReleased(
  client: NodeClient,
  { delegator, validator }: { delegator: string; validator: string },
  flags: SubmitFlags,
): Promise<void> {
  await requireRule(client, 'delegation');
  const position = await readPosition(client, { delegator, validator });
  if (!position)
    throw new CodedError(
      'DELEGATION_UNKNOWN',
      `${delegator} has nothing with ${validator}. See \`potoroo stake list\``,
    );
  if (position.validatorStatus === 'retired') return;
  const code = 'NOTHING_TO_WITHDRAW';
  if (position.entries.length === 0)
    throw new CodedError(code, 'no tokens are unbonding. Run `potoroo stake undelegate` first');
  const release = position.entries.map(({ releaseHeight }) => releaseHeight).reduce(min);
  await requireHeight(client, release + 1n, flags, { code, problem: 'nothing can be withdrawn' });
}
