/** Reads what `findHazards` needs, and no more: a payment to a Bech32 address takes one request. */

import type { RequestOptions } from '#api/client/connection.ts';
import { DEFAULT_TIMING } from '#api/client/lifetime.ts';
import { getGovernance } from '#api/routes/governance/governance.ts';
import { getIbcSummary } from '#api/routes/ibc.ts';
import { hasGroupPrefix } from '#api/text/recipient.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_TYPE_NAMES } from '#chain/state/actor.ts';
import { MAX_POSITIONS } from '#chain/state/delegation/delegator.ts';
import { powerChangesOf, signerOf } from '#chain/transactions/message-codecs.ts';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { QueryClient } from '../queries/query-client.ts';
import type { Actor, ActorType, Delegation, Referendum } from '../queries/types.ts';
import { readPositions } from '../transactions/leaving.ts';
import { RecentChain } from '../transactions/recent-chain.ts';
import { addressUsesOf, typedInHex } from './addresses.ts';
import { messagesDecidedBy } from './decided-messages.ts';
import { addsVotes } from './powers.ts';
import { balanceAfterOf } from './stakes.ts';
import type { ReviewedChain, ReviewedGovernance, ReviewState, SignerKnowledge } from './types.ts';
import { isDelegatorVote } from './votes.ts';

/** Beyond this many addresses, groups are listed instead of looked up, and an empty account counts as new. */
const MAX_LOOKUPS = 20;
/** The most that the route lists. */
const MAX_IBC_ITEMS = 1_000;

/** Adds the chain's state to what the caller knows. A failed read is an error, so that no hazard goes unnoticed. */
export async function readReviewState(
  node: QueryClient,
  messages: readonly Message[],
  known: Omit<ReviewState, 'chain'>,
  options: RequestOptions = {},
): Promise<ReviewState> {
  const decided = messages.flatMap(messagesDecidedBy);
  const addresses = [...new Set(decided.flatMap(addressUsesOf).map(({ address }) => address))];
  const params = await RecentChain.of(node).params(options);
  const [{ token }, accounts, edited, delegations, referenda, governance] = await Promise.all([
    node.notation(options),
    readAccounts(node, addresses, known, decided.some(addsVotes), options),
    readEdited(node, decided, options),
    readDelegations(node, decided, balanceAfterOf(known), params, options),
    decided.some(({ type }) => type === 'utility.MessageReferendumExecute') ? readReferenda(node, options) : [],
    decided.some(isGovernanceMessage) ? readGovernance(node, decided, options) : undefined,
  ]);
  const chain = { token, params, ...accounts, actors: [...accounts.actors, ...edited], delegations, referenda };
  return { ...known, chain: { ...chain, ...(governance && { governance }) } };
}

/** What `findAddressHazards` needs. */
export async function readAccounts(
  node: QueryClient,
  addresses: readonly string[],
  known: SignerKnowledge,
  needsAllValidators = false,
  options: RequestOptions = {},
): Promise<Pick<ReviewedChain, 'usedAddresses' | 'groups' | 'actors'>> {
  const [typed, own] = [typedInHex(known), new Set(known.ownAddresses)];
  const [usedAddresses, groups, validators] = await Promise.all([
    readUsed(
      node,
      addresses.filter((one) => typed.has(one) && !own.has(one)),
      options,
    ),
    readGroups(node, addresses.filter(hasGroupPrefix), options),
    needsAllValidators || addresses.length > 1
      ? node.actors('validator', options)
      : Promise.all(addresses.map((address) => node.actor('validator', address, options))),
  ]);
  return { usedAddresses, groups, actors: validators.filter((actor) => actor !== null) };
}

async function readUsed(node: QueryClient, addresses: string[], options: RequestOptions): Promise<Set<string>> {
  const balances = await node.balancesOf(addresses, options);
  const used = new Set(addresses.filter((_, at) => balances[at]! > 0n));
  for (const address of addresses.filter((one) => !used.has(one)).slice(0, MAX_LOOKUPS)) {
    const { done } = await node.history(address, { ...options, allowPruned: true }).next();
    if (!done) used.add(address);
  }
  return used;
}

async function readGroups(node: QueryClient, addresses: string[], options: RequestOptions): Promise<Set<string>> {
  const groups = await (addresses.length > MAX_LOOKUPS
    ? node.groups(options)
    : Promise.all(addresses.map((address) => node.group(address, options))));
  return new Set(groups.flatMap((group) => group?.address ?? []));
}

/** The actors other than validators whose stakes are edited. */
async function readEdited(node: QueryClient, messages: readonly Message[], options: RequestOptions): Promise<Actor[]> {
  const edited = messages.flatMap((one) => {
    if (one.type !== 'utility.MessageEditStake' || addsVotes(one)) return [];
    return node.actor(ACTOR_TYPE_NAMES[one.actorType] as ActorType, one.address, options);
  });
  return (await Promise.all(edited)).filter((actor) => actor !== null);
}

/** They matter only for a vote, if all of one moves, or if the balance may not cover two fees for each. */
async function readDelegations(
  node: QueryClient,
  messages: readonly Message[],
  balance: bigint | undefined,
  params: ReadonlyMap<string, string>,
  options: RequestOptions,
): Promise<Delegation[]> {
  const mostFees = 2n * BigInt(MAX_POSITIONS) * BigInt(params.get('message_stake_delegation_fee') ?? 0);
  const holders = [
    ...(balance !== undefined && balance < mostFees ? messages.slice(0, 1) : []),
    ...(messages.some(addsVotes) ? messages.filter(movesAll) : []),
    ...messages.filter(isDelegatorVote),
  ].flatMap((message) => signerOf(message) ?? []);
  const addresses = new Set(holders.map((holder) => toHex(holder)));
  return (await Promise.all([...addresses].map((address) => readPositions(node, address, options)))).flat();
}

function movesAll(message: Message): boolean {
  return powerChangesOf(message).some((change) => change.kind === 'delegation' && change.amount === 'all');
}

/** The referenda that can still be executed, or have been. */
export async function readReferenda(node: QueryClient, options: RequestOptions = {}): Promise<Referendum[]> {
  const lists = await Promise.all([
    node.referenda({ ...options, status: 'open' }),
    node.referenda({ ...options, status: 'executed', allowPruned: true }),
  ]);
  return lists.flat();
}

async function readGovernance(
  node: QueryClient,
  messages: readonly Message[],
  options: RequestOptions,
): Promise<ReviewedGovernance> {
  const { height, supported_version, block_interval_ms } = await node.call(getGovernance, {}, options);
  const setsUnstaking = messages.some(
    (one) => one.type === 'utility.MessageChangeParameter' && one.name === 'validator_unstaking_blocks',
  );
  const ibc = setsUnstaking ? await node.call(getIbcSummary, { limit: MAX_IBC_ITEMS }, options) : null;
  return {
    height: BigInt(height),
    blockIntervalMs: block_interval_ms ?? DEFAULT_TIMING.blockIntervalMs,
    supportedVersion: supported_version,
    // A list that is cut off may hide one.
    hasOpenChannel: ibc !== null && (ibc.truncated || ibc.channels.some(({ state }) => state === 'OPEN')),
  };
}
