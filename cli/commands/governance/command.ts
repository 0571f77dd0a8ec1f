import { Argument } from 'commander';
import { getGovernance, listSessions } from '#api/routes/governance/governance.ts';
import { parseTokens } from '#api/text/amounts.ts';
import { sessionStartFrom } from '#chain/activation/conditions.ts';
import { EARLY_BLOCKS } from '#chain/consensus/early-blocks.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { FEATURES } from '#chain/governance/versions.ts';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { missingOwnerError } from '#chain/transactions/new-owner.ts';
import { newOwnerGroupOf } from '#chain/transactions/rows/governance.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { AMOUNT_FORMS } from '../../client/amount.ts';
import { resolveRecipient } from '../../client/recipient.ts';
import { requireRule } from '../../client/require-rule.ts';
import { describeTakeover, readTakeoverCost } from '../../client/takeover.ts';
import { Command } from '../../command.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { resolveParamValue, withoutReferendum } from './param-value.ts';
import { removeRateLimitCommand, setRateLimitCommand } from './rate-limit-commands.ts';
import { type GovernanceFlags, signedCommand, submitGovernance } from './signed-command.ts';

/** With `next`, the transaction gets this many blocks to be committed before the session starts. Early blocks take no time. */
const MARGIN_BLOCKS = BigInt(5 + EARLY_BLOCKS);
const HEIGHT_HELP = 'a future session start; `next` for the nearest one; 0 cancels';
const UNRELEASED_HELP = 'schedule it within a day although this node lacks it. Nodes that still lack it then stop';

export function governanceCommand(): Command {
  return new Command('governance')
    .description('Change parameters, schedule upgrades and features, spend DAO funds, and limit IBC channels')
    .examples('potoroo governance change-parameter owner message_send_fee 0.02pokt --wait')
    .addCommand(changeParameterCommand())
    .addCommand(setOwnersCommand())
    .addCommand(upgradeCommand())
    .addCommand(featureCommand())
    .addCommand(daoSendCommand())
    .addCommand(daoBurnCommand())
    .addCommand(setRateLimitCommand())
    .addCommand(removeRateLimitCommand());
}

function changeParameterCommand(): Command {
  return signedCommand('change-parameter', 'Change a parameter, or its owner. `potoroo query params` lists them', [
    'owner message_send_fee 0.02pokt --wait',
    'owner validator_unstaking_blocks 28d --dry-run',
    'alice message_send_fee 0.005pokt --referendum "Halve the transfer fee" --wait',
    'owner message_send_fee_owner bob --wait',
  ])
    .argument('<name>', 'name of the parameter')
    .argument(
      '<value>',
      'such as 0.01pokt, 21d, 5% or 2GiB; a count; addresses or key names separated by commas; or `referendum` as an owner',
    )
    .notes('A period is converted to blocks at the fastest pace of the chain. See docs/reference/parameters.md.')
    .action((wanted: string, name: string, text: string, flags: GovernanceFlags) =>
      submitGovernance(wanted, flags, async (signer, client) => {
        const value = await resolveParamValue(client, name, text.trim(), flags);
        return {
          message: await withExistingOwner(client, messages.changeParameter({ name, value, signer })),
          shown: { name, value },
        };
      }),
    );
}

function setOwnersCommand(): Command {
  return signedCommand('set-owners', 'Give every parameter, upgrades and the treasury to one owner', [
    'owner GROUP --wait',
  ])
    .argument('<owner>', `\`referendum\`, or the address of a group or key: ${ADDRESS_FORMS}`)
    .notes('acl_owner signs, and is replaced too. It needs protocol version 5.')
    .action(async (wanted: string, given: string, flags: GovernanceFlags) => {
      const owner = await resolveAddress(withoutReferendum(given), flags);
      return submitGovernance(wanted, flags, async (signer, client) => ({
        message: await withExistingOwner(client, messages.setOwners({ owner, signer })),
        shown: { owner },
      }));
    });
}

/** Before protocol version 5, the ledger accepts a missing group as an owner. @throws PARAM_VALUE_INVALID */
async function withExistingOwner(client: NodeClient, message: Message): Promise<Message> {
  const group = isGovernanceMessage(message) ? newOwnerGroupOf(message) : null;
  if (group === null) return message;
  if (toHex(group) === messages.REFERENDUM_ADDRESS) {
    await requireRule(client, 'referenda');
    for (const line of describeTakeover(await readTakeoverCost(client))) note(line);
  } else if ((await client.group(group)) === null) throw missingOwnerError(toHex(group));
  return message;
}

function upgradeCommand(): Command {
  return signedCommand('upgrade', 'Schedule a protocol version. Nodes that lack it stop before its height', [
    'owner 4 1200000 --wait',
    'owner 4 0 --wait',
  ])
    .argument('<version>', 'protocol version')
    .argument('<height>', HEIGHT_HELP)
    .option('--unreleased', UNRELEASED_HELP)
    .action((wanted: string, text: string, at: string, flags: GovernanceFlags) => {
      if (!/^\d{1,5}$/.test(text)) throw usageError(`the version must be a whole number, not "${text}"`);
      const [version, given] = [Number(text), parseActivationHeight(at)];
      return submitGovernance(wanted, flags, async (signer, client) => {
        const height = given ?? (await readNextActivation(client));
        return {
          message: messages.upgrade({ version, height, signer }),
          shown: { version, activation_height: height },
        };
      });
    });
}

function featureCommand(): Command {
  return signedCommand('feature', 'Turn a feature on or off at a height. Nodes that lack it stop before it is on', [
    'owner burn_fees on next --wait',
    'owner burn_fees off 1200000 --wait',
  ])
    .argument('<name>', `name of the feature; this release has ${Object.keys(FEATURES).join(', ')}`)
    .addArgument(new Argument('<state>', 'the state from that height').choices(['on', 'off']))
    .argument('<height>', HEIGHT_HELP)
    .option('--unreleased', UNRELEASED_HELP)
    .action((wanted: string, name: string, state: string, at: string, flags: GovernanceFlags) => {
      const [enabled, given] = [state === 'on', parseActivationHeight(at)];
      return submitGovernance(wanted, flags, async (signer, client) => {
        const height = given ?? (await readNextActivation(client));
        return {
          message: messages.feature({ name, enabled, height, signer }),
          shown: { name, enabled, activation_height: height },
        };
      });
    });
}

/** Null for `next`. @throws USAGE */
function parseActivationHeight(text: string): bigint | null {
  if (text === 'next') return null;
  if (/^\d{1,15}$/.test(text)) return BigInt(text);
  throw usageError(`the height must be a whole number or "next", not "${text}"`);
}

/** The nearest session start that the transaction can precede. @throws USAGE */
async function readNextActivation(client: NodeClient): Promise<bigint> {
  const { height: tip, sessions } = await client.call(listSessions);
  const governance = await client.call(getGovernance, { height: tip });
  const blocks = governance.parameters.find(({ name }) => name === 'blocks_per_session');
  const last = sessions.at(-1);
  if (blocks === undefined || last === undefined) throw usageError('this network has no sessions. Name a height');
  const end = BigInt(last.session_height + last.num_session_blocks);
  const height = sessionStartFrom(BigInt(tip) + MARGIN_BLOCKS, end, BigInt(blocks.value));
  note(`the activation height is ${height}`);
  return height;
}

function daoSendCommand(): Command {
  return signedCommand('dao-send', 'Transfer funds from the treasury (the DAO pool)', ['owner bob 1000pokt --wait'])
    .argument('<to>', `recipient address: ${ADDRESS_FORMS}`)
    .argument('<amount>', `amount, ${AMOUNT_FORMS}`)
    .action(async (wanted: string, to: string, amount: string, flags: GovernanceFlags) =>
      spend(wanted, flags, {
        action: 'send',
        to: fromHex(await resolveRecipient(to, flags)),
        amount: parseTokens(amount),
      }),
    );
}

function daoBurnCommand(): Command {
  return signedCommand('dao-burn', 'Burn funds of the treasury (the DAO pool)', ['owner 1000pokt --wait'])
    .argument('<amount>', `amount, ${AMOUNT_FORMS}`)
    .action((wanted: string, amount: string, flags: GovernanceFlags) =>
      spend(wanted, flags, { action: 'burn', to: new Uint8Array(), amount: parseTokens(amount) }),
    );
}

function spend(
  wanted: string,
  flags: GovernanceFlags,
  spending: { action: 'send' | 'burn'; to: Uint8Array; amount: bigint },
): Promise<void> {
  const build = spending.action === 'send' ? messages.daoSend : messages.daoBurn;
  return submitGovernance(wanted, flags, (signer) => ({
    message: build({ ...spending, signer }),
    shown: { ...spending, to: toHex(spending.to) },
  }));
}
