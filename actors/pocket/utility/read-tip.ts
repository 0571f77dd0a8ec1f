import type { Peer } from '../../../runtime/actor/actor.ts';
import { toHex } from '../chain/encoding/hex.ts';
import { amountsByAddress } from '../chain/state/account.ts';
import { POOL_DAO } from '../chain/state/pools.ts';
import { isGovernanceMessage } from '../chain/transactions/governance-messages.ts';
import type { PersistenceProtocol } from '../persistence/protocol.ts';
import type { TipView } from './core/admission.ts';
import { getEvidence, type PreparedTransaction, payersOf, replayKeysOf } from './core/prepared-transaction.ts';
import { RelayOverlay } from './core/relays/relay-overlay.ts';
import { relayRequest, relayView } from './core/relays/relay-view.ts';
import type { LedgerRules } from './core/rules.ts';
import { validatorsByAddress } from './core/state-view.ts';
import { readState } from './read-state.ts';

/**
 * Reads the committed state that these transactions are checked against.
 * @param nextHeight the first height that could include them
 */
export async function readTip(
  persistence: Peer<PersistenceProtocol>,
  prepared: readonly PreparedTransaction[],
  rules: LedgerRules,
  nextHeight: bigint,
): Promise<TipView> {
  if (prepared.length === 0) {
    return {
      height: 0n,
      accounts: new Map(),
      replayed: new Set(),
      validators: new Map(),
      relays: null,
      daoBalance: 0n,
    };
  }
  const needsValidators = prepared.some((one) => getEvidence(one) !== null);
  const claims = prepared.filter(({ claim }) => claim !== null);
  const governs = prepared.some(({ transaction }) => isGovernanceMessage(transaction.message));
  const [read, { actors }, relays] = await Promise.all([
    readState(persistence, {
      at: null,
      accounts: [...payersOf(prepared).values()],
      pools: governs ? [POOL_DAO] : [],
      replayKeys: replayKeysOf(prepared),
    }),
    needsValidators ? persistence.ask('validators', { at: null }) : { actors: [] },
    claims.length > 0 || governs ? readRelays(persistence, claims, rules, nextHeight) : null,
  ]);
  return {
    height: read.height,
    accounts: amountsByAddress(read.accounts),
    replayed: new Set(read.replayed.map(toHex)),
    validators: validatorsByAddress(actors),
    relays,
    daoBalance: read.pools[0]?.amount ?? 0n,
  };
}

async function readRelays(
  persistence: Peer<PersistenceProtocol>,
  claims: readonly PreparedTransaction[],
  rules: LedgerRules,
  nextHeight: bigint,
): Promise<RelayOverlay> {
  const request = relayRequest(claims, rules, nextHeight);
  const answer = await persistence.ask('relays', { at: null, ...request });
  return new RelayOverlay(relayView(request, answer, rules), rules.relays!, nextHeight);
}
