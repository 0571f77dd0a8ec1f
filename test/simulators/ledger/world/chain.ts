import { genesisEpoch } from '#actors/pocket/persistence/core/genesis/genesis-state.ts';
import { sizeOfActors } from '#actors/pocket/persistence/core/state-size.ts';
import { Validators, validatorRules } from '#actors/pocket/persistence/core/validators.ts';
import type {
  AccountRow,
  ChangeSet,
  RecordReply,
  RecordRequest,
  StateReply,
  StateRequest,
} from '#actors/pocket/persistence/protocol.ts';
import { RelaySource } from '#actors/pocket/persistence/testing/relay-source.ts';
import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { type LedgerRules, ledgerRules } from '#actors/pocket/utility/core/ledger/rules.ts';
import { RulesCache } from '#actors/pocket/utility/core/ledger/rules-cache.ts';
import { NETWORK } from '#actors/pocket/utility/testing/fixtures.ts';
import { IbcSource } from '#actors/pocket/utility/testing/ibc/ibc-chain.ts';
import {
  applyBlock,
  applyGenerally,
  type BlockRows,
  type LedgerBlock,
  type MapState,
  selectTransactions,
} from '#actors/pocket/utility/testing/ledger.ts';
import type { HolderRecords } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { holderRecordsOf } from '#actors/pocket/utility/testing/model/real-records.ts';
import { lookUp, viewForBlock } from '#actors/pocket/utility/testing/reads.ts';
import { paramsAfter } from '#chain/activation/activation.ts';
import { max, min } from '#chain/encoding/bigint.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { checkpointDigest, checkpointSignBytes } from '#chain/ibc/checkpoint-vote.ts';
import { amountsByAddress } from '#chain/state/account.ts';
import { ACTOR_VALIDATOR, type Actor } from '#chain/state/actor.ts';
import { selectStakeRecords } from '#chain/state/stake-records.ts';
import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { hexOf, memoize } from '../../kit/memoize.ts';
import { openChannel } from './channel.ts';
import { type Election, electionOf, realLeader } from './election.ts';
import { checkpointAt } from './transactions.ts';

const BLOCK_MS = 500n;
/** Blocks are never full. */
const NO_LIMITS = {
  bytes: Infinity,
  overheadBytes: 0,
  transactions: Infinity,
  claims: Infinity,
  proofs: Infinity,
  reports: Infinity,
  ibcBytes: Infinity,
};

/** What a proposer chooses. Addresses are in hex. */
export interface Draft {
  readonly proposer: string;
  /** The validators that the header proves present. */
  readonly signers: ReadonlySet<string>;
  readonly transactions: readonly PreparedTransaction[];
  /** How far the timestamp is from the true time. It is always after the parent's. */
  readonly skewMs?: bigint;
}

/** An executed block, and the state after it. */
export interface Executed extends Draft, BlockRows {
  readonly params: Params;
  readonly validators: Validators;
  /** What it read. */
  readonly view: MapState;
}

/** The places at which a broken rule can change what goes into the real code, or what comes out. */
export interface Tampering {
  rules?(rules: LedgerRules): LedgerRules;
  /** The rules by which a proposer selects transactions. */
  proposerRules?(rules: LedgerRules): LedgerRules;
  view?(view: MapState, draft: Draft, chain: Chain): MapState;
  message?(message: Message, height: bigint): Message;
  changes?(changes: ChangeSet, chain: Chain, draft: Draft): ChangeSet;
  /** Replaces the schedule of version 5. */
  leader?(election: Election, height: bigint, round: number, chain: Chain): string;
}

/** A hash stands for the VRF. Like it, it leaves the proposer no choice but that of its key. */
export function nextBeacon(previous: Uint8Array, proposer: string): Uint8Array {
  return sha256(Buffer.concat([previous, Buffer.from(proposer)]));
}

const actorsOf = memoize(({ actors }: Validators) => new Map(actors.map((actor) => [hexOf(actor.address), actor])));
const membersOf = memoize(({ active }: Validators) => active.list.map(({ address }) => hexOf(address)));
const bytesOf = memoize((validators: Validators) => sizeOfActors(actorsOf(validators).values()));

/** The real ledger, on the in-memory parts of persistence. It can try many blocks before it commits one. */
export class Chain {
  /** Of the next block. */
  height = 1n;
  /** Of the next block. */
  rules: LedgerRules;
  /** Of the last block. */
  timestampMs: bigint;
  beacon: Uint8Array;
  params: Params;
  accounts: ReadonlyMap<string, bigint>;
  pools: ReadonlyMap<string, bigint>;
  validators: Validators;
  records: HolderRecords;
  /** The validator set of the last block. */
  voters: readonly string[] = [];
  readonly genesis: Genesis;
  readonly relays: RelaySource;
  readonly #ibc = new IbcSource();
  readonly #rulesCache: RulesCache;
  readonly #tampering: Tampering;
  readonly #replayed = new Set<string>();
  #relayBytes: number;

  constructor(genesisText: string, beacon: Uint8Array, tampering: Tampering) {
    const genesis = parseGenesis(genesisText);
    this.timestampMs = genesis.genesisTime_ms;
    this.beacon = beacon;
    this.params = genesis.params;
    this.accounts = amountsByAddress(genesis.accounts);
    this.pools = amountsByAddress(genesis.pools);
    this.validators = Validators.of(validatorRules(genesis), genesis.validators, genesis.params, genesisEpoch(genesis));
    this.relays = new RelaySource(genesisText);
    this.records = holderRecordsOf(this.relays.state.records);
    this.#relayBytes = this.relays.stateBytes;
    this.#rulesCache = new RulesCache(ledgerRules(genesis));
    this.#tampering = tampering;
    this.genesis = genesis;
    if (this.#rulesCache.genesis.ibc !== null) {
      this.#ibc.apply({ accounts: [], pools: [], actors: [], removedActors: [], values: [], ibc: openChannel().state });
    }
    this.rules = this.#nextRules();
  }

  /** All staked validators, by ascending hex address. */
  get actors(): ReadonlyMap<string, Actor> {
    return actorsOf(this.validators);
  }

  get election(): Election {
    return electionOf(this.validators);
  }

  get stateBytes(): number {
    return ENTRY_BYTES * this.accounts.size + bytesOf(this.validators) + this.#relayBytes + this.#ibc.stateBytes;
  }

  /** The true time of a block, in ms. */
  timeAt(height: bigint): bigint {
    return this.genesis.genesisTime_ms + BLOCK_MS * height;
  }

  hasCommitted(hexReplayKey: string): boolean {
    return this.#replayed.has(hexReplayKey);
  }

  /** Answers as persistence would. */
  read(request: StateRequest): Omit<StateReply, 'blockHash' | 'height' | 'timestamp_ms' | 'stateHash' | 'stateBytes'> {
    const { accounts, pools } = this;
    return { ...lookUp(request, { accounts, pools, replayed: this.#replayed }), ...this.#readRecords(request) };
  }

  leader(election: Election, height: bigint, round: number): string {
    return (
      (election.epoch && this.#tampering.leader?.(election, height, round, this)) ?? realLeader(election, height, round)
    );
  }

  /** Leaves out what an honest proposer would: transactions that are invalid, or cannot be paid. */
  select(draft: Draft): Draft {
    if (draft.transactions.length === 0) return draft;
    const rules = this.#tampering.proposerRules?.(this.rules) ?? this.rules;
    const transactions = selectTransactions(
      this.#read(draft),
      draft.transactions,
      rules,
      this.#blockOf(draft),
      NO_LIMITS,
    );
    return { ...draft, transactions };
  }

  /** @throws CodedError if the block is invalid */
  execute(draft: Draft): Executed {
    const [view, block] = [this.#read(draft), this.#blockOf(draft)];
    // Most blocks are empty, and setting up the fast path for transfers would double their cost.
    const rows =
      block.transactions.length === 0
        ? applyGenerally({ ...view, replayed: new Set() }, block, this.rules)
        : applyBlock(view, block, this.rules);
    const changes = this.#tampering.changes?.(rows.changes, this, draft) ?? rows.changes;
    const params = paramsAfter(this.params, changes.values);
    return { ...draft, ...rows, view, changes, params, validators: this.validators.after(changes, params) };
  }

  commit({ proposer, transactions, changes, params, validators, skewMs }: Executed): void {
    this.timestampMs = this.#nextTimestamp(skewMs);
    this.relays.apply(changes);
    if (changes.values.some(({ tree }) => tree in this.records))
      this.records = holderRecordsOf(this.relays.state.records);
    this.#ibc.apply(changes);
    for (const { replayKey } of transactions) this.#replayed.add(toHex(replayKey));
    const hasRelayActors = [...changes.actors, ...changes.removedActors].some(({ type }) => type !== ACTOR_VALIDATOR);
    if (hasRelayActors || changes.values.length > 0) this.#relayBytes = this.relays.stateBytes;
    this.voters = membersOf(this.validators);
    this.accounts = withRows(this.accounts, changes.accounts);
    this.pools = withRows(this.pools, changes.pools);
    this.params = params;
    this.validators = validators;
    this.beacon = nextBeacon(this.beacon, proposer);
    this.height++;
    this.rules = this.#nextRules();
  }

  /** Skips empty blocks, in which no validator changes, up to this height or the epoch's last. */
  skipTo(height: bigint): void {
    this.height = min(height, this.validators.epoch?.lastHeight ?? height);
    this.rules = this.#nextRules();
  }

  #nextRules(): LedgerRules {
    const rules = this.#rulesCache.rulesAt(this.params, this.height, this.stateBytes);
    return this.#tampering.rules?.(rules) ?? rules;
  }

  #nextTimestamp(skewMs = 0n): bigint {
    return max(this.timeAt(this.height) + skewMs, this.timestampMs + 1n);
  }

  #blockOf({ proposer, signers, transactions, skewMs }: Draft): LedgerBlock {
    const timestampMs = this.#nextTimestamp(skewMs);
    const { height } = this;
    return {
      height,
      timestamp_ms: timestampMs,
      elapsedMs: timestampMs - this.timestampMs,
      proposer: fromHex(proposer),
      parentSigners: height === 1n ? null : signers,
      transactions: transactions.map((one) => this.#tampered(one)),
    };
  }

  #tampered(prepared: PreparedTransaction): PreparedTransaction {
    const message = this.#tampering.message?.(prepared.transaction.message, this.height);
    return message === undefined ? prepared : { ...prepared, transaction: { ...prepared.transaction, message } };
  }

  /** Reads what a node reads for this block. */
  #read(draft: Draft): MapState {
    const { accounts, pools, voters, height } = this;
    const state = {
      accounts,
      pools,
      replayed: this.#replayed,
      validators: this.actors,
      voters,
      epoch: this.validators.epoch,
    };
    const block = { height, proposer: fromHex(draft.proposer), transactions: draft.transactions };
    const view = viewForBlock(state, block, this.rules, (request) => this.#readRecords(request));
    return this.#tampering.view?.(view, draft, this) ?? view;
  }

  #readRecords({ validators, stakes, relays, groups, ibc, checkpoints }: RecordRequest): RecordReply {
    const { actors, epoch } = this.validators;
    const delegator = (key: string) => this.relays.delegator(key);
    const height = this.height - 1n;
    return {
      validators: validators ? { actors, epoch, voters: this.voters.map((hex) => fromHex(hex)) } : undefined,
      stakes:
        stakes &&
        selectStakeRecords({ actors, epoch, record: (tree, key) => this.relays.record(tree, key), delegator }, stakes),
      relays: relays && this.relays.answer(relays, this.beacon),
      groups: groups && this.relays.groups(groups),
      ibc: ibc && this.#ibc.answer(ibc),
      checkpoints: checkpoints && {
        parent: { height, digest: checkpointDigest(checkpointSignBytes(NETWORK, checkpointAt(height, 'decided'))) },
        entries: this.#ibc.answer({ keys: checkpoints, series: [] }),
      },
    };
  }
}

function withRows(amounts: ReadonlyMap<string, bigint>, rows: readonly AccountRow[]): ReadonlyMap<string, bigint> {
  if (rows.length === 0) return amounts;
  const next = new Map(amounts);
  for (const { address, amount } of rows) next.set(toHex(address), amount);
  return next;
}
