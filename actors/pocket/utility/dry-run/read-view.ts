import type { Peer } from '../../../../runtime/actor/actor.ts';
import type { PersistenceProtocol, Tip } from '../../persistence/protocol.ts';
import type { BatchView } from '../core/batch/batch-ledger.ts';
import { BlockBalances } from '../core/batch/block-balances.ts';
import type { TransactionBatch } from '../core/batch/transaction-batch.ts';
import { stakeRequest } from '../core/delegation/stake-overlay.ts';
import { IbcReader } from '../core/ibc/reads.ts';
import { relayRequest, relayView } from '../core/relays/relay-view.ts';
import { type LedgerRules, relaysAt } from '../core/rules.ts';
import { stateView, touchedPools } from '../core/state-view.ts';
import { readGroups } from '../read-groups.ts';
import { readIbc } from '../read-ibc.ts';

/** Nothing is due at this height, so a request for it selects only what its messages name. */
const NOTHING_DUE = 0n;

/**
 * Reads what one transaction touches. It leaves out what the next block itself needs, which can be thousands of claims.
 * @throws PARENT_UNKNOWN if a block was committed meanwhile
 */
export async function readView(
  persistence: Peer<PersistenceProtocol>,
  { blockHash: at, height }: Tip,
  batch: TransactionBatch,
  rules: LedgerRules,
): Promise<BatchView> {
  const prepared = batch.decode(0);
  const accounts = new BlockBalances(batch, prepared.payer!);
  const ibcReader = IbcReader.of([prepared], rules);
  for (const payee of ibcReader?.accounts() ?? []) accounts.touch(payee);
  const named = relaysAt(rules, height + 1n) && relayRequest([prepared], rules, NOTHING_DUE);
  const pools = touchedPools(named !== null, ibcReader !== null);
  const [read, validators, relays, ibc, groups] = await Promise.all([
    persistence.ask('read', { at, accounts: accounts.unread(), pools, replayKeys: batch.replayKeys }),
    persistence.ask('validators', { at, stakes: stakeRequest([prepared], rules, null) }),
    named && persistence.ask('relays', { at, ...named }).then((answer) => relayView(named, answer, rules)),
    ibcReader === null ? undefined : readIbc(persistence, at, ibcReader),
    readGroups(persistence, at, [prepared], rules),
  ]);
  accounts.load(read);
  return { ...stateView(read.pools, validators, relays), ibc, groups, accounts, replayed: read.replayed };
}
