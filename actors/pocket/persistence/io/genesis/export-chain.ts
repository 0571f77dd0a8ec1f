import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { ExportedDelegations } from '#chain/genesis/export-delegations.ts';
import { type ExportOptions, exportGenesis } from '#chain/genesis/export-genesis.ts';
import { ExportLosses } from '#chain/genesis/export-losses.ts';
import { type FullGenesis, type Genesis, type GenesisLists, joinLists, NO_LISTS } from '#chain/genesis/genesis.ts';
import { normalizeGenesis } from '#chain/genesis/parse-genesis.ts';
import { encodeStateLines } from '#chain/genesis/state-file.ts';
import { type Params, protocolVersion } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { IBC_TREES } from '#chain/ibc/entries.ts';
import { CHECKPOINTS_PREFIX } from '#chain/ibc/paths.ts';
import { type Account, sumAmounts } from '#chain/state/account.ts';
import { type BalanceList, unpackBalances } from '#chain/state/balance-list.ts';
import { withInitialLimit } from '#chain/state/state-size.ts';
import { sizeOfActors, sizeOfLists } from '../../core/state-size.ts';
import type { Transaction } from '../database.ts';
import { readIbcEntriesAt } from '../ibc/ibc-rows.ts';
import { balancesAt } from '../snapshots/snapshot-accounts.ts';
import { beginExport, findLaterIbcChange, readBoundedState, recordsAt } from './export-state.ts';

/** About 200,000 accounts. Light clients download the genesis file, and accept 64 MiB. */
const MAX_INLINE_BYTES = 16 * 2 ** 20;
/** A servicer's report cards can have most of a megabyte. */
const SLICE_ENTRIES = 100;

export interface ChainExportOptions extends ExportOptions {
  /** 0 for the latest height. */
  readonly height: bigint;
  /** Is overwritten. The caller deletes it if the result names no state file. */
  readonly statePath: string;
  /** Uses the state file even for a small state. */
  readonly isSplit: boolean;
}

export interface ExportedChain {
  readonly height: bigint;
  readonly blockHash: Uint8Array;
  readonly genesis: FullGenesis;
  /** In uPOKT. */
  readonly supply: bigint;
  /** What the new chain lacks, as sentences. */
  readonly dropped: string[];
  /** Those of the old chain. */
  readonly oldParams: Params;
  /** True if the new owner has a balance. */
  readonly isOwnerFunded: boolean;
  /** The last height after the exported one that changed a packet or a channel, if any. */
  readonly laterIbcHeight: bigint | null;
}

/**
 * Streams the state at a height into a state file. If that is small, its entries go into the genesis file instead.
 * @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED, and the errors of exportGenesis
 */
export async function exportChain(
  tx: Transaction,
  previous: Genesis,
  options: ChainExportOptions,
): Promise<ExportedChain> {
  const block = await beginExport(tx, options.height);
  const { height, blockHash } = block;
  const state = await readBoundedState(tx, block, options.owner);
  const base = exportGenesis(previous, state, options);
  const losses = new ExportLosses(state);
  const laterIbcHeight = await findLaterIbcChange(tx(), height);
  const delegations = new ExportedDelegations(base, state.holders?.bonds ?? []);
  for await (const delegators of recordsAt(tx(), 'delegator', height)) {
    losses.addWithdrawals(delegators.flatMap((one) => delegations.withdraw(one)));
  }
  // The groups that own parameters stay in the genesis file, which is checked without its state file.
  const head = { ...base, ...NO_LISTS, groups: base.groups, pools: delegations.pools };
  const hash = createHash('sha256');
  const small: GenesisLists[] = [head];
  const total = {
    bytes: 0,
    supply: sumAmounts(head.pools),
    stateBytes: sizeOfActors(base.validators) + sizeOfLists(head),
  };
  const owner = fromHex(options.owner ?? '');
  let isOwnerFunded = false;
  await pipeline(
    async function* () {
      for await (const part of listsAt(tx, height, base, delegations, losses)) {
        const lists = { ...NO_LISTS, ...part };
        const lines = Buffer.from(encodeStateLines(lists));
        hash.update(lines);
        total.bytes += lines.length;
        total.supply += sumAmounts(lists.accounts);
        isOwnerFunded ||= lists.accounts.some(({ address }) => equalBytes(address, owner));
        total.stateBytes += sizeOfLists(lists);
        if (total.bytes <= MAX_INLINE_BYTES) small.push(lists);
        yield lines;
      }
    },
    createWriteStream(options.statePath, { flush: true }),
  );
  const stateFile = { sha256: hash.digest('hex'), bytes: total.bytes };
  const rest = options.isSplit || total.bytes > MAX_INLINE_BYTES ? { stateFile } : joinLists(small);
  const hadLimit = hasRule(protocolVersion(state.params), 'boundedState');
  const params = hadLimit ? base.params : withInitialLimit(base.params, total.stateBytes);
  const genesis = normalizeGenesis({ ...head, ...rest, params });
  const review = { oldParams: state.params, isOwnerFunded, laterIbcHeight };
  return { height, blockHash, genesis, supply: total.supply, dropped: losses.describe(), ...review };
}

/**
 * The entries of the state file, in an order that is the same on every node.
 * @param base has the actors and report cards.
 */
async function* listsAt(
  tx: Transaction,
  height: bigint,
  base: FullGenesis,
  delegations: ExportedDelegations,
  losses: ExportLosses,
): AsyncGenerator<Partial<GenesisLists>> {
  for await (const accounts of withPayouts(balancesAt(tx(), height), delegations.payouts)) {
    losses.addAccounts(accounts);
    yield { accounts: accounts.filter(({ amount }) => amount > 0n) };
  }
  for (const name of ['applications', 'servicers', 'fishermen', 'gateways', 'reportCards'] as const) {
    for (let at = 0; at < base[name].length; at += SLICE_ENTRIES) {
      yield { [name]: base[name].slice(at, at + SLICE_ENTRIES) };
    }
  }
  for await (const services of recordsAt(tx(), 'service', height)) yield { services };
  const owners = new Set(base.groups.map(({ address }) => toHex(address)));
  for await (const groups of recordsAt(tx(), 'group', height)) {
    losses.addGroups(groups);
    yield { groups: groups.filter(({ address }) => !owners.has(toHex(address))) };
  }
  for await (const delegators of recordsAt(tx(), 'delegator', height)) {
    yield { delegations: delegators.flatMap((one) => delegations.kept(one)) };
  }
  for await (const reports of recordsAt(tx(), 'report', height)) losses.addReports(reports);
  for (const tree of IBC_TREES) {
    for await (const entries of readIbcEntriesAt(tx(), tree, height)) {
      yield { ibcState: entries.filter(({ key }) => !key.startsWith(CHECKPOINTS_PREFIX)) };
    }
  }
}

async function* withPayouts(
  slices: AsyncIterable<BalanceList>,
  payouts: ReadonlyMap<string, bigint>,
): AsyncGenerator<Account[]> {
  const unpaid = new Map(payouts);
  for await (const balances of slices) {
    yield unpackBalances(balances).map(({ address, amount }) => {
      const payout = unpaid.get(toHex(address));
      if (payout !== undefined) unpaid.delete(toHex(address));
      return { address, amount: amount + (payout ?? 0n) };
    });
  }
  yield [...unpaid].map(([address, amount]) => ({ address: fromHex(address), amount }));
}
