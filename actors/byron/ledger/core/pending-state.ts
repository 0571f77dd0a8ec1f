import type { Genesis } from '#actors/byron/chain/genesis.ts';
import type { Certificate, Proposal, Version, Vote } from '#actors/byron/chain/governance.ts';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import type { Parameters } from '#actors/byron/chain/parameters.ts';
import type { Transaction } from '#actors/byron/chain/transaction.ts';
import { type Delegation, genesisCertificateConflict, issuerOf, scheduleDelegation } from './delegation.ts';
import { ledgerError } from './ledger-error.ts';
import { applyTransaction, reapplyTransaction, type Unsigned } from './transactions.ts';
import { type ProposalRule, registerEndorsement, registerProposal, registerVote, type UpdateState } from './updates.ts';
import { ALIASES_KEPT, type Alias, type UtxoDiff } from './utxo.ts';

/** The ledger state ticked to a slot. */
interface Beginning {
  readonly slot: bigint;
  readonly epoch: bigint;
  readonly k: bigint;
  readonly genesis: Genesis;
  /** For the mempool and the forge: allow only what both cardano-ledger and every release of Potoroo accept. */
  readonly isStrict: boolean;
  readonly aliases: readonly Alias[];
  readonly delegation: Delegation;
  readonly updates: UpdateState;
  readonly outputs: UtxoDiff;
}

/** The changes of a block that is being applied or assembled. The ledger is unchanged. Each addition is atomic. */
export class PendingState {
  readonly slot: bigint;
  readonly outputs: UtxoDiff;
  readonly #start: Beginning;
  #delegation: Delegation;
  #updates: UpdateState;
  #aliases: readonly Alias[];

  constructor(start: Beginning) {
    this.slot = start.slot;
    this.outputs = start.outputs;
    this.#start = start;
    this.#delegation = start.delegation;
    this.#updates = start.updates;
    this.#aliases = start.aliases;
  }

  get aliases(): readonly Alias[] {
    return this.#aliases;
  }

  get delegation(): Delegation {
    return this.#delegation;
  }

  get updates(): UpdateState {
    return this.#updates;
  }

  /** Constant within a block, because updates take effect only at an epoch boundary. */
  get parameters(): Parameters {
    return this.#updates.parameters;
  }

  /** @throws CodedError BYRON_DELEGATION */
  addCertificate(certificate: Certificate, isSigned: boolean): void {
    const { epoch, slot, k, genesis, isStrict } = this.#start;
    const conflict = isStrict && genesisCertificateConflict(genesis, certificate);
    if (conflict) throw conflict;
    this.#delegation = scheduleDelegation(this.#delegation, certificate, epoch, slot + 2n * k, isSigned);
  }

  /** @param unsigned the witnesses with invalid signatures @throws CodedError BYRON_TX_…, BYRON_SIZE */
  addTransaction(transaction: Transaction, id: Uint8Array, unsigned: Unsigned): void {
    const { genesis, isStrict } = this.#start;
    const { parameters, aliases } = this;
    const rules = { parameters, addressMagic: genesis.addressMagic, unsigned, isStrict, aliases };
    applyTransaction(this.outputs, transaction, id, rules);
    if (transaction.reencoded === undefined) return;
    const addresses = transaction.outputs.map(({ addressBytes }) => addressBytes.slice());
    this.#aliases = [...aliases, { originalId: id.slice(), id: transaction.reencoded.id, addresses }].slice(
      -ALIASES_KEPT,
    );
  }

  /** Reapplies a transaction that was valid under the same parameters. Returns false if an input is spent. */
  addAgain(transaction: Transaction, id: Uint8Array): boolean {
    return reapplyTransaction(this.outputs, transaction, id);
  }

  /** @throws CodedError BYRON_PROPOSAL */
  addProposal(proposal: Proposal, id: Uint8Array, isSigned: boolean): void {
    if (issuerOf(this.#delegation, hashKey(proposal.proposer)) === undefined) {
      const rule: ProposalRule = 'proposer';
      throw ledgerError('BYRON_PROPOSAL', 'The update proposal was not issued by the delegate of a genesis key.', {
        rule,
      });
    }
    const { slot, genesis, isStrict } = this.#start;
    this.#updates = registerProposal(this.#updates, proposal, id, { slot, magic: genesis.magic, isStrict }, isSigned);
  }

  /** @throws CodedError BYRON_VOTE */
  addVote(one: Vote, isSigned: boolean): void {
    const voter = issuerOf(this.#delegation, hashKey(one.voter));
    // A block applies its proposal before its votes, so no pending proposal may depend on what a pending vote confirms.
    const keys = this.#start.isStrict ? undefined : this.#delegation.active.length;
    this.#updates = registerVote(this.#updates, one, voter, isSigned, this.slot, keys);
  }

  /** Records the issuer's endorsement of the block's protocol version. */
  endorse(version: Version, maker: string): void {
    const keys = this.#delegation.active.length;
    this.#updates = registerEndorsement(this.#updates, version, maker, this.slot, this.#start.k, keys);
  }
}
