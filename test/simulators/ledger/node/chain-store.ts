import { type PersistenceProtocol, persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { joinHashes } from '#chain/encoding/hash-list.ts';
import { packBalances } from '#chain/state/balance-list.ts';
import type { Behaviour } from '#runtime/actor/actor.ts';
import type { MessageOf } from '#runtime/messaging/protocol.ts';
import { unasked } from '#runtime/testing/actors/unasked.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { Chain, Executed } from '../world/chain.ts';

/** Presents a chain to the utility actor as persistence would. Every read is at the tip. */

export type Store = Behaviour<PersistenceProtocol>['ask'];

/** A height has only one block, so this stands for its hash and its state hash. */
function hashAt(height: bigint): Uint8Array {
  return sha256(Buffer.from(`block ${height}`));
}

export function tipOf(chain: Chain) {
  const height = chain.height - 1n;
  const hash = hashAt(height);
  return { height, blockHash: hash, stateHash: hash, timestamp_ms: chain.timeAt(height), stateBytes: chain.stateBytes };
}

export function storeOf(chain: Chain): Store {
  return {
    ...unasked(persistenceProtocol),
    catchUp: () => ({ isCatchingUp: false }),
    params: () => ({ ...tipOf(chain), params: [...chain.params] }),
    read: (request) => ({ ...tipOf(chain), ...chain.read(request) }),
    // The chain executes the block again, as another validator would.
    stage: ({ header }) => ({ header, blockHash: hashAt(chain.height), hashMs: 0 }),
    journaled: ({ after }) => ({ transactions: [], last: after }),
  };
}

/** The event for the block that the chain has just committed. */
export function committedEvent(
  chain: Chain,
  { transactions, changes }: Executed,
): MessageOf<PersistenceProtocol['emit']['committed']> {
  return {
    ...tipOf(chain),
    hashes: joinHashes(transactions.map(({ hash }) => hash)),
    replayKeys: joinHashes(transactions.map(({ replayKey }) => replayKey)),
    balances: packBalances(changes.accounts),
    validators: [...chain.validators.active.list],
    params: changes.values.some(({ tree }) => tree === 'params') ? [...chain.params] : null,
    isCatchingUp: false,
  };
}
