import type { Peer } from '../../../../runtime/actor/behaviour.ts';
import { concatBytes, viewOf } from '../../../../wasm/slices.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { AMOUNT_BYTES, amountAt } from '../../chain/state/balance-list.ts';
import type { PersistenceProtocol } from '../../persistence/protocol.ts';
import { Balances } from '../core/balances.ts';
import { stakeRequest } from '../core/delegation/stake-overlay.ts';
import type { NextBlock } from '../core/forecast/forecast.ts';
import { canChangePowers, MISSED_TO_REFUSE } from '../core/forecast/power-changes.ts';
import { IbcReader } from '../core/ibc/reads.ts';
import { type PreparedTransaction, readsOfAll } from '../core/prepared-transaction.ts';
import { relayRequest, relayView } from '../core/relays/relay-view.ts';
import { relaysAt } from '../core/rules.ts';
import { stateView, touchedPools } from '../core/state-view.ts';
import { readGroups } from './read-groups.ts';
import { readIbc } from './read-ibc.ts';

/** Nothing is due at this height, so a request for it selects only what its messages name. */
const NOTHING_DUE = 0n;

/**
 * Reads what these transactions touch. It leaves out what the next block itself needs, which can be thousands of claims.
 * @param at the hash of the tip, or null if a block may be committed between the reads
 * @throws PARENT_UNKNOWN if `at` is no longer the tip
 */
export async function readView(
  persistence: Peer<PersistenceProtocol>,
  at: Uint8Array | null,
  transactions: readonly PreparedTransaction[],
  { rules, height }: Pick<NextBlock, 'rules' | 'height'>,
): Promise<NextBlock & { replayed: readonly number[] }> {
  const ibcReader = IbcReader.of(transactions, rules);
  const addresses = [
    ...transactions.map(({ payer }) => payer!),
    ...readsOfAll(transactions, 'accounts'),
    ...(ibcReader?.accounts() ?? []),
  ];
  const replayKeys = concatBytes(transactions.map(({ replayKey }) => replayKey));
  const named = relaysAt(rules, height) && relayRequest(transactions, rules, NOTHING_DUE);
  const pools = touchedPools(named !== null, ibcReader !== null);
  const stakes = stakeRequest(transactions, rules, null);
  const changesPowers = transactions.some(({ transaction }) => canChangePowers(transaction.message));
  const allBondsFromMissed = changesPowers ? MISSED_TO_REFUSE : undefined;
  const [read, validators, relays, ibc, groups] = await Promise.all([
    persistence.ask('read', { at, accounts: concatBytes(addresses), pools, replayKeys }),
    persistence.ask('validators', { at, stakes: stakes && { ...stakes, allBondsFromMissed } }),
    named && persistence.ask('relays', { at, ...named }).then((answer) => relayView(named, answer, rules)),
    ibcReader === null ? undefined : readIbc(persistence, at, ibcReader),
    readGroups(persistence, at, transactions, rules),
  ]);
  const [keys, amounts] = [addresses.map(toHex), viewOf(read.amounts)];
  const balances = keys.map((key, index) => [key, amountAt(amounts, index * AMOUNT_BYTES)] as const);
  return {
    height,
    timestampMs: read.timestamp_ms + 1n,
    rules,
    view: { ...stateView(read.pools, validators, relays), ibc, groups },
    accounts: new Balances(new Map(balances.filter((_, index) => read.stored[index] === 1)), new Set(keys)),
    replayed: read.replayed,
  };
}
