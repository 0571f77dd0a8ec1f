import type { RecordReply, RecordRequest, StateReply, StateRequest } from '#actors/pocket/persistence/protocol.ts';
import { hexHashes } from '#chain/encoding/hash-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { packAmounts } from '#chain/state/balance-list.ts';
import type { PreparedTransaction } from '../core/ledger/prepared-transaction.ts';
import type { LedgerRules } from '../core/ledger/rules.ts';
import type { StateView } from '../core/ledger/state-view.ts';
import { planReads } from '../core/reads/plan-reads.ts';
import { NO_KEYS, readState } from '../core/reads/read-state.ts';

/** By hex address and hex replay key. */
interface MapKeys extends Pick<StateView, 'pools'> {
  readonly accounts: ReadonlyMap<string, bigint>;
  readonly replayed: ReadonlySet<string>;
}

/** Answers the balances and replay keys of a request from maps. */
export function lookUp(
  { accounts, pools, replayKeys }: StateRequest,
  state: MapKeys,
): Pick<StateReply, 'amounts' | 'stored' | 'pools' | 'replayed'> {
  const addresses = toHex(accounts).match(/.{40}/g) ?? [];
  return {
    amounts: packAmounts(addresses.map((hex) => state.accounts.get(hex) ?? 0n)),
    stored: Uint8Array.from(addresses, (hex) => Number(state.accounts.has(hex))),
    pools: pools.map((address) => ({ address, amount: state.pools.get(toHex(address)) ?? 0n })),
    replayed: hexHashes(replayKeys).flatMap((key, index) => (state.replayed.has(key) ? index : [])),
  };
}

/** A state with only those pools and records that a node would read for this block. Its validators stay as they are. */
export function viewForBlock(
  state: Omit<StateView, 'relays'> & MapKeys,
  {
    transactions,
    height,
    proposer,
  }: { transactions: readonly PreparedTransaction[]; height: bigint; proposer: Uint8Array },
  rules: LedgerRules,
  answer: (request: RecordRequest) => RecordReply,
): StateView & MapKeys {
  const plan = planReads(transactions, rules, { kind: 'block', height, proposer });
  const reading = readState({ ...plan, validators: false }, NO_KEYS, rules);
  const header = { blockHash: new Uint8Array(), stateHash: new Uint8Array(), height, timestamp_ms: 0n, stateBytes: 0 };
  let step = reading.next();
  while (!step.done) step = reading.next({ ...header, ...lookUp(step.value, state), ...answer(step.value) });
  const { validators, voters, epoch } = state;
  return { ...state, ...step.value.view, validators, voters, epoch };
}
