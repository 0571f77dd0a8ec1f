import type { Logger } from 'pino';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { submitResults } from '#actors/pocket/utility/protocol.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { integerParam } from '#chain/state/param-value.ts';
import type { Evidence } from '#chain/transactions/evidence.ts';
import { evidenceTransaction } from '#chain/transactions/transaction.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { retryWhileWanted, UNAVAILABLE_CODES } from './requests.ts';

export interface EvidenceContext {
  readonly genesis: Genesis;
  readonly utility: Peer<UtilityProtocol>;
  readonly persistence: Peer<PersistenceProtocol>;
  readonly clock: Clock;
  readonly log: Logger;
  /** @param until the last height at which the evidence can be committed */
  isWanted(until: bigint): boolean;
}

/** The core reports an offender only once per height, so a busy ledger or a database outage must be retried. */
const RETRYABLE_CODES = new Set([...UNAVAILABLE_CODES, 'INTAKE_FULL', 'JOURNAL_FULL']);

/** Submits evidence to the ledger, which pools and gossips it. Retries until the evidence expires. */
export async function submitEvidence(evidence: Evidence, context: EvidenceContext): Promise<void> {
  const { genesis, utility, clock, log } = context;
  const { height, round, step } = evidence.first;
  const fields = { validator: toHex(evidence.address), height, round, step };
  try {
    const readParams = () => context.persistence.ask('params', { at: null });
    const tip = await retryWhileWanted(
      clock,
      () => context.isWanted(height + BigInt(genesis.txWindowBlocks)),
      readParams,
      RETRYABLE_CODES,
    );
    if (tip === null) return;
    const maxAgeBlocks = integerParam(new Map(tip.params), 'validator_max_evidence_age_in_blocks');
    const transaction = evidenceTransaction(evidence, genesis.networkId, maxAgeBlocks);
    const isWanted = () => context.isWanted(height + maxAgeBlocks);
    const submit = () => utility.ask('submit', { transactions: joinByteList([transaction]) });
    const answer = await retryWhileWanted(clock, isWanted, submit, RETRYABLE_CODES);
    const result = answer && submitResults(answer)[0];
    if (result) log.info({ ...fields, code: result.code, answer: result.message }, 'submitted double-sign evidence');
  } catch (error) {
    log.error({ ...fields, error: toErrorRecord(error) }, 'failed to submit double-sign evidence');
  }
}
