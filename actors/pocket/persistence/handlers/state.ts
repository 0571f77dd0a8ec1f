import type { Envelope } from '../../../../runtime/actor/actor.ts';
import { beaconOf } from '../../chain/blocks/beacon.ts';
import { ADDRESS_BYTES, addressHex } from '../../chain/encoding/address.ts';
import { paramsAt } from '../../chain/governance/activation.ts';
import { protocolVersion } from '../../chain/governance/protocol-state.ts';
import { hasRule } from '../../chain/governance/versions.ts';
import { readRelayRules } from '../../chain/relays/relay-rules.ts';
import { amountsByAddress } from '../../chain/state/account.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_GATEWAY, ACTOR_SERVICER } from '../../chain/state/actor.ts';
import { packAmounts } from '../../chain/state/balance-list.ts';
import type { BalanceCache } from '../core/balance-cache.ts';
import { actorTree } from '../core/entries.ts';
import { getTipId } from '../io/database-monitor.ts';
import { readBalances } from '../io/read-chain.ts';
import type { AccountRow } from '../protocol.ts';
import type { Reply, Request, Store } from '../store.ts';

/** The actor types that `relays` counts. */
const RELAY_ACTOR_TYPES = [ACTOR_APP, ACTOR_SERVICER, ACTOR_FISHERMAN, ACTOR_GATEWAY];

export function getValidators({ chain }: Store, { at }: Request<'validators'>): Reply<'validators'> {
  const { validators, voters } = chain.state.view(at);
  return { actors: validators.actors, voters: voters.list.map(({ address }) => address) };
}

export function getParams({ chain }: Store, { at }: Request<'params'>): Reply<'params'> {
  const { header, params } = chain.state.view(at);
  return { height: header.height, params: [...params] };
}

export function getRelayState({ chain }: Store, { at, ...request }: Request<'relays'>): Reply<'relays'> {
  const { view, rules } = chain.state.relays(at);
  const { tries, header } = chain.state.view(at);
  const staked = RELAY_ACTOR_TYPES.map((type) => ({ type, count: tries.size(actorTree(type)) }));
  return { ...view.answer(request, rules), staked, beacon: beaconOf(header) };
}

export function getSession(store: Store, request: Request<'session'>): Reply<'session'> {
  const { view, rules, tip } = relaysAtTip(store);
  return view.session(request, rules, tip);
}

export function listSessions(store: Store): Reply<'sessions'> {
  const { view, rules, tip } = relaysAtTip(store);
  return { height: tip.height, sessions: view.sessionsWithNext(rules, tip) };
}

export function getFishermanSessions(store: Store, request: Request<'fishermanSessions'>): Reply<'fishermanSessions'> {
  const { view, rules, tip } = relaysAtTip(store);
  return view.fishermanSessions(request, rules, tip);
}

/** The committed relay state, with the rules of the next block. */
function relaysAtTip({ chain, context }: Store) {
  const { view, rules } = chain.state.relays(null);
  const { header } = chain.state.tip;
  const tip = { height: header.height, beacon: beaconOf(header) };
  const next = paramsAt(chain.state.tip.params, tip.height + 1n, context.config);
  const isGoverned = hasRule(protocolVersion(next), 'governance');
  return { view, rules: isGoverned ? readRelayRules(next, rules.from) : rules, tip };
}

/** Balances come from the staged branch, else from the cache, else from the database. */
export async function readState(store: Store, request: Request<'read'>, envelope: Envelope): Promise<Reply<'read'>> {
  const { chain, database, monitor, metrics } = store;
  const done = metrics.readSeconds.startTimer();
  const { state, caches } = chain;
  const view = state.view(request.at);
  const addresses = Array.from({ length: request.accounts.length / ADDRESS_BYTES }, (_, i) =>
    request.accounts.subarray(i * ADDRESS_BYTES, (i + 1) * ADDRESS_BYTES),
  );
  const accounts = new BalanceLookup(addresses, view.overlay.account, caches.accounts);
  const pools = new BalanceLookup(request.pools, view.overlay.pool, caches.pools);
  metrics.cacheLookups.inc({ result: 'hit' }, addresses.length - accounts.missing.length);
  metrics.cacheLookups.inc({ result: 'miss' }, accounts.missing.length);
  // Before the first await: a commit releases the tries of the view.
  const replayed = view.tries.replayed(request.replayKeys);
  if (accounts.missing.length + pools.missing.length > 0) {
    const keys = { accounts: accounts.missing, pools: pools.missing };
    const tip = getTipId(state);
    const result = await database
      .run(envelope.deadlineMs, (sql) =>
        Promise.all([readBalances(sql, tip.height, keys), monitor.verify(sql, state, tip)]),
      )
      .catch((error: unknown) => {
        monitor.onError(error, state);
        if (state === chain.state) throw error;
        return null;
      });
    // A snapshot has replaced the rows of this height.
    if (result === null || state !== chain.state) return readState(store, request, envelope);
    const [rows] = result;
    // A block that was committed meanwhile may have changed the balances.
    const isLatest = state.tip.header.height === tip.height;
    accounts.fill(rows.accounts, (key, amount) => isLatest && caches.accounts.put(key, amount));
    pools.fill(rows.pools, (key, amount) => isLatest && caches.pools.put(key, amount));
  }
  done();
  const { height, timestamp_ms, stateHash } = view.header;
  const found = amountsByAddress(accounts.rows);
  const amounts = packAmounts(addresses.map((address) => found.get(addressHex(address)) ?? 0n));
  return { height, timestamp_ms, stateHash, amounts, pools: pools.rows, replayed };
}

/** Collects the balances that are in memory, and lists the addresses to read from the database. */
class BalanceLookup {
  readonly rows: AccountRow[] = [];
  readonly missing: Uint8Array[] = [];

  constructor(addresses: readonly Uint8Array[], overlay: (key: string) => bigint | undefined, cache: BalanceCache) {
    for (const address of addresses) {
      const key = addressHex(address);
      const amount = overlay(key) ?? cache.get(key);
      if (amount === undefined) this.missing.push(address);
      else if (amount !== null) this.rows.push({ address, amount });
    }
  }

  /** Adds the rows from the database. An address without a row has no account. */
  fill(found: readonly AccountRow[], remember: (key: string, amount: bigint | null) => void): void {
    this.rows.push(...found);
    const amounts = amountsByAddress(found);
    for (const key of this.missing.map(addressHex)) remember(key, amounts.get(key) ?? null);
  }
}
