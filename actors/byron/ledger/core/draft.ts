import type { Certificate, Proposal, Version, Vote } from '../../chain/governance.ts';
import { keyName } from '../../chain/hashes.ts';
import type { Parameters } from '../../chain/parameters.ts';
import type { Transaction } from '../../chain/transaction.ts';
import { type Delegation, issuerOf, schedule } from './delegation.ts';
import type { OutputChanges } from './outputs.ts';
import { refusal } from './refusal.ts';
import { applyAgain, applyTransaction } from './transactions.ts';
import { endorse, type ProposalRule, propose, type Updates, vote } from './updates.ts';

/** Where a draft begins: what time alone has made of the state at a slot. */
interface Beginning {
  readonly slot: bigint;
  readonly epoch: bigint;
  readonly k: bigint;
  readonly magic: number;
  readonly addressMagic: number | undefined;
  readonly delegation: Delegation;
  readonly updates: Updates;
  readonly outputs: OutputChanges;
}

/**
 * What a block changes, while it is applied or put together. Nothing of the ledger changes. What is added is taken whole, or refused
 * and the draft is as before.
 */
export class Draft {
  readonly slot: bigint;
  readonly outputs: OutputChanges;
  readonly #start: Beginning;
  #delegation: Delegation;
  #updates: Updates;

  constructor(start: Beginning) {
    this.slot = start.slot;
    this.outputs = start.outputs;
    this.#start = start;
    this.#delegation = start.delegation;
    this.#updates = start.updates;
  }

  get delegation(): Delegation {
    return this.#delegation;
  }

  get updates(): Updates {
    return this.#updates;
  }

  /** They are those of the start, whatever is added: updates take effect with an epoch. */
  get parameters(): Parameters {
    return this.#updates.parameters;
  }

  /** @throws CodedError BYRON_DELEGATION */
  addCertificate(certificate: Certificate, isSigned: boolean): void {
    const { epoch, slot, k } = this.#start;
    this.#delegation = schedule(this.#delegation, certificate, epoch, slot + 2n * k, isSigned);
  }

  /** @param unsigned has the witnesses whose signature is not valid. @throws CodedError BYRON_TX_…, BYRON_SIZE */
  addTransaction(transaction: Transaction, id: Uint8Array, unsigned: ReadonlySet<object>): void {
    const { addressMagic } = this.#start;
    applyTransaction(this.outputs, transaction, id, { parameters: this.parameters, addressMagic, unsigned });
  }

  /** Adds one that was good in another draft with the same parameters; false if its inputs are gone. */
  addAgain(transaction: Transaction, id: Uint8Array): boolean {
    return applyAgain(this.outputs, transaction, id);
  }

  /** @throws CodedError BYRON_PROPOSAL */
  addProposal(proposal: Proposal, id: Uint8Array, isSigned: boolean): void {
    if (issuerOf(this.#delegation, keyName(proposal.proposer)) === undefined) {
      const rule: ProposalRule = 'proposer';
      throw refusal('BYRON_PROPOSAL', 'The update proposal was not issued by the delegate of a genesis key.', { rule });
    }
    this.#updates = propose(this.#updates, proposal, id, this.#start, isSigned);
  }

  /** @throws CodedError BYRON_VOTE */
  addVote(one: Vote, isSigned: boolean): void {
    const voter = issuerOf(this.#delegation, keyName(one.voter));
    this.#updates = vote(this.#updates, one, voter, isSigned, this.slot, this.#delegation.active.length);
  }

  /** The block is of a version of the protocol, which says that its maker is ready for it. */
  endorse(version: Version, maker: string): void {
    const keys = this.#delegation.active.length;
    this.#updates = endorse(this.#updates, version, maker, this.slot, this.#start.k, keys);
  }
}
