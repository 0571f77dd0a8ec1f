import { CodedError, hasCode, INTERNAL_ERROR, toErrorRecord } from '../../../runtime/errors.ts';
import {
  type Block,
  decodeBlock,
  decodeHeader,
  encodeBlock,
  encodeHeader,
  HASH_BYTES,
  type Header,
} from '../chain/blocks/block.ts';
import { encodeBody } from '../chain/blocks/body.ts';
import { toHex } from '../chain/encoding/hex.ts';
import { findHaltReason } from '../chain/governance/halt.ts';
import { sessionRules } from '../chain/relays/session-rules.ts';
import { packBalances } from '../chain/state/balance-list.ts';
import type { SessionStart } from '../chain/state/session-start.ts';
import { packReceipts } from '../chain/transactions/receipts.ts';
import { transactionTrace } from '../chain/transactions/trace.ts';
import { transactionHash } from '../chain/transactions/transaction.ts';
import { persistenceProtocol, type RelayRequest } from '../persistence/protocol.ts';
import { AdaptiveBlockSize } from './core/adaptive-block-size.ts';
import { type BlockLimits, scaleLimits } from './core/block-space.ts';
import {
  checkBlock,
  checkProposal,
  checkSuccession,
  draftHeader,
  type Parent,
  type ProposalTerms,
  STATE_HASHES_BYTES,
  signersFor,
  signersOf,
  TRANSACTION_OVERHEAD_BYTES,
} from './core/header.ts';
import { applyBlock, type BlockTerms, type LedgerBlock, selectTransactions } from './core/ledger.ts';
import { type PreparedTransaction, prepareTransaction } from './core/prepared-transaction.ts';
import { RelayOverlay, type RelayView } from './core/relays/relay-overlay.ts';
import { relayPayees, relayRequest, relayView } from './core/relays/relay-view.ts';
import { type LedgerRules, relaysAt, rulesAt } from './core/rules.ts';
import { dueActors } from './core/staking.ts';
import { type StateView, stateView, touchedKeys } from './core/state-view.ts';
import type { MempoolSync, UtilityContext } from './mempool-sync.ts';
import type { UtilityMetrics } from './metrics.ts';
import { readState } from './read-state.ts';
import type { Verifier } from './verifier.ts';

/** Ends the search for includable transactions after 17 reads, even if new ones keep arriving. */
const MAX_LOOKAHEAD_BLOCKS = 65_536;

/** Proposes and executes blocks: reads all touched keys, runs the pure ledger, and stages the result durably. */
export class BlockExecutor {
  readonly #context: UtilityContext;
  /** The rules at genesis. */
  readonly #rules: LedgerRules;
  readonly #keeper: MempoolSync;
  readonly #verifier: Verifier;
  readonly #metrics: UtilityMetrics;
  readonly #room = new AdaptiveBlockSize();
  /** The open sessions at the latest read. Each has its own limits for claims and proofs. */
  #sessions: readonly SessionStart[] = [];
  /** Resolves when the latest block in progress is done. */
  #inHand: Promise<void> | null = null;

  constructor(
    context: UtilityContext,
    rules: LedgerRules,
    keeper: MempoolSync,
    verifier: Verifier,
    metrics: UtilityMetrics,
  ) {
    this.#context = context;
    this.#rules = rules;
    this.#keeper = keeper;
    this.#verifier = verifier;
    this.#metrics = metrics;
  }

  /** Resolves when no block is in progress. Blocks have priority, because the whole network waits for them. */
  async idle(): Promise<void> {
    while (this.#inHand !== null) await this.#inHand;
  }

  /** @throws CodedError PROPOSAL_INVALID, PARENT_UNKNOWN */
  propose(terms: ProposalTerms, trace: string): Promise<{ block: Uint8Array; blockHash: Uint8Array }> {
    return this.#first(this.#propose(terms, trace));
  }

  /** @throws CodedError BLOCK_INVALID, PARENT_UNKNOWN */
  execute(bytes: Uint8Array, isDecided: boolean, trace: string): Promise<{ blockHash: Uint8Array }> {
    return this.#first(this.#execute(bytes, isDecided, trace));
  }

  #first<T>(work: Promise<T>): Promise<T> {
    const done = work
      .then(
        () => undefined,
        () => undefined,
      )
      .then(() => {
        if (this.#inHand === done) this.#inHand = null;
      });
    this.#inHand = done;
    return work;
  }

  async #propose(terms: ProposalTerms, trace: string): Promise<{ block: Uint8Array; blockHash: Uint8Array }> {
    const stop = this.#metrics.propose_seconds.startTimer();
    const sinceNs = this.#context.clock.monotonicNs();
    const ledgerTerms = { ...terms, parentSigners: signersFor(terms) };
    const rules = await this.#rulesAfter(terms.parent, terms.height, trace);
    const { chosen, parent, view } = await this.#select(ledgerTerms, rules, trace);
    const transactions = chosen.map(({ bytes }) => bytes);
    const draft = draftHeader(terms, parent.stateHash, transactions, rules);
    const staged = await this.#stage(draft, { ...ledgerTerms, transactions: chosen }, view, rules, {
      isDecided: false,
      trace,
    });
    this.#metrics.blockTransactions.observe(chosen.length);
    this.#room.note(chosen.length, 1_000 * stop());
    this.#note('proposed', chosen, { sinceNs, height: terms.height, trace });
    return { block: encodeBlock({ header: decodeHeader(staged.header), transactions }), blockHash: staged.blockHash };
  }

  async #execute(bytes: Uint8Array, isDecided: boolean, trace: string): Promise<{ blockHash: Uint8Array }> {
    const stop = this.#metrics.apply_seconds.startTimer();
    const sinceNs = this.#context.clock.monotonicNs();
    const block = judged(() => decodeBlock(bytes));
    checkBlock(block, bytes.length, this.#rules);
    const { parentHash, proposerAddress: proposer, height } = block.header;
    // First, because a block of an unknown version may hold messages that look invalid.
    const rules = await this.#rulesAfter(parentHash, height, trace);
    const prepared = await this.#examine(block);
    const { parent, view } = await this.#read(parentHash, prepared, { proposer, height }, rules, trace);
    checkSuccession(block.header, parent, rules);
    await this.#verifier.verifyEvidence(prepared, view.validators, (error) => {
      throw blockInvalid(error);
    });
    if (view.relays !== null && prepared.some(({ claim }) => claim !== null)) {
      await this.#verifier.verifyRecords(prepared, new RelayOverlay(view.relays, rules.relays!, height));
    }
    const parentSigners = judged(() => signersOf(block.header.quorumCertificate));
    const ledgerBlock = { height, proposer, parentSigners, transactions: prepared };
    const { blockHash } = await this.#stage(block.header, ledgerBlock, view, rules, { isDecided, trace }).catch(
      (error: unknown) => {
        const invalid = hasCode(error, 'STATE_HASH_MISMATCH') || hasCode(error, 'HEADER_INVALID');
        throw invalid ? blockInvalid(error) : error;
      },
    );
    this.#metrics.blockTransactions.observe(prepared.length);
    this.#room.note(prepared.length, 1_000 * stop());
    this.#note('executed', prepared, { sinceNs, height, trace });
    return { blockHash };
  }

  /** The rules of the block at `height` on this parent. @throws UPGRADE_NEEDED, HALT_HEIGHT_REACHED */
  async #rulesAfter(parent: Uint8Array, height: bigint, trace: string): Promise<LedgerRules> {
    const { params } = await this.#context.peer(persistenceProtocol).ask('params', { at: parent }, { trace });
    const before = new Map(params);
    const halt = findHaltReason(before, height, this.#context.config.haltHeight);
    if (halt !== null) throw halt;
    return rulesAt(this.#rules, before, height);
  }

  /** Records a span for each transaction if tracing is enabled. */
  #note(
    name: string,
    transactions: readonly PreparedTransaction[],
    { sinceNs, height, trace }: { sinceNs: bigint; height: bigint; trace: string },
  ): void {
    const about = { height: Number(height), in: trace };
    for (const { hashHex } of transactions) {
      this.#context.tracer?.note({ trace: transactionTrace(hashHex), name, sinceNs, about });
    }
  }

  /**
   * Fills a proposal. The state is read for one block of candidates. If the ledger rejects some, the selection is repeated without
   * them over twice as many, so the number of reads is logarithmic in the size of the mempool.
   */
  async #select(
    terms: ProposalTerms & BlockTerms,
    rules: LedgerRules,
    trace: string,
  ): Promise<{ chosen: PreparedTransaction[]; parent: Parent; view: StateView }> {
    const { mempool } = this.#keeper;
    const limits = this.#limits(terms, rules);
    const excluded = new Set<PreparedTransaction>();
    let candidates = mempool.candidates(limits);
    for (let blocks = 2; ; blocks *= 2) {
      const { parent, view } = await this.#read(terms.parent, candidates, terms, rules, trace);
      checkProposal(terms, parent, rules);
      const { chosen, rejected } = selectTransactions(view, candidates, rules, terms, limits);
      for (const one of rejected) excluded.add(one);
      if (rejected.length > 0 && blocks <= MAX_LOOKAHEAD_BLOCKS) {
        candidates = mempool.candidates(scaleLimits(limits, blocks), excluded);
        if (candidates.length > chosen.length) continue;
      }
      this.#keeper.recheck([...excluded]);
      return { chosen, parent, view };
    }
  }

  /** Leaves room for what persistence adds to the header. */
  #limits(terms: ProposalTerms, rules: LedgerRules): BlockLimits {
    const empty = draftHeader(terms, new Uint8Array(HASH_BYTES), [], rules);
    const { relays } = rules;
    const sessions = relays === null ? [] : [relays, ...this.#sessions.map((one) => sessionRules(one, relays))];
    return {
      bytes: rules.maxBlockBytes - encodeHeader(empty).length - STATE_HASHES_BYTES,
      overheadBytes: TRANSACTION_OVERHEAD_BYTES,
      transactions: this.#room.transactions(this.#context.config.utility.max_proposed_transactions),
      claims: Math.max(0, ...sessions.map(({ claimsPerBlock }) => claimsPerBlock)),
      proofs: Math.max(0, ...sessions.map(({ proofsPerBlock }) => proofsPerBlock)),
      reports: Math.max(0, ...sessions.map(({ reportsPerBlock }) => reportsPerBlock)),
    };
  }

  /** Decodes and verifies what this node has not seen yet. @throws CodedError BLOCK_INVALID */
  async #examine(block: Block): Promise<PreparedTransaction[]> {
    const prepared: PreparedTransaction[] = [];
    await this.#verifier.forEachSliced(block.transactions, (bytes) => {
      const hash = transactionHash(bytes);
      prepared.push(this.#keeper.mempool.get(toHex(hash)) ?? this.#decode(bytes, hash));
    });
    await this.#verifier.verifyBatch(prepared);
    await this.#verifier.forEachSliced(prepared, (one) => {
      if (this.#verifier.isValid(one)) return;
      throw blockInvalid(new CodedError('TX_SIGNATURE_INVALID', `transaction ${one.hashHex} has an invalid signature`));
    });
    return prepared;
  }

  #decode(bytes: Uint8Array, hash: Uint8Array): PreparedTransaction {
    this.#verifier.decoding();
    return judged(() => prepareTransaction(bytes, hash));
  }

  async #read(
    at: Uint8Array,
    transactions: readonly PreparedTransaction[],
    { proposer, height }: { proposer: Uint8Array; height: bigint },
    rules: LedgerRules,
    trace: string,
  ): Promise<{ parent: Parent; view: StateView }> {
    const persistence = this.#context.peer(persistenceProtocol);
    const withRelays = relaysAt(rules, height) !== null;
    const keys = touchedKeys(transactions, proposer, withRelays);
    const [read, validators, relays] = await Promise.all([
      readState(persistence, { at, ...keys }, { trace }),
      persistence.ask('validators', { at }, { trace }),
      withRelays ? this.#readRelays(at, relayRequest(transactions, rules, height), rules, trace) : null,
    ]);
    // The recipients of end-of-block payouts are known only now. Most blocks have none.
    const outputs = [
      ...dueActors(validators.actors, height).map(({ output }) => output),
      ...(relays === null ? [] : relayPayees(relays, height)),
    ];
    const paidOut = { at, accounts: outputs, pools: [], replayKeys: new Uint8Array() };
    const due = outputs.length > 0 ? await readState(persistence, paidOut, { trace }) : { accounts: [] };
    const view = stateView({ ...read, accounts: [...read.accounts, ...due.accounts] }, validators, relays);
    return { parent: { ...read, validators: view.validators }, view };
  }

  async #readRelays(at: Uint8Array, request: RelayRequest, rules: LedgerRules, trace: string): Promise<RelayView> {
    const answer = await this.#context.peer(persistenceProtocol).ask('relays', { at, ...request }, { trace });
    this.#sessions = answer.sessions;
    return relayView(request, answer, rules);
  }

  async #stage(
    header: Header,
    ledgerBlock: LedgerBlock,
    view: StateView,
    rules: LedgerRules,
    { isDecided, trace }: { isDecided: boolean; trace: string },
  ) {
    const { changes, receipts } = judged(() => applyBlock(view, ledgerBlock, rules));
    const transactions = ledgerBlock.transactions.map(({ bytes }) => bytes);
    const { accounts, ...rest } = changes;
    const packed = {
      body: encodeBody(transactions),
      receipts: packReceipts(receipts),
      balances: packBalances(accounts),
    };
    const block = { header: encodeHeader(header), ...packed, changes: rest, isDecided };
    const staged = await this.#context.peer(persistenceProtocol).ask('stage', block, { trace });
    this.#keeper.staged(staged.blockHash, ledgerBlock.transactions);
    return staged;
  }
}

/** Turns a coded error from a decoder or the ledger into BLOCK_INVALID. Internal errors pass through. */
function judged<T>(action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw toErrorRecord(error).code === INTERNAL_ERROR ? error : blockInvalid(error);
  }
}

function blockInvalid(error: unknown): CodedError {
  const { code, message, data } = toErrorRecord(error);
  const reason = `${code}: ${message}`;
  return new CodedError('BLOCK_INVALID', `The block is invalid: ${reason}`, { ...data, reason }, { cause: error });
}
