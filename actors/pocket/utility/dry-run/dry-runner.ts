import { persistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { findHaltReason } from '#chain/activation/halt.ts';
import { max } from '#chain/encoding/bigint.ts';
import { CodedError } from '#runtime/errors.ts';
import { assumeSigned, dryRun } from '../core/dry-run.ts';
import type { TransactionBatch } from '../core/ledger/batch/transaction-batch.ts';
import { withExecution } from '../core/ledger/forecast/referendum.ts';
import { type LedgerRules, rulesAt } from '../core/ledger/rules.ts';
import { Mempool } from '../core/mempool/mempool.ts';
import { readForTrial, type TrialBlock } from '../core/reads/views.ts';
import type { UtilityContext } from '../pending-transactions.ts';
import type { DryRunReply } from '../protocol.ts';
import { loadParams, loadState, nullIfTipMoved } from '../state-loader.ts';
import { SpareTime } from './spare-time.ts';

/** A commit can come between two reads. Only on a syncing node does that happen several times in a row. */
const MAX_ATTEMPTS = 3;

/**
 * Serves dry runs. It only reads from persistence, and shares no object with the mempool or the block executor. Its
 * only trace is in the signature kernel's cache of decoded keys, if the message contains signatures.
 */
export class DryRunner {
  readonly #context: UtilityContext;
  readonly #genesisRules: LedgerRules;
  readonly #idle: () => Promise<void>;
  readonly #spareTime: SpareTime;
  #scratch: Mempool | undefined;

  /** @param idle resolves when no block is in progress */
  constructor(context: UtilityContext, genesisRules: LedgerRules, idle: () => Promise<void>) {
    this.#context = context;
    this.#genesisRules = genesisRules;
    this.#idle = idle;
    this.#spareTime = new SpareTime(context.clock, idle);
  }

  /** @throws NOT_READY, DEADLINE_EXCEEDED */
  run(signBytes: Uint8Array, deadlineMs: number): Promise<DryRunReply> {
    const { networkId } = this.#genesisRules;
    return this.#spareTime.run(deadlineMs, async () => {
      const batch = assumeSigned(signBytes, networkId);
      const next = await this.#readNextBlock(batch);
      // A block may have arrived during the reads.
      await this.#idle();
      this.#scratch ??= new Mempool(this.#context.config.utility, networkId);
      return dryRun(batch, next, this.#scratch);
    });
  }

  async #readNextBlock(batch: TransactionBatch): Promise<TrialBlock> {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const next = await this.#readAtTip(batch).catch(nullIfTipMoved);
      if (next !== null) return next;
    }
    throw new CodedError('NOT_READY', 'The state changes too fast for a dry run. Retry when the node is in sync.');
  }

  async #readAtTip(batch: TransactionBatch): Promise<TrialBlock> {
    const { clock, config } = this.#context;
    const persistence = this.#context.peer(persistenceProtocol);
    const { blockHash, params, stateBytes, ...tip } = await loadParams(persistence, null);
    const height = tip.height + 1n;
    const halt = findHaltReason(params, height, config);
    if (halt !== null) throw new CodedError('NOT_READY', halt.message);
    const rules = rulesAt(this.#genesisRules, params, height, stateBytes);
    const next = await loadState(
      persistence,
      blockHash,
      readForTrial(withExecution(batch.decode(0)), { rules, height }),
    );
    return { ...next, timestampMs: max(BigInt(Math.floor(clock.now())), next.timestampMs) };
  }
}
