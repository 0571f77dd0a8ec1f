import { EPOCH_ABSENT_AFTER_BLOCKS } from '../../actors/pocket/chain/consensus/epoch-schedule.ts';
import { VOTE_WEIGHT } from '../../actors/pocket/chain/consensus/voting-rules.ts';
import { addressOf } from '../../actors/pocket/chain/encoding/address.ts';
import { max } from '../../actors/pocket/chain/encoding/bigint.ts';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { ACTOR_VALIDATOR } from '../../actors/pocket/chain/state/actor.ts';
import { messagesRunBy } from '../../actors/pocket/chain/transactions/message-codecs.ts';
import { isStakingMessage } from '../../actors/pocket/chain/transactions/message-kinds.ts';
import type { Message } from '../../actors/pocket/chain/transactions/messages.ts';
import type { Actor } from '../../sdk/client/queries/types.ts';
import { RecentChain } from '../../sdk/client/transactions/recent-chain.ts';
import type { NodeClient } from '../../sdk/node/node-client.ts';
import { note } from '../terminal/terminal.ts';
import { readPosition } from './position.ts';
import { stakeHoldingOf } from './takeover.ts';
import { readAddressFormat } from './text/display.ts';

/**
 * Warns of stake for a validator that is absent or would hold a third, and of leaving while others are absent. Nodes
 * of 0.7.0 refuse neither, and no node knows whether a new validator will run.
 */
export async function warnOfPowerChanges(client: NodeClient, message: Message): Promise<void> {
  const messages = messagesRunBy(message).filter(isAboutPower);
  if (messages.length === 0) return;
  const validators = await client.actors('validator');
  const active = validators.filter((one) => stakeHoldingOf(one).isActive);
  const before = new Map(active.map((one) => [one.address, stakeHoldingOf(one).stake]));
  const after = new Map(before);
  for (const one of messages) await applyChange(client, one, validators, after);
  const gaining = [...after].filter(([address, stake]) => stake > (before.get(address) ?? 0n));
  const format = await readAddressFormat(client);
  for (const { address, missedBlocks } of active) {
    if (missedBlocks < EPOCH_ABSENT_AFTER_BLOCKS || !after.has(address)) continue;
    if (after.size < before.size || after.get(address)! > before.get(address)!)
      note(
        `warning: validator ${format(address)} has missed the last ${missedBlocks} blocks, and would get a larger share of the stake`,
      );
  }
  if ((await RecentChain.of(client).params()).get(VOTE_WEIGHT) !== 'stake') return;
  const total = [...after.values()].reduce((sum, stake) => sum + stake, 0n);
  for (const [address, stake] of gaining) {
    if (3n * stake >= total)
      note(
        `warning: validator ${format(address)} would have ${(100n * stake) / total}% of the votes. The chain halts whenever it is down`,
      );
  }
}

function isAboutPower(message: Message): boolean {
  if (isStakingMessage(message)) return message.actorType === ACTOR_VALIDATOR;
  return message.type === 'utility.MessageStakeDelegate' || message.type === 'utility.MessageStakeRedelegate';
}

/** @param stakes of the active validators, by address */
async function applyChange(
  client: NodeClient,
  message: Message,
  validators: readonly Actor[],
  stakes: Map<string, bigint>,
): Promise<void> {
  const add = (validator: Uint8Array, amount: bigint): void => {
    const stake = stakes.get(toHex(validator));
    if (stake !== undefined) stakes.set(toHex(validator), max(0n, stake + amount));
  };
  if (message.type === 'utility.MessageStakeDelegate') add(message.validator, message.amount);
  else if (message.type === 'utility.MessageStakeRedelegate') {
    const position = { delegator: toHex(message.signer), validator: toHex(message.validator) };
    const amount = message.amount === 'all' ? ((await readPosition(client, position))?.value ?? 0n) : message.amount;
    add(message.validator, -amount);
    add(message.destination, amount);
  } else if (message.type === 'utility.MessageStake') stakes.set(toHex(addressOf(message.publicKey)), message.amount);
  else if (isStakingMessage(message)) {
    const actor = validators.find(({ address }) => address === toHex(message.address));
    if (actor === undefined) return;
    if (message.type === 'utility.MessageEditStake') add(message.address, message.amount - actor.stakedAmount);
    else if (message.type === 'utility.MessageUnpause') stakes.set(actor.address, stakeHoldingOf(actor).stake);
    else stakes.delete(actor.address);
  }
}
