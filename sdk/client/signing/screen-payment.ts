/**
 * Clears most payments without a request of their own, so that a bulk sender keeps its speed. It applies the review's
 * rules to what the client has read in the last seconds. That can be out of date, so it never refuses.
 */

import type { RequestOptions } from '#api/client/connection.ts';
import { hasGroupPrefix } from '#api/text/recipient.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { messagesRunBy, signerOf, spentBy } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { Actor, Delegation } from '../queries/types.ts';
import { addressUsesOf } from '../review/addresses.ts';
import { findHazards } from '../review/find-hazards.ts';
import type { Hazard } from '../review/types.ts';
import { readPositions } from '../transactions/leaving.ts';
import { prepareTransaction } from '../transactions/prepare.ts';
import { RecentChain, requestOptionsOf } from '../transactions/recent-chain.ts';
import { knowledgeOf } from './knowledge.ts';
import { type HazardOptions, openHazards } from './refuse.ts';
import { UsedAddresses } from './used-addresses.ts';

interface Payer {
  readonly delegations: readonly Delegation[];
  /** Only a delegator's matters: the uPOKT that were read, less the most that its payments since then can cost. */
  balance?: bigint;
}

/** True for transfers on this chain, alone or in a batch. They need no dry run: a node rejects one that would fail. */
export function isPayment(message: Message): boolean {
  const parts = message.type === 'utility.MessageBatch' ? message.messages : [message];
  return parts.every(({ type }) => type === 'utility.MessageSend' || type === 'utility.MessageVoucherSend');
}

/** False if the payment needs the whole review. */
export async function isClearedPayment(
  node: QueryClient,
  message: Message,
  options: RequestOptions & HazardOptions,
): Promise<boolean> {
  const recipients = messagesRunBy(message).flatMap((one) => addressUsesOf(one).map(({ address }) => address));
  const recent = RecentChain.of(node);
  const request = requestOptionsOf(options);
  const signer = toHex(signerOf(message)!);
  const [{ token }, params, validators, groups, payer] = await Promise.all([
    node.notation(request),
    recent.params(request),
    recent.read('validators', request, (urgent) => readValidators(node, urgent)),
    Promise.all(
      recipients
        .filter(hasGroupPrefix)
        .map((address) => recent.read(`group ${address}`, request, (urgent) => node.group(address, urgent))),
    ),
    recent.read(`payer ${signer}`, request, (urgent) => readPayer(node, signer, urgent)),
  ]);
  const chain = {
    token,
    params,
    groups: new Set(groups.flatMap((group) => group?.address ?? [])),
    actors: recipients.flatMap((address) => validators.get(address) ?? []),
    delegations: payer.delegations,
    referenda: [],
  };
  const known = { ...knowledgeOf(message, options), ...(await charge(node, payer, message, request)) };
  const findOpen = (usedAddresses: ReadonlySet<string>): Hazard[] =>
    openHazards(findHazards([message], { ...known, chain: { ...chain, usedAddresses } }), options);
  return (
    findOpen(new Set()).length === 0 || findOpen(await UsedAddresses.of(node).among(recipients, options)).length === 0
  );
}

async function readValidators(node: QueryClient, options: RequestOptions): Promise<Map<string, Actor>> {
  return new Map((await node.actors('validator', options)).map((actor) => [actor.address, actor]));
}

async function readPayer(node: QueryClient, address: string, options: RequestOptions): Promise<Payer> {
  const delegations = await readPositions(node, address, options);
  return delegations.length === 0 ? { delegations } : { delegations, balance: await node.balance(address, options) };
}

/** Takes a payment from a delegator's balance, which then need not be read for the next one. */
async function charge(
  node: QueryClient,
  payer: Payer,
  message: Message,
  options: RequestOptions,
): Promise<{ balanceAfter?: bigint }> {
  if (payer.balance === undefined) return {};
  const { maxFee = 0n } = await prepareTransaction(node, message, options, RecentChain.of(node));
  payer.balance -= spentBy(message) + maxFee;
  return { balanceAfter: payer.balance };
}
