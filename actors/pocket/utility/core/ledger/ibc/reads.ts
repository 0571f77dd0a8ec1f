import type { IbcRequest, IbcSeries } from '#actors/pocket/persistence/protocol.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import type { IbcEntry, IbcKey } from '#chain/ibc/entries.ts';
import {
  clientStateKey,
  connectionKey,
  consensusStateKey,
  consensusStatePrefix,
  substituteKey,
} from '#chain/ibc/paths.ts';
import { decodeChannel, decodeClientState, decodeConnection } from '#chain/ibc/values.ts';
import { messagesRunBy } from '#chain/transactions/message-codecs.ts';
import { needsIbc } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { LedgerRules } from '../rules.ts';
import { canRecover, clientInUse, PRUNED_PER_UPDATE } from './clients.ts';
import type { HeightsView, IbcView } from './overlay.ts';
import { ibcKey, type Reach, type ReachingMessage, reachOf } from './reach.ts';

/** Yields requests to persistence, and is resumed with the entries of each reply. */
type Reads<T> = Generator<IbcRequest, T, readonly IbcEntry[]>;
/** Messages, by the ID or key that they lead to. */
type Users = Map<string, Reach[]>;

/**
 * Reads all that a block's IBC messages can reach, whichever of them succeed. It follows their references in the
 * parent's state with one request for each step: channels, connections, clients, substitutes, consensus states. A block
 * can change those references in only two ways. A new end cannot be used in its block (`requireCommitted`), and a new
 * substitute is read for every message.
 */
export class IbcReader {
  readonly #reaches: readonly Reach[];
  readonly #values = { ibc: new Map<string, Uint8Array | null>(), token: new Map<string, Uint8Array | null>() };

  /** Null if there is nothing to read: the block has no IBC transaction, or is invalid because IBC is off. */
  static of(transactions: readonly PreparedTransaction[], rules: LedgerRules): IbcReader | null {
    // A rate limit can also be set while IBC is off.
    const isReaching = (message: Message): message is ReachingMessage =>
      message.type === 'utility.MessageRateLimit' || (rules.ibc !== null && needsIbc(message));
    const messages = transactions.flatMap(({ transaction }) => messagesRunBy(transaction.message)).filter(isReaching);
    if (messages.length === 0) return null;
    return new IbcReader(
      messages.flatMap((one) =>
        reachOf(one, rules, one.type === 'utility.MessageIbc' && canRecover(rules.params, one.signer)),
      ),
    );
  }

  /** Reads only these keys of the trie `token`. Null if there is none. */
  static ofTokenKeys(keys: readonly string[]): IbcReader | null {
    return keys.length === 0 ? null : new IbcReader([{ keys: keys.map((key) => ({ tree: 'token', key })) }]);
  }

  private constructor(reaches: readonly Reach[]) {
    this.#reaches = reaches;
  }

  /** The accounts that packets may pay uPOKT to. */
  accounts(): Uint8Array[] {
    return this.#reaches.flatMap(({ account }) => (account === undefined ? [] : fromHex(account)));
  }

  *read(): Reads<IbcView> {
    const channels = this.#usersOf('channelKey');
    const connections = this.#usersOf('connectionId');
    const clients = this.#usersOf('clientId');
    yield* this.#load([...this.#reaches.flatMap(({ keys = [] }) => keys), ...[...channels.keys()].map(ibcKey)]);
    for (const [key, users] of channels) {
      const bytes = this.#values.ibc.get(key);
      if (bytes) addUsers(connections, decodeChannel(bytes).connectionHops[0]!, users);
    }
    yield* this.#load([...connections.keys()].map((id) => ibcKey(connectionKey(id))));
    for (const [id, users] of connections) {
      const bytes = this.#values.ibc.get(connectionKey(id));
      if (bytes) addUsers(clients, decodeConnection(bytes).clientId, users);
    }
    const heights = yield* this.#loadConsensusStates(yield* this.#loadClients(clients));
    return { ...this.#values, clients: heights };
  }

  #usersOf(field: 'channelKey' | 'connectionId' | 'clientId'): Users {
    const users: Users = new Map();
    for (const reach of this.#reaches) if (reach[field] !== undefined) addUsers(users, reach[field], [reach]);
    return users;
  }

  /** Returns the users of each client that is in use, after substitution. */
  *#loadClients(named: Users): Reads<Users> {
    const inUse = (id: string): string => clientInUse(id, (key) => this.#values.ibc.get(key));
    const keysOf = (id: string): IbcKey[] => [ibcKey(clientStateKey(id)), ibcKey(substituteKey(id))];
    let isComplete = false;
    while (!isComplete) isComplete = (yield* this.#load([...named.keys()].map(inUse).flatMap(keysOf))) === null;
    const clients: Users = new Map();
    for (const [id, users] of named) {
      addUsers(clients, inUse(id), users.some(({ isSubstitute }) => isSubstitute) ? this.#reaches : users);
    }
    return clients;
  }

  *#loadConsensusStates(clients: Users): Reads<IbcView['clients']> {
    const keys: IbcKey[] = [];
    const series = new Map<string, IbcSeries>();
    for (const [id, users] of clients) {
      for (const height of users.flatMap(heightsOf)) keys.push(ibcKey(consensusStateKey(id, height)));
      const bytes = this.#values.ibc.get(clientStateKey(id));
      if (!bytes) continue;
      const prefix = consensusStatePrefix(id, decodeClientState(bytes).latestHeight!.revisionNumber);
      const around = users.flatMap(({ newHeight }) => newHeight ?? []);
      series.set(id, { prefix, lowest: PRUNED_PER_UPDATE * around.length, around });
    }
    const found = heightsByPrefix((yield* this.#load(keys, [...series.values()])) ?? []);
    const viewOf = ({ prefix, around }: IbcSeries): HeightsView => ({
      heights: found.get(prefix)!.sort((a, b) => Number(a - b)),
      around: new Set(around),
    });
    return new Map([...series].map(([id, one]) => [id, viewOf(one)]));
  }

  /** Reads the keys that are not known yet. Returns the entries found, or null if there was nothing to ask for. */
  *#load(wanted: readonly IbcKey[], series: IbcSeries[] = []): Reads<readonly IbcEntry[] | null> {
    const keys: IbcKey[] = [];
    for (const { tree, key } of wanted) {
      if (this.#values[tree].has(key)) continue;
      this.#values[tree].set(key, null);
      keys.push({ tree, key });
    }
    if (keys.length + series.length === 0) return null;
    const entries = yield { keys, series };
    for (const { tree, key, value } of entries) this.#values[tree].set(key, value);
    return entries;
  }
}

function addUsers(users: Users, id: string, more: readonly Reach[]): void {
  const list = users.get(id) ?? [];
  for (const reach of more) list.push(reach);
  users.set(id, list);
}

/** The consensus states that a message names. A valid update is in the revision of its trusted height. */
function heightsOf({ height, newHeight }: Reach): NonNullable<Reach['height']>[] {
  if (height === undefined) return [];
  return newHeight === undefined ? [height] : [height, { ...height, revisionHeight: newHeight }];
}

function heightsByPrefix(consensusStates: readonly IbcEntry[]): Map<string, bigint[]> {
  const heights = new Map<string, bigint[]>();
  for (const { key } of consensusStates) {
    const prefix = key.slice(0, key.lastIndexOf('-') + 1);
    const list = heights.get(prefix) ?? [];
    list.push(BigInt(key.slice(prefix.length)));
    heights.set(prefix, list);
  }
  return heights;
}
