import type { BoundaryBlock, MainBlock } from '#actors/byron/chain/block.ts';
import type { CheckedBlock } from '#actors/byron/chain/checked-block.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import type { CodedError } from '#runtime/errors.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';
import { LruMap } from '#wasm/lru.ts';
import { genesisCertificateConflict } from './delegation.ts';
import type { Ledger } from './ledger.ts';
import { ledgerError } from './ledger-error.ts';
import { compareVersions, type UpdateState } from './updates.ts';
import { ALIASES_KEPT } from './utxo.ts';

const INT32_MAX = 2 ** 31 - 1;

/**
 * Finds deviations: what cardano-ledger refuses but `Ledger` tolerates, because Potoroo 0.6.0 may have stored it. A
 * block is examined without applying it, so that a refused one never reaches the disk, where it would count as stored.
 */
export class DeviationFinder {
  readonly #ledger: Pick<Ledger, 'genesis' | 'state'>;
  /** The aliases in examined blocks, which the ledger may not have applied yet. */
  readonly #aliases = new LruMap<string, true>(ALIASES_KEPT);

  constructor(ledger: Pick<Ledger, 'genesis' | 'state'>) {
    this.#ledger = ledger;
  }

  /** Returns a block's first deviation. Pass parents before their children. */
  find({ block, ids, signedIfShortened }: CheckedBlock): CodedError | undefined {
    const { genesis, state } = this.#ledger;
    if (block.kind === 'boundary') return block.deviation ?? boundaryDeviation(block, genesis);
    const aliasInput = this.#findAliasInput(block, ids);
    return (
      block.deviation ??
      block.certificates.map((one) => genesisCertificateConflict(genesis, one)).find(Boolean) ??
      aliasInput ??
      signatureDeviation(block, signedIfShortened) ??
      feeDeviation(block, state.updates)
    );
  }

  #findAliasInput({ transactions }: MainBlock, ids: readonly Uint8Array[]): CodedError | undefined {
    const { aliases } = this.#ledger.state;
    let found: Uint8Array | undefined;
    for (const [i, { inputs, reencoded }] of transactions.entries()) {
      found ??= inputs.find(
        ({ transaction: id }) => this.#aliases.get(latin1(id)) || aliases.some((one) => equalBytes(one.originalId, id)),
      )?.transaction;
      if (reencoded !== undefined) this.#aliases.set(latin1(ids[i] as Uint8Array), true);
    }
    if (found === undefined) return undefined;
    const input = toHex(found);
    const message = `An input names transaction ${input}, whose outputs have the id of its shortest form.`;
    return ledgerError('BYRON_TX_INPUT', message, { input });
  }
}

function boundaryDeviation(
  { magic, previous, epoch, hasGenesisTag }: BoundaryBlock,
  genesis: Genesis,
): CodedError | undefined {
  if (hasGenesisTag && !equalBytes(previous, genesis.hash))
    return ledgerError('BYRON_BOUNDARY', 'Only the first block of a chain may have the tag Genesis.', { epoch });
  // A network with so high a magic needs it in its first block.
  if (magic > INT32_MAX && magic !== genesis.magic)
    return ledgerError('BYRON_MAGIC', `The boundary block has protocol magic ${magic}; the limit is ${INT32_MAX}.`);
  return undefined;
}

function signatureDeviation(
  { certificates, votes }: MainBlock,
  signedIfShortened: ReadonlySet<object>,
): CodedError | undefined {
  const data = { rule: 'signature' };
  if (certificates.some((one) => signedIfShortened.has(one)))
    return ledgerError('BYRON_DELEGATION', 'The signature of a certificate does not cover its original bytes.', data);
  if (votes.some((one) => signedIfShortened.has(one)))
    return ledgerError('BYRON_VOTE', 'The signature of a vote does not cover its original bytes.', data);
  return undefined;
}

/** A proposal that restates the genesis summand can change the fee, because the two are rounded differently. */
function feeDeviation({ proposal }: MainBlock, { version, parameters }: UpdateState): CodedError | undefined {
  if (proposal === undefined || compareVersions(proposal.version, version) !== 0) return undefined;
  const { summand, baseFee } = proposal.changes;
  if (summand !== parameters.summand || baseFee === parameters.baseFee) return undefined;
  const message = 'Invalid update proposal: it changes the rounded fee summand without a new protocol version.';
  return ledgerError('BYRON_PROPOSAL', message, { rule: 'protocol' });
}
