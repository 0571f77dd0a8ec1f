import type { MainBlock } from '../../chain/block.ts';
import type { CheckedBlock } from '../../chain/checked-block.ts';
import type { Genesis } from '../../chain/genesis.ts';
import { keyName } from '../../chain/hashes.ts';
import { activate, type Delegation, firstDelegation, issuerOf } from './delegation.ts';
import { Draft } from './draft.ts';
import { type Entry, type FormerOutputs, genesisOutputs, OutputChanges, restore } from './outputs.ts';
import { refusal } from './refusal.ts';
import { SIGNATURE_SHARE, Signers } from './signers.ts';
import { succeed, type Tip } from './succession.ts';
import { adopt, firstUpdates, type Updates } from './updates.ts';

const BOUNDARY_SIZE_MAX = 2_000_000n;

/** The ledger state, excluding the genesis. */
export interface LedgerState {
  /** `undefined` before the first block. */
  readonly tip: Tip | undefined;
  readonly outputs: Map<string, Entry>;
  readonly delegation: Delegation;
  readonly updates: Updates;
  readonly signers: Signers;
}

/** The data needed to roll back one block. */
export interface Undo {
  /** Its UTxO set and signature window are mutated in place, so they are those of the current state. */
  readonly before: LedgerState;
  readonly outputs: FormerOutputs;
  /** The genesis key that the block was issued for. A boundary block has none. */
  readonly signer: string | undefined;
  /** The signer that this block pushed out of the window of the last k blocks. */
  readonly left: string | undefined;
}

/** Applies the Byron ledger rules to one chain. A block is applied atomically: a rejected block changes nothing. */
export class Ledger {
  readonly genesis: Genesis;
  readonly #k: bigint;
  readonly #share: number;
  #state: LedgerState;

  /** @param share the fraction of the last k blocks that one genesis key may sign */
  constructor(genesis: Genesis, state: LedgerState = firstState(genesis), share = SIGNATURE_SHARE) {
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
    const slot = succeed(block, isBoundary, this.#state.tip, this.genesis);
    if (isBoundary) checkSize('boundary block', block.size, BOUNDARY_SIZE_MAX);
    checkAlone(checked);
    const before = this.#state;
    const draft = this.#draft(block.epoch, slot);
    const signer = isBoundary ? undefined : this.#applyMain(block, checked, draft);
    const { delegation, updates } = draft;
    const tip = { hash, slot, number: block.number, isBoundary };
    this.#state = { ...before, delegation, updates, tip };
    const left = signer && before.signers.add(signer);
    return { before, outputs: draft.outputs.commit(), signer, left };
  }

  /** Rolls back the last block, given the result of its `apply`. */
  undo({ before, outputs, signer, left }: Undo): void {
    restore(before.outputs, outputs);
    if (signer !== undefined) before.signers.remove(left);
    this.#state = before;
  }

  /** The state that a block in a later slot would start from. */
  draft(slot: bigint): Draft {
    return this.#draft(slot / (10n * this.#k), slot);
  }

  /** Whether a genesis key may sign another block without exceeding the threshold. */
  hasShareLeft(signer: string): boolean {
    return this.#state.signers.countWith(signer) <= Math.floor(this.genesis.k * this.#share);
  }

  /** Ticks the ledger: adopts the updates and activates the delegations that are due. */
  #draft(epoch: bigint, slot: bigint): Draft {
    const slots = 10n * this.#k;
    const state = this.#state;
    const isNew = state.tip !== undefined && epoch > state.tip.slot / slots;
    return new Draft({
      slot,
      epoch,
      k: this.#k,
      magic: this.genesis.magic,
      addressMagic: this.genesis.addressMagic,
      delegation: activate(state.delegation, slot, epoch),
      updates: isNew ? adopt(state.updates, epoch * slots, this.#k) : state.updates,
      outputs: new OutputChanges(state.outputs),
    });
  }

  /** Returns the genesis key that the block was issued for. */
  #applyMain(block: MainBlock, { ids, proposalId, unsigned }: CheckedBlock, draft: Draft): string {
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
  #signerOf(block: MainBlock, { delegation }: Draft): string {
    const delegate = keyName(block.delegate);
    const signer = issuerOf(delegation, delegate);
    if (signer === undefined)
      throw refusal(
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
    throw refusal('BYRON_WINDOW', message, { signer, count });
  }
}

/** The checks that need no ledger state. @throws CodedError BYRON_PROOF, BYRON_SIGNATURE */
export function checkAlone({ block, unproven, unsigned }: CheckedBlock): void {
  if (unproven !== undefined) {
    const message = `The proof in the header does not match the ${unproven} in the body.`;
    throw refusal('BYRON_PROOF', message, { part: unproven });
  }
  if (unsigned.has(block)) throw refusal('BYRON_SIGNATURE', 'The block signature is invalid.');
}

function firstState(genesis: Genesis): LedgerState {
  return {
    tip: undefined,
    outputs: genesisOutputs(genesis),
    delegation: firstDelegation(genesis.certificates),
    updates: firstUpdates(genesis.parameters),
    signers: new Signers(genesis.k),
  };
}

function checkSize(what: string, size: number, most: bigint): void {
  if (BigInt(size) <= most) return;
  throw refusal('BYRON_SIZE', `The ${what} has ${size} bytes; the limit is ${most}.`, { size });
}
