import { Connection, type RequestOptions } from '../../../actors/pocket/api/client/connection.ts';
import { checkArgument } from '../../../actors/pocket/api/client/errors.ts';
import { looksLikeBech32 } from '../../../actors/pocket/chain/encoding/address-text.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { orNull } from '../../../runtime/errors.ts';
import { addressToHex } from '../address.ts';
import { type Hex, toBytes, toJsonHeight } from '../arguments.ts';
import type { ClaimsOptions, GroupsOptions, HistoryOptions, QueryOptions } from './options.ts';
import { followCursor, type PagedRoute, readAllPages } from './paging.ts';
import * as schemas from './schemas.ts';
import { type SubscribeOptions, subscribe } from './subscribe.ts';
import type {
  Actor,
  ActorType,
  BalanceChange,
  Block,
  ChainEvent,
  Claim,
  CommittedTransaction,
  Governance,
  Group,
  Health,
  Proposal,
  Retention,
  Service,
  Session,
  Supply,
  TokenBalance,
} from './types.ts';

/** A caller often wants only the latest items of a history. */
const HISTORY_PAGE_ITEMS = 100;

/** The routes for one actor and for all actors of a type. */
const ACTOR_ROUTES: Readonly<Record<ActorType, readonly [one: string, all: string]>> = {
  application: ['app', 'apps'],
  servicer: ['servicer', 'servicers'],
  fisherman: ['fisherman', 'fishermen'],
  validator: ['validator', 'validators'],
  gateway: ['gateway', 'gateways'],
};

/** Typed queries and subscriptions. They trust the node. */
export class QueryClient extends Connection {
  #addressPrefix: string | undefined;

  health(options?: RequestOptions): Promise<Health> {
    return this.requestJson('/v1/health', null, schemas.health, options);
  }

  /** The prefix of the network's Bech32 addresses. */
  async addressPrefix({ signal, timeoutMs }: RequestOptions = {}): Promise<string> {
    this.#addressPrefix ??= await this.requestJson('/v1/health', null, schemas.addressPrefix, { signal, timeoutMs });
    return this.#addressPrefix;
  }

  /** An address of this network as 40 lower-case hex digits. Only Bech32 may need a request. @throws ADDRESS_INVALID */
  async resolveAddress(address: Hex, options?: RequestOptions): Promise<string> {
    const isBech32 = typeof address === 'string' && looksLikeBech32(address);
    return addressToHex(address, isBech32 ? await this.addressPrefix(options) : undefined);
  }

  retention(options?: RequestOptions): Promise<Retention> {
    return this.requestJson('/v1/query/retention', null, schemas.retention, options);
  }

  /** @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED */
  async block(options?: QueryOptions): Promise<Block> {
    return this.requestJson('/v1/query/block', atHeight(options), schemas.block, options);
  }

  /** The transactions of a block, in order. */
  blockTransactions(options?: QueryOptions): Promise<CommittedTransaction[]> {
    const route = { path: '/v1/query/block_txs', field: 'transactions', item: schemas.transaction };
    return this.#list({ ...route, body: { sort: 'asc' } }, options);
  }

  /** Null if the node has no committed transaction with this hash. */
  async transaction(hash: Hex, options?: RequestOptions): Promise<CommittedTransaction | null> {
    const body = { hash: toHex(toBytes('hash', hash)) };
    return orNull(this.requestJson('/v1/query/tx', body, schemas.transaction, options), 'TX_NOT_FOUND');
  }

  /** The balance in uPOKT. It is 0 for an address that never received funds. */
  async balance(address: Hex, options?: QueryOptions): Promise<bigint> {
    const body = { address: await this.resolveAddress(address, options), ...atHeight(options) };
    return this.requestJson('/v1/query/account', body, schemas.balance, options);
  }

  /** The balance in uPOKT, followed by those of the account's IBC vouchers. Anyone can send it any number of kinds. */
  async *tokenBalances(address: Hex, options?: QueryOptions): AsyncGenerator<TokenBalance, void> {
    const body = { address: await this.resolveAddress(address, options), height: await this.#fixedHeight(options) };
    const route = { path: '/v1/query/token_balances', body, field: 'balances', item: schemas.tokenBalance };
    yield* followCursor(this, route, options);
  }

  /** Every transaction that an address signed or received, newest first. */
  async *history(address: Hex, options?: HistoryOptions): AsyncGenerator<CommittedTransaction, void> {
    const route = { path: '/v1/query/account_txs', field: 'txs', item: schemas.transaction };
    yield* followCursor(
      this,
      { ...route, body: { address: await this.resolveAddress(address, options), per_page: HISTORY_PAGE_ITEMS } },
      options,
    );
  }

  /** Every balance that an address has had, newest first. */
  async *balanceHistory(address: Hex, options?: HistoryOptions): AsyncGenerator<BalanceChange, void> {
    const route = { path: '/v1/query/balances', field: 'balances', item: schemas.balanceChange };
    yield* followCursor(
      this,
      { ...route, body: { address: await this.resolveAddress(address, options), per_page: HISTORY_PAGE_ITEMS } },
      options,
    );
  }

  async supply(options?: QueryOptions): Promise<Supply> {
    return this.requestJson('/v1/query/supply', atHeight(options), schemas.supply, options);
  }

  /** The latest chain parameters, by name. */
  params(options?: RequestOptions): Promise<Map<string, string>> {
    return this.requestJson('/v1/query/all_chain_params', null, schemas.params, options);
  }

  async governance(options?: QueryOptions): Promise<Governance> {
    return this.requestJson('/v1/query/governance', atHeight(options), schemas.governance, options);
  }

  /** Null if the address is not staked as this type of actor. */
  async actor(type: ActorType, address: Hex, options?: QueryOptions): Promise<Actor | null> {
    const body = { address: await this.resolveAddress(address, options), ...atHeight(options) };
    return orNull(this.requestJson(`/v1/query/${routesOf(type)[0]}`, body, schemas.actor, options), 'ACTOR_NOT_FOUND');
  }

  /** All actors of a type, including paused and unstaking ones, by address. */
  async actors(type: ActorType, options?: QueryOptions): Promise<Actor[]> {
    const [, field] = routesOf(type);
    return this.#list({ path: `/v1/query/${field}`, body: { sort: 'asc' }, field, item: schemas.actor }, options);
  }

  services(options?: QueryOptions): Promise<Service[]> {
    return this.#list({ path: '/v1/query/services', body: {}, field: 'services', item: schemas.service }, options);
  }

  /**
   * The session of an application that contains `options.height`, or else the next block.
   * @throws SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY, SESSION_UNKNOWN
   */
  async session(application: Hex, service: string, options?: QueryOptions): Promise<Session> {
    const body = {
      app_address: await this.resolveAddress(application, options),
      chain: service,
      session_height: atHeight(options).height,
    };
    return this.requestJson('/v1/client/get_session', body, schemas.session, options);
  }

  /** Null if no group has this address. */
  async group(address: Hex, options?: QueryOptions): Promise<Group | null> {
    const body = { address: await this.resolveAddress(address, options), ...atHeight(options) };
    return orNull(this.requestJson('/v1/query/group', body, schemas.group, options), 'GROUP_UNKNOWN');
  }

  async groups(options: GroupsOptions = {}): Promise<Group[]> {
    const [member] = await this.#filters([options.member], options);
    return this.#list({ path: '/v1/query/groups', body: { member }, field: 'groups', item: schemas.group }, options);
  }

  /** Null if the proposal is not open. */
  async proposal(group: Hex, id: bigint | number, options?: QueryOptions): Promise<Proposal | null> {
    const body = { group: await this.resolveAddress(group, options), id: toJsonHeight('id', id), ...atHeight(options) };
    return orNull(this.requestJson('/v1/query/proposal', body, schemas.proposal, options), 'PROPOSAL_UNKNOWN');
  }

  /** A group's open proposals, by ID. */
  async proposals(group: Hex, options?: QueryOptions): Promise<Proposal[]> {
    const route = { path: '/v1/query/proposals', field: 'proposals', item: schemas.proposal };
    return this.#list({ ...route, body: { group: await this.resolveAddress(group, options) } }, options);
  }

  /** The unsettled claims. */
  async claims(options: ClaimsOptions = {}): Promise<Claim[]> {
    const [servicer, application] = await this.#filters([options.servicer, options.application], options);
    const route = { path: '/v1/query/claims', field: 'claims', item: schemas.claim };
    return this.#list({ ...route, body: { servicer, application } }, options);
  }

  /** Yields each event once and in order, and resumes after an outage. Leaving the loop closes the connection. */
  async *subscribe<Name extends ChainEvent['event']>(
    options: SubscribeOptions<Name>,
  ): AsyncGenerator<Extract<ChainEvent, { event: Name }>, void> {
    const [sender, recipient] = await this.#filters([options.sender, options.recipient], options);
    yield* subscribe(this, { ...options, sender, recipient }) as AsyncGenerator<
      Extract<ChainEvent, { event: Name }>,
      void
    >;
  }

  #filters(addresses: readonly (Hex | undefined)[], options: RequestOptions): Promise<(string | undefined)[]> {
    return Promise.all(addresses.map((one) => (one === undefined ? one : this.resolveAddress(one, options))));
  }

  async #list<T>(route: PagedRoute<T>, options: QueryOptions | undefined): Promise<T[]> {
    const height = await this.#fixedHeight(options);
    return readAllPages(this, { ...route, body: { ...route.body, height } }, options);
  }

  /** All pages of a list are read at one height, so that a new block cannot shift them. */
  async #fixedHeight(options: QueryOptions | undefined): Promise<number> {
    return atHeight(options).height || Number(await this.height(options));
  }
}

function atHeight(options: QueryOptions = {}): { height: number } {
  return { height: toJsonHeight('height', options.height ?? 0) };
}

function routesOf(type: ActorType): readonly [string, string] {
  checkArgument(Object.hasOwn(ACTOR_ROUTES, type), 'type', `one of ${Object.keys(ACTOR_ROUTES).join(', ')}`);
  return ACTOR_ROUTES[type];
}
