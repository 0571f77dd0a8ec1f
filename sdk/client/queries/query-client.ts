import { interruptible } from '#api/client/abort.ts';
import { Connection, type RequestOptions } from '#api/client/connection.ts';
import { checkArgument } from '#api/client/errors.ts';
import type { Notation } from '#chain/transactions/signed-text.ts';
import { hasCode, orNull } from '#runtime/errors.ts';
import type { Hex } from '../arguments.ts';
import { newerThan, parseCursor } from './history-cursor.ts';
import {
  atHeight,
  type BalanceChangesOptions,
  type ClaimsOptions,
  type DelegationsOptions,
  type GroupsOptions,
  type HistoryOptions,
  type QueryOptions,
  type ReferendaOptions,
  refuseHeight,
  type SubscribeOptions,
  toJsonHeight,
} from './options.ts';
import type {
  Actor,
  ActorType,
  BalanceChange,
  BalanceEntry,
  Block,
  ChainEvent,
  Claim,
  CommittedTransaction,
  Delegation,
  Epoch,
  Governance,
  Group,
  Health,
  Proposal,
  Referendum,
  Retention,
  Service,
  Session,
  Supply,
  TokenBalance,
} from './types.ts';

/** A caller often wants only the latest items of a history. */
const HISTORY_PAGE_ITEMS = 100;

/** A bundler makes this a separate file, which a page that only reads the height never loads. */
const loadApi = () => import('./api.ts');

/** Typed queries and subscriptions. They trust the node. */
export class QueryClient extends Connection {
  protected override missingCodes = ['BLOCK_NOT_FOUND'];
  #notation: Notation | undefined;

  /** Whether the node is ready, and why not. */
  async health(options?: RequestOptions): Promise<Health> {
    const { getHealth, toHealth, DEFAULT_TOKEN } = await loadApi();
    const health = await this.call(getHealth, undefined, options);
    this.#notation ??= { addressPrefix: health.address_prefix, token: health.token ?? DEFAULT_TOKEN };
    return toHealth(health);
  }

  /** The prefix of the network's Bech32 addresses. */
  async addressPrefix(options?: RequestOptions): Promise<string> {
    return (await this.notation(options)).addressPrefix;
  }

  /** The network's address prefix and the name of its token, which the text of a transaction needs. */
  async notation(options?: RequestOptions): Promise<Notation> {
    if (this.#notation === undefined) await this.health(options);
    return this.#notation!;
  }

  /** An address of this network as 40 lower-case hex digits. Only Bech32 may need a request. @throws ADDRESS_INVALID */
  async resolveAddress(address: Hex, options?: RequestOptions): Promise<string> {
    const { addressToHex, looksLikeBech32 } = await loadApi();
    const isBech32 = typeof address === 'string' && looksLikeBech32(address);
    return addressToHex(address, isBech32 ? await this.addressPrefix(options) : undefined);
  }

  /** The heights that the node has. */
  async retention(options?: RequestOptions): Promise<Retention> {
    const { getRetention, toRetention } = await loadApi();
    return toRetention(await this.call(getRetention, undefined, options));
  }

  /** A block, with its transactions as bytes. @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
  async block(options?: QueryOptions): Promise<Block> {
    const { getBlock, toBlock } = await loadApi();
    return toBlock(await this.call(getBlock, atHeight(options), options));
  }

  /** The transactions of a block, in order. */
  async blockTransactions(options?: QueryOptions): Promise<CommittedTransaction[]> {
    const { readAllPages, listBlockTxs, toTransaction } = await loadApi();
    const request = { ...atHeight(options), sort: 'asc' } as const;
    return readAllPages(this, listBlockTxs, request, (page) => page.transactions.map(toTransaction), options);
  }

  /** Null if none of the URLs has a committed transaction with this hash. They may all be pruned or behind. */
  async transaction(hash: Hex, options?: RequestOptions): Promise<CommittedTransaction | null> {
    const { getTx, hashToHex, toTransaction } = await loadApi();
    refuseHeight(options);
    const isMissing = (result: unknown): boolean => hasCode(result, 'TX_NOT_FOUND');
    return orNull(
      this.call(getTx, { hash: hashToHex(hash) }, { ...options, isMissing }).then(toTransaction),
      'TX_NOT_FOUND',
    );
  }

  /** The balance of an account or a pool in uPOKT. It is 0 for an address that never received funds. */
  async balance(address: Hex, options?: QueryOptions): Promise<bigint> {
    const { getAccount, toBigInt } = await loadApi();
    const { coins } = await this.call(getAccount, await this.#addressAt(address, options), options);
    return toBigInt(coins[0]?.amount ?? 0);
  }

  /** The balances of any number of addresses in uPOKT, in their order and at one height. */
  async balancesOf(addresses: readonly Hex[], options?: QueryOptions): Promise<bigint[]> {
    checkArgument(Array.isArray(addresses), 'addresses', 'an array');
    const { getAccountBalances, MAX_BALANCE_ADDRESSES, toBigInt } = await loadApi();
    const rest: string[] = [];
    for (const address of addresses) rest.push(await this.resolveAddress(address, options));
    const amounts: bigint[] = [];
    for (let { height } = atHeight(options); rest.length > 0;) {
      const page = await this.call(
        getAccountBalances,
        { addresses: rest.splice(0, MAX_BALANCE_ADDRESSES), height },
        options,
      );
      // Genesis has no height to ask for, so the first block can come between two requests.
      if (amounts.length > 0 && height === undefined && page.height > 0)
        return this.balancesOf(addresses, { ...options, height: page.height });
      height = page.height || undefined;
      amounts.push(...page.balances.map(({ amount }) => toBigInt(amount)));
    }
    return amounts;
  }

  /** The balance in uPOKT, followed by those of the account's IBC vouchers. Anyone can send it any number of kinds. */
  async *tokenBalances(address: Hex, options?: QueryOptions): AsyncGenerator<TokenBalance, void> {
    const { followCursor, listTokenBalances, toTokenBalance } = await loadApi();
    const request = await this.#addressAt(address, options);
    // All pages are read at one height, so that a new block cannot shift them.
    request.height ??= Number(await this.height(options));
    yield* followCursor(this, listTokenBalances, request, (page) => page.balances.map(toTokenBalance), options);
  }

  /**
   * Every transaction that an address signed or received, newest first. It has no length limit, and fetches a page when
   * the loop needs it. A node that was pruned or started from a snapshot gives `HEIGHT_PRUNED` after the last item,
   * unless you pass `allowPruned`.
   */
  async *history(address: Hex, options: HistoryOptions = {}): AsyncGenerator<CommittedTransaction, void> {
    const { followCursor, listAccountTxs, toTransaction } = await loadApi();
    const request = await this.#historyRequest(address, options);
    const all = followCursor(this, listAccountTxs, request, (page) => page.txs.map(toTransaction), toPaging(options));
    yield* newerThan(all, options.after);
  }

  /** Every balance that an address has had, newest first. It pages and ends like `history`. */
  async *balanceHistory(address: Hex, options: HistoryOptions = {}): AsyncGenerator<BalanceChange, void> {
    const { followCursor, listBalances, toBalanceChange } = await loadApi();
    const request = await this.#historyRequest(address, options);
    const all = followCursor(
      this,
      listBalances,
      request,
      (page) => page.balances.map(toBalanceChange),
      toPaging(options),
    );
    yield* newerThan(all, options.after);
  }

  /** Every change of a uPOKT balance with its reason, oldest first. @throws HEIGHT_PRUNED, BLOCK_NOT_FOUND */
  async *balanceChanges(options: BalanceChangesOptions = {}): AsyncGenerator<BalanceEntry, void> {
    checkArgument(Object(options).length === undefined, 'options', 'an object, such as { address }');
    const [address] = await this.#filters([options.address], options);
    yield* (await loadApi()).readBalanceChanges(this, address, options);
  }

  /** The supply, in accounts and in each pool. */
  async supply(options?: QueryOptions): Promise<Supply> {
    const { getSupply, toSupply } = await loadApi();
    return toSupply(await this.call(getSupply, atHeight(options), options));
  }

  /** The chain parameters, by name. */
  async params(options?: QueryOptions): Promise<Map<string, string>> {
    return (await loadApi()).readParams(this, options);
  }

  /** The protocol version, the features, and the owners of the parameters. */
  async governance(options?: QueryOptions): Promise<Governance> {
    const { getGovernance, toGovernance } = await loadApi();
    return toGovernance(await this.call(getGovernance, atHeight(options), options));
  }

  /** A validator, servicer, application, fisherman or gateway. Null if the address is not staked as that type. */
  async actor(type: ActorType, address: Hex, options?: QueryOptions): Promise<Actor | null> {
    const { ACTOR_ROUTES, toActor } = await loadApi();
    const request = await this.#addressAt(address, options);
    return orNull(this.call(routesOf(ACTOR_ROUTES, type).get, request, options).then(toActor), 'ACTOR_NOT_FOUND');
  }

  /** All actors of a type, including paused and unstaking ones, by address. */
  async actors(type: ActorType, options?: QueryOptions): Promise<Actor[]> {
    const { readAllPages, ACTOR_ROUTES, actorsOn, toActor } = await loadApi();
    const request = { ...atHeight(options), sort: 'asc' } as const;
    const { list } = routesOf(ACTOR_ROUTES, type);
    return readAllPages(this, list, request, (page) => actorsOn(type, page).map(toActor), options);
  }

  /**
   * The epoch of the block after `options.height`, or of the next block. Null before protocol version 5. It has the
   * weights of the leaders.
   */
  async epoch(options?: QueryOptions): Promise<Epoch | null> {
    const { getEpoch, toEpoch } = await loadApi();
    return orNull(this.call(getEpoch, atHeight(options), options).then(toEpoch), 'EPOCH_NOT_FOUND');
  }

  /** The delegations of an account, or those to a validator, which can be very many. Each has its value. */
  async *delegations(options: DelegationsOptions): AsyncGenerator<Delegation, void> {
    const [delegator, validator] = await this.#filters([options?.delegator, options?.validator], options);
    yield* (await loadApi()).readDelegations(this, { delegator, validator, ...atHeight(options) }, options);
  }

  /** An open or ended referendum with its tally. Null if none has this ID.  @throws HEIGHT_PRUNED */
  async referendum(id: bigint | number, options?: QueryOptions): Promise<Referendum | null> {
    const { getReferendum, toReferendum } = await loadApi();
    const request = { id: toJsonHeight('id', id), ...atHeight(options) };
    return orNull(this.call(getReferendum, request, options).then(toReferendum), 'REFERENDUM_UNKNOWN');
  }

  /** Open and ended referenda, newest first. @throws HEIGHT_PRUNED */
  async referenda(options: ReferendaOptions = {}): Promise<Referendum[]> {
    return (await loadApi()).readReferenda(this, { status: options.status, ...atHeight(options) }, options);
  }

  /** The services with their prices. */
  async services(options?: QueryOptions): Promise<Service[]> {
    const { readAllPages, listServices, toService } = await loadApi();
    return readAllPages(this, listServices, atHeight(options), (page) => page.services.map(toService), options);
  }

  /**
   * The session of an application that contains `options.height`, or else the next block. It lists the servicers.
   * @throws SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY, SESSION_UNKNOWN
   */
  async session(application: Hex, service: string, options?: QueryOptions): Promise<Session> {
    const { getSession, toSession } = await loadApi();
    const { address, height } = await this.#addressAt(application, options);
    checkArgument(height !== 0, 'height', '1 or more, or left out for the next block');
    const request = { app_address: address, chain: service, session_height: height };
    return toSession(await this.call(getSession, request, options));
  }

  /** A group account. Null if no group has this address. */
  async group(address: Hex, options?: QueryOptions): Promise<Group | null> {
    const { getGroup, toGroup } = await loadApi();
    return orNull(this.call(getGroup, await this.#addressAt(address, options), options).then(toGroup), 'GROUP_UNKNOWN');
  }

  /** All group accounts, or those of one `member`. */
  async groups(options: GroupsOptions = {}): Promise<Group[]> {
    const { readAllPages, listGroups, toGroup } = await loadApi();
    const [member] = await this.#filters([options.member], options);
    const request = { member, ...atHeight(options) };
    return readAllPages(this, listGroups, request, (page) => page.groups.map(toGroup), options);
  }

  /** A proposal with its decoded `message`. Null if it is not open. */
  async proposal(group: Hex, id: bigint | number, options?: QueryOptions): Promise<Proposal | null> {
    const { getProposal, toProposal } = await loadApi();
    const { address, height } = await this.#addressAt(group, options);
    const request = { group: address, id: toJsonHeight('id', id), height };
    return orNull(this.call(getProposal, request, options).then(toProposal), 'PROPOSAL_UNKNOWN');
  }

  /** A group's open proposals, by ID. */
  async proposals(group: Hex, options?: QueryOptions): Promise<Proposal[]> {
    const { readAllPages, listProposals, toProposal } = await loadApi();
    const request = { group: await this.resolveAddress(group, options), ...atHeight(options) };
    return readAllPages(this, listProposals, request, (page) => page.proposals.map(toProposal), options);
  }

  /** The unsettled claims. */
  async claims(options: ClaimsOptions = {}): Promise<Claim[]> {
    const { readAllPages, listClaims, toClaim } = await loadApi();
    const [servicer, application] = await this.#filters([options.servicer, options.application], options);
    const request = { servicer, application, ...atHeight(options) };
    return readAllPages(this, listClaims, request, (page) => page.claims.map(toClaim), options);
  }

  /** Yields each event once and in order, and resumes after an outage. A client's subscriptions share a connection. */
  subscribe<Name extends ChainEvent['event']>(
    options: SubscribeOptions<Name>,
  ): AsyncGenerator<Extract<ChainEvent, { event: Name }>, void> {
    return interruptible(options.signal, (signal) => this.#events({ ...options, signal }));
  }

  async *#events<Name extends ChainEvent['event']>(
    options: SubscribeOptions<Name>,
  ): AsyncGenerator<Extract<ChainEvent, { event: Name }>, void> {
    const { checkTypeFilter, subscribe, toEvent } = await loadApi();
    refuseHeight(options);
    checkTypeFilter(options.type);
    const [sender, recipient] = await this.#filters([options.sender, options.recipient], options);
    const addresses = options.address === undefined ? undefined : await this.#resolveAll(options.address, options);
    const from = options.from === undefined ? undefined : toJsonHeight('from', options.from);
    for await (const event of subscribe<ChainEvent['event']>(this, { ...options, from, sender, recipient, addresses }))
      yield toEvent(event) as Extract<ChainEvent, { event: Name }>;
  }

  #filters(addresses: readonly (Hex | undefined)[], options: RequestOptions): Promise<(string | undefined)[]> {
    return Promise.all(addresses.map((one) => (one === undefined ? one : this.resolveAddress(one, options))));
  }

  /** In turn, so that only the first Bech32 address needs a request. */
  async #resolveAll(addresses: Hex | readonly Hex[], options: RequestOptions): Promise<string[]> {
    const resolved: string[] = [];
    for (const address of [addresses].flat()) resolved.push(await this.resolveAddress(address, options));
    return resolved;
  }

  async #addressAt(
    address: Hex,
    options: QueryOptions | undefined,
  ): Promise<{ address: string; height: number | undefined }> {
    return { address: await this.resolveAddress(address, options), ...atHeight(options) };
  }

  async #historyRequest(address: Hex, options: HistoryOptions) {
    refuseHeight(options);
    if (options.before !== undefined) parseCursor('before', options.before);
    return {
      address: await this.resolveAddress(address, options),
      per_page: HISTORY_PAGE_ITEMS,
      cursor: options.before,
    };
  }
}

function toPaging(options: HistoryOptions): HistoryOptions & { lowestHeight: bigint } {
  return { ...options, lowestHeight: options.after === undefined ? 0n : parseCursor('after', options.after).height };
}

function routesOf<Table extends Record<ActorType, unknown>>(table: Table, type: ActorType): Table[ActorType] {
  checkArgument(Object.hasOwn(table, type), 'type', `one of ${Object.keys(table).join(', ')}`);
  return table[type];
}
