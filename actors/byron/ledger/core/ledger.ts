import type { MainBlock } from '#actors/byron/chain/block.ts';
import type { CheckedBlock } from '#actors/byron/chain/checked-block.ts';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { activateDelegations, type Delegation, initialDelegation, issuerOf } from './delegation.ts';
import { type Tip, validateEnvelope } from './header-envelope.ts';
import { ledgerError } from './ledger-error.ts';
import { PendingState } from './pending-state.ts';
import { SIGNATURE_THRESHOLD, SignatureWindow } from './signature-window.ts';
import { adoptUpdate, initialUpdateState, type UpdateState } from './updates.ts';
import { type Alias, genesisUtxo, restoreUtxo, UtxoDiff, type UtxoEntry, type UtxoUndo } from './utxo.ts';

const BOUNDARY_SIZE_MAX = 2_000_000n;

/** The ledger state, excluding the genesis. */
export interface LedgerState {
  /** `undefined` before the first block. */
  readonly tip: Tip | undefined;
  readonly outputs: Map<string, UtxoEntry>;
  readonly aliases: readonly Alias[];
  readonly delegation: Delegation;
  readonly updates: UpdateState;
  readonly signers: SignatureWindow;
}

/** The data needed to roll back one block. */
export interface Undo {
  /** Its UTxO set and signature window are mutated in place, so they are those of the current state. */
  readonly before: LedgerState;
  readonly outputs: UtxoUndo;
  /** The genesis key that the block was issued for. A boundary block has none. */
  readonly signer: string | undefined;
  /** The signer that this block pushed out of the window of the last k blocks. */
  readonly left: string | undefined;
}

/**
 * Applies the Byron ledger rules to one chain. A block is applied atomically: a rejected block changes nothing.
 * Deviations are tolerated here, so that every stored chain replays. `DeviationFinder` finds them in new blocks.
 */
export class Ledger {
  readonly genesis: Genesis;
  readonly #k: bigint;
  readonly #share: number;
  #state: LedgerState;

  /** @param share the fraction of the last k blocks that one genesis key may sign */
  constructor(genesis: Genesis, state: LedgerState = firstState(genesis), share = SIGNATURE_THRESHOLD) {
    this.genesis = genesis;
    this.#k = BigInt(genesis.k);
    this.#share = share;
    this.#state = state;
  }

  get state(): LedgerState {
    return this.#state;
  }

  /** Total value of the UTxO set. */
  get lovelace(): bigint {
    let sum = 0n;
    for (const { lovelace } of this.#state.outputs.values()) sum += lovelace;
    return sum;
  }

  /** Applies a block and returns its undo data. @throws CodedError with the reason for the rejection */
  apply(checked: CheckedBlock): Undo {
    const { block, hash } = checked;
    const isBoundary = block.kind === 'boundary';
    const slot = validateEnvelope(block, isBoundary, this.#state.tip, this.genesis);
    if (isBoundary) checkSize('boundary block', block.size, BOUNDARY_SIZE_MAX);
    checkBlockIntegrity(checked);
    const before = this.#state;
    const draft = this.#draft(slot, false);
    const signer = isBoundary ? undefined : this.#applyMain(block, checked, draft);
    const { delegation, updates, aliases } = draft;
    const tip = { hash, slot, number: block.number, isBoundary };
    this.#state = { ...before, delegation, updates, aliases, tip };
    const left = signer && before.signers.add(signer);
    return { before, outputs: draft.outputs.commit(), signer, left };
  }

  /** Rolls back the last block, given the result of its `apply`. */
  undo({ before, outputs, signer, left }: Undo): void {
    restoreUtxo(before.outputs, outputs);
    if (signer !== undefined) before.signers.remove(left);
    this.#state = before;
  }

  /** The state that a block in a later slot would start from, under the narrower rules of the mempool. */
  draft(slot: bigint): PendingState {
    return this.#draft(slot, true);
  }

  /** Whether a genesis key may sign another block without exceeding the threshold. */
  hasShareLeft(signer: string): boolean {
    return this.#state.signers.countWith(signer) <= Math.floor(this.genesis.k * this.#share);
  }

  /** Ticks the ledger: adopts the updates and activates the delegations that are due. */
  #draft(slot: bigint, isStrict: boolean): PendingState {
    const slots = 10n * this.#k;
    const epoch = slot / slots;
    const state = this.#state;
    const isNew = state.tip !== undefined && epoch > state.tip.slot / slots;
    return new PendingState({
      slot,
      epoch,
      k: this.#k,
      genesis: this.genesis,
      isStrict,
      aliases: isStrict ? [] : state.aliases,
      delegation: activateDelegations(state.delegation, slot, epoch),
      updates: isNew ? adoptUpdate(state.updates, epoch * slots, this.#k) : state.updates,
      outputs: new UtxoDiff(state.outputs),
    });
  }

  /** Returns the genesis key that the block was issued for. */
  #applyMain(block: MainBlock, { ids, proposalId, unsigned }: CheckedBlock, draft: PendingState): string {
    const signer = this.#signerOf(block, draft);
    checkSize('header', block.header.length, draft.parameters.maxHeaderSize);
    checkSize('block', block.size, draft.parameters.maxBlockSize);
    const { certificates, transactions, proposal, votes, version } = block;
    for (const one of certificates) draft.addCertificate(one, !unsigned.has(one));
    for (const [i, one] of transactions.entries()) draft.addTransaction(one, ids[i] as Uint8Array, unsigned);
    if (proposal && proposalId) draft.addProposal(proposal, proposalId, !unsigned.has(proposal));
    for (const one of votes) draft.addVote(one, !unsigned.has(one));
    draft.endorse(version, signer);
    return signer;
  }

  /** The genesis key whose delegate signed the block. */
  #signerOf(block: MainBlock, { delegation }: PendingState): string {
    const delegate = hashKey(block.delegate);
    const signer = issuerOf(delegation, delegate);
    if (signer === undefined)
      throw ledgerError(
        'BYRON_DELEGATE',
        `The block was signed by ${delegate}, which is not the delegate of a genesis key.`,
        {
          delegate,
        },
      );
    if (this.hasShareLeft(signer)) return signer;
    const { k } = this.genesis;
    const count = this.#state.signers.countWith(signer);
    const message = `${signer} signed ${count} of the last ${k} blocks; the limit is ${Math.floor(k * this.#share)}.`;
    throw ledgerError('BYRON_WINDOW', message, { signer, count });
  }
}

/** The checks that need no ledger state. @throws CodedError BYRON_PROOF, BYRON_SIGNATURE */
export function checkBlockIntegrity({ block, unproven, unsigned }: CheckedBlock): void {
  if (unproven !== undefined) {
    const message = `The proof in the header does not match the ${unproven} in the body.`;
    throw ledgerError('BYRON_PROOF', message, { part: unproven });
  }
  if (unsigned.has(block)) throw ledgerError('BYRON_SIGNATURE', 'The block signature is invalid.');
}

function firstState(genesis: Genesis): LedgerState {
  return {
    tip: undefined,
    outputs: genesisUtxo(genesis),
    aliases: [],
    delegation: initialDelegation(genesis),
    updates: initialUpdateState(genesis.parameters),
    signers: new SignatureWindow(genesis.k),
  };
}

function checkSize(what: string, size: number, most: bigint): void {
  if (BigInt(size) <= most) return;
  throw ledgerError('BYRON_SIZE', `The ${what} has ${size} bytes; the limit is ${most}.`, { size });
}
